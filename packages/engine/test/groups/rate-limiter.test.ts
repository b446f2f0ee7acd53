import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { RateLimiter } from '../../src/groups/rate-limiter.js'

/**
 * The times at which messages are dispatched within `ms` milliseconds. Enough messages always wait, and timers are late
 * by up to `lateMs`.
 */
function passing(limiter: RateLimiter, ms: number, lateMs = 0): number[] {
  const random = new SeededRandom(1)
  const passed: number[] = []
  for (let nowMs = 10_000; nowMs < 10_000 + ms;) {
    const count = limiter.leftAt(nowMs)
    limiter.take(count, nowMs)
    for (let i = 0; i < count; i++) passed.push(nowMs - 10_000)
    nowMs = Math.max(nowMs + 1, limiter.nextMsFrom(nowMs)) + random.below(lateMs + 1)
  }
  return passed
}

describe.each([1, 5, 70, 5_000])('with %i messages a second', (perSec) => {
  test('no second has more, not even the first one after a pause', () => {
    const passed = passing(new RateLimiter({ count: perSec, perMs: 1_000 }), 5_000, 50)
    expect(passed.length).toBeGreaterThan(perSec)
    expect(passed.slice(perSec).filter((at, i) => at < passed[i]! + 1_000)).toEqual([])
  })

  test('as many messages pass as allowed, however late timers are', () => {
    expect(passing(new RateLimiter({ count: perSec, perMs: 1_000 }), 20_000, 50).length).toBeGreaterThan(
      0.9 * 20 * perSec,
    )
  })
})

test('messages pass one after another, not all of a second at once', () => {
  expect(passing(new RateLimiter({ count: 5, perMs: 1_000 }), 1_500)).toEqual([0, 100, 300, 500, 700, 1000, 1100, 1300])
})

describe.each([
  { count: 1_000, perMs: 60_000, costPerJob: 10 },
  { count: 1_000, perMs: 60_000, burst: 1_000, costPerJob: 10 },
  { count: 1_000, perMs: 86_400_000, costPerJob: 10 },
  { count: 1_000, perMs: 86_400_000, burst: 1_000, costPerJob: 10 },
])('under %j', (rate) => {
  const { perMs } = rate
  const NOW_MS = 100 * perMs

  /** A limiter whose only job has charged so much beyond its prepayment. */
  function charged(cost: number): RateLimiter {
    const limiter = new RateLimiter(rate)
    limiter.leftAt(NOW_MS)
    limiter.take(1, NOW_MS)
    limiter.charge(cost, NOW_MS)
    return limiter
  }

  test('jobs that charge nothing start as under the same rate of jobs', () => {
    const ofJobs = { count: 100, perMs, ...(rate.burst && { burst: 100 }) }
    const [a, b] = [rate, ofJobs].map((each) => passing(new RateLimiter(each), 3 * perMs).length)
    expect([a! >= 299, Math.abs(a! - b!) <= 1]).toEqual([true, true])
  })

  test('any debt is gone after one period, and the whole burst is back', () => {
    const limiter = charged(1e15)
    expect([limiter.leftAt(NOW_MS) < 1, limiter.nextMsFrom(NOW_MS)]).toEqual([true, NOW_MS + perMs])
    expect(limiter.leftAt(NOW_MS + perMs - 1)).toBeLessThan(1)
    expect([limiter.leftAt(NOW_MS + perMs + 1), limiter.usedAt(NOW_MS + perMs + 1)]).toEqual([rate.burst ? 100 : 1, 0])
  })

  test('fractions leave nothing behind', () => {
    const limiter = charged(0.1)
    limiter.charge(0.2, NOW_MS + perMs / 2)
    expect(limiter.usedAt(NOW_MS + 2 * perMs)).toBe(0)
  })

  test('a change of the rate keeps the debt', () => {
    const [changed, same] = [charged(990), charged(990)]
    changed.setRate({ ...rate, count: 1_001, ...(rate.burst && { burst: 1_001 }) })
    for (const limiter of [changed, same]) expect(limiter.leftAt(NOW_MS + 0.9 * perMs)).toBeLessThan(1)
    const paced = charged(500)
    paced.setRate({ count: 1_001, perMs, costPerJob: 10 })
    if (!rate.burst)
      expect([0.45, 0.55].map((share) => paced.leftAt(NOW_MS + share * perMs) >= 1)).toEqual([false, true])
  })

  test('a rate of jobs that takes its place counts the starts, and not their cost', () => {
    const limiter = charged(5_000)
    limiter.setRate({ count: 50, perMs, burst: 50 })
    expect([limiter.leftAt(NOW_MS + perMs / 2) >= 24, limiter.usedAt(NOW_MS + perMs / 2)]).toEqual([true, 1])
    limiter.setRate(rate)
    expect(limiter.usedAt(NOW_MS + perMs / 2)).toBe(5_010)
  })

  test.for([1, 2, 3])('the next start is possible at the time that it names, and no earlier: seed %i', (seed) => {
    const random = new SeededRandom(seed)
    const limiter = new RateLimiter(rate)
    for (let i = 0, nowMs = NOW_MS; i < 500; i++, nowMs += random.below(perMs / 100)) {
      if (limiter.leftAt(nowMs) < 1) {
        const nextMs = limiter.nextMsFrom(nowMs)
        expect(limiter.leftAt(Math.max(nowMs, nextMs - 2))).toBeLessThan(1)
        // The bucket may be short by a rounding error.
        nowMs = nextMs + 1
      }
      expect(limiter.leftAt(nowMs)).toBeGreaterThanOrEqual(1)
      limiter.take(1, nowMs)
      expect(limiter.usedAt(nowMs)).toBeLessThanOrEqual(rate.count + 1e-6)
      if (random.chance(0.2)) limiter.charge(random.pick([0.1, 30, 400, 3_000]), nowMs)
    }
  })
})

