import { KEPT, message } from '@gomq/test-support/mqtt'
import { expect, test, vi } from 'vitest'
import { Deliveries } from '../../src/delivery/deliveries.js'
import { FIRST_CREDIT_MESSAGES_MIN } from '../../src/limits.js'
import { MqttBench } from '../support/mqtt-bench.js'

const BACKLOG = 400

test('the backlog of a client with a small receive maximum waits in the log until it has caught up', async () => {
  const bench = new MqttBench()
  const [sensor, first] = [await bench.connected('sensor'), await bench.connected('reader', KEPT)]
  const payloads = Array.from({ length: BACKLOG }, (_, i) => `${i}`)
  const publishAll = async () => {
    for (const [i, payload] of payloads.entries()) {
      sensor.say(message('a', payload, { messageId: i + 1 }))
      await bench.settle()
    }
  }
  await first.subscribe('a', { qos: 1 })
  first.break()
  await publishAll()

  using deliveries = vi.spyOn(Deliveries.prototype, 'deliver')
  const reader = await bench.connected5('reader', { ...KEPT, properties: { receiveMaximum: 20 } })
  await bench.settle()
  expect(deliveries).toHaveBeenCalledTimes(FIRST_CREDIT_MESSAGES_MIN)
  const got: string[] = []
  for (let lines = await reader.messages(); lines.length > 0; lines = await reader.messages())
    for (const line of lines) {
      got.push(line.split(' ')[1]!)
      reader.say({ cmd: 'puback', messageId: Number(/ id (\d+)/.exec(line)![1]) })
    }
  expect(got).toEqual(payloads)

  // Now it has its whole credit, which bursts of QoS 0 need.
  deliveries.mockClear()
  await publishAll()
  expect(deliveries).toHaveBeenCalledTimes(BACKLOG)
})
