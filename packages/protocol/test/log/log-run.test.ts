import { expect, test } from 'vitest'
import { type LogRun, partingOffset } from '../../src/log/log-run.js'
import type { Offset } from '../../src/numbers.js'

const runs = (...flat: (string | number)[]): LogRun[] =>
  flat.flatMap((id, i) => (i % 2 === 0 ? [{ id: String(id), startOffset: flat[i + 1] as Offset }] : []))

const SAME = Number.POSITIVE_INFINITY

test('a log that was continued is the same up to its next start, however many starts followed', () => {
  const seen = runs('a', 0, 'b', 40)
  expect(partingOffset(seen, seen)).toBe(SAME)
  expect(partingOffset(seen, runs('a', 0, 'b', 40, 'c', 70, 'd', 90))).toBe(70)
  expect(partingOffset(seen, runs('b', 40, 'c', 70))).toBe(70)
})

test('after a reset of the disk the log differs from the offset on where the broker began to write again', () => {
  const seen = runs('a', 0, 'b', 40, 'c', 70)
  expect(partingOffset(seen, runs('a', 0, 'b', 40, 'x', 55)), 'copied while b wrote').toBe(55)
  expect(partingOffset(seen, runs('a', 0, 'b', 40, 'x', 70)), 'copied between b and c').toBe(70)
  expect(partingOffset(seen, runs('a', 0, 'x', 10, 'y', 30))).toBe(10)
})

test('another log differs from offset 0 on, but without the oldest runs no difference can be found', () => {
  const seen = runs('a', 0, 'b', 40)
  expect(partingOffset(seen, runs('x', 0, 'y', 90))).toBe(0)
  expect(partingOffset(seen, runs('x', 500, 'y', 900))).toBe(SAME)
  expect(partingOffset([], runs('x', 0))).toBe(SAME)
  expect(partingOffset(seen, [])).toBe(SAME)
})
