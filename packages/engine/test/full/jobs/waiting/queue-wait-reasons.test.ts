import { GomqError, isDueWait, isUnplannedWait, JOBS_FULL_TEXT, type QueueWait, tenantLevelOf } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Window } from '../../../../src/groups/window.js'
import { JobReasons } from '../../../../src/jobs/waiting/job-reasons.js'
import { JOB_SAMPLE_MAX, JOB_SAMPLE_MIN } from '../../../../src/limits.js'
import { idOf } from '../../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../../support/queue-bench.js'

/** Also checks that a sample which begins small finds the same reasons, and the same longest waits of due jobs. */
function waitsOf(bench: QueueBench): QueueWait[] {
  const waits = bench.engine.listing.waits.ofQueue(QUEUE, bench.nowMs)
  const brief = briefWaitsOf(bench)
  const reasonsIn = (some: QueueWait[]) => new Set(some.map(({ reason }) => reason))
  expect(reasonsIn(brief)).toEqual(reasonsIn(waits))
  for (const isWanted of [isDueWait, isUnplannedWait])
    expect(brief.find(isWanted)?.since).toBe(waits.find(isWanted)?.since)
  return waits
}
const briefWaitsOf = ({ engine, nowMs }: QueueBench) => engine.listing.waits.ofQueue(QUEUE, nowMs, 0)
const reasonOf = ({ engine, nowMs }: QueueBench, number: number) =>
  engine.listing.waits.ofJobs(QUEUE, [idOf(number)], nowMs).get(idOf(number))?.reason

/** A queue whose only worker runs job 1, and takes no other. */
function busyQueue(): QueueBench {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1, member: 1 }, QUEUE)
  bench.add(queueJob(1))
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.pass(3_000)
  return bench
}

test.for(['lose', 'crash'] as const)('a job names its lost worker: %s', (how) => {
  const bench = busyQueue()
  const [running] = waitsOf(bench)
  expect(running).toMatchObject({ reason: 'running', worker: expect.any(String) })
  if (how === 'lose') bench.lose(1)
  else bench.crash()
  expect(waitsOf(bench)).toMatchObject([{ reason: 'lostWorker', worker: running!.worker, job: idOf(1) }])
})

test('a frozen worker is shown as lost while it keeps its job, and as busy once it is heard again', () => {
  const bench = busyQueue()
  bench.add(queueJob(2))
  bench.pass(3_000)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'lostWorker', count: 2, worker: expect.any(String) }])
  bench.silentMs = 0
  expect(waitsOf(bench)).toMatchObject([{ reason: 'busy' }, { reason: 'running' }])
})

test('a lost worker stays the reason until another has come', () => {
  const bench = busyQueue()
  const { worker } = waitsOf(bench)[0]!
  bench.lose(1)
  bench.pass(120_000)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'lostWorker', worker }])
  bench.work(2, { settings: {}, messages: 1 }, QUEUE)
  bench.leave(2)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'noWorker' }])
})

test('a retry that a worker has fetched does not count its delay', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 5 }, QUEUE)
  bench.add(queueJob(1))
  const dueMs = bench.nowMs + 5_000
  bench.settle(1, bench.takeHanded(1), 'retry', { reason: 'down', delayMs: 5_000 })
  bench.pass(5_000)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'busy', since: dueMs }])
})

test('a full disk holds up a job whose delay has ended', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { delay: 1_000 }))
  const { until } = waitsOf(bench)[0]!
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  bench.pass(5_000)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'disk', since: until }])
})

test.for(['a job is done', 'there is room'])(
  'a full broker holds up jobs whose handlers it refuses, until %s',
  (end) => {
    const bench = new QueueBench({ jobsMax: 10 })
    bench.add(...Array.from({ length: 10 }, (_, i) => queueJob(i + 1)))
    bench.work(1, { settings: {}, messages: 2 }, QUEUE)
    const [first, second] = bench.takeHanded(1)
    const isHeld = () => reasonOf(bench, 5) === 'memory'
    expect(isHeld()).toBe(false)
    bench.settle(1, [first!], 'retry', { reason: JOBS_FULL_TEXT })
    expect(isHeld()).toBe(true)
    if (end === 'a job is done') bench.settle(1, [second!])
    else for (const number of [8, 9, 10]) bench.cancel(number)
    expect(isHeld()).toBe(false)
  },
)

