import { type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../../../src/access/authorizer.js'
import { Principal } from '../../../../src/access/principal.js'
import { GROUP_TOPIC_AWAY_MS } from '../../../../src/limits.js'
import { restoredFrom } from '../../../support/engine-bench.js'
import { texts } from '../../../support/group-bench.js'
import { CALLER, JobBench, textOf } from '../../../support/job-bench.js'

const HOUR_MS = 3_600_000

function put(bench: JobBench, filters: string[], more = {}): void {
  bench.command(({ groups }, nowMs) => groups.put('g', { filters, ...more }, undefined, nowMs))
}

const SKIPPED = 'cancelled: its group was purged, or moved past it'

function purge(bench: JobBench): void {
  bench.command(({ groups }, nowMs) => groups.purge('g', nowMs))
}

function seek(bench: JobBench, position: number): void {
  bench.command(({ groups }, nowMs) => groups.seek('g', position as Offset, nowMs))
}

/** The broker has crashed just after it dispatched job 1, whose time to live has ended since. */
function expiredInWork() {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.work(1)
  bench.add({ number: 1, ttlMs: 1_000 })
  const held = bench.takeHanded(1)
  bench.nowMs += 5_000
  bench.crash()
  return { bench, held }
}

test('a job does not expire before its worker had the time to return', () => {
  const { bench, held } = expiredInWork()
  bench.pass(1_900)
  bench.work(1, { settings: {}, claims: held })
  bench.pass(1_000)
  bench.sendDone(1, held[0]!, 'paid')
  bench.commitAll()
  expect([bench.takeSettled(1), bench.status(1)]).toMatchObject([[{ late: null }], 'done: paid'])
})

test('a worker that returns after its job has expired is refused', () => {
  const { bench, held } = expiredInWork()
  bench.pass(29_000)
  expect(bench.status(1)).toBe('queued')
  bench.pass(2_500)
  expect(bench.status(1)).toBe('cancelled: its time to live ended')
  bench.work(1, { settings: {}, claims: [], done: held })
  bench.settle(1, held)
  expect(bench.takeSettled(1)).toMatchObject([{ late: [held[0]!.offset, held[0]!.offset + 1] }])
})

test.each(['the same leader', 'the next leader'])(
  'of two runs with one attempt number, %s confirms only the one that has ended the job',
  (leader) => {
    const bench = new JobBench({ groupReturnMs: 2_000 })
    bench.work(1)
    bench.add({ number: 1 })
    const first = bench.takeHanded(1)[0]!
    bench.crash()
    bench.work(2)
    bench.pass(30_500)
    const second = bench.takeHanded(2)[0]!
    expect(second.attempt).toBe(first.attempt)
    bench.sendDone(2, second, 'second')
    bench.commitAll()
    if (leader === 'the next leader') bench.crash()
    const lateOf = (member: number, run: typeof first) => {
      bench.work(10 + member, { member, settings: {}, claims: [], done: [run] })
      bench.sendDone(10 + member, run, 'again')
      bench.commitAll()
      return bench.takeSettled(10 + member).map(({ late }) => late)
    }
    expect([lateOf(1, first), lateOf(2, second)]).toEqual([[[first.offset, first.offset + 1]], [null]])
    expect(bench.status(1)).toBe('done: second')
    expect(restoredFrom(bench.state.entries(0)).jobs.get(first.offset)).toMatchObject({ finisher: 2 })
  },
)

test('a worker keeps a job that its group had passed, although the crash took the record of that', () => {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.add({ number: 1 })
  const { offset } = bench.stored('jobs/a')[0]!
  bench.engine.commands.groups.put('g', { filters: ['jobs/#'] }, undefined, bench.nowMs)
  bench.commit(bench.log.length)
  bench.crash()
  const held = { subscriptionId: 1, dispatchId: 1, attempt: 1, topic: 'jobs/a', offset, text: 'job 1', headers: null }
  bench.work(1, { settings: {}, claims: [held] })
  expect(bench.take(1).find(({ type }) => type === PacketType.JOINED)).toMatchObject({ lost: null })
})

test.each([false, { by: 'key' }])(
  'a job runs although a policy has passed it before its group began: %j',
  (tenants) => {
    const bench = new JobBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    bench.join(2, 'audit')
    bench.add({ number: 1 })
    bench.settle(2, bench.takeHanded(2))
    bench.raise(['jobs/#', bench.highWatermark])
    bench.clean()
    bench.work(1, { settings: { filters: ['jobs/#'], tenants } as never })
    bench.pass(1_000)
    expect(texts(bench.takeHanded(1))).toEqual(['job 1'])
  },
)

test.each(['new', 'failed', 'never read'])(
  'a %s job ends when its group has not read its topic for seven days',
  (how) => {
    const bench = new JobBench()
    if (how !== 'never read') put(bench, ['jobs/a'])
    bench.add({ number: 1, name: 'n' })
    if (how === 'failed') {
      bench.work(1, { settings: {} })
      bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 30 * 24 * HOUR_MS })
      bench.leave(1)
    }
    put(bench, ['jobs/b'])
    bench.nowMs += GROUP_TOPIC_AWAY_MS - 1_000
    bench.pass(1)
    bench.connect(CALLER, 'caller')
    expect(bench.status(1)).toMatch(/^(queued|retrying)/)
    bench.pass(2_000)
    expect(bench.status(1)).toBe('cancelled: its group has not read its topic for seven days')
    expect(bench.add({ number: 2, name: 'n', topic: 'jobs/b' })).toMatchObject({
      type: PacketType.TRANSACTED,
      knownJobs: null,
    })
  },
)

