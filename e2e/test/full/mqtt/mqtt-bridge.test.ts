import { connect } from '@gomq/client'
import { prepareMosquitto, startMosquitto } from '@gomq/test-support/mosquitto'
import { missing } from '@gomq/test-support/node'
import mqtt from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'
import { until } from '../../support/until.js'

const mosquittoMissing = missing('mosquitto')

/** Connects a client that subscribes to all topics, and collects what it receives. */
async function listener(url: string) {
  const client = await mqtt.connectAsync(url)
  onTestFinished(() => client.endAsync())
  const heard: string[] = []
  client.on('message', (topic, payload, { retain }) => heard.push(`${topic} ${payload}${retain ? ' retained' : ''}`))
  await client.subscribeAsync('#', { qos: 1 })
  return { client, heard }
}

test("the bridge of the guide passes messages between Mosquitto's devices and GoMQ's, each message once", async ({
  skip,
}) => {
  skip(mosquittoMissing !== undefined, mosquittoMissing)
  const gomq = await embeddedBroker({ mqtt: '127.0.0.1:0' })
  const guide = readPage('docs/reference/moving.md')
  const bridge = blocksOf(guide).find(({ text }) => text.startsWith('connection '))!.text
  for (const notifications of ['', 'notifications false\n']) {
    const address = gomq.mqttUrl!.replace('mqtt://', '')
    const port = await startMosquitto(bridge.replace('127.0.0.1:1884', address) + notifications)
    const old = await listener(`mqtt://127.0.0.1:${port}`)
    const recent = await listener(gomq.mqttUrl!)
    recent.heard.length = 0
    const isJoined = async () => {
      await old.client.publishAsync('probe', '', { qos: 1 })
      return recent.heard.includes('probe ')
    }
    await until('the bridge stands', isJoined)
    await old.client.publishAsync('barn/light', 'on', { qos: 1, retain: true })
    await recent.client.publishAsync('house/light', 'off', { qos: 1, retain: true })
    const both = (heard: string[]) => heard.filter((words) => words.includes('light')).toSorted()
    await until('all have heard both', async () => both(old.heard).length > 1 && both(recent.heard).length > 1)
    const late = await listener(gomq.mqttUrl!)
    await until('it is retained', async () => late.heard.length >= 2)
    expect([both(old.heard), both(recent.heard), both(late.heard)]).toEqual([
      ['barn/light on', 'house/light off'],
      ['barn/light on', 'house/light off'],
      ['barn/light on retained', 'house/light off retained'],
    ])
    for (const topic of ['barn/light', 'house/light'])
      await recent.client.publishAsync(topic, '', { retain: true, qos: 1 })
  }
})

test("the guide's worker forwards each topic whole and in order, through its own crash and an outage of Mosquitto", async ({
  skip,
}) => {
  skip(mosquittoMissing !== undefined, mosquittoMissing)
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  using project = new LinkedProject()
  const mosquitto = await prepareMosquitto('persistence true\nmax_queued_messages 0\n')
  await mosquitto.start()
  const remoteUrl = `mqtt://127.0.0.1:${mosquitto.port}`
  const program = blocksOf(readPage('docs/guides/mqtt.md'))
    .find(({ text }) => text.includes("group: 'bridge'"))!
    .text.replace('gomq://127.0.0.1:9000', broker.url)
    .replace('mqtts://central.example', remoteUrl)
  const startBridge = () => {
    const bridge = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], project.directory, {})
    onTestFinished(() => bridge.signal('SIGKILL'))
    return bridge
  }

  const fridges = ['fridges/1', 'fridges/2', 'fridges/3']
  const received = new Map(fridges.map((topic) => [`site-7/${topic}`, new Set<string>()]))
  const central = await connectMqtt(remoteUrl, { clientId: 'central', clean: false })
  central.on('message', (topic, payload) => received.get(topic)!.add(payload.toString('hex')))
  await central.subscribeAsync('#', { qos: 1 })
  const sent: string[] = []
  const send = async (qos: 0 | 1) => {
    const readings = Array.from({ length: 50 }, (_, i) => Buffer.of(0xff, sent.length + i))
    sent.push(...readings.map((bytes) => bytes.toString('hex')))
    await Promise.all(readings.flatMap((bytes) => fridges.map((topic) => mq.publish(topic, bytes, { qos }))))
  }
  const untilReceived = (count: number) =>
    until(`${count} readings have crossed`, async () => [...received.values()].every(({ size }) => size >= count))
  const untilHeld = (count: number) =>
    until(`the bridge holds ${count} messages`, async () => {
      const answer = await fetch(`${broker.httpUrl}/v1/groups`)
      return ((await answer.json()) as { items: { inWork: number }[] }).items[0]!.inWork === count
    })

  await send(1)
  const first = startBridge()
  await untilReceived(10)
  await mosquitto.stop()
  await send(0)
  await untilHeld(fridges.length)
  expect(await first.outcome(0)).toMatchObject({ code: 'timeout' })
  await untilHeld(0)
  await send(1)
  startBridge()
  await untilHeld(fridges.length)
  await mosquitto.start()
  await untilReceived(sent.length)
  for (const [topic, readings] of received) expect([...readings], topic).toEqual(sent)
})
