import { PacketType } from '@gomq/protocol'
import type { FileHandle, FileSystem } from '@gomq/storage'
import { describe, expect, test } from 'vitest'
import type { Broker } from '../src/broker.js'
import type { Scheduler } from '../src/scheduler.js'
import { memoryDisk, openBroker } from './harness/memory-broker.js'
import { MemoryClient } from './harness/memory-client.js'
import { batchOf, publishPacket, subscribePacket } from './harness/packets.js'

async function publishAll(broker: Broker, topic: string, values: string[]): Promise<void> {
  const client = await MemoryClient.connect(broker)
  values.forEach((value, i) => {
    client.send(publishPacket(i + 1, batchOf(topic, [value])))
  })
  for (const _ of values) await client.queue.take(PacketType.PUBACK)
  client.disconnect()
}

async function readAll(broker: Broker, filter: string, count: number): Promise<string[]> {
  const client = await MemoryClient.connect(broker)
  client.send(subscribePacket({ filters: [filter] }))
  const messages = await client.queue.messages(count)
  client.disconnect()
  return messages.map(({ value }) => value)
}

describe('a broker on its log', () => {
  test('delivers live messages to a subscriber in order, once', async () => {
    const broker = await openBroker()
    const consumer = await MemoryClient.connect(broker)
    consumer.send(subscribePacket({ filters: ['a/+'], from: { kind: 'new' } }))
    await consumer.queue.take(PacketType.TAIL)
    const values = Array.from({ length: 50 }, (_, i) => `${i}`)
    await publishAll(broker, 'a/b', values)
    expect(await consumer.values(50)).toEqual(values)
    expect(consumer.queue.packets.filter(({ type }) => type === PacketType.DELIVER)).toEqual([])
  })

  test('runs with only those functions of files and clock that the first release needed', async () => {
    const disk = memoryDisk()
    const handleOf = (file: FileHandle): FileHandle => ({
      ...{ sizeBytes: () => file.sizeBytes(), read: (into, position) => file.read(into, position) },
      ...{ writev: (chunks, position) => file.writev(chunks, position), sync: () => file.sync() },
      ...{ truncate: (bytes) => file.truncate(bytes), close: () => file.close() },
    })
    const filesOf = (inner: FileSystem): FileSystem => ({
      ...{ open: async (path, mode) => handleOf(await inner.open(path, mode)), list: (path) => inner.list(path) },
      ...{ rename: (from, to) => inner.rename(from, to), remove: (path) => inner.remove(path) },
      ...{ makeDirectory: (path) => inner.makeDirectory(path), syncDirectory: (path) => inner.syncDirectory(path) },
      ...{ freeBytes: (path) => inner.freeBytes(path), lock: (path, onLost) => inner.lock(path, onLost) },
    })
    const scheduler: Scheduler = {
      nowMs: Date.now,
      schedule: (delayMs, run) => {
        const timer = setTimeout(run, delayMs)
        return { cancel: () => clearTimeout(timer) }
      },
    }
    const first = await openBroker({ fs: filesOf(disk.mount()), scheduler })
    await publishAll(first, 'a', ['x', 'y'])
    await first.shutdown()
    const second = await openBroker({ fs: filesOf(disk.mount()), scheduler })
    expect(await readAll(second, 'a', 2)).toEqual(['x', 'y'])
  })

  test('has everything that it acknowledged after a power failure', async () => {
    const disk = memoryDisk()
    const values = Array.from({ length: 40 }, (_, i) => `${i}`)
    const first = await openBroker({ disk, onFailure: () => undefined })
    await publishAll(first, 'a', values)
    disk.crash()
    const second = await openBroker({ disk })
    expect((await readAll(second, 'a', 40)).slice(0, 40)).toEqual(values)
  })

  test('begins a new epoch with each start', async () => {
    const disk = memoryDisk()
    const epochs: number[] = []
    for (let start = 0; start < 3; start++) {
      const broker = await openBroker({ disk })
      const client = await MemoryClient.connect(broker)
      epochs.push((await client.publish(1, batchOf('a', ['x']))).epoch)
      await broker.shutdown()
    }
    expect(epochs).toEqual([1, 2, 3])
  })

  test('delivers thousands of retained messages to a wildcard, over several turns and after a snapshot', async () => {
    const disk = memoryDisk()
    const first = await openBroker({ disk })
    const publisher = await MemoryClient.connect(first)
    const topics = Array.from({ length: 5000 }, (_, i) => `t/${i % 50}/${i}`)
    const padding = 'x'.repeat(1000)
    topics.forEach((topic, i) => {
      publisher.send(publishPacket(i + 1, batchOf(topic, [`${i} ${padding}`], { retain: true })))
    })
    for (const _ of topics) await publisher.queue.take(PacketType.PUBACK)
    publisher.disconnect()
    await first.shutdown()
    const second = await openBroker({ disk })
    const consumer = await MemoryClient.connect(second)
    consumer.send(subscribePacket({ filters: ['t/#'], from: { kind: 'new' }, retained: true }))
    const messages = await consumer.queue.messages(topics.length)
    expect(messages.map(({ value }) => Number.parseInt(value, 10))).toEqual(topics.map((_, i) => i))
    await second.shutdown()
  })

  test('continues a durable subscription after its acknowledged messages, over a restart and a snapshot', async () => {
    const disk = memoryDisk()
    const first = await openBroker({ disk, snapshotIntervalBytes: 64 * 1024 })
    const consumer = await MemoryClient.connect(first, 'svc')
    await consumer.subscribe({ filters: ['a'], name: 'mine' })
    await publishAll(
      first,
      'a',
      Array.from({ length: 100 }, (_, i) => `${i} ${'x'.repeat(2_000)}`),
    )
    const messages = await consumer.queue.messages(100)
    const upTo = messages[59]!.offset + 1
    consumer.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [messages[0]!.offset, upTo] })
    await consumer.queue.take(PacketType.ACKED)
    await first.shutdown()
    const second = await openBroker({ disk })
    const again = await MemoryClient.connect(second, 'svc')
    expect((await again.subscribe({ filters: ['a'], name: 'mine' })).resumed).toBe(true)
    const rest = await again.queue.messages(40)
    expect(rest.map(({ value }) => Number.parseInt(value, 10))).toEqual(Array.from({ length: 40 }, (_, i) => i + 60))
  })

  test('writes snapshots often enough that repeated crashes do not make each start replay more', async () => {
    const disk = memoryDisk()
    const first = await openBroker({ disk, onFailure: () => undefined })
    await publishAll(
      first,
      'a',
      Array.from({ length: 30 }, () => 'x'.repeat(2_000)),
    )
    disk.crash()
    await openBroker({ disk, snapshotIntervalBytes: 100 * 1024, onFailure: () => undefined })
    expect(await disk.mount().list('data/snapshots')).toEqual([])
    disk.crash()
    await openBroker({ disk, snapshotIntervalBytes: 50 * 1024 })
    await expect.poll(() => disk.mount().list('data/snapshots')).toHaveLength(1)
  })

  test('acknowledges nothing after a failed sync, closes every connection and ends', async () => {
    const disk = memoryDisk()
    const failures: Error[] = []
    const broker = await openBroker({ disk, onFailure: (error) => failures.push(error) })
    const client = await MemoryClient.connect(broker)
    await client.publish(1, batchOf('a', ['kept']))
    disk.faults.syncsUntilError = 0
    client.send(publishPacket(2, batchOf('a', ['lost'])))
    expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('STORAGE_FAILED')
    await client.queue.closed()
    expect(client.queue.packets).toEqual([])
    expect(broker.state).toBe('failed')
    expect(failures).toHaveLength(1)
    await expect(broker.localPublisher.publish(batchOf('a', ['x']))).rejects.toThrow()
  })

  test('serves no client after it was shut down', async () => {
    const broker = await openBroker()
    const client = await MemoryClient.connect(broker)
    await broker.shutdown()
    expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('SHUTTING_DOWN')
    await client.queue.closed()
    await expect(broker.localPublisher.publish(batchOf('a', ['x']))).rejects.toMatchObject({ code: 'SHUTTING_DOWN' })
  })
})
