import { KEPT, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

test('[MQTT-3.3.2-3, MQTT-3.3.4-2, MQTT-3.8.4-8, MQTT-4.5.0-1] every subscriber gets a message once, with the lower QoS of publication and subscription', async () => {
  const bench = new MqttBench()
  const readers = await Promise.all(['x', 'y', 'z'].map((clientId) => bench.connected5(clientId)))
  await readers[0]!.subscribe('a/b', { qos: 0 })
  await readers[1]!.subscribe('a/+', { qos: 2 })
  await readers[2]!.subscribe('a/#', { qos: 0 })
  await readers[2]!.subscribe('#', { qos: 1 })
  ;(await bench.connected5('w')).say(message('a/b', 'x'))
  expect(await Promise.all(readers.map((reader) => reader.messages()))).toEqual([
    ['a/b x q0'],
    ['a/b x q1 id 1'],
    ['a/b x q1 id 1'],
  ])
})

test('[MQTT-3.3.1-5, MQTT-3.3.1-6, MQTT-3.3.1-7, MQTT-3.3.1-8] the last retained message stays until an empty one clears the topic', async () => {
  const bench = new MqttBench()
  const writer = await bench.connected5('w')
  const kept = async () => {
    const reader = await bench.connected5('r')
    await reader.subscribe('a')
    return await reader.messages()
  }
  const live = await bench.connected5('live')
  await live.subscribe('a')
  writer.say(message('a', 'old', { retain: true }), message('a', 'new', { retain: true }), message('a', 'passing'))
  expect(await live.hear(3)).toEqual(['a old q0', 'a new q0', 'a passing q0'])
  expect(await kept()).toEqual(['a new q0 retained'])
  writer.say(message('a', '', { retain: true }))
  expect(await live.next()).toBe('a  q0')
  expect(await kept()).toEqual([])
})

test('[MQTT-3.10.4-1, MQTT-3.10.4-2, MQTT-3.10.4-3] UNSUBSCRIBE ends only the filter that it names, and started exchanges are completed', async () => {
  const bench = new MqttBench()
  const client = await bench.connected5('c')
  await client.subscribe('a/+', { qos: 1 })
  await client.subscribe('b', { qos: 1 })
  const writer = await bench.connected5('w')
  writer.say(message('a/1', 'begun'))
  expect(await client.next()).toBe('a/1 begun q1 id 1')
  client.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: ['a/+', 'B', '+'] })
  expect(await client.next()).toBe(`unsuback 2: 0 ${0x11} ${0x11}`)
  writer.say(message('a/1', 'late'), message('b', 'still'))
  client.say({ cmd: 'puback', messageId: 1 })
  expect(await client.messages()).toEqual(['b still q1 id 2'])
})

test('[MQTT-4.7.2-1] wildcards at the start do not match topics that begin with $', async () => {
  const bench = new MqttBench()
  const client = await bench.connected5('c')
  await client.subscribe('#')
  client.say(message('$x', 'x'))
  expect(await client.messages()).toEqual(['puback 1 0x87'])
})

test.each(['a/#/b', 'a#', 'a+', ''])(
  '[MQTT-4.7.1-1, MQTT-4.7.1-2, MQTT-4.7.3-1] the filter %j ends the connection',
  async (topic) => {
    const client = await new MqttBench().connected5('c')
    client.say(Uint8Array.of(0x82, 6 + topic.length, 0, 1, 0, 0, topic.length, ...Buffer.from(topic), 0))
    expect(await client.next()).toBe('disconnect 0x81')
  },
)

