import type { GroupSettingsPart, Offset, SettleOutcome } from '@gomq/protocol'
import { JOB_KEEP_MS_MIN } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JOB_CHECK_MS } from '../../../src/limits.js'
import { JobBench, type NewJob, textOf } from '../../support/job-bench.js'
import { QUEUE, queueJob } from '../../support/queue-bench.js'

/** Within this time a job is forgotten that nothing keeps. */
const FORGET_MS = JOB_KEEP_MS_MIN + 2 * JOB_CHECK_MS

const job = (number: number, keepMs = 0) => queueJob(number, { keepMs })

/** A queue with one worker. */
function queue(settings: GroupSettingsPart, init?: ConstructorParameters<typeof JobBench>[0]): JobBench {
  const bench = new JobBench(init)
  bench.work(1, { settings }, QUEUE)
  return bench
}

function run(bench: JobBench, outcome: SettleOutcome, ...jobs: NewJob[]): void {
  bench.add(...jobs)
  bench.settle(1, bench.takeHanded(1), outcome)
}

function deleteQueue(bench: JobBench): void {
  bench.leave(1)
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  bench.pass(FORGET_MS)
}

test("a job's own keepMs holds in place of the queue's, whether it is shorter or longer", () => {
  const bench = queue({ keep: { done: { ms: 10_000 } } })
  run(bench, 'done', job(1, 5_000), job(2), job(3, 15_000))
  for (const number of [1, 2, 3]) {
    bench.pass(4_000)
    expect(bench.status(number)).toBe('done')
    bench.pass(1_000 + JOB_CHECK_MS)
    expect(bench.status(number)).toBe('NO_SUCH_JOB')
  }
})

test.each(['log', 'snapshot'])('a child outlasts keep until its last parent has come; from the %s', (source) => {
  const bench = queue({ keep: { done: { count: 0, ms: 1_000 } } })
  run(bench, 'done', { ...job(1), laterParent: 5 }, { ...job(2, 200_000_000), laterParent: 5 }, job(3))
  if (source === 'snapshot') bench.snapshot()
  bench.crash()
  const statesAfter = (parent: number) => {
    bench.pass(2 * FORGET_MS)
    bench.add({ ...job(parent), after: [1, 2] })
    bench.cancel(parent)
    bench.pass(2 * FORGET_MS)
    return [1, 2, 3].map((number) => bench.status(number))
  }
  expect(statesAfter(4)).toEqual(['done', 'done', 'NO_SUCH_JOB'])
  expect(statesAfter(5)).toEqual(['NO_SUCH_JOB', 'NO_SUCH_JOB', 'NO_SUCH_JOB'])
})

test('the next leader removes a dead job when the time of keep.dead is over', () => {
  const bench = queue({ keep: { dead: { ms: 10_000 } } })
  run(bench, 'dead', job(1))
  bench.crash()
  bench.pass(10_000)
  expect(bench.status(1)).toMatch(/^dead/)
  // The log answers that all its messages are older.
  for (const { token } of bench.searches)
    bench.engine.handleOffset(token, { offset: bench.logEnd as Offset }, bench.nowMs)
  bench.pass(FORGET_MS)
  expect(bench.status(1)).toBe('NO_SUCH_JOB')
})

test('the next leader removes the dead jobs beyond the count of keep.dead', () => {
  const bench = queue({ keep: { dead: { count: 1 } } })
  run(bench, 'dead', job(1))
  bench.crash()
  bench.work(1, { settings: {} }, QUEUE)
  run(bench, 'dead', job(2))
  bench.pass(FORGET_MS)
  expect(bench.status(1)).toBe('NO_SUCH_JOB')
  expect(bench.status(2)).toMatch(/^dead/)
})

test('a dead job counts against the limit of jobs until it is gone', () => {
  const bench = queue({}, { jobsMax: 1 })
  run(bench, 'dead', job(1))
  expect(textOf(bench.add(job(2)))).toBe('LIMIT_EXCEEDED')
  deleteQueue(bench)
  bench.add(job(3))
  expect(bench.status(3)).toBe('queued')
})