test('a refused job and those behind its key wait for memory, also under a new leader, and other keys do not', () => {
  const bench = new QueueBench({ jobsMax: 4 })
  bench.add(...['a', 'b', 'a', 'b'].map((key, i) => queueJob(i + 1, { keys: [key] })))
  bench.work(1, { settings: {}, messages: 4 }, QUEUE)
  const [first, second] = bench.takeHanded(1)
  bench.settle(1, [first!], 'retry', { reason: JOBS_FULL_TEXT })
  bench.settle(1, [second!], 'retry', { reason: 'down', delayMs: 60_000 })
  const reasons = () => [1, 2, 3, 4].map((number) => reasonOf(bench, number))
  expect(reasons()).toEqual(['memory', 'retry', 'memory', 'key'])
  bench.crash()
  expect(reasonOf(bench, 1)).toBe('memory')
  bench.work(1, { settings: {}, messages: 4 }, QUEUE)
  bench.pass(100)
  expect(reasons()).toEqual(['memory', 'retry', 'memory', 'key'])
  bench.cancel(4)
  expect(reasons()).toEqual(['delay', 'retry', 'key', undefined])
})

test('a full disk holds up the jobs whose handlers it refuses, and those behind them', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { keys: ['a'] }), queueJob(2, { keys: ['a'] }), queueJob(3), queueJob(4))
  bench.work(1, { settings: {}, messages: 2 }, QUEUE)
  const [first, third] = bench.takeHanded(1)
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  bench.settle(1, [first!], 'retry', { lacksRoom: true })
  bench.settle(1, [third!], 'returned', { lacksRoom: true, delayMs: 2_000 })
  expect([1, 2, 3, 4].map((number) => reasonOf(bench, number))).toEqual(['disk', 'disk', 'disk', 'disk'])
})

test('a refused job does not hide a rate limit', () => {
  const bench = new QueueBench({ jobsMax: 2 })
  bench.add(queueJob(1), queueJob(2))
  bench.work(1, { settings: { rate: { count: 1, perMs: 60_000 } }, messages: 2 }, QUEUE)
  bench.settle(1, bench.takeHanded(1), 'retry', { reason: JOBS_FULL_TEXT })
  expect([reasonOf(bench, 1), reasonOf(bench, 2)]).toEqual(['memory', 'rate'])
})

test('a full window holds up new jobs', () => {
  const bench = busyQueue()
  const isFull = vi.spyOn(Window.prototype, 'isFull', 'get').mockReturnValue(true)
  onTestFinished(() => isFull.mockRestore())
  bench.add(queueJob(2))
  expect(waitsOf(bench)).toMatchObject([{ reason: 'window' }, { reason: 'running' }])
})

test('a long queue is sampled, and all its jobs count', () => {
  const bench = new QueueBench()
  const since = bench.nowMs
  for (let first = 1; first < 1500; first += 100) {
    bench.add(...Array.from({ length: 100 }, (_, i) => queueJob(first + i)))
    expect(waitsOf(bench)).toMatchObject([{ count: first + 99, since, job: idOf(1), isExact: first < JOB_SAMPLE_MAX }])
    bench.pass(10)
  }
  // The sample, and the oldest job.
  expect(examined(() => bench.engine.listing.waits.ofQueue(QUEUE, bench.nowMs))).toBe(JOB_SAMPLE_MAX + 1)
})

/** The number of jobs whose reason is worked out. */
function examined(work: () => unknown): number {
  using looks = vi.spyOn(JobReasons.prototype, 'of')
  work()
  return looks.mock.calls.length
}

/** Adds the jobs 1 to 2,000. */
function addMany(bench: QueueBench, jobOf: (number: number) => ReturnType<typeof queueJob>): void {
  for (let first = 1; first < 2000; first += 100) bench.add(...Array.from({ length: 100 }, (_, i) => jobOf(first + i)))
}

test('a sample has the job that was due first, even if it was added late', () => {
  const bench = new QueueBench()
  const since = bench.nowMs
  addMany(bench, (number) => queueJob(number, { delay: 5_000 }))
  bench.add(queueJob(2001))
  bench.pass(6_000)
  expect(waitsOf(bench)).toMatchObject([{ job: idOf(2001), since, count: 2001 }])
})

