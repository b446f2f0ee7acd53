import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FETCHED_WAIT_MS } from '../../src/limits.js'
import { CALLER, idOf, JobBench } from '../support/job-bench.js'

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
