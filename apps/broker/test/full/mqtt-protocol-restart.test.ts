import { BatchBuilder, NO_PRODUCER } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { KEPT, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBroker } from '../harness/mqtt-broker.js'

test('[MQTT-3.1.2-4, MQTT-3.1.3-2, MQTT-3.1.4-3, MQTT-3.2.2-1, MQTT-3.2.2-2, MQTT-3.2.2-3, MQTT-4.1.0-1, MQTT-4.1.0-2] a persistent session exists when its client returns, even an empty one, and a clean one never does', async () => {
  const bench = await MqttBroker.open()
  expect(await bench.client().connect('a', KEPT)).toBe('connack 0')
  expect(await bench.client().connect('a', KEPT)).toBe('connack 0 session')
  expect(await bench.client().connect('a')).toBe('connack 0')
  expect(await bench.client().connect('a', KEPT), '[MQTT-3.1.2-6]').toBe('connack 0')
  await bench.crash()
  expect(await bench.client().connect('a', KEPT)).toBe('connack 0 session')
})

test('a late acknowledgement after a crash of the broker does not count for another message', async () => {
  const bench = await MqttBroker.open()
  const subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 1 })
  await publishThree(bench)
  await subscriber.hear(3)
  subscriber.say({ cmd: 'puback', messageId: 1 }, { cmd: 'pingreq' })
  expect(await subscriber.next()).toBe('pingresp')
  await bench.crash()
  const late = await bench.connected('s', KEPT)
  await late.hear(2)
  // Acknowledges the second message, which has kept its packet id.
  late.say({ cmd: 'puback', messageId: 2 }, { cmd: 'pingreq' })
  expect(await late.next()).toBe('pingresp')
  late.break()
  const back = await bench.connected('s', KEPT)
  expect((await back.hear(2)).map((words) => words.slice(0, 4))).toEqual(['a m2', 'a m3'])
})

test('if a message is removed while the client has it, its packet id is free when the client has released it', async () => {
  const bench = await MqttBroker.open()
  const subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 2 })
  const publisher = await bench.connected('p')
  publisher.say(message('a', 'x', { qos: 2 }))
  expect(await subscriber.next()).toBe('a x q2 id 1')
  subscriber.break()
  await bench.broker.command(({ policies }, nowMs) => policies.deleteTopic('a', nowMs))
  const back = await bench.connected('s', KEPT)
  expect(await back.next()).toBe('pubrel 1')
  back.say({ cmd: 'pubcomp', messageId: 1 }, { cmd: 'pingreq' })
  expect(await back.next()).toBe('pingresp')
  await bench.crash()
  const last = await bench.connected('s', KEPT)
  expect(await last.messages()).toEqual([])
})

test('[MQTT-4.3.3-2] a message of QoS 2 that is sent again is stored once, also after a crash of the broker, until its packet id is released', async () => {
  const bench = await MqttBroker.open()
  const subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('#', { qos: 1 })
  const publish = (payload: string, dup: boolean) => message('a', payload, { qos: 2, messageId: 7, dup })
  let publisher = await bench.connected('p', KEPT)
  publisher.say(publish('once', false), publish('once', true))
  expect(await publisher.next()).toBe('pubrec 7')
  publisher.say(publish('once', true))
  expect(await publisher.next()).toBe('pubrec 7')
  await bench.crash()
  publisher = await bench.connected('p', KEPT)
  publisher.say(publish('once', true))
  expect(await publisher.next()).toBe('pubrec 7')
  publisher.say({ cmd: 'pubrel', messageId: 7 })
  expect(await publisher.next()).toBe('pubcomp 7')
  await bench.crash()
  publisher = await bench.connected('p', KEPT)
  publisher.say({ cmd: 'pubrel', messageId: 7 }, publish('another', false))
  expect(await publisher.hear(2)).toEqual(['pubcomp 7', 'pubrec 7'])
  const back = await bench.connected('s', KEPT)
  expect((await back.hear(2)).map((words) => words.slice(0, 9))).toEqual(['a once q1', 'a another'])
})

test('[MQTT-4.3.3-2] a message of QoS 2 with a dedupe-id is stored once, also if it is sent again after the window of the id', async () => {
  const bench = await MqttBroker.open()
  const kept = { clean: false, properties: { sessionExpiryInterval: 60 } }
  const subscriber = await bench.connected('s', KEPT)
  subscriber.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'a', qos: 0 }] })
  await subscriber.next()
  const publish = (dup: boolean) => {
    const properties = { userProperties: { 'dedupe-id': 'e1', 'dedupe-ms': '1' } }
    return { cmd: 'publish', topic: 'a', payload: 'x', qos: 2, messageId: 7, dup, retain: false, properties } as const
  }
  let publisher = await bench.connected5('p', kept)
  publisher.say(publish(false))
  expect(await publisher.next()).toBe('pubrec 7')
  await bench.crash()
  publisher = await bench.connected5('p', kept)
  publisher.say(publish(true))
  expect(await publisher.next()).toBe('pubrec 7')
  const back = await bench.connected('s', KEPT)
  expect(await back.messages()).toHaveLength(1)
})

