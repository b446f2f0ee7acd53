import { expect, onTestFinished, test, vi } from 'vitest'
import { StatusTopics } from '../../../src/node/status/status-topics.js'
import { startBroker } from '../../harness/broker-process.js'
import { MqttTestClient } from '../../harness/mqtt-client.js'

test('counts, and clients that connect and disconnect, are published to subscribers of $SYS, and not stored', async () => {
  const broker = await startBroker(['--mqtt', '127.0.0.1:0'])
  const watcher = await MqttTestClient.connect(broker)
  const everything = await MqttTestClient.connect(broker)
  await watcher.client.subscribeAsync('$SYS/#', { qos: 1 })
  await everything.client.subscribeAsync('#')
  const end = broker.broker.highWatermark
  const device = await MqttTestClient.connect(broker, { clientId: 'device/7' })
  await device.client.endAsync()
  // Simulates that no file descriptor is free: `memoryUsage` needs to open a file.
  const usage = vi.spyOn(process, 'memoryUsage').mockImplementation(() => {
    throw new Error('EMFILE: too many open files, uv_resident_set_memory')
  })
  onTestFinished(() => usage.mockRestore())
  const status = new StatusTopics(broker.broker, 20)
  const reported = () =>
    Object.fromEntries(watcher.messages.map(({ topic, text }) => [topic.replace('$SYS/broker/', ''), text]))
  await expect.poll(() => reported()).toMatchObject({ 'subscriptions/count': '2', 'bytes/sent': expect.anything() })
  status.close()
  expect(reported()).toMatchObject({
    'new/clients': 'device/7',
    'disconnect/clients': 'device/7',
    version: expect.stringMatching(/^gomq version \d/),
    uptime: expect.stringMatching(/^\d+ seconds$/),
    'clients/connected': '2',
    'clients/total': expect.stringMatching(/^\d+$/),
    'clients/active': '2',
    'load/messages/received/5min': expect.stringMatching(/^\d+\.\d\d$/),
  })
  const late = await MqttTestClient.connect(broker)
  const isRetained: boolean[] = []
  late.client.on('message', (_topic, _payload, { retain }) => isRetained.push(retain))
  for (const count of [1, 2]) {
    await late.client.subscribeAsync('$SYS/broker/version')
    await expect.poll(() => isRetained).toEqual(Array.from({ length: count }, () => true))
  }
  expect([everything.messages, broker.broker.highWatermark]).toEqual([[], end])
})
