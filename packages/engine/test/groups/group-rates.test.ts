import type { GroupSettingsPart, Rate } from '@gomq/protocol'
import { tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { PendingRateUsage } from '../../src/groups/pending-rate-usage.js'
import { RateLimiter } from '../../src/groups/rate-limiter.js'
import { TenantRates } from '../../src/groups/tenants/tenant-rates.js'
import { SpentRates } from '../../src/state/groups/spent-rates.js'
import { MemoryPart, SharedMemory } from '../../src/state/shared-memory.js'
import { QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

const HOUR_MS = 3_600_000
const perMs = 24 * HOUR_MS

class Bench extends QueueBench {
  #worker = 200

  constructor(settings: GroupSettingsPart) {
    super({ groupReturnMs: 5, nowMs: 1_800_000_000_000 })
    this.silentMs = 0
    this.set(settings)
    this.add(...Array.from({ length: 20 }, (_, i) => queueJob(i + 1)))
  }

  set(settings: GroupSettingsPart): void {
    this.command(({ groups }, nowMs) => groups.put(QUEUE, settings, undefined, nowMs))
  }

  /** A worker comes, finishes what it gets, and leaves. @returns the number of its jobs */
  run(messages = 20): number {
    this.work(++this.#worker, { settings: {}, messages }, QUEUE)
    this.pass(50)
    const handed = this.takeHanded(this.#worker)
    if (handed.length > 0) this.settle(this.#worker, handed)
    this.leave(this.#worker)
    return handed.length
  }

  restart(hours: number): this {
    this.takeSnapshot()
    this.nowMs += hours * HOUR_MS
    this.crash()
    return this
  }
}

describe.each(['queue', 'tenant'])('the quota of a %s', (of) => {
  const under = (rate: Rate) =>
    of === 'queue' ? { rate } : { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) }, rate } }

  test('keeps what is left over restarts, and each start counts for one period', () => {
    const bench = new Bench(under({ count: 5, perMs, burst: 5 }))
    expect([bench.run(2), ...[2, 21, 1, 2].map((hours) => bench.restart(hours).run())]).toEqual([2, 3, 0, 2, 3])
  })

  test('with a burst of 1 keeps its gap over restarts', () => {
    const bench = new Bench(under({ count: 4, perMs, burst: 1 }))
    expect([bench.run(), ...[0, 5, 1, 0].map((hours) => bench.restart(hours).run())]).toEqual([1, 0, 0, 1, 0])
  })

  test('gives the difference at once when it is raised', () => {
    const bench = new Bench(under({ count: 2, perMs }))
    bench.run()
    bench.set(under({ count: 7, perMs }))
    expect(bench.run()).toBe(5)
  })

  test('is stored before a job leaves the broker, so a crash costs only the jobs that have left', () => {
    const bench = new Bench(under({ count: 5, perMs, burst: 5 }))
    bench.work(1, { settings: {}, messages: 1 }, QUEUE)
    bench.pass(50)
    expect(bench.takeHanded(1)).toHaveLength(1)
    bench.credit(1, 2)
    while (bench.reads.length > 0) bench.answerRead()
    expect(bench.takeHanded(1)).toEqual([])
    const early = bench.restart(0).run()
    bench.pass(40_000)
    expect([early + bench.run(), bench.restart(23).run()]).toEqual([4, 0])
  })

  test('counts a job from the end of a slow commit', () => {
    const bench = new Bench(under({ count: 2, perMs, burst: 2 }))
    bench.work(1, { settings: {}, messages: 0 }, QUEUE)
    bench.credit(1, 2)
    while (bench.reads.length > 0) bench.answerRead()
    bench.nowMs += HOUR_MS
    bench.pass(50)
    bench.settle(1, bench.takeHanded(1))
    bench.leave(1)
    const runAfter = (hours: number) => {
      bench.nowMs += hours * HOUR_MS
      bench.pass(50)
      return bench.run()
    }
    expect([runAfter(23.5), runAfter(1)]).toEqual([0, 2])
  })

  test.for([
    [true, false, 3],
    [true, true, 3],
    [false, false, 1],
  ] as const)('gets back only what never started (unstarted: %s, restart: %s)', ([isUnstarted, restarts, left]) => {
    const bench = new Bench(under({ count: 5, perMs, burst: 5 }))
    bench.run(2)
    bench.work(1, { settings: {}, messages: 2 }, QUEUE)
    bench.pass(50)
    bench.settle(1, bench.takeHanded(1), 'returned', { isUnstarted })
    bench.leave(1)
    expect((restarts ? bench.restart(1) : bench).run()).toBe(left)
  })

  test.for([
    ['leave', 4],
    ['lose', 2],
  ] as const)('gets back the jobs on their way to a worker only if it leaves in order (%s)', ([end, left]) => {
    const bench = new Bench(under({ count: 5, perMs, burst: 5 }))
    bench.work(1, { settings: {}, messages: 1, consumer: 'worker' }, QUEUE)
    bench.pass(50)
    bench.sendBegin(1, bench.takeHanded(1))
    bench.credit(1, 2)
    while (bench.reads.length > 0) bench.answerRead()
    bench[end](1)
    bench.pass(10_000)
    expect(bench.restart(1).run()).toBe(left)
  })

  describe.each(['at once', 'late', 'after a silence'])('of a worker that returns %s', (when) => {
    test.for([
      [0, 5],
      [1, 3],
      [2, 0],
      [undefined, 0],
    ])('gets back, once, what came after dispatch %s', ([lastDispatchId, left]) => {
      const bench = new Bench(under({ count: 5, perMs, burst: 5 }))
      bench.work(1, { settings: {}, messages: 2 }, QUEUE)
      bench.pass(50)
      const first = bench.takeHanded(1)
      bench.credit(1, 3)
      bench.pass(50)
      const numbers = [0, first.at(-1)!.dispatchId, bench.takeHanded(1).at(-1)!.dispatchId]
      if (when === 'after a silence') bench.silentMs = Number.POSITIVE_INFINITY
      else bench.lose(1)
      if (when !== 'at once') bench.pass(40_000)
      const again = { settings: {}, messages: 0, member: 1, claims: [] }
      bench.work(2, { ...again, lastDispatchId: numbers[lastDispatchId!] }, QUEUE)
      expect(bench.run()).toBe(left)
      bench.work(3, { ...again, lastDispatchId: 0 }, QUEUE)
      expect(bench.run()).toBe(0)
    })
  })

  test('gets nothing back for a job that arrived on an earlier connection', () => {
    const bench = new Bench(under({ count: 2, perMs, burst: 2 }))
    bench.work(1, { settings: {} }, QUEUE)
    bench.pass(50)
    const abandoned = bench.takeHanded(1)
    const again = { settings: {}, messages: 0, member: 1, claims: [], abandoned }
    bench.work(2, { ...again, lastDispatchId: abandoned.at(-1)!.dispatchId }, QUEUE)
    bench.work(3, { ...again, lastDispatchId: 0 }, QUEUE)
    expect(bench.run()).toBe(0)
  })

  test('gets nothing back for a job that was fetched before it was set', () => {
    const bench = new Bench({ ...(of === 'tenant' && { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }) })
    bench.work(1, { settings: {}, messages: 2 }, QUEUE)
    const handed = bench.takeHanded(1)
    bench.pass(50)
    bench.set(under({ count: 5, perMs, burst: 5 }))
    expect(bench.run()).toBe(5)
    bench.settle(1, handed, 'returned', { isUnstarted: true })
    expect(bench.run()).toBe(0)
  })
})

describe.each(['queue', 'tenant'])('the hourly rate of a %s', (of) => {
  /** A worker holds all jobs that the rate allows at once. */
  function spentBench(rate: Rate = { count: 5, perMs: HOUR_MS, burst: 5 }) {
    const bench = new Bench(of === 'queue' ? { rate } : { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) }, rate } })
    bench.nowMs += 2 * HOUR_MS
    bench.work(1, { settings: {}, messages: 5 }, QUEUE)
    bench.pass(50)
    const handed = bench.takeHanded(1)
    expect(handed).toHaveLength(rate.burst ?? 1)
    return { bench, handed }
  }

  test('gets back what a stalled worker returns unstarted', () => {
    const { bench, handed } = spentBench()
    bench.settle(1, handed.slice(0, 2))
    bench.pass(1_200)
    bench.settle(1, handed.slice(2), 'returned', { isUnstarted: true })
    expect([bench.run(), bench.run()]).toEqual([3, 0])
  })

  test('gets back what never arrived', () => {
    const { bench } = spentBench()
    bench.lose(1)
    bench.work(2, { settings: {}, messages: 0, member: 1, claims: [], lastDispatchId: 0 }, QUEUE)
    expect([bench.run(), bench.run()]).toEqual([5, 0])
  })

  test('without a burst gets back what never arrived', () => {
    const { bench } = spentBench({ count: 5, perMs: HOUR_MS })
    bench.lose(1)
    bench.work(2, { settings: {}, messages: 0, member: 1, claims: [], lastDispatchId: 0 }, QUEUE)
    expect([bench.run(), bench.run()]).toEqual([1, 0])
  })
})

