import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { offsetAfterLoss, offsetWithoutLoss, skippedOffsetsOf } from '../src/skipped-offsets.js'

const after = (date: number, end = 100) => offsetAfterLoss(end as Offset, date)

test('a log that has lost its end continues above every offset that it may have used, and has offsets left, whatever the clock shows', () => {
  expect(after(Date.UTC(2027, 0))).toBe(365 * 24 * 3600 * 1000 * 5000)
  expect(after(Date.UTC(1970, 0))).toBe(10_000_000_100)
  expect(after(Date.UTC(2106, 1)), 'a clock that has run over').toBe(10_000_000_100)
  expect(after(Date.UTC(2027, 0), 1e15)).toBe(1e15 + 1e10)
})

test('the length of a skipped range says whether the log has lost records there', () => {
  const nowMs = Date.UTC(2027, 0)
  // From the second offset, the range by time alone would look lossless.
  for (const baseOffset of [7, offsetAfterLoss(7 as Offset, nowMs) % 2 ** 24] as Offset[]) {
    const [lost, whole] = skippedOffsetsOf(
      [offsetAfterLoss, offsetWithoutLoss].map((next) => ({ baseOffset, endOffset: next(baseOffset, nowMs) })),
    )
    expect([lost!.isLossless, whole!.isLossless]).toEqual([undefined, true])
    expect(whole!.to).toBeGreaterThan(lost!.to)
  }
})
