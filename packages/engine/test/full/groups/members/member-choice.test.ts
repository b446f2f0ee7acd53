import { type JobTraits, tenantLevelOf } from '@gomq/protocol'
import * as fc from 'fast-check'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Ranking } from '../../../../src/collections/ranking.js'
import { MemberChoice } from '../../../../src/groups/members/member-choice.js'
import { Window } from '../../../../src/groups/window.js'
import { WORKER_FROZEN_MS } from '../../../../src/limits.js'
import type { Handed } from '../../../support/group-bench.js'
import { idOf, numberOf } from '../../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../../support/queue-bench.js'

const jobsOf = (kinds: string) => [...kinds].map((kind, i) => queueJob(i + 1, {}, { kind }))
const waitOf = ({ engine, nowMs }: QueueBench, number: number) =>
  engine.listing.waits.ofJobs(QUEUE, [idOf(number)], nowMs).get(idOf(number))

/** Finishes the jobs that a worker has got. @returns their numbers */
function run(bench: QueueBench, worker: number): number[] {
  bench.pass(10)
  const handed = bench.takeHanded(worker)
  if (handed.length > 0) bench.settle(worker, handed)
  return handed.map(numberOf)
}

describe.for([
  ['without tenants', {}],
  ['with tenants', { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }],
] as const)('a queue %s', ([, settings]) => {
  /** Worker 1 has the kind `a`. */
  function queueWith(more: object = {}): QueueBench {
    const bench = new QueueBench({ groupReturnMs: 2_000 })
    bench.work(1, { settings: { ...settings, ...more }, kinds: ['a'] }, QUEUE)
    return bench
  }

  test('each worker gets the jobs of its kinds by priority and in their order', async () => {
    const kindsOf = [['a'], ['a', 'b'], ['b', 'c'], undefined]
    const job = fc.record({ kind: fc.constantFrom('a', 'b', 'c', undefined), priority: fc.constantFrom(0, 0, 5) })
    const step = fc.tuple(fc.array(job, { minLength: 1, maxLength: 8 }), fc.nat(3), fc.integer({ min: 1, max: 5 }))
    const property = fc.property(fc.array(step, { minLength: 12 }), (steps) => {
      const bench = new QueueBench()
      for (const [i, kinds] of kindsOf.entries()) bench.work(i + 1, { settings, kinds, messages: 0 }, QUEUE)
      bench.work(5, { settings, kinds: ['idle'], messages: steps.length % 2 }, QUEUE)
      const queued = new Map<number, JobTraits>()
      let last = 0
      for (const [added, worker, credit] of steps) {
        for (const [i, traits] of added.entries()) queued.set(last + i + 1, traits)
        bench.add(...added.map((traits) => queueJob(++last, {}, traits)))
        const expected = [...queued]
          .filter(([, { kind = '' }]) => kindsOf[worker]?.includes(kind) ?? true)
          .sort(([, a], [, b]) => b.priority! - a.priority!)
          .slice(0, credit)
          .map(([number]) => number)
        bench.credit(worker + 1, expected.length)
        expect(run(bench, worker + 1)).toEqual(expected)
        for (const number of expected) queued.delete(number)
      }
    })
    await fc.assert(property, { numRuns: 15 })
  })

  test('a job that no worker can handle uses no rate and no place, and its reason names the kind', () => {
    const bench = queueWith({ inWorkMax: 1, rate: { count: 1, perMs: 60_000 } })
    bench.add(...jobsOf('bbba'), queueJob(5))
    expect(run(bench, 1)).toEqual([4])
    expect(waitOf(bench, 1)).toMatchObject({ reason: 'noWorker', kind: 'b' })
    expect(waitOf(bench, 5)).toMatchObject({ reason: 'noWorker', kind: '' })
  })

  test('it holds up only its own key, also under the next leader', () => {
    const bench = queueWith()
    bench.add(...jobsOf('baa').map((job, i) => ({ ...job, keys: [i < 2 ? 'x' : 'y'] })))
    expect(run(bench, 1)).toEqual([3])
    bench.crash()
    bench.work(1, { settings, kinds: ['a'] }, QUEUE)
    bench.pass(3_000)
    expect(run(bench, 1)).toEqual([])
    expect(waitOf(bench, 2)).toMatchObject({ reason: 'key', heldBy: idOf(1) })
    bench.work(2, { settings, kinds: ['b'] }, QUEUE)
    expect([run(bench, 2), run(bench, 1)]).toEqual([[1], [2]])
  })

  test('its key is free when it expires, even while the disk is slow', () => {
    const bench = queueWith()
    bench.add(queueJob(1, { keys: ['x'], ttlMs: 1_000 }, { kind: 'b' }), queueJob(2, { keys: ['x'] }, { kind: 'a' }))
    for (let ticks = 0; ticks < 20; ticks++) bench.engine.handleTick((bench.nowMs += 1_000))
    bench.pass(3_000)
    expect([bench.get(1).job.state, run(bench, 1)]).toEqual(['cancelled', [2]])
  })

  test('a frozen worker does not count as one that has the kind', () => {
    const bench = queueWith()
    bench.work(2, { settings, kinds: ['b'], messages: 1 }, QUEUE)
    bench.add(...jobsOf('bb'))
    expect(waitOf(bench, 2)).toMatchObject({ reason: 'busy' })
    bench.pass(WORKER_FROZEN_MS)
    expect(waitOf(bench, 2)).toMatchObject({ reason: 'noWorker', kind: 'b' })
  })

  test('it can be cancelled, or get another priority', () => {
    const bench = queueWith()
    bench.add(...jobsOf('bbb'))
    bench.cancel(1)
    bench.update(3, { priority: 5 })
    bench.work(2, { settings, kinds: ['b'], messages: 1 }, QUEUE)
    expect(run(bench, 2)).toEqual([3])
    expect(waitOf(bench, 2)).toMatchObject({ reason: 'busy' })
    bench.credit(2, 5)
    expect(run(bench, 2)).toEqual([2])
  })

  test.each([false, true])('such jobs do not count towards the window (held back: %s)', (isHeldBack) => {
    const bench = queueWith()
    bench.work(2, { settings, kinds: ['c'], member: 2 }, QUEUE)
    bench.add(...jobsOf('ba'.repeat(20)))
    expect(run(bench, 1)).toHaveLength(20)
    if (isHeldBack) {
      bench.crash()
      bench.work(1, { settings, kinds: ['a'] }, QUEUE)
      bench.pass(3_000)
      expect(waitOf(bench, 1)).toMatchObject({ reason: 'lostWorker' })
    }
    const update = vi.spyOn(Window.prototype, 'update')
    onTestFinished(() => update.mockRestore())
    bench.credit(1, 1)
    expect(update).toHaveBeenLastCalledWith(0, 0, 0)
  })
})

