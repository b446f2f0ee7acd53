import { groupOfQueue, JOBS_FULL_TEXT, jobTopicOf, PacketType, type RunningMessages } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { CALLER, idOf, type JobBench } from '../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QueueBench, queueJob } from '../support/queue-bench.js'

const JOBS_MAX = 320
const KEEP_MS = 60_000
const SEEDS = [1, 2, 3, 4, 5, 6]

/** Queues have numbers, which are also the connections of their workers. */
const groupOf = (queue: number) => groupOfQueue(`q${queue}`)

class CapacityBench extends QueueBench {
  last = 0
  refusal = ''
  isInHandler = false
  isUrgent = false
  addedBy: RunningMessages | undefined
  readonly #working = new Set<number>()

  constructor(init: ConstructorParameters<typeof JobBench>[0] = { jobsMax: JOBS_MAX }) {
    super(init)
  }

  get stats() {
    return this.engine.stats as Record<'jobs' | 'lastingJobs' | 'jobsMax' | 'jobsDroppedEarly' | 'memoryFill', number>
  }

  send(queue: number, count = 1, from = CALLER): number {
    const job = { group: groupOf(queue), topic: jobTopicOf(groupOf(queue), {}), keepMs: KEEP_MS }
    return this.sendAdd(
      Array.from({ length: count }, () => ({ ...job, number: ++this.last })),
      from,
      this.isInHandler ? { isFollowUp: true, isUrgent: this.isUrgent, addedBy: this.addedBy } : {},
    )
  }

  takes(queue: number, count = 1, from = CALLER): boolean {
    const answer = this.answerTo(this.send(queue, count, from), from)!
    if (answer.type === PacketType.ERROR) this.refusal = answer.message
    return answer.type === PacketType.TRANSACTED
  }

  /** @returns the number of jobs until the first refusal of a single one */
  fill(queue: number, from = CALLER): number {
    let added = 0
    for (const count of [64, 8, 1]) while (added < 5_000 && this.takes(queue, count, from)) added += count
    expect(this.refusal).toContain(JOBS_FULL_TEXT)
    return added
  }

  begin(queue: number, messages: number) {
    if (this.#working.has(queue)) this.credit(queue, messages)
    else this.work(queue, { settings: {}, messages }, groupOf(queue))
    this.#working.add(queue)
    this.commitAll()
    return this.takeHanded(queue)
  }

  run(queue: number, count: number): void {
    expect(this.takes(queue, count)).toBe(true)
    this.settle(queue, this.begin(queue, count))
  }

  /** Like {@link run}, and the second passes for which even a full table keeps a result. */
  runEarlier(queue: number, count: number): void {
    this.run(queue, count)
    this.pass(1_100)
  }

  /** Begins a job in the queue 3, and runs jobs in the queue 1 as its handler. */
  runInHandler(count: number) {
    this.takes(3)
    const handed = this.begin(3, 1)
    this.isInHandler = true
    this.addedBy = { group: groupOf(3), offsets: [handed[0]!.offset] }
    this.run(1, count)
    this.isInHandler = false
    return handed
  }

  /** How many of the jobs with these numbers are kept. */
  keptOf(...numbers: number[]): number {
    return numbers.filter((number) => this.state.jobs.rowIdOf(idOf(number)) !== undefined).length
  }

  countOf(queue: number): number {
    return this.state.jobs.ofGroup(groupOf(queue))!.count
  }
}

test.for(SEEDS)(
  'a backlog raises the alert, is refused first, and leaves others their results, with seed %i',
  (seed) => {
    const [bench, random] = [new CapacityBench(), new SeededRandom(seed)]
    const results = [1 + random.below(70), 1 + random.below(70)]
    for (const [i, count] of results.entries()) bench.runEarlier(2 + i, count)
    const { jobsMax } = bench.stats
    expect([bench.fill(1), bench.stats.jobsMax, jobsMax]).toEqual(Array(3).fill(JOBS_MAX - results[0]! - results[1]!))
    for (let step = 0; step < 15; step++) {
      const i = random.below(2)
      bench.run(2 + i, 1)
      results[i]!++
      expect([bench.takes(1), bench.countOf(2), bench.countOf(3)]).toEqual([false, ...results])
    }
    for (let step = 0; step < 10; step++) bench.run(2, 10)
    bench.pass(1_100)
    expect(bench.stats).toMatchObject({ jobs: (17 / 16) * JOBS_MAX, jobsDroppedEarly: 95 })
  },
)

test('a backlog takes the capacity of its own results, and half of a table that is full of others', () => {
  const [own, others] = [new CapacityBench(), new CapacityBench()]
  own.run(1, 100)
  for (const queue of [2, 3, 4, 5]) others.run(queue, JOBS_MAX / 4)
  for (const bench of [own, others]) bench.pass(1_000)
  expect([own.fill(1), own.stats.jobs, others.fill(1), others.stats.jobs]).toEqual([320, 320, 160, 320])
})

test.for([
  [5, 5],
  [50, JOBS_MAX / 16],
] as const)('the largest backlog keeps %i results for a second, as far as a reserve goes', ([done, kept]) => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.settle(1, bench.begin(1, done))
  expect(bench.fill(1)).toBe(done)
  bench.pass(900)
  expect(bench.countOf(1)).toBe(JOBS_MAX + kept)
  bench.pass(300)
  expect(bench.countOf(1)).toBe(JOBS_MAX)
})