test('a purge drops delayed and blocked jobs, also under the next leader, and keeps those that come after it', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'])
  bench.add({ number: 1 }, { number: 2, after: [1] }, { number: 3, delay: 500 })
  expect(bench.engine.listing.group('g')!.unpublishedJobs).toBe(2)
  bench.engine.commands.groups.purge('g', bench.nowMs)
  bench.commit(bench.log.length)
  expect(restoredFrom(bench.state.entries(0)).jobs.ofGroup('g')!.purgedBefore).toBeGreaterThan(0)
  bench.crash()
  bench.add({ number: 4, delay: 500 })
  bench.work(1)
  bench.pass(1_000)
  expect(texts(bench.takeHanded(1))).toEqual(['job 4'])
  for (const number of [1, 2, 3]) expect(bench.status(number)).toBe(SKIPPED)
})

test('a seek leaves delayed jobs alone', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, delay: 500 })
  seek(bench, bench.highWatermark)
  bench.pass(1_000)
  expect(texts(bench.takeHanded(1))).toEqual(['job 1'])
})

test('a seek forward starts no parent of the jobs that it passes', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'])
  bench.add({ number: 1 }, { number: 2, after: [1] }, { number: 3, after: [2] })
  seek(bench, bench.highWatermark)
  bench.work(1)
  bench.pass(1_000)
  expect(bench.takeHanded(1)).toEqual([])
  for (const number of [1, 2, 3]) expect(bench.status(number)).toBe(SKIPPED)
})

test('a seek cancels a parent at once, although another child is open', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'])
  bench.add({ number: 1, delay: HOUR_MS }, { number: 2 }, { number: 3, after: [1, 2] })
  seek(bench, bench.highWatermark)
  expect([bench.status(1), bench.status(3)]).toEqual(['delayed', SKIPPED])
})

test('a parent that is added after a purge runs, and sees its cancelled child', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'])
  bench.add({ number: 1 })
  purge(bench)
  bench.add({ number: 2, after: [1] })
  bench.work(1)
  bench.pass(1_000)
  expect(texts(bench.takeHanded(1))).toEqual(['job 2'])
})

