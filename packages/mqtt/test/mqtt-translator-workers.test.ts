import { idOf, type MqttWire, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { SHARED_CREDIT_MESSAGES } from '../src/limits.js'
import { MqttBench } from './support/mqtt-bench.js'

async function worker(bench: MqttBench, clientId: string, properties = {}): Promise<MqttWire> {
  const client = await bench.connected5(clientId, { keepalive: 600, properties })
  await client.subscribe('$share/g/a', { qos: 1 })
  return client
}

async function publish(bench: MqttBench, count: number, fields = {}): Promise<void> {
  const writer = await bench.connected5('writer')
  for (let i = 0; i < count; i++) writer.say(message('a', 'x', fields))
  await writer.messages()
}

test('a worker that joins later gets the jobs that a slow one has not started', async () => {
  const bench = new MqttBench()
  const first = await worker(bench, 'first')
  await publish(bench, 12)
  const held = await first.messages()
  expect(held).toHaveLength(1)
  await bench.pass(5_000)
  first.say({ cmd: 'puback', messageId: idOf(held[0]!, 'a x q1') })
  expect(await first.messages()).toHaveLength(2)
  expect(await (await worker(bench, 'second')).messages()).toHaveLength(1)
})

test('a quick worker gets more at a time, and one again after a pause', async () => {
  const bench = new MqttBench()
  const quick = await worker(bench, 'quick')
  await publish(bench, 27)
  const rounds: number[] = []
  for (let round = 0; round < 4; round++) rounds.push((await quick.take()).length)
  expect(rounds).toEqual([1, 2, 6, 18])
  await bench.pass(1_000)
  await publish(bench, 12)
  expect(await quick.messages()).toHaveLength(1)
})

test('a client that collects messages before it acknowledges any gets more after each ackTimeoutMs', async () => {
  const bench = new MqttBench()
  const collector = await worker(bench, 'collector')
  await publish(bench, 12)
  await bench.pass(29_000)
  expect(await collector.messages()).toHaveLength(1)
  await bench.pass(130_000)
  expect(await collector.messages()).toHaveLength(11)
})

test('a client gets as many as its Receive Maximum at once, and one of MQTT 3.1.1 all twelve', async () => {
  const bench = new MqttBench()
  const stated = await worker(bench, 'stated', { receiveMaximum: 8 })
  const old = await bench.connected('old')
  await old.subscribe('$share/h/a', { qos: 1 })
  await publish(bench, 12)
  expect([(await stated.messages()).length, (await old.messages()).length]).toEqual([8, 12])
})

test('a worker that holds its one job still gets messages of QoS 0, which have no attempt', async () => {
  const bench = new MqttBench()
  const busy = await worker(bench, 'busy')
  await publish(bench, 1)
  await busy.messages()
  await publish(bench, 2, { qos: 0 })
  expect(await busy.messages()).toEqual(['a x q0', 'a x q0'])
})

test('a member whose credit is used up gets messages of QoS 0, and later its other jobs', async () => {
  const bench = new MqttBench()
  const member = await bench.connected('member')
  await member.subscribe('$share/g/a', { qos: 1 })
  await publish(bench, SHARED_CREDIT_MESSAGES + 1)
  const unacknowledged = await member.messages()
  expect(unacknowledged).toHaveLength(SHARED_CREDIT_MESSAGES)
  await publish(bench, 2, { qos: 0 })
  expect(await member.messages()).toEqual(['a x q0', 'a x q0'])
  for (const line of unacknowledged) member.say({ cmd: 'puback', messageId: Number(line.split(' ').at(-1)) })
  expect(await member.messages()).toEqual([expect.stringMatching(/^a x q1/)])
})

test('the attempt follows the properties of the publisher, and replaces an attempt among them', async () => {
  const bench = new MqttBench()
  const first = await worker(bench, 'first')
  await publish(bench, 1, { properties: { userProperties: { 'gomq-attempt': '7', unit: 'C' } } })
  expect(await first.next()).toMatch(/ userProperties={"unit":"C","gomq-attempt":"1"}$/)
  const second = await worker(bench, 'second')
  first.break()
  expect(await second.next()).toMatch(/ userProperties={"unit":"C","gomq-attempt":"2"}$/)
})

test('a message that fits into the packets of a client only without its attempt arrives without', async () => {
  const bench = new MqttBench()
  const small = await worker(bench, 'small', { maximumPacketSize: 20 })
  await publish(bench, 1)
  expect(await small.messages()).toEqual([expect.stringMatching(/^a x q1 id \d+$/)])
})

test('a client that acknowledges nothing gets no more while another one works', async () => {
  const bench = new MqttBench()
  const [hung, healthy] = [await worker(bench, 'hung'), await worker(bench, 'healthy', { receiveMaximum: 1 })]
  await publish(bench, 30)
  for (let round = 0; round < 12; round++) {
    await bench.pass(10_000)
    expect(await healthy.take()).toHaveLength(1)
  }
  expect(await hung.messages()).toHaveLength(1)
})