test.for(['by itself', 'by an operator'])('a sample has the only retry that is due %s', (how) => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 2000 }, QUEUE)
  addMany(bench, queueJob)
  const handed = bench.takeHanded(1)
  bench.settle(1, handed.splice(1776, 1), 'retry', { reason: 'down', delayMs: how === 'by itself' ? 1_000 : 600_000 })
  bench.settle(1, handed, 'retry', { reason: 'down', delayMs: 600_000 })
  expect(waitsOf(bench)).toMatchObject([{ reason: 'retry', count: 2000 }])
  if (how !== 'by itself') bench.change('runNow', 1777)
  bench.pass(2_000)
  const waits = [
    { job: idOf(1777), count: 1 },
    { reason: 'retry', count: 1999 },
  ]
  expect(waitsOf(bench)).toMatchObject(waits)
  bench.crash()
  bench.pass(1_000)
  expect(waitsOf(bench)).toMatchObject(waits)
})

test('jobs are counted for each tenant, and the smallest tenants share an entry', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) }, inWorkMax: 1 } } }, QUEUE)
  for (let size = 1; size <= 7; size++)
    bench.add(...Array.from({ length: size + 1 }, (_, i) => queueJob(10 * size + i, {}, { tenant: `t${size}` })))
  const limited = waitsOf(bench).filter(({ reason }) => reason === 'limit')
  const counts = Object.fromEntries(limited.map(({ tenant, others, count }) => [tenant ?? others, count]))
  expect(counts).toEqual({ t7: 7, t6: 6, t5: 5, t4: 4, t3: 3, tenants: 3 })
})

test('a postponed job says how often, apart from delayed jobs and under the next leader', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1), queueJob(2, { delay: 60_000 }))
  for (const delayMs of [100, null, 100, 60_000]) {
    bench.pass(200)
    const handed = bench.takeHanded(1)
    bench.sendBegin(1, handed)
    bench.settle(1, handed, 'returned', { delayMs })
  }
  const before = waitsOf(bench)
  expect(before.map(({ reason, postponements }) => [reason, postponements])).toEqual([
    ['delay', undefined],
    ['delay', 3],
  ])
  bench.crash()
  expect(waitsOf(bench)).toEqual(before)
  bench.takeSnapshot()
  bench.crash()
  expect(waitsOf(bench)).toEqual(before)
})

const BY_TENANT = { by: { topicLevel: tenantLevelOf(QUEUE) }, inWorkMax: 1 }

/** The counts of a reason, by kind or tenant. */
function countsOf(bench: QueueBench, wanted: string): Record<string, number> {
  const waits = waitsOf(bench).filter(({ reason }) => reason === wanted)
  return Object.fromEntries(waits.map(({ kind, tenant, others, count }) => [kind ?? tenant ?? others, count]))
}

const totalOf = (bench: QueueBench) => waitsOf(bench).reduce((sum, { count }) => sum + count, 0)

test.for([1, 2000])('a long queue with %i tenants has true counts for the kinds without a worker', (tenants) => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, kinds: ['a'], messages: 1 }, QUEUE)
  const kindOf = (n: number) => (n > 1990 && n < 1994 ? `one${n}` : n % 40 === 0 ? 'some' : 'a')
  addMany(bench, (n) => queueJob(n, {}, { kind: kindOf(n), tenant: `t${n % tenants}` }))
  expect(countsOf(bench, 'noWorker')).toEqual({ some: 50, one1991: 1, one1992: 1, one1993: 1 })
  expect(totalOf(bench)).toBe(2000)
})

test.for([1, 2000])('a long queue with %i kinds has true counts for large and small tenants', (kinds) => {
  const bench = new QueueBench()
  bench.work(1, { settings: { tenants: BY_TENANT } }, QUEUE)
  const tenantOf = (n: number) => (n % 400 === 399 ? 'small' : n % 40 === 0 ? 'medium' : 'large')
  addMany(bench, (n) => queueJob(n, {}, { tenant: tenantOf(n), kind: `k${n % kinds}` }))
  expect(countsOf(bench, 'limit')).toEqual({ large: 1944, medium: 49, small: 4 })
})

