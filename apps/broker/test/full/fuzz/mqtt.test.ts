import { SeededRandom } from '@gomq/protocol/testing'
import type { MqttWire } from '@gomq/test-support/mqtt'
import { seedsOf } from '@gomq/test-support/seeds'
import mqtt, { type Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBroker } from '../../harness/mqtt-broker.js'

const [SEED] = seedsOf(7)
const CLIENTS = process.env['GOMQ_LONG'] === undefined ? 200 : 20_000

/** Limit on how much memory may grow while clients send invalid input. */
const GROWTH_BYTES_MAX = 256 * 1024 * 1024

/** Byte values that are edge cases for flags, lengths and UTF-8. */
const EDGES = [0, 1, 2, 0x7f, 0x80, 0xc0, 0xed, 0xf4, 0xff]

const TOPICS = ['a', 'a/b', '$SYS/x', '']
const FILTERS = ['#', 'a/+', '$share/g/#', '$share/g/a/#', '$replay/earliest/#', '$replay/1h/a', '']

/** A packet of any type as a client, or a broker, could send it. */
function anyPacket(random: SeededRandom, version: 4 | 5): Uint8Array {
  const messageId = random.below(4) + 1
  const qos = random.below(3) as 0 | 1 | 2
  const text = 'x'.repeat(random.pick([0, 1, 200]))
  const clientId = `f${random.below(5)}`
  const userProperties = { [random.pick(['gomq-key', 'n', '7', 'content-type'])]: text }
  const properties = random.chance(0.5) ? {} : { userProperties }
  const message = { payload: random.pick([text, Buffer.of(0xff, 0)]), qos, retain: random.chance(0.3) }
  const options = { nl: random.chance(0.3), rap: random.chance(0.3), rh: random.below(3) }
  const packets: Packet[] = [
    {
      cmd: 'connect',
      protocolId: 'MQTT',
      protocolVersion: version,
      clientId,
      clean: random.chance(0.5),
      keepalive: random.below(99),
      ...(random.chance(0.3) && { username: 'u', password: Buffer.from('p') }),
      will: { topic: 'a', ...message, payload: Buffer.from(text) },
      properties: { ...properties, sessionExpiryInterval: random.below(9), receiveMaximum: random.below(3) + 1 },
    },
    {
      cmd: 'publish',
      topic: random.pick(TOPICS),
      dup: false,
      ...message,
      messageId,
      properties: { ...properties, topicAlias: random.below(3) + 1, messageExpiryInterval: random.below(3) },
    },
    { cmd: 'publish', topic: random.pick(TOPICS), dup: false, ...message, messageId },
    ...(['puback', 'pubrec', 'pubrel', 'pubcomp'] as const).map((cmd) => {
      return { cmd, messageId, reasonCode: random.pick([0, 0x80]) } as Packet
    }),
    { cmd: 'subscribe', messageId, subscriptions: [{ topic: random.pick(FILTERS), qos, ...options }], properties },
    { cmd: 'unsubscribe', messageId, unsubscriptions: [random.pick(FILTERS)], properties },
    { cmd: 'pingreq' },
    { cmd: 'disconnect', reasonCode: random.pick([0, 4]), properties: { sessionExpiryInterval: random.below(9) } },
    { cmd: 'auth', reasonCode: 0x18, properties },
    { cmd: 'suback', messageId, granted: [0] },
    { cmd: 'pingresp' },
  ]
  const packet = random.pick(packets)
  try {
    return mqtt.generate(packet, { protocolVersion: packet.cmd === 'auth' ? 5 : version })
  } catch {
    // MQTT.js cannot encode every packet.
    return Uint8Array.of(0x30, 3, 0, 1, 97)
  }
}

/** The packet with a few bytes changed. The length is usually corrected, so that the broker parses the rest. */
function changed(random: SeededRandom, packet: Uint8Array): Uint8Array {
  let bytes = [...packet]
  for (let changes = random.below(4); changes > 0; changes--) {
    const at = random.below(bytes.length + 1)
    const many = random.below(4) + 1
    const change = random.below(6)
    if (change === 0) bytes.splice(at, many)
    else if (change === 1) bytes.splice(at, 0, ...bytes.slice(at, at + many))
    else if (change === 2) bytes.splice(at, 0, random.pick(EDGES))
    else if (at < bytes.length) bytes[at] = random.pick([...EDGES, bytes[at]! ^ (1 << random.below(8))])
  }
  if (bytes.length < 2 || random.chance(0.2)) return Uint8Array.from(bytes)
  const body = bytes.slice(bytes[1]! < 0x80 ? 2 : 3)
  const length = body.length < 0x80 ? [body.length] : [(body.length & 0x7f) | 0x80, body.length >> 7]
  bytes = [bytes[0]!, ...length, ...body]
  return Uint8Array.from(bytes)
}

/**
 * Brings a client into one of several states: nothing sent, connected, subscribed, or with messages in flight in both
 * directions.
 */
async function prepare(client: MqttWire, random: SeededRandom, version: 4 | 5): Promise<void> {
  const state = random.below(4)
  if (state === 0) return
  const clean = random.chance(0.5)
  const properties = version === 5 ? { sessionExpiryInterval: clean ? 0 : 60, topicAliasMaximum: 2 } : {}
  await client.connect(`f${random.below(5)}`, { clean, properties })
  if (state === 1) return
  client.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: random.pick(['#', '$share/g/#']), qos: 2 }] })
  if (state === 2) return
  for (const qos of [1, 2] as const)
    client.say({ cmd: 'publish', topic: 'a', payload: 'x', qos, messageId: qos, dup: false, retain: false })
  if (random.chance(0.5)) await client.next()
}

test(`changed packets of every type in every state do not affect other clients (GOMQ_SEED=${SEED})`, async () => {
  const random = new SeededRandom(SEED)
  const bench = await MqttBroker.open()
  const reader = await bench.connected5('reader')
  await reader.subscribe('safe', { qos: 1 })
  const writer = await bench.connected('writer')
  const memory = () => process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers
  const { connections } = bench.broker.stats
  const before = memory()
  const strangers: MqttWire[] = []
  for (let i = 1; i <= CLIENTS; i++) {
    const version = random.pick([4, 5] as const)
    const client = bench.client(version)
    await prepare(client, random, version)
    const packets = Array.from({ length: random.below(6) + 1 }, () => changed(random, anyPacket(random, version)))
    const bytes = Buffer.concat(packets)
    const cut = random.below(bytes.byteLength + 1)
    for (const part of [bytes.subarray(0, cut), bytes.subarray(cut)]) if (part.byteLength > 0) client.say(part)
    strangers.push(client)
    if (strangers.length > 20) strangers.splice(random.below(20), 1)[0]!.break()
    if (i % 20 > 0) continue
    const messageId = (i % 60_000) + 1
    writer.say({ cmd: 'publish', topic: 'safe', payload: `${i}`, qos: 1, messageId, dup: false, retain: false })
    expect(await writer.next()).toBe(`puback ${messageId}`)
    const [, id] = new RegExp(`^safe ${i} q1 id (\\d+)`).exec(await reader.next())!
    reader.say({ cmd: 'puback', messageId: Number(id) })
  }
  for (const client of strangers) client.break()
  expect(bench.broker.stats['connections']).toBe(connections)
  expect(memory() - before).toBeLessThan(GROWTH_BYTES_MAX)
  expect(Object.keys(Object.prototype), 'names in packets reach no prototype').toEqual([])
})
