import { readFile } from 'node:fs/promises'
import { startMosquitto } from '@gomq/test-support/mosquitto'
import { missing } from '@gomq/test-support/node'
import mqtt from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { embeddedBroker } from '../support/processes/embedded-broker.js'
import { until } from '../support/until.js'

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
  const guide = await readFile(new URL('../../../docs/reference/moving.md', import.meta.url), 'utf8')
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
