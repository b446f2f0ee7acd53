import { setImmediate as nextTurn } from 'node:timers/promises'
import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { memoryPlan } from '../../../src/memory-plan.js'
import { ManualScheduler } from '../../harness/manual-scheduler.js'
import { openBroker } from '../../harness/memory-broker.js'
import { MemoryClient } from '../../harness/memory-client.js'
import { batchOf, subscribePacket } from '../../harness/packets.js'

const MEMORY_BYTES = 192 * 1024 * 1024
const { outputBytesMax } = memoryPlan(MEMORY_BYTES)
const LARGE_BYTES = 600_000

/** A small broker, and 30 clients that have stopped reading a large message. Each has its own, unless it is shared. */
async function crowdedBroker(isShared = false) {
  const scheduler = new ManualScheduler()
  const broker = await openBroker({ scheduler, memoryBytes: MEMORY_BYTES })
  const publisher = await MemoryClient.connect(broker)
  const publishLarge = (topic: string) => publisher.publish(1, batchOf(topic, ['x'.repeat(LARGE_BYTES)]))
  await publishLarge('large')
  await publisher.publish(2, batchOf('small', ['x']))
  const subscribe = async (topic: string, isStuck = false) => {
    const client = await MemoryClient.connect(broker)
    client.isStuck = isStuck
    client.send(subscribePacket({ filters: [topic] }))
    await nextTurn()
    return client
  }
  const stuck: MemoryClient[] = []
  for (let i = 0; i < 30; i++) {
    if (!isShared) await publishLarge(`large/${i}`)
    stuck.push(await subscribe(isShared ? 'large' : `large/${i}`, true))
  }
  const pass = (seconds: number) => {
    for (let second = 0; second < seconds; second++) scheduler.advance(1_000)
  }
  return { pass, publisher, subscribe, stuck }
}

const sumOf = (clients: MemoryClient[]) => clients.reduce((bytes, { pendingBytes }) => bytes + pendingBytes, 0)

test('the output of all clients stays within its limit, and each gets its messages when the others have read', async () => {
  const { stuck } = await crowdedBroker()
  expect(sumOf(stuck)).toBeGreaterThan(outputBytesMax)
  expect(sumOf(stuck)).toBeLessThan(outputBytesMax + 2 * LARGE_BYTES)
  for (const client of stuck) client.drain()
  for (const client of stuck) expect((await client.queue.messages(1))[0]!.value).toHaveLength(LARGE_BYTES)
})

test('a message that many subscribers have not read counts once, so none of them waits or is closed', async () => {
  const { pass, subscribe, stuck } = await crowdedBroker(true)
  expect(sumOf(stuck)).toBeGreaterThan(30 * LARGE_BYTES)
  expect(await (await subscribe('large')).queue.messages(1)).toHaveLength(1)
  pass(12)
  expect(stuck.filter(({ isEnded, isPaused }) => isEnded || isPaused)).toEqual([])
})

test('while the output is crowded, small messages are read at once, and large ones when stalled clients were closed', async () => {
  const { pass, subscribe, stuck } = await crowdedBroker()
  expect(await (await subscribe('small')).queue.messages(1)).toMatchObject([{ value: 'x' }])
  const holders = stuck.filter(({ pendingBytes }) => pendingBytes > LARGE_BYTES)
  for (const client of stuck) if (!holders.includes(client)) client.drain()
  const late = await subscribe('large')
  pass(10)
  expect(stuck.filter(({ isEnded }) => isEnded)).toEqual([])
  pass(1)
  expect(stuck.filter(({ isEnded }) => isEnded)).toEqual([holders[0]])
  expect((await late.queue.messages(1))[0]!.value).toHaveLength(LARGE_BYTES)
  pass(12)
  expect(holders.slice(1).filter(({ isEnded, isPaused }) => isEnded || isPaused)).toEqual([])
})

test('while the output is crowded, a client that has fallen behind gets no new messages', async () => {
  const { publisher, subscribe } = await crowdedBroker()
  const behind = await subscribe('live')
  await behind.queue.take(PacketType.SUBACK)
  behind.isStuck = true
  for (let i = 0; i < 20; i++) await publisher.publish(3 + i, batchOf('live', ['x'.repeat(10_000)]))
  expect(behind.pendingBytes).toBeLessThan(50_000)
  behind.drain()
  expect(await behind.queue.messages(20)).toHaveLength(20)
})

test('subscribers with less credit than a new message needs share one copy of it', async () => {
  const broker = await openBroker({ scheduler: new ManualScheduler(), memoryBytes: MEMORY_BYTES })
  const subscribe = async () => {
    const client = await MemoryClient.connect(broker)
    client.send(subscribePacket({ filters: ['large'], creditBytes: 1_000 }))
    await client.queue.take(PacketType.SUBACK)
    return client
  }
  for (let i = 0; i < 15; i++) (await subscribe()).isStuck = true
  await (await MemoryClient.connect(broker)).publish(1, batchOf('large', ['x'.repeat(LARGE_BYTES)]))
  // With a copy for each, the output would be crowded, and this read would wait.
  expect(await (await subscribe()).queue.messages(1)).toHaveLength(1)
})