test('no tenant is credited with the jobs of tenants that are not in the sample', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: { tenants: BY_TENANT }, messages: 5000 }, QUEUE)
  for (const base of [0, 2000]) addMany(bench, (n) => queueJob(base + n, {}, { tenant: `t${n}` }))
  const { tenants, ...named } = countsOf(bench, 'limit')
  expect(Object.values(named)).toEqual([1, 1, 1, 1, 1])
  expect([tenants! > 1000, totalOf(bench)]).toEqual([true, 4000])
})

test.for(['ended', 'removed'])('without memory for quotas, only new tenants wait, until the quotas are %s', (how) => {
  const perMs = 86_400_000
  const bench = new QueueBench({ budgetBytes: 800_000 })
  bench.silentMs = 0
  const tenants = { by: { topicLevel: tenantLevelOf(QUEUE) }, rate: { count: 10, perMs, burst: 10 } }
  bench.work(1, { settings: { tenants }, messages: 1000 }, QUEUE)
  let number = 0
  while (++number < 300) {
    bench.add(queueJob(number, {}, { tenant: `t${number}` }))
    const handed = bench.takeHanded(1)
    if (handed.length === 0) break
    bench.settle(1, handed)
  }
  expect(waitsOf(bench)).toMatchObject([{ reason: 'memory', tenant: `t${number}` }])
  bench.add(queueJob(1000, {}, { tenant: 't1' }))
  expect(bench.takeHanded(1)).toHaveLength(1)
  if (how === 'ended') bench.nowMs += perMs
  else bench.command(({ groups }, nowMs) => groups.put(QUEUE, { tenants: { by: tenants.by } }, undefined, nowMs))
  bench.pass(100)
  expect(bench.takeHanded(1)).toHaveLength(1)
})

test('a job that a worker has fetched names the cancelled job whose handler keeps that worker busy', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, consumer: 'worker', messages: 2, member: 1 }, QUEUE)
  bench.add(queueJob(1), queueJob(2))
  const [hung, fetched] = bench.takeHanded(1)
  bench.sendBegin(1, [hung!], 'stored')
  bench.cancel(1)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'busy', heldBy: idOf(1) }])
  bench.sendBegin(1, [fetched!], 'stored')
  bench.add(queueJob(3))
  expect(waitsOf(bench).map(({ heldBy }) => heldBy)).toEqual([undefined, undefined])
})

test('a sample has the one job that waits for a worker, among thousands of tenants that have used their quota', () => {
  const bench = new QueueBench()
  const tenants = { by: BY_TENANT.by, rate: { count: 1, perMs: 86_400_000 } }
  bench.work(1, { settings: { tenants }, messages: 2_000 }, QUEUE)
  const addRound = (base: number) => addMany(bench, (number) => queueJob(base + number, {}, { tenant: `t${number}` }))
  addRound(0)
  bench.pass(1_000)
  bench.settle(1, bench.takeHanded(1))
  addRound(2_000)
  addRound(4_000)
  bench.add(queueJob(9_000, {}, { tenant: 'other' }))
  addRound(6_000)
  expect(waitsOf(bench).filter(isUnplannedWait)).toMatchObject([{ reason: 'busy', job: idOf(9_000) }])
})

test('a sample has the one job that waits for a worker, after thousands behind a postponed job', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 2 }, QUEUE)
  addMany(bench, (number) => queueJob(number, { keys: ['k'] }))
  bench.settle(1, bench.takeHanded(1), 'returned', { delayMs: 600_000 })
  bench.add(queueJob(2_001), queueJob(2_002))
  expect(waitsOf(bench).filter(isUnplannedWait)).toContainEqual(expect.objectContaining({ job: idOf(2_002) }))
  expect(waitsOf(bench).filter(({ reason }) => reason === 'key')).toMatchObject([{ isPlanned: true }])
})

test('a sample has the one job behind a running job, among thousands behind postponed ones', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 2_000 }, QUEUE)
  addMany(bench, (number) => queueJob(number, { keys: [`k${number}`] }))
  bench.pass(100)
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed.splice(1_233, 1), 'stored')
  bench.settle(1, handed, 'returned', { delayMs: 600_000 })
  addMany(bench, (number) => queueJob(2_000 + number, { keys: [`k${number}`] }))
  bench.credit(1, 10)
  bench.pass(100)
  const behindKeys = waitsOf(bench).filter((wait) => wait.reason === 'key' && isUnplannedWait(wait))
  expect(behindKeys).toMatchObject([{ job: idOf(3_234) }])
})

