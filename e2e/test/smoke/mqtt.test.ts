import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectNative } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import mqtt, { type MqttClient } from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { isLong } from '../support/campaign.js'
import { connectMqtt } from '../support/clients/mqtt-client.js'
import { readAll } from '../support/clients/read-all.js'
import { CountedFlow } from '../support/loads/counted-flow.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

const KILLS = isLong ? 100 : 3

interface Bench {
  readonly broker: BrokerProcess
  /** The address for MQTT. */
  readonly url: string
}

/** Starts a broker that keeps its MQTT port over restarts. */
async function startBroker(args: readonly string[] = []): Promise<Bench> {
  const address = `127.0.0.1:${await freePort()}`
  const broker = await BrokerProcess.start({ args: ['--mqtt', address, ...args] })
  onTestFinished(() => broker[Symbol.asyncDispose]())
  return { broker, url: `mqtt://${address}` }
}

/** Collects the texts that a client receives, in order. */
function textsOf(client: MqttClient): string[] {
  const texts: string[] = []
  client.on('message', (_, payload) => void texts.push(payload.toString()))
  return texts
}

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await sleep(20)
}

test('QoS 2 messages between MQTT.js clients arrive once and in order while the broker is killed again and again', async () => {
  const { broker, url } = await startBroker()
  const flow = await CountedFlow.start((options) => connectMqtt(url, options))
  for (let kill = 0; kill < KILLS; kill++) {
    await flow.advance(40)
    await sleep(7 * (kill % 5))
    await broker.restart()
  }
  await flow.finish()
  const { published, received } = flow
  console.log(`MQTT, QoS 2: ${KILLS} kills, ${published.length} published, ${received.length} received`)
  expect(await readAll(broker.url, CountedFlow.filter), 'stored').toEqual(published)
  expect(received).toEqual(published)
})

test('MQTT clients, native clients and HTTP see the same messages', async () => {
  const { broker, url } = await startBroker()
  const device = await connectMqtt(url)
  const texts = textsOf(device)
  await device.subscribeAsync('all/#', { qos: 1 })
  await using native = await connectNative(broker.url)
  const messages = await native.subscribe('all/#')

  await native.publish('all/native', 'text', { qos: 1 })
  await native.publish('all/native', { id: 7, list: [1.5, null] }, { qos: 1, key: 'k' })
  await native.publish('all/native', new TextEncoder().encode('bytes'), { qos: 1 })
  const body = JSON.stringify({ topic: 'all/http', body: { from: 'http' } })
  await fetch(`${broker.httpUrl}/pub`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  await device.publishAsync('all/device', '21.5 °C', { qos: 1 })
  await device.publishAsync('all/device', Buffer.of(0xff, 0), { qos: 2 })
  await until(() => texts.length === 6)
  expect(texts.slice(0, 5)).toEqual(['text', '{"id":7,"list":[1.5,null]}', 'bytes', '{"from":"http"}', '21.5 °C'])

  const values: unknown[] = []
  for await (const message of messages) if (values.push(message.value) === 6) break
  expect(values.slice(4)).toEqual(['21.5 °C', Buffer.of(0xff, 0)])
  const listed = await fetch(`${broker.httpUrl}/v1/messages?topic=all/device`)
  expect(await listed.json()).toMatchObject({
    message_list: [
      { value: '21.5 °C', encoding: 'text', qos: 1 },
      { value: '/wA=', encoding: 'base64', qos: 2 },
    ],
  })
})

test('users connect over MQTT with their password, and have the same permissions as elsewhere', async () => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, 'password.txt'), 'battery staple\n')
  const admin = { name: 'ann', administer: ['#'], passwordFile: 'password.txt' }
  const device = { name: 'd7', publish: ['devices/%u'], subscribe: ['orders/#'], passwordFile: 'password.txt' }
  writeFileSync(join(directory, 'users.json'), JSON.stringify({ users: [admin, device] }))
  const { url } = await startBroker(['--users-file', join(directory, 'users.json')])
  for (const options of [{}, { username: 'd7', password: 'wrong' }]) {
    const stranger = mqtt.connect(url, { ...options, reconnectPeriod: 0 })
    const [error] = (await once(stranger as unknown as NodeJS.EventEmitter, 'error')) as [{ code: number }]
    expect(error.code, 'not authorized').toBe(5)
  }
  const client = await connectMqtt(url, { username: 'd7', password: 'battery staple', clientId: 'c7', clean: false })
  const granted = new Promise<unknown>((resolve) => {
    client.on('packetreceive', (packet) => packet.cmd === 'suback' && resolve(packet.granted))
  })
  client.subscribe(['orders/eu', 'secrets/#'], { qos: 1 }, () => undefined)
  expect(await granted).toEqual([1, 128])
  await client.publishAsync('devices/d7', 'on', { qos: 2 })
  await client.publishAsync('devices/d8', 'dropped', { qos: 2 })
})
