import { GomqError, type ListrespPacket, type Packet, PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { OpenCalls } from '../../src/session/open-calls.js'
import { type BrokerAnswer, type BrokerRequest, PendingRequests } from '../../src/session/pending-requests.js'
import { Outcome } from '../harness/messages.js'

const LIST: BrokerRequest = { type: PacketType.LISTREQ, group: 'g', state: 'waiting', from: 0, countMax: 10 }

function asking() {
  const sent: Packet[] = []
  let id = 0
  const line = { isEstablished: true }
  const calls = new OpenCalls(new SeededRandom(1))
  const requests = new PendingRequests({
    get isEstablished() {
      return line.isEstablished
    },
    requestTimeoutMs: 1000,
    openCall: () => calls.open(),
    nextRequestId: () => ++id,
    send: (packet) => void sent.push(packet),
  })
  const ask = (request = LIST, timeoutMs?: number) => {
    const outcome = new Outcome<BrokerAnswer>()
    requests.ask(request, outcome, 0, timeoutMs)
    return outcome
  }
  return { requests, sent, line, ask }
}

test('an unanswered request is sent again on the next connection', () => {
  const { requests, sent, line, ask } = asking()
  const outcomes = [ask()]
  line.isEstablished = false
  outcomes.push(ask())
  expect(sent).toEqual([{ ...LIST, requestId: 1 }])
  line.isEstablished = true
  requests.handleConnected(500)
  expect(sent.splice(1)).toEqual([3, 4].map((requestId) => ({ ...LIST, requestId })))
  const answer: Omit<ListrespPacket, 'requestId'> = { type: PacketType.LISTRESP, messages: [] }
  for (const requestId of [1, 3, 4]) requests.handleAnswer({ ...answer, requestId })
  expect(outcomes.map(({ value }) => value)).toEqual([3, 4].map((requestId) => ({ ...answer, requestId })))
  expect(requests.isIdle).toBe(true)
})

test('a request fails if the broker does not answer in time', () => {
  const { requests, ask } = asking()
  const late = ask()
  requests.handleTick(999)
  expect(late.error).toBeUndefined()
  requests.handleTick(1000)
  expect(late.error).toMatchObject({ code: 'TIMEOUT' })
})

test('a change is sent again as the same call, and later calls say which answers have arrived', () => {
  const { requests, sent, ask } = asking()
  const run: BrokerRequest = { type: PacketType.SCHEDREQ, action: 'run', name: 'nightly' }
  const answer = (requestId: number) => requests.handleAnswer({ type: PacketType.SCHEDRESP, requestId, schedules: [] })
  ask(run)
  requests.handleConnected(500)
  ask(run)
  answer(3)
  ask(run)
  answer(2)
  ask(run)
  expect(sent).toMatchObject(
    [
      [0, 0, 0],
      [0, 0, 500],
      [1, 0, 0],
      [2, 0, 0],
      [3, 2, 0],
    ].map(([number, floor, heldMs]) => ({ call: { number, floor, heldMs } })),
  )
})

test('a request with a short timeout can end before an earlier request', () => {
  const { requests, ask } = asking()
  const [patient, hurried] = [ask(), ask(LIST, 200)]
  expect(requests.nextDeadlineMs()).toBe(200)
  requests.handleTick(200)
  expect(hurried.error).toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining('200 ms') })
  expect([patient.error, requests.nextDeadlineMs()]).toEqual([undefined, 1000])
})

const OF_QUEUE = { type: PacketType.QUEUEREQ, group: 'g', id: 'a', selection: null, settings: null } as const

test.for<[BrokerRequest, late: boolean, refused: boolean]>([
  [{ ...OF_QUEUE, action: 'pause' }, true, true],
  [{ ...OF_QUEUE, action: 'remove' }, true, false],
  [{ type: PacketType.SCHEDREQ, action: 'remove', name: 's' }, true, true],
  [{ type: PacketType.SCHEDREQ, action: 'run', name: 's' }, false, false],
])('an unknown outcome is retriable if the call is safe to repeat: %j', ([request, ...expected]) => {
  const { requests, ask } = asking()
  const [refused, late] = [ask(request), ask(request)]
  expect(requests.handleRefused(1, new GomqError('OUTCOME_UNKNOWN', 'unsure'))).toBe(true)
  requests.handleTick(1000)
  expect([late.error, refused.error]).toMatchObject(
    expected.map((retriable) => ({ code: 'OUTCOME_UNKNOWN', retriable })),
  )
})

test('a change without an answer in time has an unknown outcome, unless it was never sent', () => {
  const { requests, line, ask } = asking()
  const removal: BrokerRequest = {
    type: PacketType.QUEUEREQ,
    action: 'remove',
    group: 'g',
    id: null,
    selection: null,
    settings: null,
  }
  const sent = ask(removal)
  line.isEstablished = false
  const unsent = ask(removal)
  requests.handleTick(1000)
  expect([sent.error?.code, unsent.error?.code]).toEqual(['OUTCOME_UNKNOWN', 'TIMEOUT'])
})
