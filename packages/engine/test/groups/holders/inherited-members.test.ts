import { type GroupSettingsPart, PacketType, tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GROUP_AHEAD_MIN, GROUP_CLAIMED_MAX } from '../../../src/limits.js'
import { type JoinOptions, texts } from '../../support/group-bench.js'
import { idOf, type NewJob, numberOf } from '../../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const by = { topicLevel: tenantLevelOf(QUEUE) }
const numbers = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i)

class Bench extends QueueBench {
  /** Worker 1 has joined, without credit. */
  constructor(settings: GroupSettingsPart = {}, ...jobs: NewJob[]) {
    super({ groupReturnMs: 2_000 })
    this.silentMs = 0
    this.worker(1, { settings, messages: 0 })
    if (jobs.length > 0) this.add(...jobs)
  }

  worker(id: number, options: JoinOptions = {}): void {
    this.work(id, { settings: {}, ...options }, QUEUE)
  }

  /** Gives a worker credit. Nothing commits. */
  fetch(id: number, count: number) {
    this.credit(id, count)
    while (this.reads.length > 0) this.answerRead()
    return this.takeHanded(id)
  }

  /** The jobs that a worker gets within this time. */
  within(ms: number, id = 2): number[] {
    this.pass(ms)
    return this.takeHanded(id).map(numberOf)
  }

  lostOf(id: number) {
    return this.take(id).find((packet) => packet.type === PacketType.JOINED)!.lost
  }
}

/** Worker 1 has got the first job, and the crash has taken the record of that. Worker 2 is new. */
function crashed(settings: GroupSettingsPart = {}, jobs = [queueJob(1)]) {
  const bench = new Bench(settings, ...jobs)
  const held = bench.fetch(1, 1)
  bench.takeSnapshot()
  bench.crash()
  bench.worker(2)
  return { bench, held }
}

describe.each([{}, { tenants: { by } }])('with the settings %j', (settings) => {
  const backlog = numbers(1, GROUP_AHEAD_MIN + 2).map((number) => queueJob(number))

  test('only what an absent worker may have waits for it, for ackTimeoutMs', () => {
    const { bench } = crashed(settings, backlog)
    bench.add(queueJob(900, {}, { tenant: 'new', priority: 3 }))
    expect(bench.within(2_100)).toEqual([900, GROUP_AHEAD_MIN + 1, GROUP_AHEAD_MIN + 2])
    expect(bench.within(27_800)).toEqual([])
    expect(bench.within(200)).toEqual(numbers(1, GROUP_AHEAD_MIN))
  })

  test.each([1, 20_000])('work goes on as soon as the last worker is back, after %i ms', (ms) => {
    const { bench, held } = crashed(settings, [queueJob(1, { ttlMs: 1 }), queueJob(2)])
    expect(bench.within(ms)).toEqual([])
    bench.worker(1, { claims: held, messages: 0 })
    expect([bench.lostOf(1), bench.within(1), bench.status(1)]).toEqual([null, [2], 'inWork'])
  })

  test('a worker gets no more than the next leader would hold back, until a record has committed', () => {
    const bench = new Bench(settings, ...backlog)
    expect(bench.fetch(1, 1000)).toHaveLength(GROUP_AHEAD_MIN)
    bench.commitAll()
    expect(bench.takeHanded(1)).toHaveLength(2)
  })
})

test('the credit of a worker frees capacity before its jobs come, and a quiet queue gives the capacity up', () => {
  const bench = new Bench()
  const aheadMax = () => bench.state.rosters.of(QUEUE)!.aheadMax
  bench.credit(1, 1000)
  bench.pass(11_000)
  expect(aheadMax()).toBe(4000)
  bench.add(queueJob(1))
  bench.pass(100)
  expect(aheadMax()).toBe(1000)
})

test('a worker gets nothing before it is stored', () => {
  const bench = new Bench({}, queueJob(1))
  bench.connect(2, 'c2', { features: bench.features })
  bench.sendJoin(2, QUEUE, { settings: {}, member: 2, messages: 0 })
  expect([bench.fetch(2, 1), bench.within(1)]).toEqual([[], [1]])
})

test('further failovers neither end the wait nor begin it again', () => {
  const { bench } = crashed()
  for (const ms of [10_000, 100, 10_000]) {
    expect(bench.within(ms)).toEqual([])
    bench.crash()
    bench.worker(2)
  }
  expect([bench.within(9_800), bench.within(200)]).toEqual([[], [1]])
})

test('after an orderly stop only the jobs that the worker has wait for it', () => {
  const bench = new Bench({}, queueJob(1), queueJob(2))
  bench.fetch(1, 1)
  bench.engine.shutdown(bench.nowMs)
  bench.commitAll()
  bench.crash()
  bench.worker(2)
  expect([bench.within(2_100), bench.within(27_800), bench.within(300)]).toEqual([[2], [], [1]])
})