test.for(['done', 'retry', 'keepMs'] as const)(
  "a full table keeps a handler's jobs, and only these, until: %s",
  (end) => {
    const bench = new CapacityBench()
    const first = bench.runInHandler(2)
    bench.settle(3, bench.runInHandler(2))
    bench.fill(1)
    bench.pass(10_000)
    expect([bench.keptOf(2, 3), bench.keptOf(5, 6)]).toEqual([2, 0])
    if (end !== 'keepMs') bench.settle(3, first, end)
    bench.pass(end === 'keepMs' ? KEEP_MS : 1_000)
    expect(bench.keptOf(2, 3)).toBe(0)
  },
)

test('a handler may add more jobs than the memory holds, and a smaller one keeps its own', () => {
  const bench = new CapacityBench({ budgetBytes: 800_000 })
  const { jobsMax } = bench.stats
  bench.runInHandler(2)
  bench.runInHandler(20)
  bench.isInHandler = true
  for (let count = 0; count < 2 * jobsMax; count += 20) {
    expect(bench.takes(1, 20)).toBe(true)
    bench.settle(1, bench.begin(1, 20))
    expect(bench.stats.jobs).toBeLessThan(1.2 * jobsMax)
  }
  bench.pass(2_000)
  expect([bench.keptOf(2, 3), bench.keptOf(Math.floor(jobsMax / 4)), bench.keptOf(bench.last)]).toEqual([2, 0, 1])
})

test('the jobs that a handler holds push out no results of other queues', () => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  bench.runEarlier(2, 50)
  bench.runInHandler(200)
  bench.pass(2_000)
  expect(bench.takes(1, 250)).toBe(true)
  bench.pass(5_000)
  expect([bench.countOf(1), bench.countOf(2)]).toEqual([450, 50])
})

test.for([
  [{}, JOBS_MAX / 32],
  [{ budgetBytes: 10_000_000 }, 100],
] as const)('some jobs stay for an earlier attempt, which may have added them: %j', ([memory, count]) => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, ...memory })
  bench.run(1, 1)
  bench.pass(100)
  bench.takes(3)
  const handed = bench.begin(3, 1)
  bench.sendBegin(3, handed)
  bench.run(1, 100)
  bench.pass(2_000)
  bench.fill(1)
  bench.pass(5_000)
  expect([bench.keptOf(1), bench.keptOf(3, 4), bench.stats.jobs]).toEqual([0, 2, JOBS_MAX + count])
  bench.settle(3, handed)
  bench.pass(1_000)
  expect(bench.stats.jobs).toBe(JOBS_MAX)
})

test('every queue has its reserve, however many have filled the table, and uncommitted jobs count', () => {
  const bench = new CapacityBench()
  expect([1, 2, 3, 4].map((queue) => bench.fill(queue))).toEqual([JOBS_MAX, 20, 20, 20])
  for (let i = 0; i < 30; i++) bench.send(5)
  bench.commitAll()
  expect(bench.countOf(5)).toBe(20)
})

