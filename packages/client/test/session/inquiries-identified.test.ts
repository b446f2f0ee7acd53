import { GomqError, PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { singleBatch } from '../../src/node/publishing/single-batch.js'
import { message, Outcome } from '../harness/messages.js'
import { connectedPair } from '../harness/session-pair.js'

function connected() {
  const pair = connectedPair({ features: ['dedupe'] })
  const publishId = (text: string, callId: number) => {
    const outcome = new Outcome<unknown>()
    const id = { dedupeId: 'x', dedupeMs: 60_000, isReplacing: true, callId, heldMs: 0 }
    const batch = singleBatch(message('t', text), crc32)
    pair.session.inquire({ type: PacketType.PUBID, ...id, batch }, outcome, pair.nowMs)
    return outcome
  }
  return { pair, publishId }
}

test('a message with an id fails like any other if no broker answers or the client is closed', () => {
  for (const isClosed of [false, true]) {
    const { pair, publishId } = connected()
    const plain = new Outcome<unknown>()
    pair.session.publish(message('t', 'a'), plain, pair.nowMs)
    pair.session.flush(pair.nowMs)
    const identified = publishId('b', 1)
    pair.session.handleClosed()
    for (let i = 0; i < 3600 && !isClosed; i++) pair.session.handleTick((pair.nowMs += 1000))
    if (isClosed) pair.session.end(new GomqError('CLOSED', 'closed'), null)
    expect([plain.isSettled, identified.isSettled]).toEqual([true, true])
  }
})

test('of several messages that replace each other, only the last is sent again', () => {
  const { pair, publishId } = connected()
  publishId('a', 1)
  publishId('b', 2)
  pair.take()
  pair.reconnect({ features: ['dedupe'] })
  expect(pair.takeAll(PacketType.PUBID).map(({ callId }) => callId)).toEqual([2])
})
