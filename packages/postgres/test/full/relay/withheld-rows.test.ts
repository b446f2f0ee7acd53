import { type Offset, offsetCeilingAt } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { mayContinue } from '../../../src/relay/withheld-rows.js'

const HOUR_MS = 3_600_000
const ROW = { run: 'sent', offset: 100, sentMs: Date.UTC(2027, 0, 1), origin: 'production' }
const restoredAt = (hours: number) => offsetCeilingAt(ROW.sentMs + hours * HOUR_MS)

test.for<[string, boolean, string, number, [number, number][]]>([
  ['has the run of the row', true, 'sent', 0, []],
  ['is new', false, 'other', 0, []],
  ['has forgotten the runs that had the row', true, 'other', 101, []],
  ['has forgotten only earlier runs', false, 'other', 100, []],
  ['was restored afterwards', true, 'other', restoredAt(1), [[50, restoredAt(1)]]],
  ['was restored while the original was still in use', true, 'other', restoredAt(-23), [[50, restoredAt(-23)]]],
  ['was restored days earlier', false, 'other', restoredAt(-25), [[50, restoredAt(-25)]]],
  [
    'was restored days earlier, and again afterwards',
    false,
    'other',
    restoredAt(1),
    [
      [50, restoredAt(-25)],
      [restoredAt(-25) + 9, restoredAt(1)],
    ],
  ],
])('a log that %s may continue the log of a row: %s', ([, expected, id, start, skipped]) => {
  expect(mayContinue({ runs: [{ id, startOffset: start as Offset }], skipped, origin: undefined }, ROW)).toBe(expected)
})

test.for<[string, boolean, string, number]>([
  ['the same origin', true, 'production', 10],
  ['another origin', false, 'staging', 10],
  ['an origin from after its restore', true, 'staging', restoredAt(1)],
])('a restored log with %s may continue the log of a row: %s', ([, expected, id, start]) => {
  const log = { runs: [], skipped: [[50, restoredAt(1)] as const], origin: { id, startOffset: start as Offset } }
  expect([mayContinue(log, ROW), mayContinue(log, { ...ROW, origin: undefined })]).toEqual([expected, true])
})