test('a smaller backlog gets half of the reserve', () => {
  const bench = new CapacityBench()
  bench.takes(2, 50)
  expect([bench.fill(1), bench.fill(2)]).toEqual([270, 7])
})

test.for(SEEDS)('handlers add their follow-up jobs while producers keep the table full, with seed %i', (seed) => {
  const [bench, random] = [new CapacityBench(), new SeededRandom(seed)]
  for (const queue of [1, 3, 4].slice(0, 1 + (seed % 3))) bench.fill(queue)
  const full = bench.stats.jobs
  for (let step = 0; step < 30; step++) {
    const handed = bench.begin(1, 3)
    bench.fill(1)
    for (const job of handed) {
      const next = random.pick(['same', 'other', 'retry', 'returned'] as const)
      if (next === 'same') expect(bench.takes(1, 1, 1)).toBe(true)
      if (next === 'other') bench.run(2, 1)
      if (next === 'same' || next === 'other') bench.settle(1, [job])
      else bench.settle(1, [job], next, { delayMs: KEEP_MS })
    }
    bench.pass(1_100)
    expect(bench.stats.jobs).toBeLessThanOrEqual(full + JOBS_MAX / 16)
  }
})

test('a handler may use another connection, and gets its capacity again if a producer has taken it', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.begin(1, 1)
  expect([bench.fill(1), bench.fill(1, 1)]).toEqual([1, 3])
  for (const number of [11]) bench.cancel(number)
  const later = () => {
    bench.pass(5_000)
    return bench.fill(1)
  }
  expect([bench.fill(1), later(), later()]).toEqual([0, 1, 0])
})

test('the failed attempts of a full backlog leave the reserve to other queues', () => {
  const bench = new CapacityBench({ budgetBytes: 800_000 })
  bench.takes(2)
  bench.fill(1)
  const fail = (queue: number, count: number) => {
    const handed = bench.begin(queue, count)
    bench.settle(queue, handed, 'retry', { reason: 'down', delayMs: KEEP_MS })
    return bench.state.jobs.failuresOf(handed[0]!.offset).length
  }
  expect([fail(1, 100), fail(1, 1), fail(2, 1)]).toEqual([1, 0, 1])
  expect(bench.stats).toMatchObject({ jobNotesDropped: 1, jobRefusals: 3 })
})

test.for(['log', 'snapshot'])('the reader of a result that was dropped early is told so, also from a %s', (source) => {
  const bench = new CapacityBench({ jobsMax: 10 })
  const isNotified = (group: string) =>
    /dropped finished jobs early/.test(JSON.stringify(bench.answerTo(bench.sendAsk(1, 'result', { group }))))
  bench.run(1, 10)
  bench.run(1, 3)
  expect([bench.state.jobs.rowIdOf(idOf(1)), bench.stats.jobsDroppedEarly]).toEqual([undefined, 3])
  if (source === 'snapshot') bench.takeSnapshot()
  bench.crash()
  expect([groupOf(1), '', groupOf(2)].map(isNotified)).toEqual([true, true, false])
  bench.nowMs += 2 * KEEP_MS
  bench.crash()
  expect([isNotified(groupOf(1)), bench.stats.jobs, bench.stats.jobsDroppedEarly]).toEqual([false, 0, 0])
})

test('a parent whose child was dropped early is told why, and what to do', () => {
  const bench = new CapacityBench({ jobsMax: 10 })
  const refusal = () => JSON.stringify(bench.add({ number: 100, after: [1] }))
  expect(refusal()).toMatch(/nothing of the transaction is stored"/)
  bench.run(1, 10)
  bench.run(1, 3)
  expect(refusal()).toMatch(/NO_SUCH_JOB.*dropped finished jobs early.*in one transaction/)
})

test('producers leave capacity to workers, these to handlers, and these to urgent jobs', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.begin(1, 100)
  expect([bench.fill(1), bench.fill(1, 1)]).toEqual([2, 3])
  bench.isInHandler = true
  expect(bench.fill(1, 1)).toBe(2)
  bench.isUrgent = true
  expect(bench.fill(1, 1)).toBe(JOBS_MAX / 8 - 7)
})

