import type { MqttWire } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

type Qos = 0 | 1 | 2

function message(
  topic: string,
  payload: string | Buffer,
  qos: Qos,
  fields: { messageId?: number; retain?: boolean; dup?: boolean } = {},
): Packet {
  return { cmd: 'publish', topic, payload, qos, retain: false, dup: false, ...(qos > 0 && { messageId: 1 }), ...fields }
}

async function subscribe(client: MqttWire, ...filters: [topic: string, qos: Qos][]): Promise<string> {
  client.say({ cmd: 'subscribe', messageId: 1, subscriptions: filters.map(([topic, qos]) => ({ topic, qos })) })
  return await client.next()
}

test('[MQTT-3.8.4-6] a message is delivered with the lower QoS of publication and subscription', async () => {
  const bench = new MqttBench()
  const publisher = await bench.connected('p')
  for (const granted of [0, 1, 2] as const) {
    const subscriber = await bench.connected('s')
    expect(await subscribe(subscriber, ['a', granted])).toBe(`suback 1: ${granted}`)
    for (const qos of [0, 1, 2] as const) publisher.say(message('a', 'x', qos, { messageId: 10 * granted + qos + 1 }))
    const received = await subscriber.hear(3)
    expect(received.map((words) => Number(words.charAt(5))).toSorted()).toEqual(
      [0, 1, 2].map((qos) => Math.min(qos, granted)).toSorted(),
    )
  }
})

// Also covers SUBSCRIBE and SUBACK: MQTT-3.8.3-2, MQTT-3.8.4-1, MQTT-3.8.4-2, MQTT-3.8.4-4, MQTT-3.8.4-5, MQTT-3.9.3-1
// and MQTT-3.9.3-2.
test('[MQTT-3.3.5-1] a message is delivered once if several subscriptions match, with the highest of their QoS', async () => {
  const bench = new MqttBench()
  const subscriber = await bench.connected('s', { clean: false })
  expect(await subscribe(subscriber, ['a/#', 0], ['a/+', 2], ['#', 1])).toBe('suback 1: 0 2 1')
  const publisher = await bench.connected('p')
  publisher.say(message('a/b', 'one', 2), message('c', 'two', 2, { messageId: 2 }), message('a/b', 'three', 0))
  expect((await subscriber.hear(3)).toSorted()).toEqual(['a/b one q2 id 1', 'a/b three q0', 'c two q1 id 2'])
  subscriber.say({ cmd: 'pubrec', messageId: 1 }, { cmd: 'puback', messageId: 2 }, { cmd: 'pingreq' })
  expect((await subscriber.hear(2)).toSorted()).toEqual(['pingresp', 'pubrel 1'])
  subscriber.say({ cmd: 'pubcomp', messageId: 1 }, { cmd: 'pingreq' })
  expect(await subscriber.next()).toBe('pingresp')
  subscriber.break()
  const back = await bench.connected('s', { clean: false })
  expect(await back.messages(), 'nothing comes again').toEqual([])
})

test('[MQTT-3.8.4-3] a repeated subscription gets the retained messages again, and loses no message', async () => {
  for (const clean of [true, false]) {
    const bench = new MqttBench()
    const publisher = await bench.connected('p')
    publisher.say(message('a', 'kept', 1, { retain: true }))
    await publisher.next()
    const client = await bench.connected('s', { clean })
    expect(await subscribe(client, ['a', 1])).toBe('suback 1: 1')
    expect(await client.next()).toBe('a kept q1 retained id 1')
    client.say({ cmd: 'puback', messageId: 1 })
    for (const qos of [1, 2, 0] as const) {
      expect(await subscribe(client, ['a', qos])).toBe(`suback 1: ${qos}`)
      expect(await client.next()).toMatch(new RegExp(`^a kept q${Math.min(qos, 1)} retained`))
      publisher.say(message('a', 'live', 1))
      expect(await client.next()).toMatch(new RegExp(`^a live q${Math.min(qos, 1)}`))
      client.say({ cmd: 'pingreq' })
      expect(await client.next(), 'and nothing twice').toBe('pingresp')
    }
  }
})

