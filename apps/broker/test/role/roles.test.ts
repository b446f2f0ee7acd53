import { type Offset, PacketType } from '@gomq/protocol'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import { createCleaner } from '@gomq/storage'
import { describe, expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { HANDOVER_TIMEOUT_MS } from '../../src/limits.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { memoryDisk } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { lead, openMember, openPair } from '../harness/memory-replication.js'
import { batchOf, publishPacket, subscribePacket } from '../harness/packets.js'

/** A client that has subscribed to all new messages, and has no packets left to take. */
async function tailing(broker: Broker): Promise<MemoryClient> {
  const consumer = await MemoryClient.connect(broker)
  await consumer.subscribe({ from: { kind: 'new' } })
  await consumer.queue.take(PacketType.TAIL)
  return consumer
}

/** The messages that a client has received, once the broker has sent everything. */
async function received(client: MemoryClient): Promise<string[]> {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setTimeout(resolve, 1))
  return client.queue.packets.map(({ type }) => Object.entries(PacketType).find(([, value]) => value === type)![0])
}

describe('a broker in a cluster', () => {
  test("redirects each client to the leader, with an address that fits the client's protocol and TLS", async () => {
    const { a, b } = await openPair()
    const outside = await MemoryClient.connect(a.broker)
    const inside = await MemoryClient.connect(a.broker)
    inside.isInside = true
    a.replication.follow(b.replication)
    expect(await outside.queue.take(PacketType.DISCONNECT)).toMatchObject({ leader: 'b:9000' })
    expect(await inside.queue.take(PacketType.DISCONNECT)).toMatchObject({ leader: 'b.inside:9000' })
  })

  test('passes sessions, cursors, retained messages and the dedupe window to the next leader, and back', async () => {
    const { a, b } = await openPair()
    const producer = await MemoryClient.connect(a.broker, 'p')
    const consumer = await MemoryClient.connect(a.broker, 'c')
    await consumer.subscribe({ name: 's', filters: ['t'] })
    const first = await producer.publish(1, batchOf('t', ['m0', 'm1'], { producerId: 7, firstSequence: 0 }))
    expect(first.durability).toBe('replicated')
    await producer.publish(2, batchOf('r', ['kept'], { retain: true }))
    await consumer.queue.messages(2)
    const { baseOffset } = first
    consumer.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [baseOffset, baseOffset + 1] })
    await consumer.queue.take(PacketType.ACKED)
    await b.replication.copyFrom(a.replication)
    expect(a.replication.entries).not.toEqual([])
    expect(b.replication.entries).toEqual(a.replication.entries)

    a.replication.follow(b.replication)
    expect(await producer.queue.take(PacketType.DISCONNECT)).toMatchObject({ code: 'NOT_LEADER', leader: 'b:9000' })
    await lead(b, 2)
    const again = await MemoryClient.connect(b.broker, 'p')
    const resent = await again.publish(1, batchOf('t', ['m0', 'm1'], { producerId: 7, firstSequence: 0 }))
    expect(resent.baseOffset).toBe(baseOffset)
    const back = await MemoryClient.connect(b.broker, 'c')
    expect((await back.subscribe({ name: 's', filters: ['t'] })).resumed).toBe(true)
    expect(await back.values(1)).toEqual(['m1'])
    await again.publish(2, batchOf('t', ['m2'], { producerId: 7, firstSequence: 2 }))

    await a.replication.copyFrom(b.replication)
    expect(a.replication.entries).toEqual(b.replication.entries)
    b.replication.follow(a.replication)
    await lead(a, 3)
    const third = await MemoryClient.connect(a.broker, 'p')
    await third.publish(3, batchOf('t', ['m3'], { producerId: 7, firstSequence: 3 }))
    const reader = await MemoryClient.connect(a.broker)
    reader.send(subscribePacket({ filters: ['t'] }))
    expect(await reader.values(4)).toEqual(['m0', 'm1', 'm2', 'm3'])
  })

  test('acknowledges and delivers nothing uncommitted, and forgets it when it is truncated', async () => {
    const { a, b } = await openPair()
    const consumer = await tailing(a.broker)
    const producer = await MemoryClient.connect(a.broker)
    await b.replication.copyFrom(a.replication)
    a.replication.commitsAtOnce = false
    const cut = a.replication.log.logEndOffset
    producer.send(publishPacket(1, batchOf('t', ['lost'], { producerId: 7, firstSequence: 0 })))
    await expect.poll(() => a.replication.log.syncedOffset).toBeGreaterThan(cut)
    expect(await received(producer)).toEqual([])
    expect(await received(consumer)).toEqual([])

    a.replication.follow(b.replication)
    expect(await received(producer)).toEqual(['DISCONNECT'])
    expect(await received(consumer)).toEqual(['DISCONNECT'])
    await lead(b, 2)
    await a.replication.truncate(cut)
    const again = await MemoryClient.connect(b.broker)
    const { baseOffset } = await again.publish(1, batchOf('t', ['lost'], { producerId: 7, firstSequence: 0 }))
    await a.replication.copyFrom(b.replication)
    expect(a.replication.entries).toEqual(b.replication.entries)
    a.replication.commitsAtOnce = true
    b.replication.follow(a.replication)
    await lead(a, 3)
    const third = await MemoryClient.connect(a.broker)
    const resent = await third.publish(1, batchOf('t', ['lost'], { producerId: 7, firstSequence: 0 }))
    expect(resent.baseOffset).toBe(baseOffset)
  })

  test('accepts clients when its first record has committed, and not before', async () => {
    const { broker, replication } = await openMember('a')
    replication.commitsAtOnce = false
    replication.lead(1)
    await expect.poll(() => replication.log.syncedOffset).toBeGreaterThan(0)
    const early = new MemoryClient(broker)
    expect(await early.queue.take(PacketType.DISCONNECT)).toMatchObject({ code: 'NO_LEADER', leader: null })
    expect([broker.state, replication.entries]).toEqual(['recovering', []])
    replication.commit(replication.log.syncedOffset)
    await expect.poll(() => broker.state).toBe('serving')
    await MemoryClient.connect(broker)
  })

  test('that loses an election at the last moment follows with everything committed, and can lead later', async () => {
    const { a, b } = await openPair()
    const producer = await MemoryClient.connect(a.broker)
    await b.replication.copyFrom(a.replication)
    const committed = b.replication.entries
    a.replication.commitsAtOnce = false
    producer.send(publishPacket(1, batchOf('t', ['x'], { producerId: 7, firstSequence: 0 })))
    await expect.poll(() => a.replication.log.syncedOffset).toBe(b.replication.log.logEndOffset + 1)
    await b.replication.copyFrom(a.replication)
    b.replication.commitsAtOnce = false
    b.replication.lead(2)
    b.replication.follow(a.replication)
    await expect.poll(() => b.broker.state).toBe('following')
    expect(b.replication.entries).toEqual(committed)
    b.replication.commitsAtOnce = true
    await lead(b, 3)
    expect(b.broker.stats).toMatchObject({ producers: 1, epoch: 3, elections: 2 })
  })

  test('sends and accepts nothing while its lease is not valid, keeps its clients, and then continues', async () => {
    const { a } = await openPair()
    const consumer = await tailing(a.broker)
    const producer = await MemoryClient.connect(a.broker)
    const end = a.replication.log.logEndOffset
    a.replication.suspend(true)
    expect([a.broker.state, producer.isPaused]).toEqual(['suspended', true])
    producer.send(publishPacket(1, batchOf('t', ['x'])), publishPacket(0, batchOf('t', ['live'], { qos: 0 })))
    expect(await received(producer)).toEqual([])
    expect(await received(consumer)).toEqual([])
    expect(a.replication.log.logEndOffset).toBe(end)
    const late = new MemoryClient(a.broker)
    expect((await late.queue.take(PacketType.DISCONNECT)).code).toBe('NO_LEADER')
    expect(() => a.broker.localPublisher).toThrow(/cannot reach etcd/)
    a.replication.suspend(false)
    await producer.queue.take(PacketType.PUBACK)
    expect(await consumer.values(2)).toEqual(['x', 'live'])
    expect(producer.isPaused).toBe(false)
  })

  test('acknowledges and delivers nothing after its lease has run out, even before it was told so', async () => {
    const { a } = await openPair()
    const consumer = await tailing(a.broker)
    const producer = await MemoryClient.connect(a.broker)
    a.replication.isLeaseValid = false
    producer.send(publishPacket(1, batchOf('t', ['x'])), publishPacket(0, batchOf('t', ['live'], { qos: 0 })))
    expect(await received(producer)).toEqual([])
    expect(await received(consumer)).toEqual([])
    a.replication.isLeaseValid = true
    await producer.queue.take(PacketType.PUBACK)
    await consumer.queue.messages(2)
  })

  test('that is suspended at the start of its leadership serves when it continues, also over HTTP', async () => {
    const { a, b } = await openPair()
    await b.replication.copyFrom(a.replication)
    a.replication.follow(b.replication)
    const { logEndOffset } = b.replication.log
    b.replication.lead(2)
    b.replication.suspend(true)
    for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setTimeout(resolve, 1))
    expect([b.broker.state, b.replication.log.logEndOffset]).toEqual(['suspended', logEndOffset])
    b.replication.suspend(false)
    await expect.poll(() => b.broker.state).toBe('serving')
    expect((await b.broker.localPublisher.publish(batchOf('t', ['x']))).baseOffset).toBeGreaterThanOrEqual(logEndOffset)
  })

  test('that is suspended and then deposed drops waiting output', async () => {
    const { a, b } = await openPair()
    const producer = await MemoryClient.connect(a.broker)
    a.replication.suspend(true)
    producer.send(publishPacket(1, batchOf('t', ['x'])))
    const end = a.replication.log.logEndOffset
    a.replication.follow(b.replication)
    expect(await received(producer)).toEqual(['DISCONNECT'])
    expect(a.replication.log.logEndOffset).toBe(end)
  })

  test("has no state while its log is being filled, and has the leader's state after it has installed a snapshot", async () => {
    const { a } = await openPair()
    const producer = await MemoryClient.connect(a.broker, 'p')
    for (let i = 0; i < 5; i++)
      await producer.publish(i + 1, batchOf(`t/${i}`, ['x'], { retain: true, producerId: 7, firstSequence: i }))
    const source = await openMember('source', { snapshotIntervalBytes: 1 })
    await source.replication.copyFrom(a.replication)
    const finished = async () =>
      (await source.disk.mount().list('data/snapshots')).filter((one) => !one.endsWith('.tmp'))
    await expect.poll(finished).toHaveLength(1)
    const [name] = await finished()
    await producer.publish(6, batchOf('t/6', ['x'], { retain: true, producerId: 7, firstSequence: 5 }))

    const c = await openMember('c', { isFilling: true })
    c.replication.follow(a.replication)
    expect([c.broker.state, c.replication.appliedOffset, c.replication.entries]).toEqual(['recovering', 0, []])
    c.disk.put(`data/snapshots/${name}`, source.disk.bytesOf(`data/snapshots/${name}`))
    c.replication.handler.handleSnapshotInstalled(Number.parseInt(name!, 10) as Offset)
    await expect.poll(() => c.replication.appliedOffset).toBe(Number.parseInt(name!, 10))
    await c.replication.copyFrom(a.replication)
    expect(c.broker.state).toBe('following')
    expect(c.replication.entries).toEqual(a.replication.entries)
  })

  test('that stops acknowledges received messages, hands over at the end of its log, and ends replication before the log', async () => {
    const { a } = await openPair()
    const producer = await MemoryClient.connect(a.broker)
    const consumer = await MemoryClient.connect(a.broker, 'c')
    consumer.send(subscribePacket({ name: 's' }))
    await consumer.queue.take(PacketType.TAIL)
    producer.send(publishPacket(1, batchOf('t', ['x'])))
    await a.broker.shutdown()
    await producer.queue.take(PacketType.PUBACK)
    expect((await producer.queue.take(PacketType.DISCONNECT)).code).toBe('SHUTTING_DOWN')
    expect(a.replication.said).toEqual(['start', 'resign at the end', 'stop'])
    expect(a.broker.state).toBe('stopped')
  })

  test('that stops without a majority waits only once for a commit, and acknowledges nothing', async () => {
    const scheduler = new ManualScheduler()
    const disk = memoryDisk()
    const sizes = { segmentBytes: 65_536, keyBytesMax: 65_536 }
    const cleaner = createCleaner({ fs: disk.mount(), crc32, inflate, deflate, ...sizes })
    const { broker, replication } = await openMember('a', { scheduler, disk, cleaner, cleanIntervalMs: 100 })
    const stateAfter = (ms: number) => () => {
      scheduler.advance(ms)
      return broker.state
    }
    replication.lead(1)
    await expect.poll(stateAfter(0)).toBe('serving')
    const producer = await MemoryClient.connect(broker)
    replication.commitsAtOnce = false
    producer.send(publishPacket(1, batchOf('t', ['x'])))
    // A cleaning begins, and waits for a commit too.
    scheduler.advance(1_000)
    expect(await received(producer)).toEqual([])
    const startMs = scheduler.nowMs()
    const stopping = broker.shutdown()
    await expect.poll(stateAfter(100), { interval: 1 }).toBe('stopped')
    await stopping
    expect(Math.floor((scheduler.nowMs() - startMs) / HANDOVER_TIMEOUT_MS)).toBe(1)
    expect(await received(producer)).toEqual(['DISCONNECT'])
  })

  test('starts as a member with the state of its snapshot and high watermark, and applies later records', async () => {
    const { a, b } = await openPair()
    const producer = await MemoryClient.connect(a.broker)
    await producer.publish(1, batchOf('t', ['x'], { retain: true, producerId: 7, firstSequence: 0 }))
    await b.replication.copyFrom(a.replication)
    await b.broker.shutdown()
    const again = await openMember('b', { disk: b.disk })
    expect(again.broker.state).toBe('following')
    again.replication.follow(a.replication)
    await producer.publish(2, batchOf('t', ['y'], { retain: true, producerId: 7, firstSequence: 1 }))
    await again.replication.copyFrom(a.replication)
    expect(again.replication.entries).toEqual(a.replication.entries)
    expect((await MemoryClient.connect(a.broker)).isEnded).toBe(false)
    expect(() => again.broker.localPublisher).toThrow(expect.objectContaining({ code: 'NOT_LEADER' }))
    await expect(again.broker.command(({ policies }, nowMs) => policies.remove('x', nowMs))).rejects.toMatchObject({
      code: 'NOT_LEADER',
    })
  })
})
