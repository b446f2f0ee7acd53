import { GomqError, type Packet, PacketType, type TransactPacket } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Taken } from '../../src/groups/http-workers/long-polls.js'
import { batchOf } from '../support/client-batch.js'
import type { Handed } from '../support/group-bench.js'
import { numberOf } from '../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'
import { itemsOf } from '../support/taking-bench.js'

const LARGE = 'r'.repeat(10_000)
const DONE = `done: ${LARGE}`
const REFUSAL = new GomqError('DISK_FULL', 'the disk is nearly full')
const settings = { ackTimeoutMs: 5_000 }

/** A worker has the jobs 1 to 3, and job 4 waits. The disk has no space for a large result. */
function scene({ repeatsResults = true } = {}) {
  const bench = new QueueBench()
  bench.work(1, { settings, member: 1, consumer: 'worker', messages: 3, repeatsResults }, QUEUE)
  bench.add(...[1, 2, 3, 4].map((number) => queueJob(number)))
  const handed = bench.takeHanded(1) as [Handed, Handed, Handed]
  bench.sendBegin(1, handed, 'stored')
  bench.commitAll()
  bench.resultSpaceBytes = 9_999
  /** Reports a large result. @returns a function that gives the answer so far */
  const report = (job: Handed) => {
    const requestId = bench.sendDone(1, job, LARGE)
    bench.commitAll()
    return () => bench.sent.get(1)?.find((packet) => 'requestId' in packet && packet.requestId === requestId)
  }
  return { bench, handed, report }
}

const codeOf = (answer: Packet | undefined) => (answer?.type === PacketType.ERROR ? answer.code : answer?.type)

test('a result that does not fit is neither stored nor answered, and its worker keeps the job without a word', () => {
  const { bench, handed, report } = scene()
  const answer = report(handed[0])
  for (let i = 0; i < 60; i++) bench.pass(250)
  expect([answer(), bench.status(1), bench.takeHanded(1)]).toEqual([undefined, 'inWork', []])

  bench.resultSpaceBytes = 10_000
  bench.pass(250)
  const again = report(handed[0])
  expect([codeOf(again()), bench.status(1)]).toEqual([PacketType.SETTLED, DONE])
})

test('the other outcomes of the worker go on', () => {
  const { bench, handed, report } = scene()
  report(handed[0])
  bench.sendDone(1, handed[1], 'small')
  bench.settle(1, [handed[2]])
  expect([1, 2, 3].map((number) => bench.status(number))).toEqual(['inWork', 'done: small', 'done'])
})

test('the broker asks again for as many results as fit, the oldest first', () => {
  const { bench, handed, report } = scene()
  const answers = handed.map(report)
  bench.resultSpaceBytes = 25_000
  bench.pass(250)
  expect(answers.map((answer) => codeOf(answer()))).toEqual(['DISK_FULL', 'DISK_FULL', undefined])
})

test('results that are in no batch yet count against the space', () => {
  const { bench, handed } = scene()
  bench.resultSpaceBytes = 15_000
  bench.sendDone(1, handed[0], LARGE, true)
  bench.sendDone(1, handed[1], LARGE, true)
  bench.wakeLater()
  bench.commitAll()
  expect([bench.status(1), bench.status(2)]).toEqual([DONE, 'inWork'])
})

test('a client that repeats nothing by itself is disconnected once there is space, and keeps its job', () => {
  const { bench, handed, report } = scene({ repeatsResults: false })
  report(handed[0])
  bench.pass(250)
  expect(bench.closed.has(1)).toBe(false)

  bench.resultSpaceBytes = 10_000
  bench.pass(250)
  expect(bench.take(1).at(-1)).toMatchObject({ type: PacketType.DISCONNECT, code: 'CONNECTION_LOST' })
  bench.work(2, { settings, member: 1, messages: 0, done: [handed[0]] }, QUEUE)
  bench.sendDone(2, handed[0], LARGE)
  bench.commitAll()
  expect(bench.status(1)).toBe(DONE)
})

test('the result of a job that is cancelled meanwhile needs no space', () => {
  const { bench, handed, report } = scene()
  const answer = report(handed[0])
  bench.cancel(1)
  bench.pass(250)
  expect([codeOf(answer()), codeOf(report(handed[0])())]).toEqual(['DISK_FULL', PacketType.SETTLED])
})

test.for([
  { disk: 'is above its reserve', check: () => undefined },
  {
    disk: 'has an allowance',
    check: ({ engine }: QueueBench) => engine.handleDiskSpace(REFUSAL, 1, { allowanceBytes: 1, overdraftBytes: 0 }),
  },
])('no job like it starts while a result waits and the disk $disk', ({ check }) => {
  const { bench, handed, report } = scene()
  const passSeconds = () => {
    for (let i = 0; i < 16; i++) {
      check(bench)
      bench.pass(250)
    }
    return bench.takeHanded(1).map(numberOf)
  }
  check(bench)
  report(handed[0])
  bench.credit(1, 1)
  expect(passSeconds()).toEqual([])
  bench.resultSpaceBytes = 10_000
  bench.pass(250)
  report(handed[0])
  expect(passSeconds()).toEqual([4])
})

