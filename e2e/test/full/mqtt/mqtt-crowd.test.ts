import type { MqttClient } from 'mqtt'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const PUBLISHERS = isLong ? 1000 : 50
/** Messages that each publisher sends. */
const MESSAGES = isLong ? 200 : 20
/** Messages that a publisher sends before it waits for their acknowledgements. */
const AT_ONCE = 10
const PATIENT = { reconnectPeriod: 0, connectTimeout: 60_000 }

test(`a subscriber to # gets every QoS 1 message of ${PUBLISHERS} publishers once, and those of one publisher in order`, async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const subscriber = await connectMqtt(broker.mqttUrl, PATIENT)
  const received = new Map<string, string[]>()
  let count = 0
  subscriber.on('message', (topic, payload) => {
    count++
    const texts = received.get(topic)
    if (texts === undefined) received.set(topic, [payload.toString()])
    else texts.push(payload.toString())
  })
  await subscriber.subscribeAsync('#', { qos: 1 })

  const beganMs = performance.now()
  const publishers = await Promise.all(Array.from({ length: PUBLISHERS }, () => connectMqtt(broker.mqttUrl, PATIENT)))
  const connectedMs = performance.now()
  const texts = Array.from({ length: MESSAGES }, (_, i) => `${i}`)
  let longestMs = 0
  const publishAll = async (publisher: MqttClient, id: number) => {
    for (let from = 0; from < MESSAGES; from += AT_ONCE) {
      const sentMs = performance.now()
      const batch = texts.slice(from, from + AT_ONCE)
      await Promise.all(batch.map((text) => publisher.publishAsync(`devices/${id}/count`, text, { qos: 1 })))
      longestMs = Math.max(longestMs, performance.now() - sentMs)
    }
  }
  await Promise.all(publishers.map(publishAll))
  const total = PUBLISHERS * MESSAGES
  await until('everything has come', () => Promise.resolve(count >= total))
  const seconds = (performance.now() - connectedMs) / 1000
  console.log(
    `${PUBLISHERS} publishers connected in ${((connectedMs - beganMs) / 1000).toFixed(1)} s; ${total} messages of QoS 1 came in ${seconds.toFixed(1)} s (${Math.round(total / seconds)} a second); longest wait for ${AT_ONCE} acknowledgements ${Math.round(longestMs)} ms; broker at most ${Math.round(broker.rssMaxMiB)} MiB`,
  )
  const expected = new Map(publishers.map((_, id) => [`devices/${id}/count`, texts]))
  expect(received.size).toBe(PUBLISHERS)
  for (const [topic, expectedTexts] of expected) expect(received.get(topic), topic).toEqual(expectedTexts)
})