test('[MQTT-4.3.3-1] a message of QoS 2 keeps its packet id over a crash of the broker, and is delivered once', async () => {
  const bench = await MqttBroker.open()
  let subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 2 })
  const publisher = await bench.connected('p')
  for (const messageId of [1, 2]) publisher.say(message('a', `m${messageId}`, { qos: 2, messageId }))
  expect(await subscriber.hear(2)).toEqual(['a m1 q2 id 1', 'a m2 q2 id 2'])
  subscriber.say({ cmd: 'pubrec', messageId: 2 })
  expect(await subscriber.next()).toBe('pubrel 2')
  await bench.crash()
  subscriber = await bench.connected('s', KEPT)
  expect(await subscriber.hear(2)).toEqual(['pubrel 2', 'a m1 q2 again id 1'])
  subscriber.say({ cmd: 'pubcomp', messageId: 2 }, { cmd: 'pubrec', messageId: 1 })
  expect(await subscriber.next()).toBe('pubrel 1')
  subscriber.say({ cmd: 'pubcomp', messageId: 1 }, { cmd: 'pingreq' })
  expect(await subscriber.next()).toBe('pingresp')
  await bench.crash()
  subscriber = await bench.connected('s', KEPT)
  expect(await subscriber.messages()).toEqual([])
})

test('a message of QoS 2 that the client has is not delivered again, whenever the broker crashes', async () => {
  const bench = await MqttBroker.open()
  let subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 2 })
  for (let turns = 0; turns < 40; turns++) {
    const sender = await bench.connected('p')
    sender.say(message('a', `${turns}`, { qos: 2 }))
    const messageId = Number(/^a \d+ q2 id (\d+)$/.exec(await subscriber.next())![1])
    subscriber.say({ cmd: 'pubrec', messageId })
    expect(await subscriber.next()).toBe(`pubrel ${messageId}`)
    subscriber.say({ cmd: 'pubcomp', messageId })
    for (let i = 0; i < turns; i++) await new Promise((resolve) => setImmediate(resolve))
    await bench.crash()
    subscriber = await bench.connected('s', KEPT)
    expect(await subscriber.messages(), `after ${turns} turns`).toEqual([])
  }
})

/** Publishes three messages of QoS 1 to the topic `a` and waits until they are stored. */
async function publishThree(bench: MqttBroker): Promise<void> {
  const publisher = await bench.connected('p')
  for (const messageId of [1, 2, 3]) publisher.say(message('a', `m${messageId}`, { messageId }))
  await publisher.hear(3)
}

/** Messages that a subscription may have unacknowledged. */
const CREDIT = 4_096

/** A client with two filters, which has completed a message of QoS 2 while one of them is far behind. */
async function withOneFilterBehind() {
  const bench = await MqttBroker.open()
  const subscriber = await bench.connected('s', KEPT)
  for (const filter of ['t/fast', 't/#']) await subscriber.subscribe(filter, { qos: 2 })
  const publisher = await bench.connected('p')
  // These use up the credit of `t/#`.
  const ids = Array.from({ length: CREDIT }, (_, i) => i + 1)
  publisher.say(...ids.map((messageId) => message('t/slow', 'x', { qos: 1, messageId })))
  await subscriber.hear(ids.length)
  publisher.say(message('t/fast', 'once', { qos: 2, messageId: CREDIT + 1 }))
  expect(await subscriber.next()).toBe(`t/fast once q2 id ${CREDIT + 1}`)
  subscriber.say({ cmd: 'pubrec', messageId: CREDIT + 1 })
  expect(await subscriber.next()).toBe(`pubrel ${CREDIT + 1}`)
  subscriber.say({ cmd: 'pubcomp', messageId: CREDIT + 1 })
  await bench.settle()
  return { bench, subscriber }
}

test('a message of QoS 2 does not come again through a second filter that was behind when the connection ended', async () => {
  const { bench, subscriber } = await withOneFilterBehind()
  subscriber.break()
  const back = await bench.connected('s', KEPT)
  const payloads = [...(await back.take()), ...(await back.take())]
  expect([payloads.length, payloads.includes('once')]).toEqual([CREDIT, false])
})

test('a packet id that waits for a second filter is free when that filter has caught up, or is removed', async () => {
  for (const isRemoved of [false, true]) {
    const { bench, subscriber } = await withOneFilterBehind()
    if (isRemoved) subscriber.say({ cmd: 'unsubscribe', messageId: 1, unsubscriptions: ['t/#'] })
    for (let messageId = 1; messageId <= CREDIT; messageId++) subscriber.say({ cmd: 'puback', messageId })
    await bench.settle()
    subscriber.break()
    const back = await bench.connected('s', KEPT)
    await bench.settle()
    expect(back.heard).toEqual([])
  }
})

test('a session catches up although its last connection has left all packet ids without PUBCOMP', async () => {
  const IDS = 0xffff
  const bench = await MqttBroker.open()
  const subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 2 })
  const builder = new BatchBuilder('a', 2)
  for (let i = 0; i < (IDS + 2 * CREDIT) / 1000; i++) {
    for (let j = 0; j < 1000; j++) builder.append({ timestampDeltaMs: 0, key: null, value: 'x', headers: null })
    await bench.broker.localPublisher.publish(builder.finish({ ...NO_PRODUCER, baseTimestampMs: Date.now() }, crc32))
  }
  const answers = (cmd: 'pubrec' | 'pubcomp', from: number, count: number) =>
    Array.from({ length: count }, (_, i) => ({ cmd, messageId: from + i }))
  for (let from = 1; from <= IDS; from += CREDIT) {
    const count = Math.min(CREDIT, IDS + 1 - from)
    // PUBRELs of the last round come among these messages.
    await subscriber.hear(from === 1 ? count : count + CREDIT)
    subscriber.say(...answers('pubrec', from, count))
  }
  await bench.settle()
  subscriber.break()
  const back = await bench.connected('s', KEPT)
  await back.hear(IDS)
  for (let from = 1; from <= IDS; from += CREDIT)
    back.say(...answers('pubcomp', from, Math.min(CREDIT, IDS + 1 - from)))
  expect(await back.next()).toMatch(/^a x q2/)
})