test('a roster is not trusted after a leader that keeps none, and a part of one is ignored', () => {
  const { rosters } = new Bench().state
  rosters.apply({ kind: 'epochStart' })
  rosters.apply({ kind: 'roster', name: QUEUE, isWhole: false, aheadMax: 1, members: [2, 0, 0], left: [] })
  expect(rosters.of(QUEUE)).toBeUndefined()
})

test.each([
  ['its key', {}, { keys: ['k'] }],
  ['its name', {}, { name: 'n' }],
  ['the limit of its queue', { inWorkMax: 1 }, {}],
  ['the limit of its tenant', { tenants: { by, inWorkMax: 1 } }, {}],
])('a job that is held back keeps %s, also after a cancel', (_, settings, more) => {
  const { bench } = crashed(settings, [queueJob(1, more)])
  bench.pass(2_100)
  expect(bench.cancel(1)).toBe(true)
  bench.add(queueJob(2, more, { priority: 9 }))
  expect([bench.within(27_000), bench.within(1_000)]).toEqual([[], [2]])
})

describe.each([{ inWorkMax: 10 }, { tenants: { by, inWorkMax: 10 } }])('under the limit %j', (settings) => {
  const twoSlots = { slots: 2, keepsSlots: true, messages: 0 }

  /** Worker 3 runs two jobs. */
  function running(options: JoinOptions = twoSlots) {
    const bench = new Bench(settings, ...numbers(1, 250).map((number) => queueJob(number)))
    bench.leave(1)
    bench.worker(3, options)
    const claims = bench.fetch(3, 2)
    bench.sendBegin(3, claims, 'stored')
    bench.commitAll()
    const setSlots = (slots: number) =>
      bench.packet(3, { type: PacketType.CREDIT, subscriptionId: 1, messages: 0, bytes: 0, slots })
    const startsAfterCrash = () => {
      bench.crash()
      bench.worker(2, { messages: 12 })
      return bench.within(2_100).length
    }
    return { bench, claims, setSlots, startsAfterCrash }
  }

  test.each(['log', 'snapshot', 'lost connection', 'second crash'])(
    'an absent worker counts as its slots (%s)',
    (how) => {
      const { bench, startsAfterCrash } = running()
      if (how === 'snapshot') bench.takeSnapshot()
      if (how === 'lost connection') bench.lose(3)
      if (how === 'second crash') bench.crash()
      bench.pass(3_000)
      expect(startsAfterCrash()).toBe(8)
    },
  )

  test.each([
    [10, 'lostWorker'],
    [9, 'limit'],
  ])('beside an absent worker with %i slots, later jobs wait for: %s', (slots, reason) => {
    const { bench, startsAfterCrash } = running({ ...twoSlots, slots })
    startsAfterCrash()
    expect(bench.engine.listing.waits.ofJobs(QUEUE, [idOf(250)], bench.nowMs).get(idOf(250))?.reason).toBe(reason)
  })

  test('a worker that may exceed its slots counts as all that it may hold', () => {
    expect(running({ ...twoSlots, keepsSlots: false }).startsAfterCrash()).toBe(0)
  })

  test.each([
    [5, 5],
    [1, 8],
  ])('a change to %i slots is stored before the next job, and leaves %i', (slots, left) => {
    const { bench, setSlots, startsAfterCrash } = running({ ...twoSlots, slots: 3 })
    setSlots(slots)
    expect(bench.fetch(3, 1)).toEqual([])
    expect([bench.within(1, 3).length, startsAfterCrash()]).toEqual([1, left])
  })

  test('a worker that returns with fewer slots than running jobs counts as these jobs', () => {
    const { bench, claims, startsAfterCrash } = running()
    bench.worker(4, { ...twoSlots, slots: 1, member: 3, claims })
    expect(startsAfterCrash()).toBe(8)
  })

  test('a worker that has returned counts as its jobs, while another is absent', () => {
    const { bench, claims, startsAfterCrash } = running()
    for (const id of [4, 5]) bench.worker(id, twoSlots)
    expect(startsAfterCrash()).toBe(4)
    bench.worker(3, { ...twoSlots, claims })
    expect(bench.within(1)).toHaveLength(0)
    bench.worker(4, { ...twoSlots, claims: [] })
    expect(bench.within(1)).toHaveLength(2)
  })
})

test('the removal of a job that is held back waits for the worker, also behind another job of its key', () => {
  const bench = new Bench({}, queueJob(1, { keys: ['k'] }), queueJob(2, { keys: ['k'] }))
  const done = bench.fetch(1, 2)
  bench.pass(100)
  bench.sendSettle(1, done)
  const claims = bench.fetch(1, 0)
  bench.crash()
  const answers = bench.change('remove', 2)
  bench.pass(5_000)
  bench.worker(1, { claims, done })
  bench.pass(500)
  expect(answers).toMatchObject([{ code: 'WRONG_JOB_STATE' }])
})

