import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { runPlainCall } from '../../support/clients/plain-call.js'
import { take } from '../../support/clients/read-all.js'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test("the guide's worker gets a QoS 0 reading, and its commands find the device and an invalid reading", async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  using project = new LinkedProject()
  const blocks = blocksOf(readPage('docs/guides/topics/devices.md'))
  const program = blocks[0]!.text.replace('gomq://127.0.0.1:9000', broker.url)
  const worker = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], project.directory, {})
  onTestFinished(() => worker.signal('SIGKILL'))
  await worker.untilPrinted(['waiting for readings'], 30_000)

  const [, topic = '', payload = ''] = /-t (\S+) -m '(.*)'/.exec(blocks[1]!.text)!
  const device = await connectMqtt(broker.mqttUrl, { clientId: 'fridge-1' })
  await device.publishAsync(topic, '{"celsius": "warm"}')
  await device.publishAsync(topic, payload)
  const line = 'fridges/fish/reading: 9 °C'
  await worker.untilPrinted([line], 30_000)
  await device.endAsync(true)

  const options = { env: { GOMQ_HTTP: broker.httpUrl }, cwd: project.directory }
  const answers = ['fridge-1', 'fridge-1', 'cooling', 'celsius']
  for (const [i, { text }] of commandsOf(blocks.at(-1)!).entries())
    await expect.poll(async () => (await runPlainCall(text, broker, options)).stdout).toContain(answers[i])
  expect((await worker.outcome(0)).stdout).toBe(`waiting for readings\n${line}\n`)
})

test('a subscriber gets the retained status of a device, and its will when the connection is lost', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  await using mq = await connect(broker.url)
  const will = { topic: 'fridges/fish/status', payload: Buffer.from('offline'), qos: 1, retain: true } as const
  const device = await connectMqtt(broker.mqttUrl, { will })
  await device.publishAsync(will.topic, 'online', { qos: 1, retain: true })

  const seen: string[] = []
  for await (const { text } of await mq.subscribe('fridges/+/status')) {
    if (seen.push(text) === 2) break
    await device.endAsync(true)
  }
  expect(seen).toEqual(['online', 'offline'])
  const [retained] = await take(await mq.subscribe('fridges/+/status'), 1)
  expect(retained?.text).toBe('offline')
})
