import { GomqError, jobTopicOf } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import type { AddedBatch } from '../../../src/job-table/job-port.js'
import { batchOf } from '../../support/client-batch.js'
import { idOf } from '../../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const WORKER = { principal: OPERATOR, remote: 'worker' }

function added(number: number): AddedBatch {
  const jobs = { group: QUEUE, keepMs: 0, ids: [idOf(number)], names: null, after: null }
  return { batch: batchOf(jobTopicOf(QUEUE, {}), [`job ${number}`]), ids: null, jobs }
}

/** A queue whose job 1 an HTTP worker holds for a second. */
function working() {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  const take = () => {
    const request = { ...WORKER, messagesMax: 1, bytesMax: 1000, waitMs: 0, leaseMs: 1000 }
    let receipt = ''
    bench.command(({ taking }, nowMs) =>
      taking.take(QUEUE, request, nowMs, (taken) => {
        if (!(taken instanceof GomqError)) receipt = [...taken.messages.values()][0]!.receipt
      }),
    )
    return receipt
  }
  const receipt = take()
  /** Suspends job 1 with the new child 2. @returns the code of the refusal */
  const suspend = (written?: number) => {
    const terms = { after: [idOf(2)], borrowed: [], onChildFailure: null, checkpoint: null, added: [added(2)], written }
    const [answer] = bench.ask<undefined>(({ taking }, reply) =>
      taking.suspend(WORKER, receipt, terms, bench.nowMs, reply),
    )
    return answer?.code
  }
  return { bench, take, suspend }
}

test('a suspension stores the children, and makes their parent wait', () => {
  const { bench, suspend } = working()
  expect([suspend(), bench.status(1), bench.status(2)]).toEqual([undefined, 'blocked', 'queued'])
})

test('a suspension whose job has gone to another worker is refused, and stores no child', () => {
  const { bench, take, suspend } = working()
  bench.pass(60_000)
  take()
  expect([suspend(), bench.state.jobs.rowIdOf(idOf(2))]).toEqual(['MESSAGE_REASSIGNED', undefined])
})

test('a suspension of a cancelled job is refused, and stores no child', () => {
  const { bench, suspend } = working()
  bench.cancel(1)
  expect([suspend(), bench.state.jobs.rowIdOf(idOf(2))]).toEqual(['JOB_CANCELLED', undefined])
  expect(bench.engine.listing.group(QUEUE)).toMatchObject({ inWork: 0 })
})

test('a suspension whose output has not arrived is refused, and stores no child', () => {
  const { bench, suspend } = working()
  expect([suspend(3), bench.state.jobs.rowIdOf(idOf(2))]).toEqual([expect.any(String), undefined])
})

test('an add of only duplicates stores the answer that its caller wants remembered, and else nothing', () => {
  const { bench } = working()
  const records = vi.fn(() => [{ kind: 'jobsForgotten', rowIds: [] } as const])
  const growthBy = (more: object) => {
    const [before, reply] = [bench.log.length, Object.assign(vi.fn(), more)]
    bench.command(({ jobs }, nowMs) => jobs.add(OPERATOR, added(1), nowMs, reply))
    expect(reply).toHaveBeenCalledOnce()
    return bench.log.length - before
  }
  expect([growthBy({}), growthBy({ records })]).toEqual([0, 1])
})
