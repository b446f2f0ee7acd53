import { type Call, decodeMsgpack, type Packet, PacketType, type PubackPacket } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { ANSWERS_KEPT_MS, ANSWERS_PER_CALLER_MAX } from '../../src/limits.js'
import { CallAnswers } from '../../src/state/calls/call-answers.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench, restoredFrom } from '../support/engine-bench.js'

const HOUR_MS = 3_600_000
const CALL: Call = { caller: 9, number: 0, floor: 0, heldMs: 0 }

/** A request without its id and call. */
type Request = { readonly type: number } & Record<string, unknown>

class CallsBench extends EngineBench {
  constructor() {
    super()
    this.silentMs = 0
    this.reconnect(1)
  }

  reconnect(connectionId: number): void {
    this.connect(connectionId, null)
    this.take(connectionId)
  }

  send(connectionId: number, request: Request, call: Partial<Call> | null = {}): void {
    const packet = { ...structuredClone(request), requestId: 7, call: call && { ...CALL, ...call } }
    this.packet(connectionId, packet as unknown as Packet)
  }

  /** Sends a request, and everything commits. */
  ask(connectionId: number, request: Request, call?: Partial<Call> | null): Packet[] {
    this.send(connectionId, request, call)
    this.commitAll()
    return this.take(connectionId)
  }
}

function delayed(b: CallsBench, isCancelled: boolean): Request {
  b.publish(1, 'orders', ['x'], { delay: HOUR_MS })
  const [{ baseOffset }] = b.take(1) as [PubackPacket]
  return { type: PacketType.RETRYREQ, group: '$delayed/orders', isCancelled, offsets: [baseOffset] }
}

function failed(b: CallsBench, isCancelled: boolean): Request {
  const settings = { filters: ['orders'], retry: { delaysMs: [HOUR_MS] } }
  const join = { subscriptionId: 1, group: 'g', settings, from: { kind: 'new' }, creditMessages: 1, creditBytes: 99 }
  b.reconnect(5)
  b.ask(5, { type: PacketType.JOIN, ...join }, null)
  b.publish(1, 'orders', ['x'])
  const [{ baseOffset }] = b.take(1) as [PubackPacket]
  const { dispatchId } = b.take(5).find((packet) => packet.type === PacketType.DISPATCH)!
  const messages = [dispatchId, baseOffset, baseOffset + 1]
  b.ask(
    5,
    { type: PacketType.SETTLE, subscriptionId: 1, outcome: 'retry', messages, delayMs: HOUR_MS, reason: null },
    null,
  )
  b.leave(5)
  return { type: PacketType.RETRYREQ, group: 'g', isCancelled, offsets: [baseOffset] }
}

const put = (everyMs: number): Request => ({
  ...{ type: PacketType.SCHEDULE, name: 's' },
  ...{ settings: { everyMs }, message: batchOf('orders', ['x']) },
})

function schedule(b: CallsBench, action: string): Request {
  b.ask(1, put(HOUR_MS), null)
  if (action === 'resume') b.ask(1, { type: PacketType.SCHEDREQ, action: 'pause', name: 's' }, null)
  return { type: PacketType.SCHEDREQ, action, name: 's' }
}

