import { once } from 'node:events'
import { createServer } from 'node:net'
import { PacketType } from '@gomq/protocol'
import * as timers from '@gomq/protocol/node'
import { fakeOwnTimers } from '@gomq/test-support/timers'
import { describe, expect, test } from 'vitest'
import { startTestBroker } from '../../../src/node/testing/index.js'
import { batchOf, publishPacket, subscribePacket } from '../../harness/packets.js'
import { TcpClient } from '../../harness/tcp-client.js'

function portOf(url: string): number {
  return Number(new URL(url).port)
}

describe.each(['memory', 'disk'] as const)('a test broker with its store in %s', (store) => {
  test('keeps acknowledged messages and its port over a crash', async () => {
    await using broker = await startTestBroker({ store })
    const { url } = broker
    const publisher = await TcpClient.connect(portOf(url))
    for (let i = 0; i < 30; i++) publisher.send(publishPacket(i + 1, batchOf('a', [`v${i}`])))
    for (let i = 0; i < 30; i++) await publisher.queue.take(PacketType.PUBACK)
    await broker.crash()
    await publisher.queue.closed()
    await broker.start()
    expect(broker.url).toBe(url)
    const consumer = await TcpClient.connect(portOf(url))
    consumer.send(subscribePacket({ filters: ['a'] }))
    const messages = await consumer.queue.messages(30)
    expect(messages.map(({ value }) => value)).toEqual(Array.from({ length: 30 }, (_, i) => `v${i}`))
    consumer.close()
  })

  test('can be stopped and started again', async () => {
    await using broker = await startTestBroker({ store })
    const client = await TcpClient.connect(portOf(broker.url))
    await broker.stop()
    expect(broker.isRunning).toBe(false)
    expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('SHUTTING_DOWN')
    await broker.stop()
    await broker.start()
    await broker.start()
    const again = await TcpClient.connect(portOf(broker.url))
    again.close()
  })
})

test('a test broker that starts again waits for its port if something else has it', async () => {
  await using broker = await startTestBroker()
  await broker.stop()
  const taker = createServer().listen(portOf(broker.url), '127.0.0.1')
  await once(taker, 'listening')
  setTimeout(() => taker.close(), 200)
  await broker.start()
  expect(taker.listening).toBe(false)
  expect(broker.isRunning).toBe(true)
})

test('a test broker can drop connections, after which clients reconnect', async () => {
  await using broker = await startTestBroker()
  const client = await TcpClient.connect(portOf(broker.url))
  broker.dropConnections()
  await client.queue.closed()
  const again = await TcpClient.connect(portOf(broker.url))
  again.close()
})

test('a test broker can refuse publishes with a reason, stores none of them, and accepts others afterwards', async () => {
  await using broker = await startTestBroker()
  const client = await TcpClient.connect(portOf(broker.url))
  broker.refusePublishes('DISK_FULL')
  client.send(publishPacket(1, batchOf('a', ['no'])))
  expect(await client.queue.take(PacketType.ERROR)).toMatchObject({ requestId: 1, code: 'DISK_FULL' })
  broker.acceptPublishes()
  await client.publish(2, batchOf('a', ['yes']))
  client.send(subscribePacket({ filters: ['a'] }))
  expect(await client.values(1)).toEqual(['yes'])
  client.close()
})

test('a test broker in memory starts without waiting for any timer', async () => {
  fakeOwnTimers(timers)
  await using broker = await startTestBroker()
  expect(broker.isRunning).toBe(true)
})

test('a test broker serves HTTP on request, and accepts the options of the broker', async () => {
  await using broker = await startTestBroker({ http: true, options: { 'message-bytes-max': '10' } })
  const answer = await fetch(`${broker.httpUrl}/pub`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ topic: 'a', body: 'more than ten bytes' }),
  })
  expect(answer.status).toBe(413)
  await expect(startTestBroker({ options: { nonsense: '1' } })).rejects.toMatchObject({ code: 'CONFIG_INVALID' })
})
