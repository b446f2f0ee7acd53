import type { IConnectPacket, Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

const text = (value: string) => [value.length >> 8, value.length & 0xff, ...Buffer.from(value)]

/** CONNECT of MQTT 5, byte by byte. */
function connectBytes({ flags = 2, properties = [] as number[], rest = text('c') } = {}): Uint8Array {
  const body = [...text('MQTT'), 5, flags, 0, 60, properties.length, ...properties, ...rest]
  return Uint8Array.from([0x10, body.length, ...body])
}

test.each<[string, Uint8Array, string]>([
  ['[MQTT-3.1.2-3] the reserved flag', connectBytes({ flags: 3 }), '0x81'],
  ['[MQTT-1.5.4-1, MQTT-3.1.3-4] a client id that is no UTF-8', connectBytes({ rest: [0, 1, 0xff] }), '0x81'],
  ['[MQTT-1.5.4-2] a client id with NUL', connectBytes({ rest: [0, 1, 0] }), '0x81'],
  ['bytes behind the last field', connectBytes({ rest: [...text('c'), 0] }), '0x81'],
  ['a property that does not exist', connectBytes({ properties: [99, 0] }), '0x81'],
  ['a property that is cut off', connectBytes({ properties: [33, 0] }), '0x81'],
  ['a property of another packet', connectBytes({ properties: [35, 0, 1] }), '0x82'],
  ['a property of a server', connectBytes({ properties: [42, 1] }), '0x82'],
  ['a property that comes twice', connectBytes({ properties: [33, 0, 9, 33, 0, 9] }), '0x82'],
  ['the receive maximum 0', connectBytes({ properties: [33, 0, 0] }), '0x82'],
  ['the maximum packet size 0', connectBytes({ properties: [39, 0, 0, 0, 0] }), '0x82'],
  ['a flag of 2', connectBytes({ properties: [23, 2] }), '0x82'],
  ['authentication data without a method', connectBytes({ properties: [22, 0, 1, 7] }), '0x82'],
  ['[MQTT-4.12.0-1] an authentication method', connectBytes({ properties: [21, ...text('SCRAM')] }), '0x8c'],
  [
    'a will to a topic with a wildcard',
    connectBytes({ flags: 6, rest: [...text('c'), 0, ...text('w/#'), ...text('x')] }),
    '0x90',
  ],
  [
    "[MQTT-3.1.4-2] a will to a topic of the broker's",
    connectBytes({ flags: 6, rest: [...text('c'), 0, ...text('$SYS/w'), ...text('x')] }),
    '0x87',
  ],
])(
  '[MQTT-3.1.4-1, MQTT-3.2.2-7] %s is answered with its reason, and the connection closes',
  async (_, bytes, reason) => {
    const client = new MqttBench().client(5)
    client.say(bytes)
    expect(await client.hear(2)).toEqual([`connack ${reason}`, '(closed)'])
  },
)

// These cases also cover MQTT-3.14.2-1, MQTT-3.14.2-2, MQTT-3.14.4-2 and MQTT-4.13.2-1.
test.each<[string, Packet | Uint8Array, string]>([
  ['[MQTT-3.1.0-2] a second CONNECT', connectBytes(), '0x82'],
  ['[MQTT-4.12.0-7] AUTH without an authentication method', Uint8Array.of(0xf0, 0), '0x82'],
  ['[MQTT-2.1.3-1] reserved flags', Uint8Array.of(0xc1, 0), '0x81'],
  ['a packet that only a broker sends', Uint8Array.of(0xd0, 0), '0x81'],
  ['[MQTT-1.5.4-2] a topic with NUL', Uint8Array.of(0x30, 4, 0, 1, 0, 0), '0x81'],
  ['[MQTT-3.3.1-4] QoS 3', Uint8Array.of(0x36, 6, 0, 1, 97, 0, 1, 0), '0x81'],
  ['[MQTT-3.2.2-15] a packet that is too large', Uint8Array.of(0x30, 0xff, 0xff, 0xff, 0x7f), '0x95'],
  [
    'to keep a session that ends with its connection',
    { cmd: 'disconnect', properties: { sessionExpiryInterval: 9 } },
    '0x82',
  ],
])('[MQTT-4.13.1-1] %s is answered by DISCONNECT with its reason', async (_, wrong, reason) => {
  const client = await new MqttBench().connected5('c')
  client.say(wrong)
  expect(await client.hear(2)).toEqual([`disconnect ${reason}`, '(closed)'])
})

test('[MQTT-3.1.0-1, MQTT-3.14.0-1] a first packet other than CONNECT gets no answer', async () => {
  const client = new MqttBench().client(5)
  client.say({ cmd: 'disconnect', reasonCode: 0 })
  expect(await client.next()).toBe('(closed)')
})

test('[MQTT-3.1.4-6, MQTT-3.2.2-6, MQTT-3.14.4-1] after a refused CONNECT the broker handles no packet, and sends none', async () => {
  const bench = new MqttBench()
  const witness = await bench.connected5('witness')
  await witness.subscribe('#')
  const stranger = bench.client(5)
  const publish = Uint8Array.of(0x30, 5, 0, 1, 97, 0, 120)
  stranger.say(Buffer.concat([connectBytes({ properties: [21, ...text('SCRAM')] }), publish]))
  expect(await stranger.hear(2)).toEqual(['connack 0x8c', '(closed)'])
  expect(await witness.messages()).toEqual([])
})

test('[MQTT-3.1.3-5, MQTT-3.1.3-8, MQTT-3.1.4-5, MQTT-3.2.0-1, MQTT-3.2.0-2, MQTT-3.2.2-1, MQTT-3.2.2-8] CONNACK is the first packet and sent once, and the only refused client ids are those that are too long', async () => {
  const bench = new MqttBench()
  const client = bench.client(5)
  expect(await client.connect('0123456789abcdefghijABC')).toBe('connack 0')
  client.say({ cmd: 'pingreq' })
  expect(await client.next(), '[MQTT-3.12.4-1, MQTT-4.12.0-6]').toBe('pingresp')
  expect(await bench.client(5).connect('x'.repeat(256))).toBe('connack 0')
  expect(await bench.client(5).connect('x'.repeat(257))).toBe('connack 0x85')
})

test('[MQTT-3.1.3-6, MQTT-3.1.3-7, MQTT-3.2.2-16] a client without a client id gets one from the broker, also for a session that is kept', async () => {
  const bench = new MqttBench()
  const ids = []
  for (let i = 0; i < 2; i++) {
    const connack = await bench.client(5).connect('', { properties: { sessionExpiryInterval: 60 } })
    ids.push(/^connack 0 assignedClientIdentifier="(\w+)"$/.exec(connack)![1]!)
  }
  expect(new Set(ids).size).toBe(2)
  const properties = { sessionExpiryInterval: 60 }
  expect(await bench.client(5).connect(ids[0]!, { clean: false, properties })).toBe('connack 0 session')
})

test('[MQTT-3.2.2-21, MQTT-3.2.2-22] CONNACK has the keep-alive if the broker has changed it, and grants any session expiry', async () => {
  const bench = new MqttBench()
  expect(await bench.client(5).connect('a', { keepalive: 60 })).toBe('connack 0')
  const properties = { sessionExpiryInterval: 0xffff_ffff }
  expect(await bench.client(5).connect('b', { keepalive: 0, properties })).toBe('connack 0 serverKeepAlive=3600')
})

test('[MQTT-3.1.2-23, MQTT-4.1.0-1, MQTT-4.1.0-2] a session lasts as long as its client has said, in CONNECT or in DISCONNECT', async () => {
  const bench = new MqttBench()
  const isThereAfter = async (sec: number, atConnect: number, atDisconnect?: number) => {
    const client = await bench.connected5('s', { properties: { sessionExpiryInterval: atConnect } })
    const properties = atDisconnect === undefined ? {} : { sessionExpiryInterval: atDisconnect }
    client.say({ cmd: 'disconnect', reasonCode: 0, properties })
    await bench.pass(1000 * sec)
    return (await bench.client(5).connect('s', { clean: false })) === 'connack 0 session'
  }
  expect(await isThereAfter(1, 0)).toBe(false)
  expect(await isThereAfter(8, 10)).toBe(true)
  expect(await isThereAfter(12, 10)).toBe(false)
  expect(await isThereAfter(12, 10, 20)).toBe(true)
  expect(await isThereAfter(8, 10, 5)).toBe(false)
  expect(await isThereAfter(1, 10, 0)).toBe(false)
})

test('[MQTT-3.1.2-4, MQTT-3.1.2-5, MQTT-3.1.2-6, MQTT-3.1.3-2, MQTT-3.1.4-4, MQTT-3.2.2-2, MQTT-3.2.2-3] a clean start discards the earlier session, and keeps the new one', async () => {
  const bench = new MqttBench()
  const properties = { sessionExpiryInterval: 60 }
  const first = await bench.connected5('s', { properties })
  await first.subscribe('a', { qos: 1 })
  first.break()
  expect(await bench.client(5).connect('s', { clean: true, properties })).toBe('connack 0')
  const third = bench.client(5)
  expect(await third.connect('s', { clean: false })).toBe('connack 0 session')
  third.say({ cmd: 'publish', topic: 'a', payload: 'x', qos: 0, dup: false, retain: false })
  expect(await third.messages()).toEqual([])
  third.break()
  expect(await bench.client(5).connect('s', { clean: false }), 'it ended with its connection').toBe('connack 0')
})

test('[MQTT-3.1.2-7, MQTT-3.1.2-8, MQTT-3.1.2-10, MQTT-3.1.3-10, MQTT-3.14.4-3] the will is published with its properties, unless DISCONNECT discards it', async () => {
  const bench = new MqttBench()
  const witness = await bench.connected5('witness')
  await witness.subscribe('wills/+', { qos: 1 })
  const properties = { contentType: 'text/plain', userProperties: { why: 'left', at: 'noon' } }
  const will = (topic: string, retain = false): Partial<IConnectPacket> => ({
    will: { topic, payload: Buffer.from('gone'), qos: 1, retain, properties },
  })
  ;(await bench.connected5('a', will('wills/a'))).say({ cmd: 'disconnect', reasonCode: 0 })
  ;(await bench.connected5('b', will('wills/b'))).say({ cmd: 'disconnect', reasonCode: 4 })
  const words = 'contentType="text/plain" userProperties={"why":"left","at":"noon"}'
  expect(await witness.next()).toBe(`wills/b gone q1 id 1 ${words}`)
  ;(await bench.connected5('c', will('wills/c', true))).break()
  expect(await witness.next()).toBe(`wills/c gone q1 id 2 ${words}`)
  const later = await bench.connected5('later')
  later.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'wills/+', qos: 0 }] })
  expect(await later.hear(2), '[MQTT-3.1.2-14, MQTT-3.1.2-15]').toEqual([
    'suback 1: 0',
    `wills/c gone q0 retained ${words}`,
  ])
})