test('the review after a purge ends when the last of many jobs is cancelled', () => {
  const bench = new JobBench({ groupMessagesPerTurn: 2 })
  put(bench, ['jobs/#'])
  for (let number = 1; number <= 9; number++) bench.add({ number })
  let open: number | undefined
  const { groups, whenJobsReviewed } = bench.engine.commands
  const count = () => void (open = bench.state.jobs.ofGroup('g')!.open.size)
  groups.purge('g', bench.nowMs, () => whenJobsReviewed(count))
  bench.commitAll()
  expect(open).toBe(0)
})

/** Worker 1 has started job 1, and has a lease. */
function withRunningJob(settings = {}, job = {}) {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  put(bench, ['jobs/#'], settings)
  bench.work(1, { settings: {} })
  bench.add({ number: 1, ...job })
  const running = bench.takeHanded(1)
  bench.sendBegin(1, running)
  bench.pass(3_000)
  return { bench, running, range: [running[0]!.offset, running[0]!.offset + 1] }
}

test.each([
  ['purge', purge, 'cancelled'],
  ['seek past it', (bench: JobBench) => seek(bench, bench.highWatermark), 'cancelled'],
  ['seek back', (bench: JobBench) => seek(bench, 0), 'lost'],
] as const)('after a %s the worker of a running job is told what its caller is', (_, move, end) => {
  const { bench, range } = withRunningJob()
  move(bench)
  const reported = { cancelled: [] as number[], lost: [] as number[] }
  for (const packet of bench.take(1))
    if (packet.type === PacketType.JOINED)
      for (const list of ['cancelled', 'lost'] as const) reported[list].push(...(packet[list] ?? []))
  expect(reported).toEqual({ cancelled: [], lost: [], [end]: range })
  expect(bench.status(1) === SKIPPED).toBe(end === 'cancelled')
})

describe.each([
  ['name', {}, { name: 'n' }],
  ['key', { orderBy: 'key' }, { keys: ['a'] }],
  ['place in the group', { inWorkMax: 1 }, {}],
  ['place in its tenant', { tenants: { by: 'key', inWorkMax: 1 } }, { keys: ['a'] }],
])('a job that runs during a purge keeps its %s until its handler ends', (_, settings, job) => {
  test.each(['purge', 'purge, crash', 'crash, purge', 'crash, purge, crash', 'purge, back', 'purge, back, crash'])(
    '%s',
    (steps) => {
      const { bench, running } = withRunningJob(settings, job)
      for (const step of steps.split(', '))
        if (step === 'purge') purge(bench)
        else if (step === 'back') seek(bench, 0)
        else bench.crash()
      expect(bench.status(1)).toBe(SKIPPED)
      bench.work(2, { settings: {} })
      bench.add({ number: 2, ...job })
      bench.pass(3_000)
      if (steps.includes('crash')) bench.work(1, { settings: {}, claims: running })
      bench.pass(1_000)
      const handed = () => texts([...bench.takeHanded(1), ...bench.takeHanded(2)])
      expect(handed()).toEqual([])
      bench.settle(1, running)
      bench.pass(100)
      expect([handed(), bench.status(1)]).toEqual([['job 2'], SKIPPED])
    },
  )

  test('or until its lease ends, if its worker does not return', () => {
    const { bench } = withRunningJob(settings, job)
    bench.crash()
    purge(bench)
    bench.add({ number: 2, ...job })
    bench.pass(120_000)
    bench.work(2, { settings: {} })
    expect(texts(bench.takeHanded(2))).toEqual(['job 2'])
  })
})

test('a job whose dead letter is discarded is still dead in its history', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1 })
  const [dead] = bench.takeHanded(1)
  bench.settle(1, [dead!], 'dead', { reason: 'down' })
  bench.command(({ groups }, nowMs) => groups.discard('g', [dead!.offset], nowMs))
  const inGroup = bench.engine.listing.statusIn('g', 'jobs/a', dead!.offset as Offset)
  expect([bench.status(1), inGroup]).toMatchObject(['dead: down', { state: 'dead', isDiscarded: true, attempts: 1 }])
})