test.for([
  { of: 'a tenant', perMs: 60_000, slots: 1, isPlanned: false },
  { of: 'a tenant', perMs: 60_000, slots: 2, isPlanned: true },
  { of: 'a tenant', perMs: 3_600_000, slots: 1, isPlanned: true },
  { of: 'the queue', perMs: 3_600_000, count: 60, slots: 1, isPlanned: false },
  { of: 'the queue', perMs: 3_600_000, count: 60, slots: 2, isPlanned: true },
  { of: 'the queue', perMs: 3_600_000, slots: 1, isPlanned: true },
])('a wait for a rate of $of is planned if it is long, or a worker is free: %j', (given) => {
  const { of, count = 1, perMs, slots, isPlanned } = given
  const [bench, rate] = [new QueueBench(), { count, perMs }]
  const settings = of === 'a tenant' ? { tenants: { by: BY_TENANT.by, rate } } : { rate }
  bench.work(1, { settings, messages: slots }, QUEUE)
  bench.pass(perMs)
  bench.add(...[1, 2].map((number) => queueJob(number, {}, { tenant: 't' })))
  bench.pass(1_000)
  expect(waitsOf(bench).find(({ job }) => job === idOf(2))!.isPlanned === true).toBe(isPlanned)
})

const SHAPES: Record<string, (bench: QueueBench) => void> = {
  plain: (bench) => addMany(bench, queueJob),
  delayed: (bench) => addMany(bench, (number) => queueJob(number, { delay: 60_000 + number })),
  retrying(bench) {
    bench.work(1, { settings: {}, messages: 2000 }, QUEUE)
    addMany(bench, queueJob)
    bench.settle(1, bench.takeHanded(1), 'retry', { reason: 'down', delayMs: 600_000 })
  },
  'behind keys'(bench) {
    bench.work(1, { settings: {}, messages: 10 }, QUEUE)
    addMany(bench, (number) => queueJob(number, { keys: [`k${number % 3}`] }))
  },
  'of a kind without a worker'(bench) {
    bench.work(1, { settings: {}, kinds: ['a'], messages: 1 }, QUEUE)
    addMany(bench, (number) => queueJob(number, {}, { kind: number % 7 === 0 ? 'b' : 'a' }))
  },
  'of limited tenants'(bench) {
    bench.work(1, { settings: { tenants: BY_TENANT } }, QUEUE)
    addMany(bench, (number) => queueJob(number, {}, { tenant: number % 10 === 0 ? 'small' : 'large' }))
  },
  'whose oldest has left'(bench) {
    for (let number = 1; number <= 600; number++) {
      bench.add(queueJob(number))
      bench.pass(1)
    }
    bench.cancel(1)
  },
}

const countsIn = (waits: QueueWait[]) =>
  Object.fromEntries(waits.map(({ reason, tenant, kind, count }) => [`${reason} ${tenant ?? kind}`, count]))

test.for(Object.keys(SHAPES))('a small sample is enough for jobs that wait alike: %s', (shape) => {
  const bench = new QueueBench()
  SHAPES[shape]!(bench)
  expect(examined(() => briefWaitsOf(bench))).toBeLessThan(2 * JOB_SAMPLE_MIN)
  expect(countsIn(briefWaitsOf(bench))).toEqual(countsIn(waitsOf(bench)))
  expect(briefWaitsOf(bench)[0]!.isExact).toBe(false)
})

test.for([
  { due: 'the first 12', isDue: (index: number) => index < 12, most: 200 },
  { due: 'the first 40', isDue: (index: number) => index < 40, most: 200 },
  { due: 'every fifth', isDue: (index: number) => index % 5 === 0, most: 700 },
  { due: 'every fifth tenant', isDue: (index: number) => index % 5 === 0, most: 700, tenants: 300 },
  { due: 'three', isDue: (index: number) => index % 100 === 99, most: 700 },
])('a small sample grows if jobs wait for different reasons: retries due: $due', ({ isDue, most, tenants = 1 }) => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 300 }, QUEUE)
  const jobOf = (number: number) => queueJob(number, {}, { tenant: `t${number % tenants}` })
  for (const base of [1, 101, 201]) bench.add(...Array.from({ length: 100 }, (_, i) => jobOf(base + i)))
  const handed = bench.takeHanded(1)
  for (const [delayMs, some] of Map.groupBy(handed, (_, index) => (isDue(index) ? 1_000 : 600_000)))
    bench.settle(1, some, 'retry', { reason: 'down', delayMs })
  bench.leave(1)
  bench.pass(2_000)
  expect(countsIn(briefWaitsOf(bench))).toEqual(countsIn(waitsOf(bench)))
  expect(examined(() => briefWaitsOf(bench))).toBeLessThan(most)
})