test("a tenant's quota takes bounded memory, which the next leader counts too, until its period is over", () => {
  const spent = new SpentRates()
  const notes = new PendingRateUsage(spent, QUEUE, new Map(), () => undefined)
  const [memory, nextMemory] = [new MemoryPart(new SharedMemory()), new MemoryPart(new SharedMemory())]
  const rates = new TenantRates(Number.NEGATIVE_INFINITY, notes, memory)
  for (let nowMs = 0; nowMs < 2 * perMs; nowMs += 60_000) {
    rates.take('acme', { count: 1_000_000, perMs }, nowMs)
    rates.take(`brief ${nowMs}`, { count: 2, perMs: 1_000, burst: 2 }, nowMs)
    for (const record of notes.takeRecords()) spent.apply(record)
    notes.handleWritten(nowMs)
    rates.handleTick(nowMs + 1_000)
  }
  const next = new TenantRates(2 * perMs, notes, nextMemory)
  next.handleTick(2 * perMs)
  expect([nextMemory.bytes, Math.ceil(memory.bytes / 1000), spent.get(QUEUE, 'brief 0')?.[2] ?? []]).toEqual([
    memory.bytes,
    14,
    [],
  ])
  next.handleTick(3 * perMs)
  expect([nextMemory.bytes, next.nextMs]).toEqual([0, undefined])
})

test('a known tenant takes little more memory once that is full', () => {
  const memory = new MemoryPart(new SharedMemory(0))
  const rates = new TenantRates(
    Number.NEGATIVE_INFINITY,
    new PendingRateUsage(new SpentRates(), QUEUE, new Map(), () => undefined),
    memory,
  )
  for (let i = 0; rates.hasCapacityFor(`t${i}`); i++) rates.take(`t${i}`, { count: 100, perMs }, 0)
  const { bytes } = memory
  for (let hour = 0; hour < 24; hour++) rates.take('t0', { count: 100, perMs }, hour * HOUR_MS)
  expect([rates.hasCapacityFor('t0'), memory.bytes - bytes]).toEqual([true, 3 * 130])
})

test('a dispatch also waits for usage whose record is appended but not committed', () => {
  const notes = new PendingRateUsage(new SpentRates(), QUEUE, new Map(), () => undefined)
  const record = notes.note('acme', new RateLimiter({ count: 5, perMs }))
  notes.takeRecords()
  notes.takeRecords()
  expect(notes.unstored).toBe(record)
  notes.handleWritten(1)
  expect(notes.unstored).toBeUndefined()
})
