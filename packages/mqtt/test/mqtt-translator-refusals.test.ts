import { allowAll } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import { message } from '@gomq/test-support/mqtt'
import type { IPublishPacket } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from './support/mqtt-bench.js'

const KIB = 1024

/** Messages that the broker refuses, each with its reason code in MQTT 5, and what is stored of it for MQTT 3.1.1. */
const REFUSED: readonly [string, IPublishPacket, string, string][] = [
  ['has too many levels', message('/9j/4AAQ'.repeat(200), 'camera'), '0x90', 'dead/mqtt/refused camera'],
  ['is too large', message('picture', 'x'.repeat(2 * KIB)), '0x97', `dead/mqtt/refused ${'x'.repeat(KIB)}`],
  ['would be one more retained message than there may be', message('b', 'x', { retain: true }), '0x97', 'b x'],
]

test.each(REFUSED)(
  'a message that %s is refused with MQTT 5, and stored when it is acknowledged with MQTT 3.1.1',
  async (_, wrong, reason, stored) => {
    const bench = new MqttBench({ messageBytesMax: KIB, retainedTopicsMax: 1 })
    const all = await bench.connected('all')
    await all.subscribe('#')
    const old = await bench.connected('old')
    const recent = await bench.connected5('new')
    old.say(message('a', 'kept', { retain: true }))
    await old.next()
    for (const client of [old, recent]) {
      client.say({ ...wrong, qos: 0 }, wrong, message('alarm', 'fire', { messageId: 2 }))
      const word = client === old ? '' : ` ${reason}`
      expect((await client.hear(2)).toSorted()).toEqual([`puback 1${word}`, 'puback 2'])
      client.say({ ...wrong, qos: 2 })
      expect(await client.next()).toBe(`pubrec 1${word}`)
      if (client === old) client.say({ cmd: 'pubrel', messageId: 1 })
      if (client === old) expect(await client.next()).toBe('pubcomp 1')
    }
    expect(await all.messages()).toEqual(
      ['a kept', stored, 'alarm fire', stored, 'alarm fire'].map((text) => `${text} q0`),
    )
  },
)

test('a message that is far too large for its connection is skipped while it arrives', async () => {
  const bench = new MqttBench({ messageBytesMax: KIB })
  const client = await bench.connected('c')
  const reader = await bench.connected5('reader')
  await reader.subscribe('dead/#')
  client.say(message('picture', 'x'.repeat(3_000 * KIB)), message('alarm', 'fire', { messageId: 2 }))
  expect(await client.hear(2)).toEqual(['puback 1', 'puback 2'])
  expect(await reader.next()).toMatch(
    /refused x{1024} .*dead-cause.*dead-topic.*picture.*dead-client.*dead-bytes.*3072000/,
  )
})

test('a dead letter needs the permission to the topic of its message, and a repeated one of QoS 2 is stored once', async () => {
  const mayPublish = (_: unknown, topic: string) =>
    topic.startsWith('open') ? undefined : new GomqError('NOT_AUTHORIZED', 'no')
  const bench = new MqttBench({ messageBytesMax: 4, authorizer: { ...allowAll, mayPublish } })
  const all = await bench.connected('all')
  await all.subscribe('#')
  for (const topic of ['secret', '$delayed/1/secret', 'dead/mqtt/refused', 'open', 'open']) {
    const client = await bench.connected('c', { clean: false })
    client.say(message(topic, `${topic} and more`, { qos: 2, messageId: topic.length }))
    expect(await client.next()).toBe(`pubrec ${topic.length}`)
    client.break()
  }
  expect(await all.messages()).toEqual(['dead/mqtt/refused open q0'])
})

test('a delayed message needs the permission to its own topic', async () => {
  const refusal = new GomqError('NOT_AUTHORIZED', 'no')
  const mayPublish = (_: unknown, topic: string) => (topic === 'secret' ? refusal : undefined)
  const bench = new MqttBench({ authorizer: { ...allowAll, mayPublish } })
  const client = await bench.connected5('c')
  client.say(message('$delayed/1/secret', 'x'), message('$delayed/1/open', 'x', { messageId: 2 }))
  expect((await client.hear(2)).toSorted()).toEqual(['puback 1 0x87', 'puback 2'])
})

test('user names and passwords may have any value while there are no users', async () => {
  const bench = new MqttBench()
  for (const [username, password] of [
    ['', 'x'],
    ['u', 'a\0b'],
    ['u', Buffer.of(0xff, 0)],
  ] as const)
    expect(await bench.client().connect('c', { username, password: Buffer.from(password) })).toBe('connack 0')
})

test('a bridge of Mosquitto can publish whether it is connected, and does not get its own messages back', async () => {
  const bench = new MqttBench()
  const topic = '$SYS/broker/connection/farm.home/state'
  const will = { topic, payload: Buffer.from('0'), qos: 1 as const, retain: true }
  const bridge = bench.client()
  // A bridge sets the highest bit of the protocol version in CONNECT.
  bridge.say({
    cmd: 'connect',
    protocolId: 'MQTT',
    protocolVersion: 4,
    ...({ bridgeMode: true } as object),
    clientId: 'farm.home',
    clean: false,
    keepalive: 60,
    will,
  })
  expect(await bridge.next()).toBe('connack 0')
  bridge.say(message(topic, '1', { retain: true }))
  await bridge.next()
  await bridge.subscribe('#', { qos: 1 })
  const device = await bench.connected('device')
  device.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: '$SYS/broker/connection/#', qos: 1 }] })
  expect((await device.hear(2))[1]).toBe(`${topic} 1 q1 retained id 1`)
  bridge.say(message('barn/light', 'on'), message('barn/light', 'on', { qos: 0 }))
  device.say(message('house/light', 'off', { retain: true }))
  expect(await bridge.messages()).toEqual(['puback 1', 'house/light off q1 retained id 1'])
  bridge.break()
  await device.hear(1)
  expect(await device.next()).toBe(`${topic} 0 q1 id 2`)
  expect(await bench.client().connect('other', { will }), 'the topic is its own').toBe('connack 5')
})