test('the ended and the open jobs of a deleted queue are forgotten', () => {
  const bench = queue({})
  run(bench, 'done', job(1), job(2, 60_000))
  run(bench, 'dead', job(3))
  bench.add(job(4))
  const states = () => [1, 2, 3, 4].map((number) => bench.status(number)?.split(':')[0])
  bench.pass(FORGET_MS)
  expect(states()).toEqual(['done', 'done', 'dead', 'queued'])
  deleteQueue(bench)
  expect(states()).toEqual(Array(4).fill('NO_SUCH_JOB'))
})

test('the ids of a deleted queue are free at once, unless a parent elsewhere needs their jobs', () => {
  const bench = queue({})
  const parent = queueJob(3, { after: [1] })
  run(bench, 'done', job(1), job(2))
  bench.add(parent)
  bench.pass(JOB_CHECK_MS)
  bench.settle(1, bench.takeHanded(1), 'dead')
  bench.add(job(4), job(5), { number: 6 }, { number: 7, after: [5, 6] })
  bench.leave(1)
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  const states = () => [1, 2, 3, 4, 5].map((number) => bench.status(number)?.split(':')[0])
  expect(states()).toEqual(['done', 'done', 'dead', 'cancelled', 'cancelled'])

  bench.add(job(8))
  const before = bench.controlRecords().length
  bench.add(job(1), job(2), parent, job(4), job(5))
  const kinds = bench.controlRecords().map(({ kind }) => kind)
  expect(kinds.slice(before).find((kind) => kind.startsWith('jobs'))).toBe('jobsForgotten')
  bench.crash()
  bench.pass(FORGET_MS)
  expect(states()).toEqual(['queued', 'queued', 'blocked', 'queued', 'cancelled'])
})

test('many jobs are cancelled and forgotten in portions', () => {
  const bench = new JobBench({ groupMessagesPerTurn: 2 })
  bench.add(...[1, 2, 3, 4, 5].map((number) => job(number, JOB_KEEP_MS_MIN)))
  bench.command(({ groups }, nowMs) => groups.purge(QUEUE, nowMs))
  bench.pass(FORGET_MS)
  const records = bench.controlRecords()
  expect(records.flatMap((each) => (each.kind === 'jobsChanged' ? each.changes.length : []))).toEqual([2, 2, 1])
  expect(records.flatMap((each) => (each.kind === 'jobsForgotten' ? each.rowIds.length : []))).toEqual([2, 2, 1])
})

test('a lower count is reached, also if the jobs have ended in the reverse order', () => {
  const bench = queue({}, { groupMessagesPerTurn: 2 })
  bench.add(...Array.from({ length: 30 }, (_, i) => job(i + 1)))
  for (const handed of bench.takeHanded(1).reverse()) {
    bench.settle(1, [handed])
    bench.pass(FORGET_MS)
  }
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { keep: { done: { count: 1 } } }, undefined, nowMs))
  bench.pass(FORGET_MS)
  expect([bench.state.jobs.count, bench.status(1)]).toEqual([1, 'done'])
})

test('a lower count takes one portion in a turn, however many ticks and commits that has', () => {
  const bench = queue({}, { groupMessagesPerTurn: 2 })
  run(bench, 'done', ...Array.from({ length: 30 }, (_, i) => job(i + 1)))
  bench.pass(FORGET_MS)
  bench.engine.commands.groups.put(QUEUE, { keep: { done: { count: 0 } } }, undefined, bench.nowMs)
  for (let ticks = 0; ticks < 20; ticks++) {
    bench.engine.handleTick(bench.nowMs)
    bench.commit(bench.log.length)
  }
  expect(bench.state.jobs.count).toBe(28)
  bench.commitAll()
  expect(bench.state.jobs.count).toBe(0)
})

test('an idle engine asks for a tick when the time of a job is over', () => {
  const bench = queue({ keep: { done: { ms: 7_700 } } })
  run(bench, 'done', job(1))
  bench.leave(1)
  bench.pass(7_600)
  expect(bench.engine.nextDeadlineMs()).toBe(bench.nowMs + 100)
})
