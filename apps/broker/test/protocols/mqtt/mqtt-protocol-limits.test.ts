import { allowAll } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import { message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBroker } from '../../harness/mqtt-broker.js'

test("the broker's limits and its authorizer apply to MQTT clients", async () => {
  const mayPublish = (_: unknown, topic: string) =>
    topic === 'secret' ? new GomqError('NOT_AUTHORIZED', 'no') : undefined
  const limits = { messageBytesMax: 1024, retainedTopicsMax: 1, subscriptionsPerClientMax: 1 }
  const bench = await MqttBroker.open({ ...limits, authorizer: { ...allowAll, mayPublish } })
  const client = await bench.connected5('c')
  for (const [packet, answer] of [
    [message('secret', 'x'), 'puback 1 0x87'],
    [message('a', 'x'.repeat(1025)), 'puback 1 0x97'],
    [message('a', 'x', { retain: true }), 'puback 1'],
    [message('b', 'x', { retain: true }), 'puback 1 0x97'],
  ] as const) {
    client.say(packet)
    expect(await client.next()).toBe(answer)
  }
  expect([await client.subscribe('c'), await client.subscribe('d')]).toEqual(['suback 1: 0', `suback 1: ${0x97}`])
})
