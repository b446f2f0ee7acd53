import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { RateLimiter } from '../../src/groups/rate-limiter.js'

/**
 * The times at which messages are handed out within `ms` milliseconds. Enough messages always wait, and timers are late
 * by up to `lateMs`.
 */
function passing(limiter: RateLimiter, ms: number, lateMs = 0): number[] {
  const random = new SeededRandom(1)
  const passed: number[] = []
  for (let nowMs = 10_000; nowMs < 10_000 + ms; ) {
    const count = limiter.leftAt(nowMs)
    limiter.take(count, nowMs)
    for (let i = 0; i < count; i++) passed.push(nowMs - 10_000)
    nowMs = Math.max(nowMs + 1, limiter.nextMsFrom(nowMs)) + random.below(lateMs + 1)
  }
  return passed
}

describe.each([1, 5, 70, 5_000])('with %i messages a second', (perSec) => {
  test('no second has more, not even the first one after a pause', () => {
    const passed = passing(new RateLimiter(perSec), 5_000, 50)
    expect(passed.length).toBeGreaterThan(perSec)
    expect(passed.slice(perSec).filter((at, i) => at < passed[i]! + 1_000)).toEqual([])
  })

  test('as many messages pass as allowed, however late timers are', () => {
    expect(passing(new RateLimiter(perSec), 20_000, 50).length).toBeGreaterThan(0.9 * 20 * perSec)
  })
})

test('messages pass one after another, not all of a second at once', () => {
  expect(passing(new RateLimiter(5), 1_500)).toEqual([0, 100, 300, 500, 700, 1000, 1100, 1300])
})
