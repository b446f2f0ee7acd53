import { KEPT, type MqttWire } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

function message(payload: string, messageId = 1): Packet {
  return { cmd: 'publish', topic: 'a', payload, qos: 2, retain: false, dup: false, messageId }
}

function subscription(qos: 0 | 1 | 2): Packet {
  return { cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'a', qos }] }
}

async function subscribed(bench: MqttBench, properties = {}): Promise<MqttWire> {
  const client = await bench.connected5('s', { ...KEPT, properties: { ...KEPT.properties, ...properties } })
  client.say(subscription(2))
  await client.next()
  return client
}

test('a message that was sent with QoS 2 is sent again with QoS 2, even if its subscription now has QoS 1', async () => {
  const bench = new MqttBench()
  const first = await subscribed(bench)
  ;(await bench.connected5('w')).say(message('x'))
  expect(await first.next()).toBe('a x q2 id 1')
  first.say(subscription(1))
  expect(await first.next()).toBe('suback 9: 1')
  first.break()
  const second = await bench.connected5('s', KEPT)
  expect(await second.next()).toBe('a x q2 again id 1')
  second.say({ cmd: 'pubrec', messageId: 1 })
  expect(await second.next()).toBe('pubrel 1')
  second.say({ cmd: 'pubcomp', messageId: 1 })
  await second.messages()
  second.break()
  expect(await (await bench.connected5('s', KEPT)).messages()).toEqual([])
})

test('a message that the client acknowledges while its subscription changes is not sent again', async () => {
  const bench = new MqttBench()
  const client = await subscribed(bench)
  const writer = await bench.connected5('w')
  // The broker needs several reads of its log for these messages, and the last message is in the last read.
  const messageIds = [1, 2, 3, 4]
  for (const messageId of messageIds) writer.say(message(`${messageId}`.repeat(250_000), messageId))
  await client.hear(messageIds.length)
  client.say(subscription(1), { cmd: 'pubrec', messageId: 4 })
  while ((await client.next()) !== 'pubrel 4');
  client.say({ cmd: 'pubcomp', messageId: 4 })
  expect((await client.messages()).filter((words) => words.startsWith('a '))).toEqual([])
})

test('a message that waits for its turn while its subscription changes is delivered once', async () => {
  const bench = new MqttBench()
  const client = await subscribed(bench, { receiveMaximum: 1 })
  const writer = await bench.connected5('w')
  writer.say(message('x', 1), message('y', 2))
  await writer.hear(2)
  expect(await client.messages()).toEqual(['a x q2 id 1'])
  client.say(subscription(1))
  expect(await client.messages()).toEqual(['suback 9: 1'])
  client.say({ cmd: 'pubrec', messageId: 1 })
  const received: string[] = []
  for (let i = 0; i < 4; i++) {
    for (const words of await client.messages()) {
      received.push(words)
      const id = / q(\d) id (\d+)/.exec(words)
      if (id !== null) client.say({ cmd: id[1] === '1' ? 'puback' : 'pubrec', messageId: Number(id[2]) })
    }
  }
  expect(received.map((words) => words.split(' ')[1])).toEqual(['y'])
})

test('a message that waits for its turn is kept for each of its subscriptions until the client has it', async () => {
  const bench = new MqttBench()
  const client = await subscribed(bench, { receiveMaximum: 1 })
  await client.subscribe('+')
  const writer = await bench.connected5('w')
  writer.say(message('x', 1), message('y', 2))
  await writer.hear(2)
  expect(await client.messages()).toEqual(['a x q2 id 1'])
  client.break()
  const back = await bench.connected5('s', KEPT)
  expect((await back.messages()).map((words) => words.split(' ')[1])).toEqual(['x', 'y'])
})

test('a message in flight can be acknowledged after a change to QoS 0', async () => {
  const bench = new MqttBench()
  const client = await subscribed(bench)
  ;(await bench.connected5('w')).say(message('x'))
  expect(await client.next()).toBe('a x q2 id 1')
  await client.subscribe('a', { qos: 0 })
  client.say({ cmd: 'pubrec', messageId: 1 })
  await client.messages()
  await bench.settle()
  expect(await (await bench.connected5('s', KEPT)).messages()).toEqual([])
})

test('No Local and Retain As Published can be changed, and the session keeps them', async () => {
  const bench = new MqttBench()
  await (await subscribed(bench)).subscribe('a', { nl: true, rap: true })
  const client = await bench.connected5('s', KEPT)
  for (const [payload, writer] of Object.entries({ own: client, other: await bench.connected5('w') }))
    writer.say({ cmd: 'publish', topic: 'a', payload, qos: 0, retain: true, dup: false })
  expect(await client.messages()).toEqual(['a other q0 retained'])
})

test('after a change to QoS 0, a message in flight is resent on every connection until it is acknowledged', async () => {
  const bench = new MqttBench()
  let client = await subscribed(bench)
  ;(await bench.connected5('w')).say(message('x'))
  await client.next()
  await client.subscribe('a', { qos: 0 })
  for (let drops = 0; drops < 3; drops++) {
    client.break()
    client = await bench.connected5('s', KEPT)
    expect(await client.messages()).toEqual(['a x q2 again id 1'])
  }
  client.say({ cmd: 'pubrec', messageId: 1 })
  await client.messages()
  await bench.settle()
  expect(await (await bench.connected5('s', KEPT)).messages()).toEqual([])
})