/** Job 2 is dead. It is the parent of job 1, which is done. */
function withDeadParent(init?: ConstructorParameters<typeof JobBench>[0]) {
  const bench = new JobBench(init)
  bench.work(1)
  bench.add({ number: 1, keepMs: 1_000 }, { number: 2, after: [1], keepMs: 1_000 })
  bench.sendDone(1, bench.takeHanded(1)[0]!, 'a page')
  bench.pass(500)
  const dead = bench.takeHanded(1)
  bench.settle(1, dead, 'dead', { reason: 'down' })
  bench.nowMs += 8 * HOUR_MS
  bench.crash()
  bench.pass(500)
  return { bench, offset: dead[0]!.offset }
}

test('a dead parent keeps the results of its children as long as its dead letter', () => {
  const { bench, offset } = withDeadParent()
  bench.command(({ groups }, nowMs) => groups.redrive('g', [offset], nowMs))
  expect([bench.status(2), textOf(bench.answerTo(bench.sendAsk(2, 'children')))]).toEqual(['queued', 'done: a page'])
})

test.each(['discard', 'remove'] as const)('a dead job and its children are forgotten after "%s"', (command) => {
  const { bench, offset } = withDeadParent()
  expect(bench.state.jobs.count).toBe(2)
  bench.command(({ groups }, nowMs) =>
    command === 'discard' ? groups.discard('g', [offset], nowMs) : groups.remove('g', nowMs),
  )
  bench.pass(500)
  expect(bench.state.jobs.count).toBe(0)
})

test('dead jobs free capacity in a full table, after all other ended jobs', () => {
  const bench = new JobBench({ jobsMax: 2 })
  bench.work(1)
  for (const [number, outcome] of [
    [1, 'dead'],
    [2, 'done'],
    [3, 'dead'],
  ] as const) {
    bench.add({ number })
    bench.settle(1, bench.takeHanded(1), outcome, { reason: 'no' })
    bench.pass(200)
  }
  expect([1, 2].map((number) => bench.status(number))).toEqual(['dead: no', 'NO_SUCH_JOB'])
  bench.add({ number: 4 })
  expect([1, 3].map((number) => bench.status(number))).toEqual(['NO_SUCH_JOB', 'dead: no'])
})

test('a job whose topic its group never read is not cancelled when a broker starts after a month', () => {
  const bench = new JobBench()
  bench.add({ number: 1 })
  put(bench, ['jobs/b'])
  bench.nowMs += 30 * 24 * HOUR_MS
  bench.crash()
  bench.pass(60_000)
  bench.work(1, { from: { kind: 'new' } })
  expect(texts(bench.takeHanded(1))).toEqual(['job 1'])
})

test('a purge drops a delayed job that is published before the leader has got to it', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'])
  bench.add({ number: 1, delay: 100 })
  bench.engine.commands.groups.purge('g', bench.nowMs)
  bench.nowMs += 300
  bench.engine.handleTick(bench.nowMs)
  while (bench.reads.length > 0) bench.answerRead()
  bench.commitAll()
  expect(bench.stored('jobs/a')).toHaveLength(1)
  expect(bench.status(1)).toBe(SKIPPED)
})

test('a job that ends while a change of its group is pending does not hold its key afterwards', () => {
  const bench = new JobBench()
  put(bench, ['jobs/#'], { orderBy: 'key' })
  bench.add({ number: 1, keys: ['a'] }, { number: 2, keys: ['a'] })
  const { taking, groups } = bench.engine.commands
  const taker = { principal: new Principal(allowAll, { user: null }), remote: 'taker' }
  taking.take('g', { ...taker, messagesMax: 1, bytesMax: 1_000, waitMs: 0, leaseMs: 1_000 }, bench.nowMs, () => {})
  bench.wake()
  bench.answerRead()
  // Job 1 ends when its lease commits. By then the change is pending, so no record says that it has ended.
  bench.sendAsk(1, 'cancel')
  groups.put('g', { priorities: [1] }, undefined, bench.nowMs)
  bench.commitAll()
  bench.work(1, { settings: {} })
  bench.pass(100)
  expect(texts(bench.takeHanded(1))).toEqual(['job 2'])
})