test('a retained message before SUBSCRIBE in the same data counts as retained, and one after it as new', async () => {
  for (const clean of [true, false]) {
    const bench = new MqttBench()
    const client = await bench.connected('c', { clean })
    client.say(
      message('a', 'before', { retain: true }),
      { cmd: 'subscribe', messageId: 2, subscriptions: [{ topic: '#', qos: 0 }] },
      message('b', 'behind', { retain: true, messageId: 3 }),
    )
    const expected = ['a before q0 retained', 'b behind q0', 'puback 1', 'puback 3', 'suback 2: 0']
    expect((await client.hear(5)).toSorted()).toEqual(expected)
  }
})

test('a client that subscribes and publishes at once gets its message, with any QoS', async () => {
  const bench = new MqttBench()
  for (const clean of [true, false])
    for (const qos of [0, 1, 2] as const) {
      const client = await bench.connected(`c${qos}`, { clean })
      client.say(
        { cmd: 'subscribe', messageId: 2, subscriptions: [{ topic: '#', qos: 0 }] },
        message('a', 'x', { qos }),
      )
      expect((await client.hear(qos === 0 ? 2 : 3)).toSorted()).toContain('a x q0')
      client.break()
    }
})

test('a filter with too many levels is refused, and the client stays connected', async () => {
  const client = await new MqttBench().connected('c')
  for (const deep of ['/'.repeat(200), '/'.repeat(65_535)]) {
    client.say({ cmd: 'subscribe', messageId: 1, subscriptions: [deep, 'b'].map((topic) => ({ topic, qos: 1 })) })
    expect(await client.next()).toBe('suback 1: 128 1')
    client.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: [deep] })
    expect(await client.next()).toBe('unsuback 2')
  }
})

test('a filter with a special meaning at other brokers, which would match nothing here, is refused', async () => {
  const bench = new MqttBench()
  for (const [client, code] of [
    [await bench.connected('old'), 0x80],
    [await bench.connected5('new'), 0x8f],
  ] as const) {
    expect(await client.subscribe('$queue/jobs', { qos: 1 })).toBe(`suback 1: ${code}`)
  }
})

test('[MQTT-3.1.2-24] no answer is larger than the client accepts', async () => {
  const bench = new MqttBench()
  const open = (clientId: string, maximumPacketSize: number) => {
    const client = bench.client(5)
    return { client, connack: client.connect(clientId, { properties: { maximumPacketSize } }) }
  }
  for (const size of [5, 8, 20]) expect(await open('c', size).connack).toBe('connack 0')
  expect(await open('c', 2).connack).toBe('(closed)')
  const { client, connack } = open('', 20)
  expect(await connack).toMatch(/^connack 0 assignedClientIdentifier="\w{9}"/)
  expect(await open('', 8).connack, 'there is no room for the client id').toBe('connack 0x95')
  const subscriptions = (count: number) =>
    Array.from({ length: count }, (_, i) => ({ topic: `t${i}`, qos: 0 as const }))
  client.say({ cmd: 'subscribe', messageId: 1, subscriptions: subscriptions(15) })
  expect(await client.next()).toMatch('suback 1: 0 0')
  client.say({ cmd: 'subscribe', messageId: 2, subscriptions: subscriptions(16) })
  expect(await client.hear(2)).toEqual(['disconnect 0x95', '(closed)'])
})

test('a will may be as large as a message, and not larger', async () => {
  const bench = new MqttBench({ messageBytesMax: KIB })
  const will = (bytes: number) => ({
    will: { topic: 'w', payload: Buffer.alloc(bytes), qos: 1 as const, retain: false },
  })
  for (const [version, refusal] of [
    [4, 'connack 5'],
    [5, 'connack 0x95'],
  ] as const) {
    expect(await bench.client(version).connect('c', will(KIB))).toBe('connack 0')
    expect(await bench.client(version).connect('d', will(KIB + 1))).toBe(refusal)
  }
})

test('an answer that does not belong to the QoS of its message closes the connection', async () => {
  const bench = new MqttBench()
  for (const [qos, cmd] of [
    [1, 'pubrec'],
    [1, 'pubcomp'],
    [2, 'puback'],
    [2, 'pubcomp'],
  ] as const) {
    const client = await bench.connected5('c')
    await client.subscribe('a', { qos })
    const publisher = await bench.connected('p')
    publisher.say(message('a', 'x', { qos }))
    expect(await client.next()).toBe(`a x q${qos} id 1`)
    client.say({ cmd, messageId: 1 })
    expect(await client.hear(2), `${cmd} with QoS ${qos}`).toEqual(['disconnect 0x82', '(closed)'])
  }
})
