import { GomqError, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Principal } from '../../src/access/principal.js'
import { allowAll } from '../../src/authorizer.js'
import type { BulkChange } from '../../src/jobs/job-commands.js'
import { FETCHED_WAIT_MS } from '../../src/limits.js'
import { CALLER, idOf, JobBench, numberOf } from '../support/job-bench.js'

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

test('a job is removed when its worker gives it back', () => {
  const { bench, handed, answerAfter } = fetchedAndRemoved()
  bench.settle(1, [handed], 'returned')
  expect(answerAfter(100)).toMatchObject({ type: PacketType.QUEUERESP, counts: [1] })
  expect(bench.status(1)).toBe('NO_SUCH_JOB')
})

test('the removal of a job that a frozen worker has fetched is refused after a while', () => {
  expect(fetchedAndRemoved().answerAfter(FETCHED_WAIT_MS + 100)).toMatchObject({ code: 'WRONG_JOB_STATE' })
})

/** Runs all steps of a change of the group `g`. @returns the number of jobs in each step */
function changeAll(bench: JobBench, change: Pick<BulkChange, 'action'> & Partial<BulkChange>): number[] {
  const all = { states: [], kind: null, tenant: null, isNewestFirst: true, limit: 1 }
  const counts: number[] = []
  let after: number | null = null
  do {
    const steps = counts.length
    bench.command(({ jobCommands }) =>
      jobCommands!.changeAll(new Principal(allowAll, { user: null }), 'g', { ...all, after, ...change }, (result) => {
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
  expect(changeAll(bench, { action: 'retry', isDry: true })).toEqual([2, 2, 1])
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