describe.each([60_000, 86_400_000])('a refund to a rate of 30 in %i ms', (perMs) => {
  const gapMs = perMs / 30

  /** What may be dispatched once the first dispatch has come back. The second one is a third of a period later. */
  function leftAfter(first: number, second: number, burst?: number): number {
    const limiter = new RateLimiter({ count: 30, perMs, ...(burst && { burst }) })
    const nowMs = second > 0 ? perMs + 10 * gapMs : perMs
    expect(limiter.leftAt(perMs)).toBeGreaterThanOrEqual(first)
    limiter.take(first, perMs)
    expect(limiter.leftAt(nowMs)).toBeGreaterThanOrEqual(second)
    limiter.take(second, nowMs)
    limiter.refund(first, perMs)
    return limiter.leftAt(nowMs)
  }

  test('lets other messages take the place at once', () => {
    expect([leftAfter(1, 0), leftAfter(7, 0, 10)]).toEqual([1, 10])
  })

  test('keeps the gap and the burst after a later dispatch', () => {
    expect([leftAfter(1, 1), leftAfter(7, 10, 10), leftAfter(7, 6, 10)]).toEqual([0, 0, 4])
  })

  /** A bucket for 10 messages, after dispatches that are given as [gaps after the first one, messages]. */
  function limiterAfter(dispatches: [number, number][], costPerJob?: number): RateLimiter {
    const cost = costPerJob ?? 1
    const limiter = new RateLimiter({ count: 30 * cost, perMs, burst: 10 * cost, ...(costPerJob && { costPerJob }) })
    for (const [gaps, count] of dispatches) {
      expect(limiter.leftAt(perMs + gaps * gapMs)).toBeGreaterThanOrEqual(count)
      limiter.take(count, perMs + gaps * gapMs)
    }
    return limiter
  }

  test.for([undefined, 10])('counts all later dispatches against the burst (cost per job: %s)', (costPerJob) => {
    const limiter = limiterAfter(
      [
        [0, 7],
        [10, 3],
        [11, 5],
      ],
      costPerJob,
    )
    limiter.refund(7, perMs)
    expect(limiter.leftAt(perMs + 11 * gapMs)).toBe(3)
  })

  test('takes away nothing that was saved up after a later dispatch', () => {
    const limiter = limiterAfter([
      [0, 7],
      [10, 6],
    ])
    const nowMs = perMs + 20 * gapMs
    expect(limiter.leftAt(nowMs)).toBe(10)
    limiter.refund(7, perMs)
    expect(limiter.leftAt(nowMs)).toBe(10)
  })
})