test('a disk that other files have filled takes the first results', () => {
  const { bench, handed, report } = scene()
  bench.resultSpaceBytes = 0
  bench.engine.handleDiskSpace(REFUSAL, 0, { allowanceBytes: 0, overdraftBytes: 60_000 })
  handed.forEach(report)
  expect([1, 2].map((number) => bench.status(number))).toEqual([DONE, 'inWork'])
})

describe('a transaction whose result does not fit', () => {
  const ackOf = ({ dispatchId, offset }: Handed, subscriptionId = 1) => ({
    subscriptionId,
    messages: [dispatchId, offset, offset + 1],
  })

  /** Acknowledges a job with a large result. @returns a function that gives the answer so far */
  function commit(bench: QueueBench, job: Handed, rest: Partial<TransactPacket> = {}) {
    const requestId = bench.requestId()
    const results = [{ offset: job.offset, value: new TextEncoder().encode(LARGE), code: null, error: null }]
    bench.request(1, { type: PacketType.TRANSACT, requestId, acks: [ackOf(job)], batches: [], results, ...rest })
    return () => bench.sent.get(1)?.find((packet) => 'requestId' in packet && packet.requestId === requestId)
  }

  test('waits with all its jobs, and the broker asks for it again when there is space', () => {
    const { bench, handed } = scene()
    const acks = [ackOf(handed[1]), ackOf(handed[0]), ackOf(handed[2])]
    const answer = commit(bench, handed[0], { acks })
    for (let i = 0; i < 60; i++) bench.pass(250)
    expect([answer(), bench.status(1), bench.status(2)]).toEqual([undefined, 'inWork', 'inWork'])

    bench.resultSpaceBytes = 10_000
    bench.pass(250)
    expect(answer()).toMatchObject({ code: 'DISK_FULL', subcode: 'RESULT_WAITS' })
    expect(codeOf(commit(bench, handed[0], { acks })())).toBe(PacketType.TRANSACTED)
    expect([bench.status(1), bench.status(2)]).toEqual([DONE, 'done'])
  })

  test('keeps the messages of another group too, although its client is silent', () => {
    const { bench, handed } = scene()
    bench.sendJoin(1, 'g', { subscriptionId: 2, member: 2, settings: { ...settings, filters: ['jobs/#'] } })
    bench.add({ number: 5 })
    const [other] = bench.takeHanded(1) as [Handed]
    const acks = [ackOf(other, 2), ackOf(handed[0])]
    commit(bench, handed[0], { acks })
    for (let i = 0; i < 60; i++) bench.pass(250)
    bench.resultSpaceBytes = 10_000
    expect(codeOf(commit(bench, handed[0], { acks })())).toBe(PacketType.TRANSACTED)
  })

  test('gets an answer if its member leaves meanwhile', () => {
    const { bench, handed } = scene()
    const answer = commit(bench, handed[0])
    bench.request(1, { type: PacketType.UNSUBSCRIBE, requestId: bench.requestId(), subscriptionId: 1, forget: false })
    bench.pass(250)
    expect(answer()).toMatchObject({ subcode: 'RESULT_WAITS' })
    expect(codeOf(commit(bench, handed[0])())).toBe('NO_SUCH_SUBSCRIPTION')
  })

  test('is refused if it has messages, which later ones would overtake', () => {
    const { bench, handed } = scene()
    const answer = commit(bench, handed[0], { batches: [batchOf('orders', ['x'])] })()
    expect([codeOf(answer), bench.status(1)]).toEqual(['DISK_FULL', 'inWork'])
    expect(answer).not.toHaveProperty('subcode', 'RESULT_WAITS')
  })
})

test('an HTTP worker keeps its lease beyond the time limit while it repeats the request, whose other items count', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, {}, { attemptTimeoutMs: 1_000 }), queueJob(2, {}, { attemptTimeoutMs: 1_000 }))
  const worker = { principal: OPERATOR, remote: 'worker' }
  const request = { ...worker, messagesMax: 2, bytesMax: 1_000_000, waitMs: 0, leaseMs: 1_000 }
  let receipts: string[] = []
  bench.command(({ taking }, nowMs) =>
    taking.take(QUEUE, request, nowMs, (taken) => (receipts = itemsOf(taken as Taken).map(({ receipt }) => receipt))),
  )
  const items = [LARGE, 'small'].map((text, i) => ({
    ...({ receipt: receipts[i]!, outcome: 'done', delayMs: null, reason: null } as const),
    result: { value: new TextEncoder().encode(text), code: null, error: null },
  }))
  const settle = () => {
    let answer: unknown
    bench.command(({ taking }, nowMs) => taking.settle(worker, items, nowMs, (errors) => (answer = errors)))
    return answer
  }
  bench.resultSpaceBytes = 0
  for (let i = 0; i < 10; i++) {
    expect(settle()).toMatchObject({ code: 'UNAVAILABLE', subcode: 'RESULT_WAITS' })
    bench.pass(10_000)
  }
  expect([bench.status(1), bench.status(2)]).toEqual(['inWork', 'done: small'])
  bench.resultSpaceBytes = 10_000
  expect([settle(), bench.status(1)]).toEqual([[undefined, undefined], DONE])
})