test('[MQTT-3.1.3-9] a will waits for its delay, and is not published if the client reconnects', async () => {
  const bench = new MqttBench()
  const witness = await bench.connected5('witness')
  await witness.subscribe('wills')
  const fields: Partial<IConnectPacket> = {
    clean: false,
    properties: { sessionExpiryInterval: 60 },
    will: {
      topic: 'wills',
      payload: Buffer.from('gone'),
      qos: 0,
      retain: false,
      properties: { willDelayInterval: 5 },
    },
  }
  ;(await bench.connected5('s', fields)).break()
  await bench.pass(4000)
  const back = await bench.connected5('s', fields)
  await bench.pass(10_000)
  expect(witness.heard).toEqual([])
  back.break()
  await bench.pass(6000)
  expect(witness.heard).toEqual(['wills gone q0'])
})

test('[MQTT-3.1.4-3] the older connection of a client id is closed with the reason', async () => {
  const bench = new MqttBench()
  const first = await bench.connected5('same')
  await bench.connected5('same')
  expect(await first.hear(2)).toEqual(['disconnect 0x8e', '(closed)'])
})

test('[MQTT-3.1.2-22] a client that is silent for one and a half times its keep-alive is disconnected with the reason', async () => {
  const bench = new MqttBench()
  const client = await bench.connected5('silent', { keepalive: 10 })
  await bench.pass(20_000)
  expect(client.heard).toEqual(['disconnect 0x8d', '(closed)'])
})
