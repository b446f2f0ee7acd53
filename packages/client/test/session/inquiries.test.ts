import { CALLS_FEATURE, GomqError, type ListrespPacket, type Packet, PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { Inquiries, type Inquiry, type InquiryAnswer } from '../../src/session/inquiries.js'
import { OpenCalls } from '../../src/session/open-calls.js'
import { Outcome } from '../harness/messages.js'

const LIST: Inquiry = { type: PacketType.LISTREQ, group: 'g', state: 'waiting', from: 0, countMax: 10 }

function asking() {
  const sent: Packet[] = []
  let id = 0
  const line = { isEstablished: true, hasLists: true, hasCalls: false }
  const calls = new OpenCalls(new SeededRandom(1))
  const inquiries = new Inquiries({
    get isEstablished() {
      return line.isEstablished
    },
    requestTimeoutMs: 1000,
    hasFeature: (feature) => (feature === CALLS_FEATURE ? line.hasCalls : line.hasLists),
    openCall: () => calls.open(),
    nextRequestId: () => ++id,
    send: (packet) => void sent.push(packet),
  })
  const ask = (inquiry = LIST, timeoutMs?: number) => {
    const outcome = new Outcome<InquiryAnswer>()
    inquiries.ask(inquiry, outcome, 0, timeoutMs)
    return outcome
  }
  return { inquiries, sent, line, ask }
}

test('an unanswered request is sent again on the next connection', () => {
  const { inquiries, sent, line, ask } = asking()
  const outcomes = [ask()]
  line.isEstablished = false
  outcomes.push(ask())
  expect(sent).toEqual([{ ...LIST, requestId: 1 }])
  line.isEstablished = true
  inquiries.handleConnected(500)
  expect(sent.splice(1)).toEqual([3, 4].map((requestId) => ({ ...LIST, requestId })))
  const answer: Omit<ListrespPacket, 'requestId'> = { type: PacketType.LISTRESP, messages: [] }
  for (const requestId of [1, 3, 4]) inquiries.handleAnswer({ ...answer, requestId })
  expect(outcomes.map(({ value }) => value)).toEqual([3, 4].map((requestId) => ({ ...answer, requestId })))
  expect(inquiries.isIdle).toBe(true)
})

test('a request fails if the broker does not support it, or does not answer in time', () => {
  const { inquiries, sent, line, ask } = asking()
  const late = ask()
  inquiries.handleTick(999)
  expect(late.error).toBeUndefined()
  inquiries.handleTick(1000)
  expect(late.error).toMatchObject({ code: 'TIMEOUT' })
  line.hasLists = false
  expect(ask().error).toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
  expect(sent).toHaveLength(1)
})

test('a schedule that may have run already is not run again by a broker that remembers no answers', () => {
  const { inquiries, sent, line, ask } = asking()
  const run: Inquiry = { type: PacketType.SCHEDREQ, action: 'run', name: 'nightly' }
  const sentBefore = ask(run)
  line.isEstablished = false
  const waiting = ask(run)
  line.isEstablished = true
  inquiries.handleConnected(500)
  expect(sentBefore.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' })
  expect(waiting.error).toBeUndefined()
  expect(sent).toHaveLength(2)
})

test('a change is sent again as the same call, and later calls say which answers have arrived', () => {
  const { inquiries, sent, line, ask } = asking()
  line.hasCalls = true
  const run: Inquiry = { type: PacketType.SCHEDREQ, action: 'run', name: 'nightly' }
  const answer = (requestId: number) => inquiries.handleAnswer({ type: PacketType.SCHEDRESP, requestId, schedules: [] })
  ask(run)
  inquiries.handleConnected(500)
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

test('a count that a broker without remembered answers gives for a resent request is not trusted if it is low', () => {
  const { inquiries, ask } = asking()
  const cancel: Inquiry = { type: PacketType.RETRYREQ, group: 'g', isCancelled: true, offsets: [4] }
  const [low, full] = [ask(cancel), ask(cancel)]
  inquiries.handleConnected(500)
  for (const count of [0, 1]) inquiries.handleAnswer({ type: PacketType.RETRYRESP, requestId: 3 + count, count })
  expect([low.error, full.value]).toMatchObject([{ code: 'OUTCOME_UNKNOWN' }, { count: 1 }])
})

test('a request with a short timeout can end before an earlier request', () => {
  const { inquiries, ask } = asking()
  const [patient, hurried] = [ask(), ask(LIST, 200)]
  expect(inquiries.nextDeadlineMs()).toBe(200)
  inquiries.handleTick(200)
  expect(hurried.error).toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining('200 ms') })
  expect([patient.error, inquiries.nextDeadlineMs()]).toEqual([undefined, 1000])
})

const OF_QUEUE = { type: PacketType.QUEUEREQ, group: 'g', id: 'a', selection: null, settings: null } as const

test.for<[Inquiry, late: boolean, refused: boolean]>([
  [{ ...OF_QUEUE, action: 'pause' }, true, true],
  [{ ...OF_QUEUE, action: 'remove' }, true, false],
  [{ type: PacketType.SCHEDREQ, action: 'remove', name: 's' }, true, true],
  [{ type: PacketType.SCHEDREQ, action: 'run', name: 's' }, false, false],
])('an unknown outcome is retriable if the call is safe to repeat: %j', ([inquiry, ...expected]) => {
  const { inquiries, ask } = asking()
  const [refused, late] = [ask(inquiry), ask(inquiry)]
  expect(inquiries.handleRefused(1, new GomqError('OUTCOME_UNKNOWN', 'unsure'))).toBe(true)
  inquiries.handleTick(1000)
  expect([late.error, refused.error]).toMatchObject(
    expected.map((retriable) => ({ code: 'OUTCOME_UNKNOWN', retriable })),
  )
})

test('a change without an answer in time has an unknown outcome, unless it was never sent', () => {
  const { inquiries, line, ask } = asking()
  const removal: Inquiry = {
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
  inquiries.handleTick(1000)
  expect([sent.error?.code, unsent.error?.code]).toEqual(['OUTCOME_UNKNOWN', 'TIMEOUT'])
})

test('a schedule with bounds is not sent to a broker that would ignore them', () => {
  const { sent, line, ask } = asking()
  line.hasLists = false
  const outcome = ask({ type: PacketType.SCHEDULE, name: 's', settings: { maxRuns: 1 }, message: new Uint8Array() })
  expect([outcome.error?.message, sent]).toEqual([expect.stringContaining('0.6.0'), []])
})

test('only the holds that have not ended are repeated, and only to a broker that knows them', () => {
  const { inquiries, sent, line, ask } = asking()
  const job = { type: PacketType.QUEUEREQ, group: '$queues/q', id: 'a', selection: null, settings: null } as const
  for (const handout of [1, 2]) ask({ ...job, action: 'hold', holder: { member: 1, handout } })
  ask({ ...job, action: 'unhold', holder: { member: 1, handout: 1 } })
  inquiries.repeatHolds()
  line.hasLists = false
  inquiries.repeatHolds()
  expect(sent.slice(3)).toMatchObject([{ action: 'hold', holder: { handout: 2 } }])
})