test('[MQTT-3.8.3-3] a client does not get its own messages for a subscription with No Local, and gets them for others', async () => {
  const bench = new MqttBench()
  let client = await bench.connected5('me', KEPT)
  const other = await bench.connected5('other')
  await client.subscribe('#', { qos: 1, nl: true })
  await client.subscribe('mine/+', { qos: 1 })
  const publish = () => {
    client.say(message('a', 'own'), message('mine/a', 'own'))
    other.say(message('a', 'of another'))
  }
  publish()
  const received = (words: string[]) =>
    words
      .filter((word) => !word.startsWith('puback'))
      .map((word) => word.replace(/ q1.*/, ''))
      .toSorted()
  expect(received(await client.messages())).toEqual(['a of another', 'mine/a own'])
  for (const messageId of [1, 2]) client.say({ cmd: 'puback', messageId })
  client.say(message('a', 'kept', { retain: true }))
  await client.messages()
  client.break()
  other.say(message('a', 'later'))
  await other.messages()
  client = await bench.connected5('me', KEPT)
  expect(received(await client.messages())).toEqual(['a later'])
  await client.subscribe('a', { nl: true })
  expect(received(await client.messages()), 'retained ones neither').toEqual([])
})

test('[MQTT-3.3.1-12, MQTT-3.3.1-13] messages keep their retain flag for a subscription that asks for that', async () => {
  const bench = new MqttBench()
  const writer = await bench.connected5('w')
  for (const rap of [false, true]) {
    const reader = await bench.connected5('r')
    await reader.subscribe('a', { rap, rh: 2 })
    writer.say(message('a', 'x', { retain: true }))
    writer.say(message('a', 'y'))
    expect(await reader.hear(2)).toEqual([`a x q0${rap ? ' retained' : ''}`, 'a y q0'])
  }
})

test('[MQTT-3.3.1-9, MQTT-3.3.1-10, MQTT-3.3.1-11, MQTT-3.8.4-4] retained messages are sent always, for a new subscription, or never, as the client asks', async () => {
  for (const session of [{}, KEPT]) {
    const bench = new MqttBench()
    const writer = await bench.connected5('w')
    writer.say(message('a', 'kept', { retain: true }))
    await writer.next()
    const comes: boolean[] = []
    for (const rh of [0, 1, 2] as const) {
      const reader = await bench.connected5(`r${rh}`, session)
      for (const qos of [0, 0, 1] as const) {
        expect(await reader.subscribe('a', { rh, qos })).toBe(`suback 1: ${qos}`)
        comes.push((await reader.messages()).length > 0)
      }
    }
    expect(comes).toEqual([true, true, true, true, false, false, false, false, false])
  }
})

// These cases also cover MQTT-2.2.1-6, MQTT-3.8.4-1, MQTT-3.8.4-2, MQTT-3.8.4-5, MQTT-3.8.4-6, MQTT-3.8.4-7,
// MQTT-3.10.4-4, MQTT-3.10.4-5 and MQTT-3.10.4-6.
test('[MQTT-3.9.3-1, MQTT-3.9.3-2, MQTT-3.11.3-1, MQTT-3.11.3-2] each filter has its own answer, with a reason if it was refused', async () => {
  const bench = new MqttBench({ subscriptionsPerClientMax: 1000 })
  const client = await bench.connected5('c')
  const filters = Array.from({ length: 1001 }, (_, i) => ({ topic: `t/${i}`, qos: 1 as const }))
  client.say({ cmd: 'subscribe', messageId: 1, subscriptions: filters })
  const codes = (await client.next()).split(' ').slice(2)
  expect([codes.length, codes[0], codes[999], codes[1000]]).toEqual([1001, '1', '1', String(0x97)])
  client.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: ['t/1', 'unknown'] })
  expect(await client.next()).toBe(`unsuback 2: 0 ${0x11}`)
})

test.each<[string, number[]]>([
  ['the subscription identifier 0', [0x82, 9, 0, 1, 2, 11, 0, 0, 1, 97, 0]],
  ['the retain handling 3', [0x82, 7, 0, 1, 0, 0, 1, 97, 0x30]],
])('%s breaks the protocol', async (_, bytes) => {
  const client = await new MqttBench().connected5('c')
  client.say(Uint8Array.from(bytes))
  expect(await client.next()).toBe('disconnect 0x82')
})
