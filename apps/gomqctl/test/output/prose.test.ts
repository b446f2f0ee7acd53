import { expect, test } from 'vitest'
import { prose } from '../../src/output/prose.js'

test.each([
  ['gomqctl: no queue has this name\n', 'gomqctl: no queue\nhas this name\n'],
  ['/a/path/that/is/longer/than/a/line is gone', '/a/path/that/is/longer/than/a/line\nis gone'],
  ["run gomqctl queues resume 'a; b'; then wait", "run\ngomqctl queues resume 'a; b';\nthen wait"],
  ["see 'gomqctl topics erasures' for more", "see\n'gomqctl topics erasures'\nfor more"],
  ['one\n\n  two', 'one\n\n  two'],
])('only a terminal breaks %j, and never within a word or a command', (text, lines) => {
  const stream = { columns: 20, write: () => true }
  expect(prose(text, { ...stream, isTTY: true })).toBe(lines)
  expect(prose(text, stream)).toBe(text)
})
