import { expect, test } from 'vitest'
import { RecentGrowth } from '../../src/measuring/recent-growth.js'

test('growth counts for at least half of the span, and no longer than all of it', () => {
  const recent = new RecentGrowth(100)
  const seen = Array.from({ length: 14 }, (_, i) => recent.of('a', i < 2 ? 0 : 7, 10 * i))
  expect(seen).toEqual([0, 0, 7, 7, 7, 7, 7, 7, 7, 7, 0, 0, 0, 0])
})

test('a counter that begins again has grown from 0', () => {
  const recent = new RecentGrowth(100)
  for (let nowMs = 0; nowMs < 200; nowMs += 10) recent.of('a', 7, nowMs)
  expect([recent.of('a', 2, 200), recent.of('a', 9, 210)]).toEqual([2, 9])
})