describe.each<[string, (b: CallsBench) => Request]>([
  ['cancelling a delayed message', (b) => delayed(b, true)],
  ['delivering a delayed message now', (b) => delayed(b, false)],
  ['cancelling a failed message', (b) => failed(b, true)],
  ['retrying a failed message', (b) => failed(b, false)],
  ['setting a schedule', () => put(HOUR_MS)],
  ...['pause', 'resume', 'run', 'remove'].map((action): [string, (b: CallsBench) => Request] => [
    `the action ${action} of a schedule`,
    (b) => schedule(b, action),
  ]),
  ['a transaction', () => ({ type: PacketType.TRANSACT, acks: [], batches: [batchOf('orders', ['x'])] })],
])('%s', (_, prepare) => {
  test('gets its first answer and changes nothing when it is sent again, also after a crash', () => {
    const b = new CallsBench()
    const request = prepare(b)
    const first = b.ask(1, request)
    expect(first).toHaveLength(1)
    expect(first[0]).not.toMatchObject({ type: PacketType.ERROR })
    expect(first[0]).not.toMatchObject({ count: 0 })
    b.pass(1)
    b.crash()
    b.reconnect(2)
    // Another client changes the schedule meanwhile.
    b.ask(2, put(2 * HOUR_MS), null)
    const { logEnd } = b
    expect(b.ask(2, request, { heldMs: 1 })).toEqual(first)
    expect(b.logEnd).toBe(logEnd)
  })

  test('runs once if it is sent again before its change has committed', () => {
    const b = new CallsBench()
    const request = prepare(b)
    b.reconnect(2)
    b.send(1, request)
    b.send(2, request, { heldMs: 1 })
    expect(b.take(2)).toEqual([])
    b.commitAll()
    expect(b.take(2)).toEqual(b.take(1))
    expect(b.controlRecords().filter(({ kind }) => kind === 'answer')).toHaveLength(1)
  })
})

test('a call that arrives after its caller has the answer does not run again', () => {
  const b = new CallsBench()
  const run = schedule(b, 'run')
  b.ask(1, run)
  b.ask(1, run, { number: 1, floor: 1 })
  expect(b.state.answers.get('9 ', 0)).toBeUndefined()
  expect(b.ask(1, run)).toMatchObject([{ code: 'OUTCOME_UNKNOWN' }])
  expect(b.dataBatches()).toHaveLength(2)
})

test('a call that is sent again after its answer was forgotten does not run again', () => {
  const b = new CallsBench()
  const run = schedule(b, 'run')
  b.ask(1, run)
  b.nowMs += ANSWERS_KEPT_MS + 1
  b.ask(1, run, { caller: 10 })
  expect(b.ask(1, run, { heldMs: ANSWERS_KEPT_MS + 1 })).toMatchObject([{ code: 'OUTCOME_UNKNOWN' }])
  expect(b.ask(1, run, { number: 1, heldMs: 1000 })).toMatchObject([{ type: PacketType.SCHEDRESP }])
  expect(restoredFrom(b.engine.snapshotEntries()).answers.forgottenMsOf('11 ')).toBe(b.nowMs - ANSWERS_KEPT_MS - 1)
})

test('a snapshot has the answers inside entries of the feature level', () => {
  const b = new CallsBench()
  b.ask(1, put(HOUR_MS))
  const entries = [...b.engine.snapshotEntries()]
  expect(restoredFrom(entries).answers.get('9 ', 0)).toEqual(b.state.answers.get('9 ', 0) ?? 'an answer')
  expect((decodeMsgpack(entries.at(-1)!) as unknown[]).slice(0, 3)).toEqual([16, 11, '0.11.0'])
})

test('the answers of one caller are limited, and so is the memory of all', () => {
  const answers = new CallAnswers()
  const add = (caller: string, number: number, bytes: number) =>
    answers.apply({ kind: 'answer', caller, number, floor: 0, atMs: 5, answer: new Uint8Array(bytes) })
  add('quiet', 0, 1)
  for (let i = 0; i <= ANSWERS_PER_CALLER_MAX; i++) add('busy', i, 1)
  expect([answers.get('quiet', 0), answers.get('busy', 0)]).toEqual([new Uint8Array(1), undefined])
  expect([answers.forgottenMsOf('quiet'), answers.forgottenMsOf('busy')]).toEqual([0, 5])
  for (let i = 0; i < 64; i++) add(`large ${i}`, 0, 1024 * 1024)
  expect([answers.get('quiet', 0), answers.forgottenMsOf('quiet')]).toEqual([undefined, 5])
  expect(answers.get('large 63', 0)).toBeDefined()
})
