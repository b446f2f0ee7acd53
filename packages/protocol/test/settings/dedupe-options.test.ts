import { expect, test } from 'vitest'
import { type DedupeOptions, dedupeFrom } from '../../src/settings/dedupe-options.js'

test.each<[DedupeOptions, RegExp]>([
  [{ replace: true }, /replace needs a dedupeId/],
  [{ dedupeMs: 5 }, /dedupeMs needs a dedupeId/],
  [{ maxWaitMs: 5 }, /maxWaitMs needs a dedupeId/],
  [{ dedupeId: 'a', maxWaitMs: 5 }, /belongs to replace/],
  [{ dedupeId: 'a', replace: true, dedupeMs: 5 }, /cannot have dedupeMs; maxWaitMs/],
])('%j is refused, with what to write', (options, reason) => {
  expect(() => dedupeFrom(options)).toThrow(reason)
})

test('a message without these options has no id', () => {
  for (const options of [{}, { dedupeId: null, dedupeMs: undefined, replace: false }])
    expect(dedupeFrom(options)).toBeUndefined()
})

test('replace may be 1 or 0, like every flag of the client', () => {
  expect(dedupeFrom({ dedupeId: 'a', replace: 1 as never })?.isReplacing).toBe(true)
  expect(dedupeFrom({ dedupeId: 'a', replace: 0 as never })?.isReplacing).toBe(false)
})