test.for([1, 3])(
  'spare memory takes 100 urgent jobs for each of %i running, and other queues keep their results',
  (running) => {
    const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
    bench.run(2, 100)
    bench.fill(1)
    bench.begin(1, running)
    bench.isInHandler = true
    bench.fill(1, 1)
    bench.isUrgent = true
    expect([bench.fill(1, 1), bench.countOf(2)]).toEqual([100 * running, 100])
  },
)

test('urgent jobs get no more capacity in a queue in which nothing runs', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.takes(2)
  bench.begin(2, 1)
  bench.isInHandler = bench.isUrgent = true
  expect(bench.fill(1, 2)).toBe(7)
})

test('the queue with the most results drops them first', () => {
  const bench = new CapacityBench()
  bench.runEarlier(2, 20)
  for (let i = 0; i < 4; i++) bench.run(1, 100)
  bench.pass(1_100)
  expect([bench.countOf(1), bench.countOf(2)]).toEqual([300, 20])
})

test('a job that its queue no longer keeps is not dropped early', () => {
  const bench = new CapacityBench({ jobsMax: 10 })
  bench.work(1, { settings: { keep: { done: { count: 2 } } } }, groupOf(1))
  bench.takes(1, 10)
  bench.settle(1, bench.takeHanded(1))
  expect(bench.takes(1, 3)).toBe(true)
  expect(bench.stats).toMatchObject({ jobs: 10, jobsDroppedEarly: 0 })
})

test('a small queue can update its jobs in a full table', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.add(queueJob(9_000))
  expect(bench.update(9_000, { value: 'new' })).toEqual([{ count: 1, next: null }])
})

test('a job that finds no capacity loses no attempt, and waits longer while no job finishes', () => {
  const bench = new CapacityBench()
  bench.takes(1)
  let handed = bench.begin(1, 100)
  const waitSec = () => {
    expect(handed).toMatchObject([{ attempt: 1 }])
    bench.settle(1, handed, 'retry', { reason: 'no email', lacksRoom: true })
    let sec = 0
    for (handed = []; handed.length === 0 && sec < 20; sec++) {
      bench.pass(1_000)
      handed = bench.takeHanded(1)
    }
    return sec
  }
  expect([waitSec(), waitSec(), waitSec(), waitSec()]).toEqual([2, 2, 4, 8])
  bench.run(1, 1)
  expect(waitSec()).toBe(2)
})

test.for([
  ['has room', undefined, 'retrying'],
  ['is full', undefined, 'delayed'],
  ['is full', false, 'retrying'],
  ['has just refused', undefined, 'delayed'],
  ['has refused earlier', undefined, 'retrying'],
] as const)(
  'the text of a refusal, if the broker %s and lacksRoom is %s, leaves a job %s',
  ([broker, lacksRoom, state]) => {
    const bench = new CapacityBench()
    bench.takes(1, broker === 'is full' ? JOBS_MAX : JOBS_MAX - 1)
    if (broker.includes('refused')) expect(bench.takes(1, 2)).toBe(false)
    bench.pass(broker === 'has refused earlier' ? 5_000 : 4_000)
    const [first, second] = bench.begin(1, 2)
    const details = { code: null, causes: JOBS_FULL_TEXT, stack: null }
    bench.settle(1, [first!], 'retry', { reason: `GomqError: ${JOBS_FULL_TEXT}`, lacksRoom })
    bench.settle(1, [second!], 'retry', { reason: 'no email', details, lacksRoom })
    expect([1, 2].map((number) => bench.status(number)?.split(':')[0])).toEqual([state, state])
  },
)

test.for([256, 257])('workers are warned if the broker is over four fifths full: %i jobs', (count) => {
  const bench = new CapacityBench()
  bench.takes(1, count)
  bench.work(1, { settings: {}, messages: 1 }, groupOf(1))
  const dispatch = bench.take(1).find((packet) => packet.type === PacketType.DISPATCH)!
  expect(dispatch.isNearlyFull ?? false).toBe(count > 256)
})

