import {
  BatchBuilder,
  type ConnackPacket,
  type DeliverPacket,
  type EngineAnswer,
  type EngineRequest,
  epoch,
  type Offset,
  PacketType,
  producerId,
  SessionPacketType,
  stampLeader,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { MqttClients, type MqttTranslator } from '../src/mqtt-translator.js'

const NAMES = Object.fromEntries(
  [...Object.entries(PacketType), ...Object.entries(SessionPacketType)].map(([name, type]) => [type, name]),
)

const CONNACK: ConnackPacket = {
  type: PacketType.CONNACK,
  requestId: 1,
  version: 1,
  features: [],
  clientId: 'c',
  sessionPresent: true,
  brokerId: 'b',
  epoch: epoch(1),
  brokerVersion: '0',
  frameBytesMax: 1_000_000,
  messageBytesMax: 1_000_000,
  keepAliveSec: 60,
  inflightBatchesMax: 256,
  sessionExpirySec: 60,
}

const PARTS = { crc32, inflate, random: { next: () => 0 }, nowMs: () => 0 }

/** One message of QoS 2 at an offset. */
function delivery(offset: number): DeliverPacket {
  const builder = new BatchBuilder('a', 2)
  builder.append({ timestampDeltaMs: 0, key: null, value: 'x', headers: null })
  const payload = builder.finish(
    { baseTimestampMs: 0, producerId: producerId(0), producerEpoch: 0, firstSequence: 0 },
    crc32,
  )
  stampLeader(payload, offset as Offset, epoch(1), 0)
  return { type: PacketType.DELIVER, subscriptionId: 1, header: null, ranges: null, payload }
}

/** An MQTT client's translator, with the test in the role of the engine. */
class Bench {
  readonly client: MqttTranslator

  constructor(clients: MqttClients = new MqttClients(PARTS)) {
    this.client = clients.open()
  }

  say(...bytes: number[]): void {
    this.client.push(Uint8Array.from(bytes), 0)
  }

  /**
   * The names of the client's requests to the engine since the last call. The last request is kept for {@link answer}.
   */
  asked(): string[] {
    const names: string[] = []
    for (let request = this.client.next(); request !== undefined; request = this.client.next()) {
      names.push(NAMES[request.type]!)
      this.#last = request
    }
    return names
  }
  #last: EngineRequest | undefined

  answer(fields: Record<string, unknown>): void {
    this.client.add({ requestId: (this.#last as { requestId: number }).requestId, ...fields } as EngineAnswer)
  }

  /** The bytes sent to the MQTT client since the last call, in hex. */
  reported(): string {
    return Buffer.concat(this.client.take()).toString('hex')
  }
}

test('a packet id of QoS 2 becomes free only when the acknowledgement is stored, so that the message cannot come again', () => {
  const bench = new Bench()
  bench.say(0x10, 13, 0, 4, 77, 81, 84, 84, 4, 0, 0, 60, 0, 1, 99)
  expect(bench.asked()).toEqual(['CONNECT'])
  bench.client.add(CONNACK)
  expect([bench.asked(), bench.reported()], 'CONNACK waits for the session').toEqual([['RESUME'], ''])
  const subscriptions = [{ name: 'mqtt:a', filters: ['a'], qos: 2 }]
  bench.answer({ type: SessionPacketType.RESUMED, subscriptions, received: [], sent: [] })
  expect([bench.reported(), bench.asked()]).toEqual(['20020100', ['SUBSCRIBE']])
  bench.answer({ type: PacketType.SUBACK, subscriptionId: 1, startOffset: 10, resumed: true })

  bench.client.add(delivery(10))
  expect([bench.reported(), bench.asked()], 'first the packet id is safe').toEqual(['', ['KEEP_PACKET_IDS']])
  bench.answer({ type: PacketType.ACKED })
  expect(bench.reported(), 'PUBLISH').toBe('3406000161000178')
  bench.say(0x50, 2, 0, 1)
  expect([bench.asked(), bench.reported()]).toEqual([['KEEP_PACKET_IDS'], ''])
  bench.answer({ type: PacketType.ACKED })
  expect([bench.reported(), bench.asked()], 'PUBREL').toEqual(['62020001', ['ACK']])
  bench.say(0x70, 2, 0, 1)
  expect(bench.asked(), 'the acknowledgement is not safe yet').toEqual([])
  bench.answer({ type: PacketType.ACKED })
  expect(bench.asked()).toEqual(['KEEP_PACKET_IDS'])
})

/** A client whose session has a QoS 1 subscription, connected to a leader with this epoch. */
function resumed(clients: MqttClients, leaderEpoch = 1): Bench {
  const bench = new Bench(clients)
  bench.say(0x10, 13, 0, 4, 77, 81, 84, 84, 4, 0, 0, 60, 0, 1, 99)
  bench.asked()
  bench.client.add({ ...CONNACK, epoch: epoch(leaderEpoch) })
  bench.asked()
  const subscriptions = [{ name: 'mqtt:a', filters: ['a'], qos: 1 }]
  bench.answer({ type: SessionPacketType.RESUMED, sessionKey: 'c', subscriptions, received: [], sent: [] })
  bench.asked()
  bench.answer({ type: PacketType.SUBACK, subscriptionId: 1, startOffset: 12, resumed: true })
  bench.reported()
  return bench
}

test('a late acknowledgement for a message of another leader does not acknowledge a new message, also after the first leader leads again', () => {
  let chance = 0
  const clients = new MqttClients({ ...PARTS, random: { next: () => chance } })
  const first = resumed(clients)
  first.client.add(delivery(10))
  expect(first.reported(), 'under 1').toBe('3a06000161000178')
  chance = 0.5
  const later = resumed(clients, 3)
  for (const offset of [10, 12]) later.client.add(delivery(offset))
  expect(later.reported(), 'far from what the client may have got meanwhile').toBe('3a060001618000783206000161800178')
})

test('[MQTT-4.4.0-1] a QoS 1 message keeps its packet id over connections that end before it was sent again', () => {
  const clients = new MqttClients(PARTS)
  const connected = () => resumed(clients)
  const first = connected()
  for (const offset of [10, 11]) first.client.add(delivery(offset))
  expect(first.reported(), 'under 1 and 2').toBe('3a060001610001783a06000161000278')
  connected()
  const last = connected()
  last.client.add(delivery(11))
  expect(last.reported()).toBe('3a06000161000278')
})
