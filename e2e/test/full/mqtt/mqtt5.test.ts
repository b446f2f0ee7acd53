import { once } from 'node:events'
import { connect as connectNative } from '@gomq/client'
import type { IPublishPacket } from 'mqtt'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test('key, headers, content type and expiry stay the same between native clients and MQTT 5, and HTTP shows them', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const device = await connectMqtt(broker.mqttUrl, { protocolVersion: 5 })
  await device.subscribeAsync('from/native', { qos: 1 })
  device.on('message', (_, payload, { properties }: IPublishPacket) => {
    void device.publishAsync('from/device', payload, { qos: 1, properties: { ...properties! } })
  })
  await using native = await connectNative(broker.url)
  const back = await native.subscribe('from/device')
  const headers = { 'content-type': 'text/csv', 'reply-to': 'answers', 'correlation-id': '7', trace: 'x1', unit: '°C' }
  await native.publish('from/native', 'a;b', { key: 'c42', headers, ttlMs: 60_000 })
  const { value: message } = await back.next()
  expect([message!.text, message!.key, { ...message!.headers }]).toEqual(['a;b', 'c42', headers])
  const listed = await fetch(`${broker.httpUrl}/v1/messages?topic=from/device`)
  expect(await listed.json()).toMatchObject({ message_list: [{ value: 'a;b', key: 'c42', headers, ttlMs: 60_000 }] })
})

test('a native client can answer a request of MQTT.js, and MQTT.js one of a native client', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const device = await connectMqtt(broker.mqttUrl, { protocolVersion: 5 })
  await using native = await connectNative(broker.url)
  const requests = await native.subscribe('ask/native')
  const answer = once(device as unknown as NodeJS.EventEmitter, 'message')
  await device.subscribeAsync(['answers/device', 'ask/device'])
  const properties = { responseTopic: 'answers/device', correlationData: Buffer.from('q1') }
  await device.publishAsync('ask/native', '2+2', { properties })
  const { value: request } = await requests.next()
  await request!.reply('4')
  const [, payload, packet] = (await answer) as [string, Buffer, IPublishPacket]
  expect([payload.toString(), packet.properties?.correlationData?.toString()]).toEqual(['4', 'q1'])

  device.on('message', (_, asked, { properties: of }: IPublishPacket) => {
    if (of?.responseTopic === undefined) return
    device.publish(of.responseTopic, `${asked} it is`, { properties: { correlationData: of.correlationData! } })
  })
  expect((await native.request('ask/device', 'tea')).text).toBe('tea it is')
})

test('MQTT.js can use topic aliases in both directions', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const options = {
    protocolVersion: 5,
    autoUseTopicAlias: true,
    autoAssignTopicAlias: true,
    properties: { topicAliasMaximum: 5 },
  } as const
  const client = await connectMqtt(broker.mqttUrl, options)
  await client.subscribeAsync('long/names/#', { qos: 1 })
  const received: string[] = []
  client.on('message', (topic, payload) => void received.push(`${topic} ${payload}`))
  const expected = Array.from({ length: 40 }, (_, i) => `long/names/${i % 8} ${i}`)
  for (const one of expected) {
    const [topic, text] = one.split(' ') as [string, string]
    await client.publishAsync(topic, text, { qos: 1 })
  }
  while (received.length < expected.length) await new Promise((resolve) => setTimeout(resolve, 10))
  expect(received).toEqual(expected)
})

test('MQTT clients and native workers can share the messages of one group', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  await using native = await connectNative(broker.url)
  const done: string[] = []
  const counts = { worker: 0, device: 0 }
  const worker = native.worker('jobs/#', { group: 'press' }, (message) => {
    counts.worker++
    done.push(message.text)
  })
  const device = await connectMqtt(broker.mqttUrl, { protocolVersion: 5 })
  device.on('message', (_, payload) => {
    counts.device++
    done.push(payload.toString())
  })
  await device.subscribeAsync('$share/press/jobs/#', { qos: 1 })
  const jobs = Array.from({ length: 200 }, (_, i) => `${i}`)
  await Promise.all(jobs.map((job) => native.publish('jobs/print', job)))
  while (done.length < jobs.length) await new Promise((resolve) => setTimeout(resolve, 10))
  await worker.close()
  expect(done.toSorted((a, b) => Number(a) - Number(b))).toEqual(jobs)
  expect(Math.min(counts.worker, counts.device)).toBeGreaterThan(0)
})