test('a sample has the one delayed job that a full disk holds up', () => {
  const bench = new QueueBench()
  addMany(bench, (number) => queueJob(number, { delay: number === 1_777 ? 1_000 : 600_000 }))
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  bench.pass(5_000)
  expect(waitsOf(bench)).toMatchObject([{ reason: 'disk', count: 1, job: idOf(1_777) }, { count: 1_999 }])
})

/** Job 1 is queued and job 2 is cancelled later. The jobs from 3 on are parents, and `stopped` wait for job 2. */
function parentsQueue(count: number, stopped: readonly number[]): QueueBench {
  const bench = new QueueBench()
  bench.add(queueJob(1), queueJob(2))
  const parentOf = (number: number) =>
    queueJob(number, { after: [stopped.includes(number) ? 2 : 1], onChildFailure: 'wait' })
  for (let first = 3; first < count; first += 100)
    bench.add(...Array.from({ length: 100 }, (_, i) => parentOf(first + i)))
  return bench
}

const stoppedIn = (bench: QueueBench) => briefWaitsOf(bench).find(({ heldBy }) => heldBy === idOf(2))

test.for([
  { count: 400, stopped: [133, 233, 333] },
  { count: 2000, stopped: [1_777] },
])('a list shows the few of $count parents that a failed child stops', ({ count, stopped }) => {
  const bench = parentsQueue(count, stopped)
  const expectSmallSample = () => expect(examined(() => briefWaitsOf(bench))).toBeLessThan(2 * JOB_SAMPLE_MIN)
  expectSmallSample()
  bench.cancel(2)
  const wait = { reason: 'children', count: stopped.length, job: idOf(stopped[0]!) }
  expect(stoppedIn(bench)).toMatchObject(wait)
  bench.crash()
  bench.pass(1_000)
  expect(stoppedIn(bench)).toMatchObject(wait)
  for (const number of stopped) bench.cancel(number)
  expectSmallSample()
})

test('the sample of parents is small again when their dead child is retried', () => {
  const bench = parentsQueue(400, [133])
  bench.work(1, { settings: {}, messages: 2 }, QUEUE)
  bench.settle(1, bench.takeHanded(1).slice(1), 'dead', { reason: 'down' })
  expect(stoppedIn(bench)).toMatchObject({ count: 1 })
  bench.change('retry', 2)
  expect(examined(() => briefWaitsOf(bench))).toBeLessThan(2 * JOB_SAMPLE_MIN)
})

test.for(['lose', 'freeze', 'crash'] as const)('a list takes a full sample while a worker is lost: %s', (how) => {
  const bench = new QueueBench()
  const start = (id: number, first: number, count: number) => {
    bench.work(id, { settings: {}, messages: count }, QUEUE)
    bench.add(...Array.from({ length: count }, (_, i) => queueJob(first + i)))
    bench.sendBegin(id, bench.takeHanded(id), 'stored')
  }
  start(1, 1, 100)
  start(2, 101, 1)
  start(3, 102, 100)
  expect(examined(() => briefWaitsOf(bench))).toBeLessThan(2 * JOB_SAMPLE_MIN)
  if (how === 'lose') bench.lose(2)
  else if (how === 'crash') bench.crash()
  else bench.pass(6_000)
  expect(briefWaitsOf(bench).find(({ reason }) => reason === 'lostWorker')).toMatchObject({ isExact: true })
})

test('a list takes a full sample while the disk is full', () => {
  const bench = new QueueBench()
  bench.add(...Array.from({ length: 100 }, (_, i) => queueJob(i + 1, { delay: 60_000 })))
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  expect(briefWaitsOf(bench)).toMatchObject([{ count: 100, isExact: true }])
})
