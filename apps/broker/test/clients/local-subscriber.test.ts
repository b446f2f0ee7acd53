import { GomqError, type Offset, type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { LocalSubscriber, type SubscriptionReader } from '../../src/clients/local-subscriber.js'
import { TopicCounts } from '../../src/measuring/topic-counts.js'
import { Traffic } from '../../src/measuring/traffic.js'

const OFFSET = 7 as Offset

/** A local subscriber whose host and reader record their calls. */
function subscriberWith(reader: Partial<SubscriptionReader> = {}): {
  subscriber: LocalSubscriber
  reported: unknown[]
  given: string[]
} {
  const reported: unknown[] = []
  const given: string[] = []
  const names = new Map<number, string>(Object.entries(PacketType).map(([name, type]) => [type, name]))
  const subscriber = new LocalSubscriber(
    5,
    {
      localTraffic: new Traffic(new TopicCounts([])),
      handleLocalPacket: (_client, packet: Packet) => given.push(names.get(packet.type)!),
      handleLocalOver: () => given.push('over'),
    },
    { filters: ['a'], from: { kind: 'new' }, retained: false, creditMessages: 1, creditBytes: 1 },
    {
      handleSubscribed: (offset) => reported.push(offset),
      handleDelivery: ({ payload }) => reported.push(payload),
      handleTail: (offset) => reported.push(['tail', offset]),
      handleMissed: (from, to) => reported.push(['missed', from, to]),
      handleEnded: ({ code }) => reported.push(code),
      ...reader,
    },
  )
  return { subscriber, reported, given }
}

const connack = { type: PacketType.CONNACK } as Packet
const suback = { type: PacketType.SUBACK, startOffset: OFFSET } as Packet
const missed = { type: PacketType.MISSED, from: 3, to: OFFSET } as Packet
const tail = { type: PacketType.TAIL, offset: OFFSET } as Packet

test('a local subscriber subscribes when it is accepted, and calls its reader in the order of the engine', () => {
  const { subscriber, reported, given } = subscriberWith()
  subscriber.connect('test')
  subscriber.send(connack)
  subscriber.flush()
  subscriber.send(suback)
  subscriber.send(missed)
  subscriber.send(tail)
  subscriber.send({ type: PacketType.DISCONNECT, code: 'NOT_LEADER', message: '' })
  subscriber.close()
  expect(reported).toEqual([OFFSET, ['missed', 3, OFFSET], ['tail', OFFSET], 'NOT_LEADER'])
  expect(given).toEqual(['CONNECT', 'SUBSCRIBE', 'over'])
})

test('a local subscriber that has ended neither grants credit nor calls its reader', () => {
  const { subscriber, reported, given } = subscriberWith()
  subscriber.send(suback)
  subscriber.end()
  subscriber.end()
  subscriber.flush()
  subscriber.addCredit(1, 1)
  subscriber.ping()
  subscriber.send(tail)
  subscriber.flush()
  subscriber.close()
  expect(reported).toEqual([])
  expect(given).toEqual(['over'])
})

test('an error that a reader throws ends its own subscriber and nothing else', () => {
  const { subscriber, reported, given } = subscriberWith({
    handleTail: () => {
      throw new GomqError('LIMIT_EXCEEDED', 'too much')
    },
  })
  subscriber.send(suback)
  subscriber.send(tail)
  subscriber.send(tail)
  subscriber.flush()
  expect(reported).toEqual([OFFSET, 'LIMIT_EXCEEDED'])
  expect(given).toEqual(['over'])
})
