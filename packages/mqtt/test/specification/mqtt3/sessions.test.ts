import { KEPT, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

test('[MQTT-3.1.2-5, MQTT-4.3.2-2] a persistent session gets the messages published while its client was away, in order, each once', async () => {
  const bench = new MqttBench()
  const subscriber = await bench.connected('s', KEPT)
  expect(await subscriber.subscribe('a/#', { qos: 1 })).toBe('suback 1: 1')
  const publisher = await bench.connected('p')
  publisher.say(message('a/1', 'first'))
  expect(await subscriber.next()).toBe('a/1 first q1 id 1')
  subscriber.say({ cmd: 'puback', messageId: 1 })
  subscriber.break()
  for (const text of ['second', 'third']) publisher.say(message('a/1', text, { messageId: 2 }))
  expect(await publisher.hear(3)).toEqual(['puback 1', 'puback 2', 'puback 2'])
  const back = bench.client()
  expect(await back.connect('s', KEPT)).toBe('connack 0 session')
  expect(await back.hear(2)).toEqual(['a/1 second q1 id 1', 'a/1 third q1 id 2'])
})

test('[MQTT-2.3.1-4, MQTT-3.3.1-1, MQTT-4.3.2-1, MQTT-4.4.0-1, MQTT-4.6.0-1] unacknowledged messages are sent again with their packet ids, in order, and with the flag DUP', async () => {
  const bench = new MqttBench()
  const subscriber = await bench.connected('s', KEPT)
  await subscriber.subscribe('a', { qos: 2 })
  const publisher = await bench.connected('p')
  for (const qos of [1, 2, 1, 2] as const)
    publisher.say(message('a', `of ${qos}`, { qos }), { cmd: 'pubrel', messageId: 1 })
  const first = await subscriber.hear(4)
  expect(first.toSorted()).toEqual(['a of 1 q1 id 1', 'a of 1 q1 id 3', 'a of 2 q2 id 2', 'a of 2 q2 id 4'])
  subscriber.say({ cmd: 'puback', messageId: 1 })
  subscriber.break()
  const back = bench.client()
  expect(await back.connect('s', KEPT)).toBe('connack 0 session')
  expect(await back.hear(3)).toEqual(['a of 2 q2 again id 2', 'a of 1 q1 again id 3', 'a of 2 q2 again id 4'])
})

test('[MQTT-2.3.1-7, MQTT-3.10.4-1, MQTT-3.10.4-2, MQTT-3.10.4-4, MQTT-3.10.4-5, MQTT-3.10.4-6] a subscription that was ended does not come back with its session', async () => {
  const bench = new MqttBench()
  const client = await bench.connected('s', KEPT)
  client.say({
    cmd: 'subscribe',
    messageId: 1,
    subscriptions: [
      { topic: 'a', qos: 1 },
      { topic: 'b', qos: 1 },
    ],
  })
  client.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: ['a', 'unknown'] })
  expect(await client.hear(2)).toEqual(['suback 1: 1 1', 'unsuback 2'])
  client.break()
  const back = await bench.connected('s', KEPT)
  for (const topic of ['a', 'b']) back.say(message(topic, 'x', { messageId: 3 }))
  expect((await back.hear(3)).toSorted()).toEqual(['b x q1 id 1', 'puback 3', 'puback 3'])
})
