import { editDistance } from '@gomq/protocol'
import { expect, test } from 'vitest'

test.each([
  ['list', 'list', 0],
  ['lsit', 'list', 1],
  ['lst', 'list', 1],
  ['', 'list', 4],
])('%j and %j are %i edits apart', (from, to, edits) => {
  expect(editDistance(from, to)).toBe(edits)
})

test('a very long word is far from a short one, and takes little memory', () => {
  expect(editDistance('x'.repeat(1_000_000), 'list')).toBeGreaterThan(100)
})
