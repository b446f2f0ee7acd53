import { connect } from '@gomq/client'
import {
  Compression,
  compressionOf,
  DEFLATE_FEATURE,
  DeliveredRecords,
  type DeliverPacket,
  PacketType,
  recordCountOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { RawPeer } from '../../support/clients/raw-peer.js'
import { take } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test('clients that compress, clients that do not, and clients that cannot decompress exchange messages', async () => {
  await using broker = await BrokerProcess.start()
  await using deflating = await connect(broker.url, { compression: 'deflate', clientId: 'deflating' })
  await using plain = await connect(broker.url, { clientId: 'plain' })
  const subscriptions = await Promise.all(
    [deflating, plain].map((mq) => mq.subscribe(['mixed/#'], { qos: 2, name: 's', prefetch: { messages: 7 } })),
  )
  const values = Array.from({ length: 300 }, (_, id) => ({ id, status: 'paid', note: 'deliver to the front door' }))
  await Promise.all(values.map((value) => deflating.publish('mixed/a', value, { qos: 2, key: `c${value.id}` })))
  await Promise.all(values.map((value) => plain.publish('mixed/b', value, { qos: 2 })))
  for (const subscription of subscriptions) {
    const messages = await take(subscription, 600)
    const of = (topic: string) => messages.filter((message) => message.topic === topic)
    expect(of('mixed/a').map(({ value }) => ({ ...(value as object) }))).toEqual(values)
    expect(of('mixed/b').map(({ value }) => ({ ...(value as object) }))).toEqual(values)
    expect(of('mixed/a').map(({ key }) => key)).toEqual(values.map(({ id }) => `c${id}`))
    await Promise.all(messages.map((message) => message.ack()))
  }

  const asStored = await rawDeliveries(broker, 'mixed/a', [DEFLATE_FEATURE])
  expect(asStored.some(({ payload }) => compressionOf(payload) === Compression.DEFLATE)).toBe(true)
  const inflated = await rawDeliveries(broker, 'mixed/a', [])
  const records = inflated.map(({ payload }) => DeliveredRecords.ofBatch(payload, crc32))
  expect(records.reduce((sum, { count }) => sum + count, 0)).toBe(300)
  expect(records.flatMap((each) => Array.from({ length: each.count }, (_, i) => each.record(i).key))).toEqual(
    values.map(({ id }) => `c${id}`),
  )
  expect(bytesOf(asStored)).toBeLessThan(bytesOf(inflated) / 2)

  const page = await fetch(`${broker.httpUrl}/messages?topic=mixed/a&limit=1000`)
  const { message_list } = (await page.json()) as { message_list: { value: unknown }[] }
  expect(message_list.map(({ value }) => value)).toEqual(values)
})

test('gomqctl --compression deflate publishes compressed, and sub and list show the messages as usual', async () => {
  await using broker = await BrokerProcess.start()
  const lines = Array.from({ length: 200 }, (_, i) => `reading ${i}: everything is as it was`)
  const input = `${lines.join('\n')}\n`
  const args = ['-t', 'ctl', '-q', '2', '--compression', 'deflate', 'pub', '--lines']
  expect(await gomqctl(broker, args, { input })).toMatchObject({ code: 0 })
  const sub = ['-t', 'ctl', 'sub', '--from', 'earliest', '--exit-at-end']
  expect((await gomqctl(broker, sub)).stdout).toBe(input)
  const batches = await rawDeliveries(broker, 'ctl', [DEFLATE_FEATURE])
  expect(bytesOf(batches)).toBeLessThan(input.length / 2)
  expect((await gomqctl(broker, ['-t', 'ctl', 'list'])).stdout).toContain(lines[199])
})

/** The batches of a topic as the broker sends them to a client with these features. */
async function rawDeliveries(broker: BrokerProcess, topic: string, features: string[]): Promise<DeliverPacket[]> {
  const peer = await RawPeer.connect(broker.tcp, `raw-${topic}-${features.join('-')}`, features)
  peer.send({
    type: PacketType.SUBSCRIBE,
    requestId: 2,
    subscriptionId: 1,
    filters: [topic],
    qos: 0,
    name: null,
    from: { kind: 'earliest' },
    creditMessages: 10_000_000,
    creditBytes: 1_000_000_000,
    retained: false,
  })
  await peer.until(() => peer.of(PacketType.TAIL).length > 0)
  const deliveries = peer.of<DeliverPacket>(PacketType.DELIVER)
  await peer.destroy()
  expect(deliveries.every(({ header, payload }) => header === null && recordCountOf(payload) > 0)).toBe(true)
  return deliveries
}

function bytesOf(deliveries: readonly DeliverPacket[]): number {
  return deliveries.reduce((sum, { payload }) => sum + payload.byteLength, 0)
}