test('a full queue does not get its capacity for follow-up jobs again from each new leader', () => {
  const bench = new CapacityBench({ jobsMax: 1600 })
  bench.fill(1)
  bench.isInHandler = true
  const growth = [1, 2, 3].map(() => {
    bench.crash()
    bench.work(1, { settings: {}, messages: 1 }, groupOf(1))
    bench.pass(3_000)
    return bench.fill(1, 1)
  })
  expect([growth[0], growth[1]]).toEqual([37, 25])
  expect(growth[2]).toBeLessThan(20)
})

test.for([{ jobsMax: 320 }, { budgetBytes: 800_000 }])('urgent jobs stop growing under new leaders: %j', (limit) => {
  const bench = new CapacityBench(limit)
  const full = bench.fill(1)
  bench.isInHandler = bench.isUrgent = true
  const growth = [1, 2, 3, 4, 5].map(() => {
    bench.crash()
    bench.work(1, { settings: {}, messages: 1 }, groupOf(1))
    bench.pass(3_000)
    return bench.fill(1, 1) / full
  })
  expect(growth[0]).toBeGreaterThan(0.04)
  expect(growth[4]).toBeLessThan(0.02)
})

test('uncommitted urgent jobs count for their limit', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.begin(1, 1)
  bench.isInHandler = bench.isUrgent = true
  for (let i = 0; i < 10; i++) bench.send(1, 10, 1)
  bench.commitAll()
  expect(bench.countOf(1)).toBe((9 / 8) * JOBS_MAX)
})

/** How many jobs a worker with one job can add under each of so many new leaders. */
function growthUnder(bench: CapacityBench, leaders: number): number[] {
  return Array.from({ length: leaders }, (_, leader) => {
    if (leader % 3 === 2) bench.takeSnapshot()
    bench.crash()
    bench.work(1, { settings: {}, messages: 1 }, groupOf(1))
    bench.pass(3_000)
    const added = bench.fill(1, 1)
    bench.settle(1, bench.takeHanded(1), 'returned')
    return added
  })
}

test('all leaders together let a queue grow by a sixteenth beyond the limit of urgent jobs', () => {
  const bench = new CapacityBench()
  bench.fill(1)
  bench.isInHandler = bench.isUrgent = true
  expect(growthUnder(bench, 10)).toEqual([40, 4, 4, 4, 4, 4, 3, 0, 0, 0])
})

test('a queue that is far beyond a lowered limit takes follow-up jobs, up to a sixteenth each time', () => {
  const bench = new CapacityBench()
  for (const [jobsMax, growth] of [
    [320, [4, 4, 4, 4, 4, 0, 0, 0]],
    [416, [4, 4, 4, 4, 4, 4, 2, 0]],
  ] as const) {
    bench.limits = { jobsMax }
    bench.crash()
    bench.fill(1)
    bench.limits = { jobsMax: 100 }
    expect(growthUnder(bench, 8)).toEqual(growth)
  }
})

test('fewer workers keep the capacity for the trees that more have started', () => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  bench.fill(1)
  const handed = bench.begin(1, 3)
  bench.sendBegin(1, handed)
  bench.isInHandler = bench.isUrgent = true
  expect(bench.takes(1, 200, 1)).toBe(true)
  bench.settle(1, handed.slice(1), 'returned')
  expect(bench.fill(1, 1)).toBe(107)
})

test.for(['time', 'log', 'snapshot'])('urgent jobs push out no results later either: %s', (how) => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  bench.runEarlier(2, 100)
  bench.fill(1)
  bench.begin(1, 1)
  bench.isInHandler = bench.isUrgent = true
  expect(bench.takes(1, 80, 1)).toBe(true)
  if (how === 'snapshot') bench.takeSnapshot()
  if (how !== 'time') bench.crash()
  bench.pass(6_000)
  bench.isInHandler = bench.isUrgent = false
  bench.fill(1)
  bench.pass(1_000)
  expect(bench.countOf(2)).toBe(100)
})

