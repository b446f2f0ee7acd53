import { describe, expect, test } from 'vitest'
import { CommittedState } from '../../src/state/committed-state.js'
import { GroupBench } from '../support/group-bench.js'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** The client `c` has left, and has a durable subscription to `orders/#`. */
function away(name = 'billing', sessionExpirySec = 7 * 86_400): GroupBench {
  const bench = new GroupBench()
  bench.connect(1, 'c', { sessionExpirySec })
  bench.subscribe(1, 1, ['orders/#'], { name })
  bench.leave(1)
  return bench
}

function outage(bench: GroupBench, ms: number): void {
  bench.nowMs += ms
  bench.crash()
  bench.pass(1)
}

/** Runs for half of each day, and returns on which day the count has become 0. */
function dayOfExpiry(bench: GroupBench, count: string): number {
  let day = 0
  for (; day < 30 && bench.engine.stats[count] === 1; day++) {
    bench.pass(12 * HOUR_MS)
    outage(bench, 12 * HOUR_MS)
  }
  return day
}

describe('a durable subscription', () => {
  test('keeps its backlog over an outage that is longer than its expiry', () => {
    const bench = away()
    bench.publishFrom('orders/eu', ['a'])
    outage(bench, 9 * DAY_MS)
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['orders/#'], { name: 'billing' })
    expect(bench.takeTexts(2)).toEqual(['a'])
  })

  test('keeps it also if the broker crashes while it makes up for the outage', () => {
    const bench = away()
    bench.connect(2, 'd')
    bench.subscribe(2, 1, ['orders/#'], { name: 'billing' })
    bench.leave(2)
    bench.nowMs += 9 * DAY_MS
    const batches = bench.log.length
    bench.crash({ commits: false })
    bench.commit(batches + 1)
    outage(bench, 0)
    expect(bench.engine.stats['durableSubscriptions']).toBe(2)
  })

  test('expires after 7 days of running, if the broker is off every night', () => {
    expect([14, 15, 16]).toContain(dayOfExpiry(away(), 'durableSubscriptions'))
  })

  test('expires at last if the broker crashes more often than it lasts', () => {
    const bench = away('billing', 20)
    for (let i = 0; i < 6; i++) {
      bench.pass(10_000)
      outage(bench, DAY_MS)
    }
    expect(bench.engine.stats['durableSubscriptions']).toBe(0)
  })

  test('[MQTT-4.1.0-2] of an MQTT session expires by the clock', () => {
    const bench = away('mqtt:orders/#')
    outage(bench, 9 * DAY_MS)
    expect(bench.engine.stats['durableSubscriptions']).toBe(0)
  })

  test('can be kept until somebody deletes it', () => {
    const bench = away('billing', 0xffff_ffff)
    bench.nowMs += 3650 * DAY_MS
    bench.pass(1)
    expect(bench.engine.stats['durableSubscriptions']).toBe(1)
    bench.command(({ sessions }, nowMs) => sessions.forget('c', nowMs))
    expect(bench.engine.stats['durableSubscriptions']).toBe(0)
  })

  test('that expires with a backlog is counted, and its client is notified once, also after a restart', () => {
    const bench = away('billing', 60)
    bench.publishFrom('other', ['x'])
    bench.publishFrom('orders/eu', ['a'])
    const { offset } = bench.stored('orders/eu')[0]!
    bench.pass(60_000)
    expect(bench.engine.stats).toMatchObject({ durableSubscriptions: 0, expiredSubscriptions: 1 })
    bench.crash()
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['orders/#'], { name: 'billing' })
    expect(bench.takeMissed(2)).toEqual([[offset, expect.any(Number)]])
    bench.leave(2)
    bench.connect(3, 'c')
    bench.subscribe(3, 1, ['orders/#'], { name: 'billing' })
    expect(bench.takeMissed(3)).toEqual([])
  })

  test('that expires without a backlog is not reported', () => {
    const bench = away('billing', 60)
    bench.publishFrom('other', ['x'])
    bench.pass(60_000)
    expect(bench.engine.stats).toMatchObject({ durableSubscriptions: 0, expiredSubscriptions: 0 })
  })

  test('stays if its client returns while the broker searches its backlog', () => {
    const bench = away('billing', 60)
    bench.publishFrom('orders/eu', ['a'])
    bench.engine.handleTick((bench.nowMs += 60_000))
    bench.sendConnect(2, 'c')
    bench.pass(1000)
    expect(bench.engine.stats).toMatchObject({ durableSubscriptions: 1, expiredSubscriptions: 0 })
  })
})

describe('a group', () => {
  function idle(): GroupBench {
    const bench = new GroupBench()
    bench.join(1, 'g', { settings: { filters: ['jobs/#'], idleExpirySec: 2 * 86_400 } })
    bench.leave(1)
    return bench
  }

  test('expires after its idle time of running, if the broker is off every night', () => {
    expect([4, 5]).toContain(dayOfExpiry(idle(), 'groups'))
  })

  test('has its idle time in a snapshot, and begins it again when a member has joined', () => {
    const bench = idle()
    bench.pass(47 * HOUR_MS)
    const restored = new CommittedState()
    for (const entry of bench.engine.snapshotEntries()) restored.restore(entry)
    expect(restored.idleGroups.idleMsOf('g')).toBeGreaterThanOrEqual(46 * HOUR_MS)
    bench.join(2, 'g')
    bench.crash()
    bench.pass(47 * HOUR_MS)
    expect(bench.engine.stats['groups']).toBe(1)
  })

  test('keeps the messages of a topic that has left it over an outage', () => {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/a', 'jobs/b'] }, undefined, nowMs))
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/a'] }, undefined, nowMs))
    bench.publishFrom('jobs/b', ['b'])
    outage(bench, 9 * DAY_MS)
    bench.pass(3000)
    bench.join(1, 'g', { settings: { filters: ['jobs/a'] } })
    bench.publishFrom('jobs/a', ['a'])
    bench.settle(1, bench.takeHanded(1))
    bench.raise()
    expect(bench.engine.listing.floorOf('jobs/b')).toBeLessThanOrEqual(bench.stored('jobs/b')[0]!.offset)
  })
})
