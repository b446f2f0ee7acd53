import type { JobrespPacket } from '@gomq/protocol'
import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { READ_BYTES_MAX } from '../../../src/limits.js'
import { textOf } from '../../support/job-bench.js'
import { JOB_IN, jobsInEveryState, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

function failReads(bench: QueueBench): void {
  bench.answerRead = () =>
    bench.engine.handleRead(bench.reads.shift()!.token, { error: new GomqError('UNAVAILABLE', 'no disk') }, bench.nowMs)
}

test('if the log cannot be read, callers get that error, and a page of children ends before it', () => {
  const bench = jobsInEveryState()
  bench.add(queueJob(9, { after: [JOB_IN.cancelled, JOB_IN.done, JOB_IN.queued] }))
  failReads(bench)
  expect([bench.status(JOB_IN.done), bench.get(JOB_IN.queued)]).toMatchObject(['UNAVAILABLE', { code: 'UNAVAILABLE' }])
  const childrenFrom = (from: number) => textOf(bench.answerTo(bench.sendAsk(9, 'children', { from })))
  expect([0, 1].map(childrenFrom)).toEqual(['cancelled: it was cancelled', 'UNAVAILABLE'])
})

test('a job that cannot be read is not called expired', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1, { ttlMs: 60_000 }))
  bench.settle(1, bench.takeHanded(1), 'dead')
  failReads(bench)
  expect(bench.change('retry', 1)).toMatchObject([{ code: 'UNAVAILABLE' }])
})

test('the callers of a large result get it one read after the other', () => {
  const bench = new QueueBench({ messageBytesMax: 2 * READ_BYTES_MAX })
  bench.work(1)
  bench.add({ number: 1 })
  const calls = [1, 2, 3].map(() => bench.sendAsk(1, 'result', { waitMs: 1_000 }))
  bench.sendDone(1, bench.takeHanded(1)[0]!, 'x'.repeat(READ_BYTES_MAX))
  bench.commit(bench.log.length)
  bench.answerRead()
  expect(bench.reads).toHaveLength(1)
  for (const id of calls) expect((bench.answerTo(id) as JobrespPacket).jobs[0]!.result?.byteLength).toBe(READ_BYTES_MAX)
})
