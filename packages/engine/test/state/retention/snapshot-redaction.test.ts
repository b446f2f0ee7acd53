import { expect, test } from 'vitest'
import { redactedEntry } from '../../../src/state/retention/snapshot-redaction.js'
import { packedRows } from '../../../src/state/state-rows.js'

/** The entry of a job that was delayed at offset 10, and published at offset 20. */
function jobEntry(names: string[]): Uint8Array {
  const [entry] = packedRows(62, [['id', 10, 'g', 'a', [], 1000, 0, 2, 20, 5000, 1, 0, names, [], 0]], 1)
  return entry!
}

test.each([
  [10, []],
  [20, []],
  [30, ['name']],
])('if offset %i is erased, a delayed job in a snapshot has the names %j', (erased, names) => {
  const redacted = redactedEntry(jobEntry(['name']), (offset) => offset === erased)
  expect([...redacted]).toEqual([...jobEntry(names)])
})