test('a producer that keeps trying does not creep into the capacity of results', () => {
  const bench = new CapacityBench()
  bench.runEarlier(2, 150)
  const full = bench.fill(1)
  bench.begin(1, 3)
  for (let step = 0; step < 10; step++) {
    bench.pass(5_000)
    bench.fill(1)
  }
  expect(bench.countOf(1) - full).toBe(3)
})

test.for(['drained', 'given room'])('a queue that was full and is %s counts from its new size', (how) => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  bench.runEarlier(2, 100)
  bench.fill(1)
  const handed = bench.begin(1, 31)
  expect(bench.fill(1)).toBe(1)
  if (how === 'drained') {
    bench.settle(1, handed.slice(1))
    bench.run(2, 31)
  } else {
    bench.ask(({ jobCommands }, reply) =>
      jobCommands.changeAll(OPERATOR, groupOf(2), { ...ALL_JOBS, states: ['done'], action: 'remove' }, reply),
    )
    bench.run(2, 50)
  }
  bench.fill(1)
  const results = bench.countOf(2)
  bench.isInHandler = bench.isUrgent = true
  expect([bench.takes(1, 80, 1), bench.countOf(2)]).toEqual([true, results])
  for (let step = 0; step < 5; step++) bench.runEarlier(2, 10)
  expect(bench.countOf(2) - results).toBeLessThan(JOBS_MAX / 16)
})

test.for(SEEDS)('whatever a full queue and its leaders do, another queue keeps its results, with seed %i', (seed) => {
  const random = new SeededRandom(seed)
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, ...(seed % 2 === 0 && { budgetBytes: 10_000_000 }) })
  const results = 20 + random.below(100)
  bench.runEarlier(2, results)
  bench.fill(1)
  let held = bench.begin(1, 2)
  for (const endMs = bench.nowMs + KEEP_MS - 10_000; bench.nowMs < endMs; bench.pass(random.below(2_000))) {
    const step = random.pick(['producer', 'handler', 'urgent', 'done', 'done', 'snapshot', 'crash'] as const)
    bench.isUrgent = step === 'urgent'
    bench.isInHandler = step !== 'producer'
    if (step === 'snapshot') bench.takeSnapshot()
    else if (step === 'done' || step === 'crash') {
      bench.settle(1, [...held, ...bench.begin(1, 1 + random.below(20))])
      if (step === 'crash') {
        bench.crash()
        bench.work(1, { settings: {}, messages: 1 }, groupOf(1))
      }
      held = bench.begin(1, 1)
    } else for (const count of [1 + random.below(60), 2, 1]) bench.takes(1, count, step === 'producer' ? CALLER : 1)
    expect(bench.countOf(2)).toBe(results)
  }
})

test('the log forgets the sizes of empty backlogs, and all when the table has capacity', () => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  const sizes = () => Array.from(bench.state.backlogSizes.byName.full.values(), ({ count }) => count)
  const overfill = (queue: number) => {
    bench.fill(queue)
    const handed = bench.begin(queue, 1)
    bench.isInHandler = bench.isUrgent = true
    expect(bench.takes(queue, 15, queue)).toBe(true)
    bench.isInHandler = bench.isUrgent = false
    return handed
  }
  overfill(1)
  bench.crash()
  bench.settle(2, [...overfill(2), ...bench.begin(2, 100)])
  expect(sizes()).toEqual([320, 20])
  overfill(3)
  expect(sizes()).toEqual([320, 20])
  bench.limits = { jobsMax: 1_000 }
  bench.crash()
  bench.takes(4)
  expect(sizes()).toEqual([])
})

test('a new leader that stores the size of a second backlog keeps that of the first', () => {
  const bench = new CapacityBench({ jobsMax: JOBS_MAX, budgetBytes: 10_000_000 })
  bench.runEarlier(2, 100)
  const dropped = [1, 3].map((queue) => {
    bench.crash()
    bench.isInHandler = bench.isUrgent = false
    bench.fill(queue)
    bench.begin(queue, 2)
    const before = bench.countOf(2)
    bench.isInHandler = bench.isUrgent = true
    expect(bench.takes(queue, 150, queue)).toBe(true)
    return before - bench.countOf(2)
  })
  // The first follow-up job of the small queue belongs in the reserve, which that queue has used up.
  expect(dropped).toEqual([0, 1])
})