test.each([1, 3_000])('a job that one worker gives up after %i ms may be with an absent one', (ms) => {
  const bench = new Bench({}, queueJob(1))
  bench.worker(3, { messages: 0 })
  const abandoned = bench.fetch(1, 1)
  bench.crash()
  bench.pass(ms)
  bench.worker(1, { claims: [], abandoned })
  bench.settle(1, abandoned, 'retry', { delayMs: 5_000 })
  expect([bench.within(25_000, 1), bench.within(6_000, 1)]).toEqual([[], [1]])
})

test('a given-up job that its worker has not reported yet does not stop the retry of another job', () => {
  const bench = new Bench({}, queueJob(1))
  bench.worker(3, { messages: 0 })
  const abandoned = bench.fetch(1, 1)
  bench.crash()
  bench.worker(1, { claims: [], abandoned, messages: 0 })
  bench.pass(3_000)
  bench.worker(2, { messages: 0 })
  bench.add(queueJob(2))
  bench.settle(2, bench.fetch(2, 1), 'retry', { delayMs: 0 })
  bench.pass(100)
  bench.credit(2, 1)
  for (let reads = 0; reads < 10 && bench.reads.length > 0; reads++) bench.answerRead()
  expect(bench.takeHanded(2).map(numberOf)).toEqual([2])
})

test.each(['cut off', 'silent'])(
  'a worker that was %s and has lost its job does not win it by returning first',
  (how) => {
    const bench = new Bench({}, queueJob(1))
    const stale = bench.fetch(1, 1)
    bench.worker(2, { messages: 0 })
    if (how === 'silent') bench.silentMs = Number.POSITIVE_INFINITY
    else bench.lose(1)
    bench.pass(40_000)
    const claims = bench.fetch(2, 1)
    for (let i = 0; i < 2; i++) {
      bench.crash()
      bench.worker(1, { claims: stale })
      expect(bench.lostOf(1)).not.toBeNull()
    }
    bench.worker(2, { claims })
    expect([claims.length, bench.lostOf(2)]).toEqual([1, null])
  },
)

test.each([
  ['dead', 'retry'],
  ['retry', 'runNow'],
] as const)('a job that is stored as %s is not dispatched before the change is stored', (outcome, change) => {
  const bench = new Bench({}, queueJob(1))
  const held = bench.fetch(1, 1)
  bench.settle(1, held, outcome, { delayMs: 60_000 })
  const address = { group: QUEUE, id: idOf(1), name: null }
  bench.engine.commands.jobCommands[change](OPERATOR, address, () => {})
  expect([bench.fetch(1, 1), bench.within(1, 1)]).toEqual([[], [1]])
})

test('a worker keeps an urgent message that is far ahead of the other priorities', () => {
  const bench = new Bench()
  bench.work(2, { settings: { filters: ['slow', 'fast'], priorities: [0, 9] }, messages: 0 })
  for (let i = 0; i <= 100; i++) bench.publishFrom('slow', Array(GROUP_CLAIMED_MAX / 100).fill(''))
  bench.publishFrom('fast', ['urgent'])
  const claims = bench.fetch(2, 1)
  bench.crash()
  bench.work(2, { settings: {}, claims, messages: 0 })
  expect([texts(claims), bench.lostOf(2)]).toEqual([['urgent'], null])
})

const rate = { count: 4, perMs: 60_000, burst: 4 }
describe.each([{ rate }, { tenants: { by, rate } }])('the burst of %j is not granted again', (settings) => {
  test.each(['stored', 'claimed', 'held back'])('if its jobs are %s', (how) => {
    const bench = new Bench(settings, ...numbers(1, 9).map((number) => queueJob(number)))
    expect(bench.fetch(1, 9)).toEqual([])
    bench.commitAll()
    const done = bench.takeHanded(1)
    expect(done).toHaveLength(4)
    if (how === 'stored') bench.settle(1, done)
    for (let i = 0; i < 2; i++) {
      bench.takeSnapshot()
      bench.crash()
      if (how !== 'held back') {
        bench.worker(1, { claims: [], done, messages: 0 })
        bench.settle(1, done)
      }
      bench.pass(2_100)
    }
    bench.worker(2)
    expect(bench.within(55_000)).toEqual([])
    expect(bench.within(6_000)).not.toEqual([])
  })
})

test('a worker learns that it has left only when no next leader would wait for it', () => {
  const bench = new Bench({}, queueJob(1))
  bench.take(1)
  bench.packet(1, { type: PacketType.UNSUBSCRIBE, requestId: 9, subscriptionId: 1, forget: false })
  expect(bench.take(1)).toEqual([])
  bench.commitAll()
  expect(bench.take(1)).toMatchObject([{ type: PacketType.UNSUBACK }])
  bench.crash()
  bench.worker(2)
  expect(bench.within(2_100)).toEqual([1])
})
