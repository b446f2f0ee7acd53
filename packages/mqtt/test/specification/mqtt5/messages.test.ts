import { KEPT, type MqttWire } from '@gomq/test-support/mqtt'
import type { IPublishPacket, Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

type Properties = NonNullable<IPublishPacket['properties']>

function message(topic: string, payload: string | Buffer, fields: Partial<IPublishPacket> = {}): Packet {
  return { cmd: 'publish', topic, payload, qos: 0, retain: false, dup: false, ...fields }
}

/** Two clients: one subscribes to everything with QoS 1, the other one publishes. */
async function pair(bench: MqttBench, properties = {}): Promise<{ reader: MqttWire; writer: MqttWire }> {
  const reader = await bench.connected5('r', { properties })
  await reader.subscribe('#', { qos: 1 })
  return { reader, writer: await bench.connected5('w') }
}

test('[MQTT-2.2.1-4, MQTT-2.2.1-5, MQTT-3.3.1-3, MQTT-3.3.4-1, MQTT-4.3.1-1, MQTT-4.3.2, MQTT-4.3.3, MQTT-4.6.0] messages are exchanged as their QoS requires, in order', async () => {
  const bench = new MqttBench()
  const reader = await bench.connected5('r')
  await reader.subscribe('#', { qos: 2 })
  const writer = await bench.connected5('w')
  const [first, again] = [{ messageId: 7 }, { messageId: 7, dup: true }]
  writer.say(message('a', '1', { qos: 1, ...first }))
  expect(await writer.next(), '[MQTT-4.3.2-4]').toBe('puback 7')
  writer.say(message('a', '2', { qos: 1, ...again }), message('a', '3', { qos: 1, messageId: 8 }))
  expect(await writer.hear(2), '[MQTT-4.3.2-5]').toEqual(['puback 7', 'puback 8'])
  writer.say(message('a', '4', { qos: 2, ...first }))
  expect(await writer.next(), '[MQTT-4.3.3-8]').toBe('pubrec 7')
  writer.say(message('a', '5'))
  expect(
    await reader.hear(5),
    '[MQTT-4.3.2-1, MQTT-4.3.2-2, MQTT-4.3.3-1, MQTT-4.3.3-2, MQTT-4.6.0-5, MQTT-4.6.0-6]',
  ).toEqual(['a 1 q1 id 1', 'a 2 q1 id 2', 'a 3 q1 id 3', 'a 4 q2 id 4', 'a 5 q0'])
  reader.say({ cmd: 'pubrec', messageId: 4 })
  expect(await reader.next(), '[MQTT-4.3.2-3, MQTT-4.3.3-3, MQTT-4.3.3-4]').toBe('pubrel 4')
})

test('[MQTT-4.3.3-7, MQTT-4.3.3-13] the exchange of a QoS 2 message is completed even if the message expires meanwhile', async () => {
  const bench = new MqttBench()
  const reader = await bench.connected5('r')
  await reader.subscribe('#', { qos: 2 })
  const writer = await bench.connected5('w')
  writer.say(message('a', 'x', { qos: 2, messageId: 1, properties: { messageExpiryInterval: 1 } }))
  expect([await writer.next(), await reader.next()]).toEqual(['pubrec 1', 'a x q2 id 1 messageExpiryInterval=1'])
  await bench.pass(5000)
  writer.say({ cmd: 'pubrel', messageId: 1 })
  reader.say({ cmd: 'pubrec', messageId: 1 })
  expect([await writer.next(), await reader.next()]).toEqual(['pubcomp 1', 'pubrel 1'])
})

test('[MQTT-3.2.2-19, MQTT-3.4.2-2, MQTT-3.5.2-2, MQTT-3.9.2-1, MQTT-3.14.2-3] a reason that does not fit into the packet is left out', async () => {
  const bench = new MqttBench()
  const properties = { maximumPacketSize: 16 }
  const client = await bench.connected5('c', { properties })
  const stranger = bench.client(5)
  const writes = [client.recordWrites(), stranger.recordWrites()]
  expect(await stranger.connect('x'.repeat(257), { properties })).toBe('connack 0x85')
  client.say(message('$x', 'x', { qos: 1, messageId: 1 }))
  expect(await client.next()).toBe('puback 1 0x87')
  client.say(message('$x', 'x', { qos: 2, messageId: 2 }))
  expect(await client.next()).toBe('pubrec 2 0x87')
  client.say(Uint8Array.of(0xf0, 0))
  expect(await client.next()).toBe('disconnect 0x82')
  expect(Math.max(...writes.flat().map(({ byteLength }) => byteLength))).toBeLessThanOrEqual(16)
})

// Also covers MQTT-3.1.2-27: the broker sends no topic alias to a client that has not asked for them.
test('[MQTT-3.3.2-4, MQTT-3.3.2-15, MQTT-3.3.2-16, MQTT-3.3.2-17, MQTT-3.3.2-20] subscribers get the properties of a message unchanged', async () => {
  const { reader, writer } = await pair(new MqttBench())
  const properties: Properties = {
    payloadFormatIndicator: true,
    contentType: 'text/plain',
    responseTopic: 'answers/w',
    correlationData: Buffer.from('c7'),
    userProperties: { unit: 'C', place: 'hall' },
  }
  for (const qos of [0, 1] as const) writer.say(message('a', 'hi', { qos, messageId: 9, properties }))
  const words =
    'payloadFormatIndicator=true contentType="text/plain" responseTopic="answers/w" correlationData=c7 userProperties={"unit":"C","place":"hall"}'
  expect((await reader.hear(2)).toSorted()).toEqual([`a hi q0 ${words}`, `a hi q1 id 1 ${words}`])
})

test('[MQTT-3.3.2-18] user properties keep their order and their repetitions', async () => {
  const { reader, writer } = await pair(new MqttBench())
  const pairs = ['b=1', 'a=2', 'b=3', '7=4', 'content-type=5', 'gomq-key=6']
  const field = (value: string) => [0, value.length, ...Buffer.from(value)]
  const list = pairs.flatMap((one) => [38, ...one.split('=').flatMap(field)])
  const writes = reader.recordWrites()
  writer.say(Uint8Array.of(0x30, 3 + 1 + list.length, 0, 1, 97, list.length, ...list))
  await reader.next()
  expect(Buffer.concat(writes).includes(Buffer.from(list))).toBe(true)
})

test('[MQTT-3.3.2-5, MQTT-3.3.2-6] an expired message is not delivered, and others are delivered with their remaining time', async () => {
  const bench = new MqttBench()
  const away = await bench.connected5('s', KEPT)
  await away.subscribe('a', { qos: 1 })
  away.break()
  const writer = await bench.connected5('w')
  for (const messageExpiryInterval of [10, 60])
    writer.say(
      message('a', `${messageExpiryInterval}`, { qos: 1, messageId: 1, properties: { messageExpiryInterval } }),
    )
  await writer.hear(2)
  await bench.pass(20_000)
  const back = await bench.connected5('s', KEPT)
  expect(await back.next()).toBe('a 60 q1 id 1 messageExpiryInterval=40')
})

test('[MQTT-3.1.2-26, MQTT-3.3.2-7, MQTT-3.3.2-8, MQTT-3.3.2-11, MQTT-3.3.2-12] a topic alias stands for the topic with which it was first sent, in both directions', async () => {
  const { reader, writer } = await pair(new MqttBench(), { topicAliasMaximum: 1 })
  const topicAlias = 1
  writer.say(
    message('long/topic', 'one', { properties: { topicAlias } }),
    message('', 'two', { properties: { topicAlias } }),
    message('other', 'three', { properties: { topicAlias } }),
    message('', 'four', { properties: { topicAlias } }),
  )
  expect(await reader.hear(4)).toEqual([
    'long/topic one q0 topicAlias=1',
    ' two q0 topicAlias=1',
    'other three q0 topicAlias=1',
    ' four q0 topicAlias=1',
  ])
})

test.each<[string, Packet, string]>([
  ['[MQTT-3.3.2-9] the topic alias 0', message('a', 'x', { properties: { topicAlias: 0 } }), '0x94'],
  ['[MQTT-3.2.2-17] a topic alias above the maximum', message('a', 'x', { properties: { topicAlias: 33 } }), '0x94'],
  ['a topic alias without a topic', message('', 'x', { properties: { topicAlias: 3 } }), '0x82'],
  ['neither topic nor alias', message('', 'x'), '0x82'],
  ['[MQTT-3.3.2-2, MQTT-4.7.0-1] a topic with a wildcard', message('a/+', 'x'), '0x90'],
  [
    '[MQTT-3.3.2-14] a response topic with a wildcard',
    message('a', 'x', { properties: { responseTopic: '#' } }),
    '0x90',
  ],
  [
    'a payload that is no text although it says so',
    message('a', Buffer.of(0xff), { properties: { payloadFormatIndicator: true } }),
    '0x99',
  ],
])('[MQTT-4.13.1-1] %s ends the connection with its reason', async (_, wrong, reason) => {
  const client = await new MqttBench().connected5('c')
  client.say(wrong)
  expect(await client.hear(2)).toEqual([`disconnect ${reason}`, '(closed)'])
})

test('[MQTT-3.4.2-1, MQTT-3.5.2-1, MQTT-4.3.3-9] a message that may not be published is refused with the reason, and the connection stays open', async () => {
  const bench = new MqttBench()
  const client = await bench.connected5('c')
  const binary = { payloadFormatIndicator: true }
  client.say(
    message('$SYS/x', 'x', { qos: 1, messageId: 1 }),
    message('$SYS/x', 'x', { qos: 2, messageId: 2 }),
    message('a', Buffer.of(0xff), { qos: 1, messageId: 3, properties: binary }),
    message('a', 'x', {
      qos: 1,
      messageId: 4,
      properties: { userProperties: { long: 'x'.repeat(65_000), more: 'x'.repeat(999) } },
    }),
    message('a', 'x', { qos: 2, messageId: 5 }),
  )
  expect((await client.hear(5)).toSorted()).toEqual([
    'puback 1 0x87',
    'puback 3 0x99',
    'puback 4 0x97',
    'pubrec 2 0x87',
    'pubrec 5',
  ])
  client.say(message('a', 'another', { qos: 2, messageId: 2 }))
  expect(await client.next(), 'the packet id is free').toBe('pubrec 2')
})

test("[MQTT-3.3.4-9, MQTT-3.3.4-10, MQTT-4.9.0-1, MQTT-4.9.0-2, MQTT-4.9.0-3] the broker has no more unacknowledged messages than the client's receive maximum", async () => {
  const { reader, writer } = await pair(new MqttBench(), { receiveMaximum: 2 })
  for (let messageId = 1; messageId <= 4; messageId++) writer.say(message('a', `${messageId}`, { qos: 1, messageId }))
  await writer.hear(4)
  expect(await reader.messages()).toEqual(['a 1 q1 id 1', 'a 2 q1 id 2'])
  reader.say({ cmd: 'puback', messageId: 2 })
  expect(await reader.messages()).toEqual(['a 3 q1 id 3'])
  reader.say({ cmd: 'puback', messageId: 1 }, { cmd: 'puback', messageId: 3 })
  expect(await reader.messages()).toEqual(['a 4 q1 id 4'])
})

test("[MQTT-3.3.4-7] a client with more unacknowledged messages than the broker's receive maximum is disconnected", async () => {
  const client = await new MqttBench().connected5('c')
  const publish = (id: number) => [0x32, 6, 0, 1, 97, id >> 8, id & 0xff, 0]
  const ids = Array.from({ length: 0x1_0000 }, (_, i) => (i % 0xffff) + 1)
  client.say(Uint8Array.from(ids.flatMap(publish)))
  while ((await client.next()) !== 'disconnect 0x93');
  expect(await client.next()).toBe('(closed)')
})

test('[MQTT-2.2.2-1, MQTT-3.1.2-24, MQTT-3.1.2-25] a message that is larger than the client accepts counts as delivered', async () => {
  const bench = new MqttBench()
  const { reader, writer } = await pair(bench, { maximumPacketSize: 20 })
  // The fixed header takes 2 bytes, the topic 3, the packet id 2, the properties 1. 12 are left for the payload.
  for (const length of [12, 13, 1]) writer.say(message('a', 'x'.repeat(length), { qos: 1, messageId: length }))
  expect(await reader.hear(2)).toEqual([`a ${'x'.repeat(12)} q1 id 1`, 'a x q1 id 2'])
})

test('[MQTT-3.1.2-24] a topic alias that is longer than its topic does not make a message larger than the client accepts', async () => {
  const bench = new MqttBench()
  const { reader, writer } = await pair(bench, { maximumPacketSize: 20, topicAliasMaximum: 1 })
  for (const length of [1, 12, 2]) writer.say(message('a', 'x'.repeat(length), { qos: 1, messageId: length }))
  expect(await reader.hear(3)).toEqual([
    'a x q1 id 1 topicAlias=1',
    `a ${'x'.repeat(12)} q1 id 2`,
    ' xx q1 id 3 topicAlias=1',
  ])
})

test('[MQTT-4.4.0-2] a client that refuses a message of QoS 2 does not get it again', async () => {
  const bench = new MqttBench()
  const reader = await bench.connected5('s', KEPT)
  await reader.subscribe('a', { qos: 2 })
  const writer = await bench.connected5('w')
  writer.say(message('a', 'x', { qos: 2, messageId: 1 }))
  expect(await reader.next()).toBe('a x q2 id 1')
  reader.say({ cmd: 'pubrec', messageId: 1, reasonCode: 0x80 })
  expect(await reader.messages()).toEqual([])
  reader.break()
  const back = await bench.connected5('s', KEPT)
  expect(await back.messages()).toEqual([])
})

test('[MQTT-3.1.2-29] a client that wants no reasons gets none in answers', async () => {
  const bench = new MqttBench()
  for (const requestProblemInformation of [true, false]) {
    const client = await bench.connected5('c', { properties: { requestProblemInformation } })
    const writes = client.recordWrites()
    client.say(message('$SYS/x', 'x', { qos: 1, messageId: 1 }))
    expect(await client.next()).toBe('puback 1 0x87')
    expect(Buffer.concat(writes).byteLength > 10).toBe(requestProblemInformation)
  }
})
