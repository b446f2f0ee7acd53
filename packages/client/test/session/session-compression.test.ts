import {
  Compression,
  type ConnectPacket,
  CURRENT_FEATURES,
  compressionOf,
  DEFLATE_FEATURE,
  deflatedBatch,
  PacketType,
  type PublishPacket,
  recordCountOf,
} from '@gomq/protocol'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import type { PublishAck } from '../../src/session/publishing/publish-batch.js'
import { message, Outcome } from '../harness/messages.js'
import { batchAt } from '../harness/scripted-broker.js'
import { connectedPair, DEAF, DURABLE, drain, SessionPair } from '../harness/session-pair.js'

const WIDE = (text: string) => text.padEnd(1200)

const compressionsOf = (packets: readonly PublishPacket[]) => packets.map(({ batch }) => compressionOf(batch))

describe('a session', () => {
  test.each([
    ['asks for compressed batches if it can read them, whether or not it compresses itself', { inflate }, true],
    ['asks for them when it compresses', { inflate, deflate }, true],
    ['does not ask for compressed batches if it cannot read them', {}, false],
  ])('%s', (_, init, isAsked) => {
    const { session, sent } = new SessionPair(init)
    session.handleOpen(1000)
    expect((sent[0] as ConnectPacket).features.includes(DEFLATE_FEATURE)).toBe(isAsked)
  })

  test.each([
    [[DEFLATE_FEATURE], Compression.DEFLATE],
    [[], Compression.NONE],
  ])('compresses only if CONNACK allows it: %j', (features, compression) => {
    const { session, sent } = connectedPair({ features: [...CURRENT_FEATURES, ...features] }, { inflate, deflate })
    session.publish(message('t', WIDE('a')), new Outcome<PublishAck>(), 1000)
    session.flush(1000)
    expect(compressionsOf(sent.filter((packet) => packet.type === PacketType.PUBLISH))).toEqual([compression])
  })

  function status(request: object) {
    const pair = connectedPair({ features: [...CURRENT_FEATURES, DEFLATE_FEATURE] }, { inflate })
    const state = pair.session.subscribe({ ...DURABLE, ...request }, DEAF, new Outcome<never>(), 1000)
    pair.suback(pair.takeOnly(PacketType.SUBSCRIBE))
    return { pair, session: pair.session, state }
  }

  test('takes only the given ranges of a compressed batch that arrives whole, and counts credit for them', () => {
    const { pair, session, state } = status({ prefetchMessages: 4 })
    const plain = batchAt(100, 't/x', ...['a', 'b', 'c', 'd', 'e'].map(WIDE))
    const payload = deflatedBatch(plain, deflate, crc32)
    expect([compressionOf(payload), recordCountOf(payload)]).toEqual([Compression.DEFLATE, 5])
    pair.deliver(payload, state.id, [1, 2, 3, 5])
    expect(drain(state).map(([offset, text]) => [offset, text.trimEnd()])).toEqual([
      [101, 'b'],
      [103, 'd'],
      [104, 'e'],
    ])
    pair.take()
    session.flush(1000)
    const bytes = 3 * (WIDE('').length + 7)
    expect(pair.take()).toEqual([{ type: PacketType.CREDIT, subscriptionId: state.id, messages: 3, bytes }])
    // The same batch arrives again without ranges: all its messages are duplicates or were not for this subscription.
    pair.deliver(payload)
    expect(drain(state)).toEqual([])
  })

  test('delivers a batch that is larger than the prefetch as a whole, and returns credit as the messages are consumed', () => {
    const { pair, session, state } = status({ prefetchMessages: 2, prefetchBytes: 1e6 })
    const payload = deflatedBatch(batchAt(100, 't/x', ...['a', 'b', 'c', 'd'].map(WIDE)), deflate, crc32)
    pair.deliver(payload)
    let given = 0
    for (let consumed = 1; state.advance(); consumed++) {
      pair.take()
      session.flush(1000)
      for (const packet of pair.takeAll(PacketType.CREDIT)) given += packet.messages
      expect(given).toBe(consumed)
    }
    expect(given).toBe(4)
  })
})