test('[MQTT-3.3.1-5, MQTT-3.3.1-6, MQTT-3.3.1-7, MQTT-3.3.1-8, MQTT-3.3.1-9, MQTT-3.3.1-10, MQTT-3.3.1-11] a new subscription first gets the last retained message of each topic, with the retain flag, unless an empty one has cleared it', async () => {
  const bench = new MqttBench()
  const client = await bench.connected('c')
  const live = await bench.connected('live')
  await subscribe(live, ['#', 0])
  for (const [topic, text] of [
    ['a/1', 'old'],
    ['a/1', 'new'],
    ['a/2', 'x'],
    ['a/2', ''],
    ['b', 'other'],
  ] as const)
    client.say(message(topic, text, text === 'new' ? 0 : 1, { retain: true }))
  expect(await live.hear(5)).toEqual(['a/1 old q0', 'a/1 new q0', 'a/2 x q0', 'a/2  q0', 'b other q0'])
  const later = await bench.connected('later')
  expect(await subscribe(later, ['a/+', 0])).toBe('suback 1: 0')
  later.say({ cmd: 'pingreq' })
  expect((await later.hear(2)).toSorted()).toEqual(['a/1 new q0 retained', 'pingresp'])
})

test('[MQTT-4.7.2-1] wildcards at the start do not match topics that begin with $, and clients cannot publish to those', async () => {
  const bench = new MqttBench()
  const client = await bench.connected('c')
  await subscribe(client, ['#', 1], ['+/x', 1], ['$SYS/#', 1])
  client.say(message('$SYS/x', 'forged', 1), message('a', 'true', 1, { messageId: 2 }))
  expect((await client.hear(3)).toSorted(), '[MQTT-3.3.5-2]').toEqual(['a true q1 id 1', 'puback 1', 'puback 2'])
})

test.each<[string, Packet | Uint8Array]>([
  ['[MQTT-3.3.2-2, MQTT-4.7.1-1] a topic name with a wildcard', message('a/#', 'x', 1)],
  ['[MQTT-4.7.3-1] an empty topic name', message('', 'x', 1)],
  ['[MQTT-3.3.1-2] QoS 0 that is marked as sent again', message('a', 'x', 0, { dup: true })],
  ['[MQTT-3.3.1-4] QoS 3', Uint8Array.of(0x36, 5, 0, 1, 97, 0, 1)],
  ['[MQTT-2.3.1-1] the packet id 0', Uint8Array.of(0x32, 5, 0, 1, 97, 0, 0)],
  ['[MQTT-3.8.3-3] SUBSCRIBE without a filter', Uint8Array.of(0x82, 2, 0, 1)],
  ['[MQTT-3.8.1-1] SUBSCRIBE with other flags', Uint8Array.of(0x80, 6, 0, 1, 0, 1, 97, 0)],
  ['[MQTT-3-8.3-4] SUBSCRIBE with QoS 3', Uint8Array.of(0x82, 6, 0, 1, 0, 1, 97, 3)],
  ['[MQTT-3.10.3-2] UNSUBSCRIBE without a filter', Uint8Array.of(0xa2, 2, 0, 1)],
  [
    '[MQTT-4.7.1-2] a filter with # before its end',
    { cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'a/#/b', qos: 0 }] },
  ],
  [
    '[MQTT-4.7.1-3] a filter with + in a level',
    { cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'a+', qos: 0 }] },
  ],
  ['[MQTT-3.14.1-1] DISCONNECT with other flags', Uint8Array.of(0xe1, 0)],
  ['a packet that only a broker sends', Uint8Array.of(0xd0, 0)],
  ['a packet of type 15', Uint8Array.of(0xf0, 0)],
  ['a packet that ends early', Uint8Array.of(0x32, 3, 0, 9, 97)],
])('[MQTT-4.8.0-1] %s closes the connection, and what came before it is stored', async (_, wrong) => {
  const bench = new MqttBench()
  const witness = await bench.connected('w')
  await subscribe(witness, ['#', 0])
  const client = await bench.connected('c')
  client.say(message('before', 'x', 1))
  client.say(wrong)
  while ((await client.next()) !== '(closed)');
  expect(await witness.next()).toBe('before x q0')
})

test('[MQTT-2.3.1-6, MQTT-3.3.2-3, MQTT-4.5.0-1, MQTT-4.6.0-5, MQTT-4.6.0-6] messages to many topics in one packet of data keep the order of their topic, and each is acknowledged', async () => {
  const bench = new MqttBench()
  const client = await bench.connected('c')
  const reader = await bench.connected('r')
  await subscribe(reader, ['#', 0])
  const ids = Array.from({ length: 300 }, (_, i) => i + 1)
  client.say(...ids.map((messageId) => message(`t/${messageId % 7}`, `${messageId}`, 1, { messageId })))
  expect((await client.hear(300)).map((words) => Number(words.slice(7))).toSorted((a, b) => a - b)).toEqual(ids)
  const received = await reader.hear(300)
  for (let topic = 0; topic < 7; topic++) {
    const texts = received
      .filter((words) => words.startsWith(`t/${topic} `))
      .map((words) => Number(words.split(' ')[1]))
    expect(texts).toEqual(ids.filter((id) => id % 7 === topic))
  }
})
