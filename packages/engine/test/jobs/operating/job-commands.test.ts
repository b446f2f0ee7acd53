import { GomqError, PacketType } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { Principal } from '../../../src/access/principal.js'
import { JobParents } from '../../../src/job-table/job-parents.js'
import type { BulkChange } from '../../../src/jobs/operating/job-commands.js'
import { JobEffect } from '../../../src/jobs/operating/job-effect.js'
import { FETCHED_WAIT_MS } from '../../../src/limits.js'
import { CALLER, idOf, JobBench, numberOf } from '../../support/job-bench.js'
import { QueueBench, queueJob } from '../../support/queue-bench.js'

/** A worker has fetched a job and has not reported its start. A caller has asked to remove it. */
function fetchedAndRemoved() {
  const bench = new JobBench()
  bench.work(1, { messages: 1 })
  bench.add({ number: 1 })
  const [handed] = bench.takeHanded(1)
  const requestId = bench.requestId()
  const job = { group: 'g', id: idOf(1), selection: null, settings: null }
  bench.packet(CALLER, { type: PacketType.QUEUEREQ, requestId, action: 'remove', ...job })
  expect(bench.answerTo(requestId)).toBeUndefined()
  const answerAfter = (ms: number) => {
    bench.pass(ms)
    return bench.answerTo(requestId)
  }
  return { bench, handed: handed!, answerAfter }
}

test('a job whose start is on its way to the broker is not removed', () => {
  const { bench, handed, answerAfter } = fetchedAndRemoved()
  bench.sendBegin(1, [handed])
  expect(answerAfter(100)).toMatchObject({ code: 'WRONG_JOB_STATE' })
  expect(bench.status(1)).toBe('inWork')
})

test('a job is removed when its worker releases it', () => {
  const { bench, handed, answerAfter } = fetchedAndRemoved()
  bench.settle(1, [handed], 'returned')
  expect(answerAfter(100)).toMatchObject({ type: PacketType.QUEUERESP, counts: [1] })
  expect(bench.status(1)).toBe('NO_SUCH_JOB')
})

test('the removal of a job that a frozen worker has fetched says that it may have run', () => {
  expect(fetchedAndRemoved().answerAfter(FETCHED_WAIT_MS + 100)).toMatchObject({ code: 'OUTCOME_UNKNOWN' })
})

test('a removal that still waits when the broker stops leaves the job to its worker', () => {
  const { bench, answerAfter } = fetchedAndRemoved()
  bench.engine.shutdown(bench.nowMs)
  answerAfter(FETCHED_WAIT_MS + 100)
  bench.crash()
  expect(bench.status(1)).toBe('queued')
})

/** Runs all steps of a change of the group `g`. @returns the number of jobs in each step */
const OPERATOR = new Principal(allowAll, { user: null })

function changeAll(bench: JobBench, change: Pick<BulkChange, 'action'> & Partial<BulkChange>): number[] {
  const all = { states: [], kind: null, tenant: null, isNewestFirst: true, limit: 1 }
  const counts: number[] = []
  let after: number | null = null
  do {
    const steps = counts.length
    bench.command(({ jobCommands }) =>
      jobCommands.changeAll(OPERATOR, 'g', { ...all, after, ...change }, (result) => {
        if (result instanceof GomqError) throw result
        counts.push(result.count)
        after = result.next
      }),
    )
    bench.pass(100)
    expect(counts).toHaveLength(steps + 1)
  } while (after !== null)
  return counts
}

test('many dead jobs are retried in portions and a dry run retries none', () => {
  const bench = new JobBench({ groupMessagesPerTurn: 2 })
  bench.work(1)
  bench.add(...[1, 2, 3, 4, 5].map((number) => ({ number })))
  bench.pass(100)
  bench.settle(1, bench.takeHanded(1), 'dead')
  bench.pass(100)
  expect(changeAll(bench, { action: 'retry', effect: new JobEffect(OPERATOR, true) })).toEqual([2, 2, 1])
  expect(bench.takeHanded(1)).toEqual([])
  expect(changeAll(bench, { action: 'retry' })).toEqual([2, 2, 1])
  expect(bench.takeHanded(1).map(numberOf).sort()).toEqual([1, 2, 3, 4, 5])
})

test('a dead job whose time to live has passed is not retried with the others', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, ttlMs: 1_000 }, { number: 2, ttlMs: 30_000 })
  bench.settle(1, bench.takeHanded(1), 'dead')
  bench.pass(1_000)
  expect(changeAll(bench, { action: 'retry' })).toEqual([1])
  expect(bench.takeHanded(1).map(numberOf)).toEqual([2])
})

/** The dead jobs 1 to 4. The dead job 5 is the parent of all, and the delayed job 6 of the first. */
function deadFlow(groupMessagesPerTurn: number): JobBench {
  const bench = new JobBench({ groupMessagesPerTurn })
  bench.work(1)
  bench.add(...[1, 2, 3, 4].map((number) => ({ number })))
  bench.add({ number: 5, after: [1, 2, 3, 4] }, { number: 6, after: [1], delay: 3_600_000 })
  while (!bench.status(5)?.startsWith('dead')) {
    bench.pass(100)
    const handed = bench.takeHanded(1)
    if (handed.length > 0) bench.settle(1, handed, 'dead')
  }
  bench.pass(100)
  return bench
}

test.each([2, 100])('children go with their last parent, as the dry run has counted, in portions of %i', (portion) => {
  const bench = deadFlow(portion)
  const remove = (more = {}) =>
    changeAll(bench, { action: 'remove', states: ['dead'], ...more }).reduce((a, b) => a + b)
  expect([remove({ effect: new JobEffect(OPERATOR, true) }), remove()]).toEqual([4, 4])
  expect([1, 2, 3, 4, 5].filter((number) => bench.status(number) !== 'NO_SUCH_JOB')).toEqual([1])
})

test('the child of a removed parent goes also if that parent stays as cancelled for its own parent', () => {
  const bench = deadFlow(100)
  bench.add({ number: 7, after: [6] })
  expect(changeAll(bench, { action: 'remove', states: ['dead', 'delayed'] })).toEqual([6])
  expect([bench.status(1), bench.status(6)]).toEqual(['NO_SUCH_JOB', expect.stringContaining('cancelled')])
})

test('a flow that is removed leaves no watch of its child in memory', () => {
  const hold = vi.spyOn(JobParents.prototype, 'register')
  onTestFinished(() => hold.mockRestore())
  const bench = new QueueBench()
  bench.add(queueJob(1), queueJob(2, { after: [1] }))
  expect(bench.changeAll('remove', 'blocked', 'queued')).toMatchObject([{ count: 2 }])
  const [child] = hold.mock.calls[0]![1].after
  expect([...(hold.mock.contexts[0] as JobParents).handleChanged(child!)]).toEqual([])
})
