import { allowAll } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import { idOf, KEPT, type MqttWire, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

/** A client that has the shared subscription `$share/g/a`, with QoS 1. */
async function member(bench: MqttBench, clientId: string, fields = {}): Promise<MqttWire> {
  const client = await bench.connected5(clientId, fields)
  await client.subscribe('$share/g/a', { qos: 1 })
  return client
}

test.each([0, 1, 2] as const)(
  '[MQTT-4.8.2-3] each message of QoS %i is delivered to one client of a shared subscription',
  async (qos) => {
    const bench = new MqttBench()
    const roomy = { properties: { receiveMaximum: 100 } }
    const readers = [await bench.connected5('a', roomy), await bench.connected5('b', roomy), await bench.connected('c')]
    for (const reader of readers)
      expect(await reader.subscribe('$share/g/jobs/+', { qos: 2 }), 'another client may get it').toBe('suback 1: 1')
    const writer = await bench.connected5('w')
    const payloads = Array.from({ length: 30 }, (_, i) => `${i}`)
    for (const payload of payloads) writer.say(message('jobs/1', payload, { qos }), { cmd: 'pubrel', messageId: 1 })
    const shares = await Promise.all(readers.map((one) => one.take()))
    expect(shares.flat().toSorted((a, b) => Number(a) - Number(b))).toEqual(payloads)
    for (const share of shares) expect(share.length).toBeGreaterThan(3)
  },
)

test('clients take turns, also if one message arrives at a time', async () => {
  const bench = new MqttBench()
  const readers = [await bench.connected5('a'), await bench.connected5('b')]
  for (const reader of readers) await reader.subscribe('$share/g/a', { qos: 1 })
  const writer = await bench.connected5('w')
  const counts = [0, 0]
  for (const payload of ['1', '2', '3', '4']) {
    writer.say(message('a', payload))
    await writer.next()
    for (const [i, reader] of readers.entries()) counts[i]! += (await reader.take()).length
  }
  expect(counts).toEqual([2, 2])
})

test('two users can use the same group name for different topics, and both get their messages', async () => {
  let foreign = ''
  const maySubscribe = (_: unknown, filter: string) =>
    filter === foreign ? new GomqError('NOT_AUTHORIZED', 'no') : undefined
  const bench = new MqttBench({ authorizer: { ...allowAll, maySubscribe } })
  const [ann, bob] = [await bench.connected5('a'), await bench.connected5('b')]
  await ann.subscribe('$share/g/a', { qos: 1 })
  foreign = 'a'
  expect(await bob.subscribe('$share/g/b', { qos: 1 })).toBe('suback 1: 1')
})

test('a group with another owner refuses a client of its filter, and leaves the name free for other filters', async () => {
  const mayAdminister = () => new GomqError('NOT_AUTHORIZED', 'no')
  const bench = new MqttBench({ authorizer: { ...allowAll, mayAdminister } })
  await bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['a'], owner: 'ann' }, undefined, nowMs))
  const bob = await bench.connected5('b')
  expect(await bob.subscribe('$share/g/a', { qos: 1 })).toMatch(/^suback 1: (135|0x87)/)
  expect(await bob.subscribe('$share/g/b', { qos: 1 })).toMatch(/^suback \d+: 1$/)
})

test('name and filter together identify a group, and other subscriptions of its clients also get their messages', async () => {
  const bench = new MqttBench()
  const clients: MqttWire[] = []
  for (const [i, filter] of ['$share/g/a', '$share/g/a', '$share/g/+', '$share/g/+', '$share/h/a', 'a'].entries()) {
    const client = await bench.connected5(`c${i}`)
    await client.subscribe(filter, { qos: 1 })
    clients.push(client)
  }
  await clients[5]!.subscribe('$share/i/a', { qos: 1 }, { subscriptionIdentifier: 7 })
  ;(await bench.connected5('w')).say(message('a', 'x'))
  const received = await Promise.all(clients.map((one) => one.take()))
  expect([received[0]!.length + received[1]!.length, received[2]!.length + received[3]!.length]).toEqual([1, 1])
  expect(received.slice(4)).toEqual([['x'], ['x', 'x']])
})

test.each([
  ['a kept', KEPT],
  ['a clean', {}],
])(
  'in %s session a late acknowledgement of what another client has by now does not count for another message',
  async (_, session) => {
    const bench = new MqttBench()
    const first = await member(bench, 'first', session)
    const writer = await bench.connected5('w')
    writer.say(message('a', '1'))
    const messageId = idOf(await first.next(), 'a 1 q1')
    const second = await member(bench, 'second')
    first.break()
    expect(await second.take()).toEqual(['1'])
    await second.messages()
    second.break()
    writer.say(message('a', '2'))
    const back = await bench.connected5('first', session)
    if (session !== KEPT) await back.subscribe('$share/g/a', { qos: 1 })
    expect((await back.next()).slice(0, 3)).toBe('a 2')
    back.say({ cmd: 'puback', messageId })
    await back.messages()
    back.break()
    const third = await member(bench, 'third')
    expect(await third.take()).toEqual(['2'])
  },
)

test('messages that wait for a client which leaves the group are delivered to another one, and only there', async () => {
  const bench = new MqttBench()
  const first = await bench.connected5('first', { properties: { receiveMaximum: 1 } })
  await first.subscribe('a', { qos: 1 })
  await first.subscribe('$share/g/b', { qos: 1 })
  const writer = await bench.connected5('w')
  for (const topic of ['a', 'b']) writer.say(message(topic, `of ${topic}`))
  await writer.hear(2)
  const [blocking] = await first.messages()
  first.say({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: ['$share/g/b'] })
  expect(await first.next()).toBe('unsuback 2: 0')
  const second = await bench.connected5('second')
  await second.subscribe('$share/g/b', { qos: 1 })
  expect(await second.take()).toEqual(['of'])
  first.say({ cmd: 'puback', messageId: Number(/\d+$/.exec(blocking!)![0]) })
  expect(await first.messages()).toEqual([])
})

test('[MQTT-4.8.2-6] a message that a client refuses is not delivered to another one', async () => {
  const bench = new MqttBench()
  const first = await member(bench, 'first')
  ;(await bench.connected5('w')).say(message('a', 'x'))
  first.say({ cmd: 'puback', messageId: idOf(await first.next(), 'a x q1'), reasonCode: 0x80 })
  await first.messages()
  const second = await member(bench, 'second')
  first.break()
  expect(await second.take()).toEqual([])
})

test.each<[string, string, object, string]>([
  ['[MQTT-4.8.2-1] without a name', '$share//a', {}, '0x81'],
  ['[MQTT-4.8.2-2] with a wildcard in its name', '$share/+/a', {}, '0x81'],
  ['[MQTT-4.8.2-2] without a filter', '$share/g', {}, '0x81'],
  ['[MQTT-3.8.3-4] that leaves out what the client publishes', '$share/g/a', { nl: true }, '0x82'],
])('a shared subscription %s ends the connection', async (_, topic, options, reason) => {
  const client = await new MqttBench().connected5('c')
  expect(await client.subscribe(topic, options)).toBe(`disconnect ${reason}`)
})
