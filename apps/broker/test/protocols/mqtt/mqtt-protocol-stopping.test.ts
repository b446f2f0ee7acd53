import { expect, test } from 'vitest'
import { MqttBroker } from '../../harness/mqtt-broker.js'

test('a broker that stops tells its clients', async () => {
  const bench = await MqttBroker.open()
  const client = await bench.connected5('c')
  await bench.broker.shutdown()
  expect(await client.hear(2)).toEqual(['disconnect 0x8b', '(closed)'])
})

test('a client that cannot be accepted at the moment gets no refusal, because it would not try again', async () => {
  const bench = await MqttBroker.open()
  await bench.broker.shutdown()
  for (const version of [4, 5] as const) {
    const client = bench.client(version)
    client.say({
      cmd: 'connect',
      protocolId: 'MQTT',
      protocolVersion: version,
      clientId: 'c',
      clean: true,
      keepalive: 0,
    })
    expect(await client.next()).toBe('(closed)')
  }
})
