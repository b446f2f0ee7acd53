import {
  Compression,
  type ConnectPacket,
  compressionOf,
  DEFLATE_FEATURE,
  deflatedBatch,
  type Packet,
  PacketType,
  type PublishPacket,
  recordCountOf,
} from '@gomq/protocol'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import type { PublishAck } from '../../src/session/publishing/publish-batch.js'
import { ClientSession } from '../../src/session/session.js'
import type { SubscriptionState } from '../../src/session/subscribing/subscription-state.js'
import { message, Outcome } from '../harness/messages.js'
import { batchAt } from '../harness/scripted-broker.js'
import { CLIENT, connect, DEAF, DURABLE, drain } from '../harness/session-pair.js'

const WIDE = (text: string) => text.padEnd(1200)

const compressionsOf = (packets: readonly PublishPacket[]) => packets.map(({ batch }) => compressionOf(batch))

describe('a session', () => {
  function open(init: object): { session: ClientSession; sent: Packet[] } {
    const sent: Packet[] = []
    const outbox = {
      send: (packet: Packet) => void sent.push(packet),
      disconnect() {},
      connected() {},
      expelled() {},
      refused() {},
    }
    return {
      session: new ClientSession({ ...CLIENT, requestTimeoutMs: 1000, bufferBytesMax: 1_000_000, outbox, ...init }),
      sent,
    }
  }

  test.each([
    ['asks for compressed batches if it can read them, whether or not it compresses itself', { inflate }, true],
    ['asks for them when it compresses', { inflate, deflate }, true],
    ['does not ask for compressed batches if it cannot read them', {}, false],
  ])('%s', (_, init, isAsked) => {
    const { session, sent } = open(init)
    session.handleOpen(1000)
    expect((sent[0] as ConnectPacket).features.includes(DEFLATE_FEATURE)).toBe(isAsked)
  })

  test.each([
    [[DEFLATE_FEATURE], Compression.DEFLATE],
    [[], Compression.NONE],
  ])('compresses only if CONNACK allows it: %j', (features, compression) => {
    const { session, sent } = open({ inflate, deflate })
    connect(session, { features })
    session.publish(message('t', WIDE('a')), new Outcome<PublishAck>(), 1000)
    session.flush(1000)
    expect(compressionsOf(sent.filter((packet) => packet.type === PacketType.PUBLISH))).toEqual([compression])
  })

  function standing(request: object): { session: ClientSession; sent: Packet[]; state: SubscriptionState } {
    const { session, sent } = open({ inflate })
    connect(session, { features: [DEFLATE_FEATURE] })
    const state = session.subscribe({ ...DURABLE, ...request }, DEAF, new Outcome<never>(), 1000)
    const { requestId } = sent.find((packet) => packet.type === PacketType.SUBSCRIBE)!
    const subscriptionId = state.id
    session.handlePacket(
      { type: PacketType.SUBACK, requestId, subscriptionId, startOffset: 0 as never, resumed: false },
      1000,
    )
    return { session, sent, state }
  }

  test('takes only the given ranges of a compressed batch that arrives whole, and counts credit for them', () => {
    const { session, sent, state } = standing({ prefetchMessages: 4 })
    const plain = batchAt(100, 't/x', ...['a', 'b', 'c', 'd', 'e'].map(WIDE))
    const payload = deflatedBatch(plain, deflate, crc32)
    expect([compressionOf(payload), recordCountOf(payload)]).toEqual([Compression.DEFLATE, 5])
    const deliver = { type: PacketType.DELIVER, subscriptionId: state.id, header: null, payload } as const
    session.handlePacket({ ...deliver, ranges: [1, 2, 3, 5] }, 1000)
    expect(drain(state).map(([offset, text]) => [offset, text.trimEnd()])).toEqual([
      [101, 'b'],
      [103, 'd'],
      [104, 'e'],
    ])
    sent.length = 0
    session.flush(1000)
    const bytes = 3 * (WIDE('').length + 7)
    expect(sent).toEqual([{ type: PacketType.CREDIT, subscriptionId: state.id, messages: 3, bytes }])
    // The same batch arrives again without ranges: all its messages are duplicates or were not for this subscription.
    session.handlePacket({ ...deliver, ranges: null }, 1000)
    expect(drain(state)).toEqual([])
  })

  test('delivers a batch that is larger than the prefetch as a whole, and returns credit as the messages are consumed', () => {
    const { session, sent, state } = standing({ prefetchMessages: 2, prefetchBytes: 1e6 })
    const payload = deflatedBatch(batchAt(100, 't/x', ...['a', 'b', 'c', 'd'].map(WIDE)), deflate, crc32)
    session.handlePacket(
      { type: PacketType.DELIVER, subscriptionId: state.id, header: null, ranges: null, payload },
      1000,
    )
    let given = 0
    for (let consumed = 1; state.advance(); consumed++) {
      sent.length = 0
      session.flush(1000)
      for (const packet of sent) if (packet.type === PacketType.CREDIT) given += packet.messages
      expect(given).toBe(consumed)
    }
    expect(given).toBe(4)
  })
})
