import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { OUTPUT_CREDIT_BYTES } from '../../src/session/limits.js'
import type { BrokerAnswer } from '../../src/session/pending-requests.js'
import { Outcome } from '../harness/messages.js'
import { connectedPair, type SessionPair } from '../harness/session-pair.js'

const CHUNK = Uint8Array.of(1)

function write({ session, nowMs }: SessionPair, id: string): Outcome<BrokerAnswer> {
  const outcome = new Outcome<BrokerAnswer>()
  const own = { holder: { member: 1, dispatchId: 2 }, output: { sequence: 3, chunks: [CHUNK] } }
  session.request(
    { type: PacketType.QUEUEREQ, action: 'write', group: 'g', id, selection: null, settings: null, ...own },
    outcome,
    nowMs,
  )
  return outcome
}

function read({ session, nowMs }: SessionPair) {
  const reader = { offsets: [] as number[], withdraw: () => {} }
  session.request(
    {
      ...{ type: PacketType.JOBREQ, action: 'output', group: 'g', id: 'a', name: null, waitMs: 1, seen: '7', from: 0 },
      listener: {
        handleAsked: (withdraw) => (reader.withdraw = withdraw),
        handlePage: ({ offsets }) => reader.offsets.push(...offsets),
      },
    },
    new Outcome(),
    nowMs,
  )
  return reader
}

const push = (pair: SessionPair, requestId: number, offset: number) =>
  pair.receive({ type: PacketType.PAGES, pages: [{ requestId, offsets: [offset], chunks: [CHUNK] }] })

test('the writes before a flush share a packet, and each has its own answer', () => {
  const pair = connectedPair()
  const outcomes = ['a', 'b', 'c'].map((id) => write(pair, id))
  pair.session.flush(pair.nowMs)
  const [a, b] = pair.takeOnly(PacketType.WRITES).writes
  expect(a).toMatchObject({ id: 'a', member: 1, dispatchId: 2, sequence: 3, chunks: [CHUNK] })
  pair.receive({ type: PacketType.WRITTEN, requestIds: [a!.requestId] })
  pair.refuse(b!, 'DISK_FULL')
  expect(outcomes.map(({ value, error }) => value?.type ?? Object(error).code)).toEqual([
    PacketType.QUEUERESP,
    'DISK_FULL',
    undefined,
  ])
})

test('no later packet passes a write', () => {
  const pair = connectedPair()
  write(pair, 'a')
  read(pair)
  expect(pair.take().map(({ type }) => type)).toEqual([PacketType.WRITES, PacketType.JOBREQ])
})

test('after a reconnect each write is sent once', () => {
  const pair = connectedPair()
  write(pair, 'sent')
  pair.session.flush(pair.nowMs)
  pair.take()
  write(pair, 'unsent')
  pair.reconnect()
  pair.session.flush(pair.nowMs)
  expect(pair.takeOnly(PacketType.WRITES).writes).toMatchObject([{ id: 'sent' }, { id: 'unsent' }])
})

test('after a reconnect a request goes on behind its pushed chunks, with the rest of its credit', () => {
  const pair = connectedPair()
  const reader = read(pair)
  const first = pair.takeOnly(PacketType.JOBREQ)
  expect(first).toMatchObject({ seen: '7', creditBytes: OUTPUT_CREDIT_BYTES })
  push(pair, first.requestId, 9)
  pair.reconnect()
  expect(pair.takeOnly(PacketType.JOBREQ)).toMatchObject({ seen: '9', creditBytes: OUTPUT_CREDIT_BYTES - 65 })
  expect(reader.offsets).toEqual([9])
})

test('a withdrawn request gets no pages and is not sent again, and the broker is told', () => {
  const pair = connectedPair()
  const reader = read(pair)
  pair.take()
  pair.reconnect()
  const { requestId } = pair.takeOnly(PacketType.JOBREQ)
  reader.withdraw()
  reader.withdraw()
  push(pair, requestId, 9)
  pair.reconnect()
  expect([pair.take(), reader.offsets]).toEqual([[{ type: PacketType.WITHDRAW, requestId }], []])
})
