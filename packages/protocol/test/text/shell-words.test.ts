import { expect, test } from 'vitest'
import { queueInOption, queueOption } from '../../src/text/shell-words.js'

test.each([' a', 'a/b ', '"a"'])('the queue %j goes between slashes', (name) => {
  expect(queueOption(name)).toBe(`--queue '/${name}/'`)
  expect(queueInOption(`/${name}/`)).toBe(name)
})

test('other names neither get nor lose slashes', () => {
  expect(queueOption('a b')).toBe("--queue 'a b'")
  expect(queueInOption('/a/')).toBe('/a/')
})
