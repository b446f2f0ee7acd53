import { expect, test } from 'vitest'
import { MqttBench } from '../../support/mqtt-bench.js'

const text = (value: string) => [value.length >> 8, value.length & 0xff, ...Buffer.from(value)]

/** CONNECT, byte by byte. */
function connectBytes({ name = 'MQTT', level = 4, flags = 2, rest = text('c') } = {}): Uint8Array {
  const body = [...text(name), level, flags, 0, 60, ...rest]
  return Uint8Array.from([0x10, (body.length & 0x7f) | 0x80, body.length >> 7, ...body])
}

test.each<[string, Uint8Array, string[]]>([
  ['[MQTT-3.1.0-1] a first packet that is no CONNECT', Uint8Array.of(0xc0, 0), ['(closed)']],
  ['[MQTT-3.1.0-2] a second CONNECT', Buffer.concat([connectBytes(), connectBytes()]), ['connack 0', '(closed)']],
  ['[MQTT-3.1.2-1] another name of the protocol', connectBytes({ name: 'MQTX' }), ['(closed)']],
  ['[MQTT-3.1.2-2] an unknown version', connectBytes({ level: 9 }), ['connack 1', '(closed)']],
  ['[MQTT-3.1.2-3] the reserved flag', connectBytes({ flags: 3 }), ['(closed)']],
  ['[MQTT-3.1.2-11] a QoS of a will that is not there', connectBytes({ flags: 2 | 8 }), ['(closed)']],
  [
    '[MQTT-3.1.2-14] QoS 3 of a will',
    connectBytes({ flags: 2 | 4 | 24, rest: [...text('c'), ...text('w'), ...text('x')] }),
    ['(closed)'],
  ],
  [
    '[MQTT-3.1.2-22] a password without a user name',
    connectBytes({ flags: 2 | 64, rest: [...text('c'), ...text('p')] }),
    ['(closed)'],
  ],
  [
    '[MQTT-3.1.3-7, MQTT-3.1.3-8] an empty client id with a kept session',
    connectBytes({ flags: 0, rest: text('') }),
    ['connack 2', '(closed)'],
  ],
  [
    '[MQTT-3.1.4-5] a message behind a CONNECT that is refused',
    Buffer.concat([connectBytes({ flags: 0, rest: text('') }), Uint8Array.of(0x32, 5, 0, 1, 97, 0, 1)]),
    ['connack 2', '(closed)'],
  ],
  [
    '[MQTT-3.1.3-5] a client id of 23 characters',
    connectBytes({ rest: text('0123456789abcdefghijABC') }),
    ['connack 0'],
  ],
  ['[MQTT-1.5.3-1, MQTT-3.1.3-4] a client id that is no UTF-8', connectBytes({ rest: [0, 1, 0xff] }), ['(closed)']],
  ['[MQTT-1.5.3-2] a client id with NUL', connectBytes({ rest: [0, 1, 0] }), ['(closed)']],
  [
    '[MQTT-3.1.3-9] a client id that is too long',
    connectBytes({ rest: text('x'.repeat(257)) }),
    ['connack 2', '(closed)'],
  ],
  ['[MQTT-3.1.3-6] an empty client id with a clean session', connectBytes({ rest: text('') }), ['connack 0']],
  ['[MQTT-2.2.2-2] wrong flags in the fixed header', Uint8Array.of(0x11, 0), ['(closed)']],
  [
    'a will to a topic with a wildcard',
    connectBytes({ flags: 6, rest: [...text('c'), ...text('w/#'), ...text('x')] }),
    ['(closed)'],
  ],
  [
    "a will to a topic of the broker's",
    connectBytes({ flags: 6, rest: [...text('c'), ...text('$SYS/w'), ...text('x')] }),
    ['connack 5', '(closed)'],
  ],
])(
  '[MQTT-3.1.4-1, MQTT-3.1.4-4, MQTT-3.2.0-1, MQTT-3.2.2-4, MQTT-3.2.2-5, MQTT-3.2.2-6] %s is answered as the specification has it',
  async (_, bytes, answers) => {
    const client = new MqttBench().client()
    client.say(bytes)
    expect(await client.hear(answers.length)).toEqual(answers)
  },
)

test('[MQTT-3.1.4-2] a second client with the same client id replaces the first', async () => {
  const bench = new MqttBench()
  const first = await bench.connected('same')
  const second = await bench.connected('same')
  expect(await first.next()).toBe('(closed)')
  second.say({ cmd: 'pingreq' })
  expect(await second.next(), '[MQTT-3.12.4-1]').toBe('pingresp')
})

test('[MQTT-3.1.2-8, MQTT-3.1.2-10, MQTT-3.14.4-3] the will is published when the connection breaks, and not after DISCONNECT', async () => {
  const bench = new MqttBench()
  const witness = await bench.connected('witness')
  await witness.subscribe('wills/+', { qos: 1 })
  const will = (name: string, retain = true) => ({
    will: { topic: `wills/${name}`, payload: Buffer.from('gone'), qos: 1 as const, retain },
  })
  const polite = await bench.connected('polite', will('polite'))
  polite.say({ cmd: 'disconnect' })
  expect(await polite.next(), '[MQTT-3.14.4-1]').toBe('(closed)')
  ;(await bench.connected('lost', will('lost'))).break()
  expect(await witness.next()).toBe('wills/lost gone q1 id 1')
  ;(await bench.connected('plain', will('plain', false))).break()
  expect(await witness.next()).toBe('wills/plain gone q1 id 2')
  const later = await bench.connected('later')
  later.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'wills/+', qos: 0 }] })
  expect(await later.hear(2), '[MQTT-3.1.2-7, MQTT-3.1.2-16, MQTT-3.1.2-17]').toEqual([
    'suback 1: 0',
    'wills/lost gone q0 retained',
  ])
})

test('[MQTT-3.1.2-24] a client that is silent for one and a half times its keep-alive is disconnected, but not one that sends acknowledgements', async () => {
  const bench = new MqttBench()
  const silent = await bench.connected('silent', { keepalive: 10 })
  const busy = await bench.connected('busy', { keepalive: 10 })
  for (let i = 0; i < 4; i++) {
    await bench.pass(5000)
    busy.say({ cmd: 'puback', messageId: 9 })
  }
  expect([silent.heard, busy.heard]).toEqual([['(closed)'], []])
})

test('a client may send packets before it has received CONNACK', async () => {
  const bench = new MqttBench()
  const client = bench.client()
  client.say(
    { cmd: 'connect', protocolId: 'MQTT', protocolVersion: 4, clientId: 'hasty', clean: false, keepalive: 0 },
    { cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: 'a', qos: 1 }] },
  )
  client.say({ cmd: 'publish', topic: 'a', payload: 'early', qos: 0, dup: false, retain: false })
  expect(await client.hear(2)).toEqual(['connack 0', 'suback 1: 1'])
})
