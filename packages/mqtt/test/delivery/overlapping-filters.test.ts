import { idOf, KEPT, type MqttWire, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { CREDIT_MESSAGES } from '../../src/limits.js'
import { MqttBench } from '../support/mqtt-bench.js'

/** A bench in which `a/x` has the retained value `old`. */
async function withRetained(): Promise<{ bench: MqttBench; sensor: MqttWire }> {
  const bench = new MqttBench()
  const sensor = await bench.connected('sensor')
  sensor.say(message('a/x', 'old', { retain: true }))
  await sensor.next()
  return { bench, sensor }
}

const reading = (payload: string, topic = 'a/x') => message(topic, payload, { qos: 0 })

test.each(['a/#', 'a/+'])(
  'QoS 0 messages come once, after the retained value for a second SUBSCRIBE to %s',
  async (filter) => {
    const { bench, sensor } = await withRetained()
    const other = await bench.connected('other')
    const reader = await bench.connected('reader')
    await reader.subscribe('a/#')
    await reader.take()
    // A commit is due before the retained value is read.
    other.say(message('b', ''))
    await reader.subscribe(filter)
    sensor.say(reading('1'), reading('2', 'a/y'), reading('3'), message('a/x', '4'))
    expect(await reader.take()).toEqual(['old', '1', '2', '3', '4'])
  },
)

test('a QoS 0 message does not wait for a replay, and comes once', async () => {
  const { bench, sensor } = await withRetained()
  const reader = await bench.connected('reader')
  await reader.subscribe('a/#')
  await reader.take()
  await reader.subscribe('$replay/earliest/a/x')
  sensor.say(reading('1'))
  sensor.say(reading('2'))
  expect(await reader.take()).toEqual(['1', '2', 'old'])
})

test('a QoS 0 message still comes if the filter that it waits for is removed', async () => {
  const { bench, sensor } = await withRetained()
  const reader = await bench.connected('reader')
  await reader.subscribe('a/#')
  await reader.take()
  await reader.subscribe('a/+')
  sensor.say(reading('1'))
  reader.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: ['a/+'] })
  expect(await reader.messages()).toEqual(['a/x 1 q0', 'unsuback 2'])
})

test('a repeated SUBSCRIBE ends although more than its credit is published meanwhile', async () => {
  const { bench, sensor } = await withRetained()
  const reader = await bench.connected('reader')
  await reader.subscribe('a/#')
  await reader.take()
  sensor.say(...Array.from({ length: CREDIT_MESSAGES + 1 }, (_, i) => message('a/y', '', { messageId: i + 1 })))
  await reader.subscribe('a/#')
  await reader.messages()
  sensor.say(reading('1'))
  expect(await reader.take()).toEqual(['1'])
})

test('a returning session gets a QoS 0 message after what each filter has missed', async () => {
  const { bench, sensor } = await withRetained()
  const first = await bench.connected('reader', KEPT)
  for (const filter of ['b', 'c']) await first.subscribe(filter)
  first.break()
  sensor.say(message('c', '1'), message('b', '2'), message('c', '3'))
  await bench.settle()
  const reader = await bench.connected('reader', KEPT)
  sensor.say(reading('4', 'b'))
  expect(await reader.take()).toEqual(['1', '2', '3', '4'])
})

test('at the receive maximum, a QoS 0 message waits only for older messages of its topic', async () => {
  const { bench, sensor } = await withRetained()
  sensor.say(message('a/y', 'old', { retain: true }))
  await sensor.next()
  const reader = await bench.connected5('reader', { properties: { receiveMaximum: 1 } })
  await reader.subscribe('a/#', { qos: 1 })
  const messageId = idOf(await reader.next(), 'a/x old q1 retained')
  sensor.say(reading('waits', 'a/y'), reading('passes'))
  expect(await reader.messages()).toEqual(['a/x passes q0'])
  reader.say({ cmd: 'puback', messageId })
  expect(await reader.messages()).toEqual(['a/y old q1 retained id 2', 'a/y waits q0'])
  sensor.say(message('a/x', 'blocked'), reading('passes', 'a/y'))
  await bench.settle()
  expect(await reader.messages()).toEqual(['a/y passes q0'])
})

test.each([0, 1] as const)('a new filter does not overtake what waits for an older one (QoS %i)', async (qos) => {
  const { bench, sensor } = await withRetained()
  sensor.say(
    ...Array.from({ length: CREDIT_MESSAGES + 5 }, (_, i) =>
      message(`a/${i}`, 'r', { retain: true, messageId: i + 1 }),
    ),
  )
  await bench.settle()
  const reader = await bench.connected('reader')
  await reader.subscribe('a/#', { qos: 1 })
  await bench.settle()
  sensor.say(reading('1'), reading('other', 'a/y'), reading('2'))
  await bench.settle()
  reader.say({ cmd: 'subscribe', messageId: 2, subscriptions: [{ topic: 'a/x', qos: 1 }] })
  await bench.settle()
  sensor.say(message('a/x', '3', { qos }))
  const got = await acknowledgeAll(reader)
  expect(got.filter((payload) => payload !== 'r')).toEqual(['old', 'old', '1', '2', '3', 'other'])
})

test('a new filter does not overtake a message that waits for retained values', async () => {
  const { bench, sensor } = await withRetained()
  sensor.say(
    ...Array.from({ length: CREDIT_MESSAGES + 5 }, (_, i) =>
      message(`a/${i}`, 'r', { retain: true, messageId: i + 1 }),
    ),
  )
  await bench.settle()
  const reader = await bench.connected('reader')
  await reader.subscribe('+/y', { qos: 1 })
  await reader.subscribe('a/#', { qos: 1 })
  await bench.settle()
  // The first filter has the first message, and waits for the second filter.
  sensor.say(reading('1', 'a/y'), reading('2', 'b/y'))
  await bench.settle()
  reader.say({ cmd: 'subscribe', messageId: 2, subscriptions: [{ topic: 'b/y', qos: 1 }] })
  await bench.settle()
  sensor.say(message('b/y', '3'))
  expect((await acknowledgeAll(reader)).filter((payload) => payload !== 'r')).toEqual(['old', '1', '2', '3'])
})

/** The payloads of all messages, until no more come. */
async function acknowledgeAll(reader: MqttWire): Promise<string[]> {
  const payloads: string[] = []
  for (let lines = await reader.messages(); lines.length > 0; lines = await reader.messages())
    for (const line of lines.filter((one) => !one.startsWith('suback'))) {
      payloads.push(line.split(' ')[1]!)
      const id = / id (\d+)/.exec(line)?.[1]
      if (id !== undefined) reader.say({ cmd: 'puback', messageId: Number(id) })
    }
  return payloads
}
