import { setImmediate as nextTurn } from 'node:timers/promises'
import { message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { NodeScheduler } from '../../../../src/node/clock/node-scheduler.js'
import { MqttBroker } from '../../../harness/mqtt-broker.js'

const TOPICS = 20_000

test('while a subscriber to # reads retained messages as fast as they arrive, other work can run', async () => {
  const bench = await MqttBroker.open()
  const writer = await bench.connected('writer')
  for (let i = 1; i < TOPICS; i++) writer.say(message(`t/${i}`, 'x', { qos: 0, retain: true }))
  // When this last message is acknowledged, all earlier ones are stored, too.
  writer.say(message('t/0', 'x', { retain: true }))
  expect(await writer.next()).toBe('puback 1')

  const reader = await bench.connected('reader')
  expect(await reader.subscribe('#')).toBe('suback 1: 0')
  let count = 0
  let mostInOneTurn = 0
  while (count < TOPICS) {
    await nextTurn()
    const heard = reader.heard.splice(0).length
    mostInOneTurn = Math.max(mostInOneTurn, heard)
    count += heard
  }
  expect(count).toBe(TOPICS)
  expect(mostInOneTurn).toBeLessThan(TOPICS / 2)
})

// The clock is stopped. A slow subscriber may hold up publishers for a limited time only, and on a busy machine this
// time could pass.
test.each([0, 1] as const)(
  'thousands of QoS 0 messages that alternate between topics and arrive together all reach a subscription with QoS %i',
  async (qos) => {
    const bench = await MqttBroker.open({ scheduler: Object.assign(new NodeScheduler(), { nowMs: () => 1_000 }) })
    const press = await bench.connected('press')
    await press.subscribe('press/#', { qos })
    const sent = Array.from({ length: 3_000 }, (_, i) => ({
      topic: i % 2 === 0 ? 'press/clamp' : 'press/stamp',
      payload: `${i}`,
    }))
    const control = await bench.connected('control')
    control.say(...sent.map(({ topic, payload }) => message(topic, payload, { qos: 0 })))
    control.break()
    const heard = await press.hear(sent.length)
    expect(heard).toEqual(sent.map(({ topic, payload }) => `${topic} ${payload} q0`))
  },
)