test('each worker gets the jobs of a tenant in their order, whatever happens during a read', async () => {
  const settings = { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }
  const kindsOf = [['a'], ['b', 'c']]
  const job = fc.record({ kind: fc.constantFrom('a', 'a', 'b', 'c'), tenant: fc.constantFrom('x', 'y') })
  const step = fc.tuple(fc.constantFrom('credit', 'finish', 'read'), fc.nat(1), fc.integer({ min: 1, max: 4 }))
  const property = fc.property(fc.array(job, { minLength: 30 }), fc.array(step, { minLength: 30 }), (jobs, steps) => {
    const bench = new QueueBench()
    for (const [i, kinds] of kindsOf.entries()) bench.work(i + 1, { settings, kinds, messages: 0 }, QUEUE)
    bench.addMixed(0, jobs)
    const queued = new Map(jobs.entries())
    const held: Handed[][] = [[], []]
    const last = [
      ['credit', 0, jobs.length],
      ['credit', 1, jobs.length],
      ['read', 0, 0],
    ] as const
    for (const [action, worker, count] of [...steps, ...last]) {
      if (action === 'credit') bench.credit(worker + 1, count)
      else if (action === 'read') bench.commitAll()
      else if (held[worker]!.length > 0) bench.sendSettle(worker + 1, held[worker]!.splice(0, count))
      for (const [i, kinds] of kindsOf.entries())
        for (const handed of bench.takeHanded(i + 1)) {
          const { tenant } = jobs[numberOf(handed)]!
          const [first] = [...queued].find(([, each]) => each.tenant === tenant && kinds.includes(each.kind))!
          expect(numberOf(handed)).toBe(first)
          queued.delete(first)
          held[i]!.push(handed)
        }
    }
    expect(queued.size).toBe(0)
  })
  await fc.assert(property, { numRuns: 150 })
})

test('a dispatch looks only at the kinds of the free workers, however many are set aside', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, kinds: ['a'] }, QUEUE)
  bench.add(...Array.from({ length: 50 }, (_, i) => queueJob(i + 1, {}, { kind: `k${i}` })))
  const wantedOf = vi.spyOn(MemberChoice.prototype, 'wantedOf')
  onTestFinished(() => wantedOf.mockRestore())
  bench.add(queueJob(51, {}, { kind: 'a' }))
  expect(run(bench, 1)).toEqual([51])
  expect(wantedOf).not.toHaveBeenCalled()
  bench.work(2, { settings: {}, kinds: ['k7', 'k3'] }, QUEUE)
  expect(run(bench, 2)).toEqual([4, 8])
})

test.for([1, 50])('with %i tenants, a dispatch costs the same however many kinds are set aside', (tenants) => {
  const settings = { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }
  const spies = [vi.spyOn(MemberChoice.prototype, 'nextFor'), vi.spyOn(Ranking.prototype, 'set')]
  onTestFinished(() => void vi.restoreAllMocks())
  const [few, many] = [10, 200].map((length) => {
    const bench = new QueueBench()
    bench.work(1, { settings, kinds: ['a'] }, QUEUE)
    bench.add(...Array.from({ length }, (_, i) => queueJob(i + 1, {}, { kind: `k${i}`, tenant: `t${i % tenants}` })))
    for (const number of [300, 301]) {
      vi.clearAllMocks()
      bench.add(queueJob(number, {}, { kind: 'a', tenant: 't0' }))
      expect(run(bench, 1)).toEqual([number])
    }
    const calls = spies.map(({ mock }) => mock.calls.length)
    bench.work(2, { settings, kinds: ['k7', 'k3'] }, QUEUE)
    expect(run(bench, 2)).toEqual([4, 8])
    return calls
  })
  expect(many).toEqual(few)
})
