import { KEPT, type MqttWire, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

/** A broker whose log has the messages 1 to 5 in topic `a`, one per hour, and one message in topic `b`. */
async function written(): Promise<{ bench: MqttBench; writer: MqttWire }> {
  const bench = new MqttBench()
  const writer = await bench.connected('w')
  for (const payload of ['1', '2', '3', '4', '5']) {
    await bench.pass(3_600_000)
    writer.say(message('a', payload))
    await writer.next()
  }
  writer.say(message('b', 'other'))
  await writer.next()
  return { bench, writer }
}

test.each([
  ['earliest', ['1', '2', '3', '4', '5']],
  ['90m', ['4', '5']],
  ['2026-01-31T03:00:00Z', ['3', '4', '5']],
])('$replay/%s/a brings what is stored since then, and what comes', async (from, expected) => {
  const { bench, writer } = await written()
  for (const version of [4, 5] as const) {
    const reader = bench.client(version)
    await reader.connect(`r${version}`)
    expect(await reader.subscribe(`$replay/${from}/a`)).toBe('suback 1: 0')
    expect(await reader.messages()).toEqual(expected.map((payload) => `a ${payload} q0`))
    writer.say(message('a', 'new'))
    expect(await reader.next()).toBe('a new q0')
    expected.push('new')
  }
})

test('a replay delivers messages again that the client had, and its session continues where it was', async () => {
  const bench = new MqttBench()
  const writer = await bench.connected5('w')
  let reader = await bench.connected5('r', KEPT)
  await reader.subscribe('a')
  writer.say(message('a', '1'))
  expect(await reader.next()).toBe('a 1 q0')
  await reader.subscribe('$replay/earliest/a', { qos: 1 })
  expect(await reader.next()).toBe('a 1 q1 id 1')
  reader.say({ cmd: 'puback', messageId: 1 })
  writer.say(message('a', '2'))
  expect(await reader.messages(), 'once').toEqual(['a 2 q1 id 2'])
  reader.say({ cmd: 'puback', messageId: 2 })
  await reader.messages()
  reader.break()
  writer.say(message('a', '3'))
  await writer.messages()
  reader = await bench.connected5('r', KEPT)
  expect(await reader.messages()).toEqual(['a 3 q1 id 1'])
})

test.each(['$replay/yesterday/a', '$replay/earliest', '$replay/9999999999/a'])(
  'there is no subscription %s, and the connection goes on',
  async (topic) => {
    const client = await new MqttBench().connected5('c')
    expect(await client.subscribe(topic)).toMatch(/^suback 1: 1\d\d$/)
    client.say({ cmd: 'pingreq' })
    expect(await client.next()).toBe('pingresp')
  },
)
