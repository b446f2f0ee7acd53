import { KEPT } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

function message(payload: string, fields: { messageId?: number; dup?: boolean; topic?: string } = {}): Packet {
  return { cmd: 'publish', topic: 'a', payload, qos: 2, retain: false, dup: false, messageId: 1, ...fields }
}

test('[MQTT-3.3.1-1, MQTT-4.4.0-1, MQTT-4.3.3-5, MQTT-4.3.3-6] each unanswered step of QoS 2 is repeated on the next connection, and only there', async () => {
  const bench = new MqttBench()
  const first = await bench.connected5('s', KEPT)
  await first.subscribe('a', { qos: 2 })
  const writer = await bench.connected5('w')
  writer.say(message('one'), message('two', { messageId: 2 }))
  expect(await first.hear(2)).toEqual(['a one q2 id 1', 'a two q2 id 2'])
  first.say({ cmd: 'pubrec', messageId: 1 })
  expect(await first.next()).toBe('pubrel 1')
  first.say({ cmd: 'pingreq' })
  expect(await first.next()).toBe('pingresp')
  first.break()
  const second = await bench.connected5('s', KEPT)
  expect(await second.hear(2)).toEqual(['pubrel 1', 'a two q2 again id 2'])
  second.say({ cmd: 'pubcomp', messageId: 1 }, { cmd: 'pubrec', messageId: 2 })
  expect(await second.next()).toBe('pubrel 2')
  second.say({ cmd: 'pubcomp', messageId: 2 })
  await second.messages()
  second.break()
  expect(await (await bench.connected5('s', KEPT)).messages()).toEqual([])
})

test('the packet id of a removed message becomes free while other messages wait for their turn', async () => {
  const bench = new MqttBench()
  const one = { ...KEPT, properties: { ...KEPT.properties, receiveMaximum: 1 } }
  const first = await bench.connected5('s', one)
  await first.subscribe('+', { qos: 2 })
  const writer = await bench.connected5('w')
  for (const [i, topic] of ['a', 'b', 'b'].entries()) writer.say(message(`${i}`, { messageId: i + 1, topic }))
  await writer.hear(3)
  expect(await first.next()).toBe('a 0 q2 id 1')
  first.break()
  await bench.command(({ policies }, nowMs) => policies.deleteTopic('a', nowMs))
  const second = await bench.connected5('s', one)
  expect((await second.hear(2)).toSorted()).toEqual(['b 1 q2 again id 2', 'pubrel 1'])
})

test('a client that has acknowledged all its messages gets the others, however small its receive maximum is and however many wait', async () => {
  const bench = new MqttBench()
  const one = { ...KEPT, properties: { ...KEPT.properties, receiveMaximum: 1 } }
  const first = await bench.connected5('s', one)
  await first.subscribe('a', { qos: 2 })
  const writer = await bench.connected5('w')
  writer.say(message('first'))
  expect(await first.next()).toBe('a first q2 id 1')
  first.say({ cmd: 'pubrec', messageId: 1 })
  expect(await first.next()).toBe('pubrel 1')
  first.break()
  // The messages have more bytes than the broker sends to a subscription at a time.
  const texts = Array.from({ length: 8 }, (_, i) => `${i}`.repeat(250_000))
  for (const [i, text] of texts.entries()) writer.say(message(text, { messageId: i + 2 }))
  await writer.hear(texts.length)
  const second = await bench.connected5('s', one)
  expect(await second.next()).toBe('pubrel 1')
  second.say({ cmd: 'pubcomp', messageId: 1 })
  for (const text of texts) {
    const [words] = await second.messages()
    expect(words?.split(' ')[1]?.slice(0, 9)).toBe(text.slice(0, 9))
    const messageId = Number(/ id (\d+)$/.exec(words!)![1])
    second.say({ cmd: 'pubrec', messageId })
    expect(await second.next()).toBe(`pubrel ${messageId}`)
    second.say({ cmd: 'pubcomp', messageId })
  }
})
