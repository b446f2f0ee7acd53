import { type Offset, PacketType, partingOffset } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import type { SimDisk } from '@gomq/storage/testing'
import { expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { openMember } from '../harness/memory-replication.js'
import { batchOf } from '../harness/packets.js'

/** Opens the broker on the disk and makes it the leader of an epoch. */
async function lead(disk: SimDisk | undefined, epoch: number, isRecovered = false) {
  const member = await openMember('a', disk && { disk })
  if (isRecovered) await member.replication.skipOffsets(epoch - 1)
  member.replication.lead(epoch)
  await expect.poll(() => member.broker.state).toBe('serving')
  return member
}

/** The disk of a member that was killed. It has a durable subscription that has received the message `kept`. */
async function leftBehind() {
  const { broker, replication, disk } = await lead(undefined, 1)
  const client = await MemoryClient.connect(broker, 'c')
  await client.subscribe({ name: 's', filters: ['t'] })
  const { baseOffset } = await client.publish(1, batchOf('t', ['kept'], { producerId: 7, firstSequence: 0 }))
  await client.queue.messages(1)
  client.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [baseOffset, baseOffset + 1] })
  await client.queue.take(PacketType.ACKED)
  const end = replication.log.logEndOffset
  await broker.crash()
  return { disk, end }
}

test('a copy that an operator names continues above the offsets of the others with its whole state, and can be started again', async () => {
  const { disk, end } = await leftBehind()
  let { broker, replication } = await lead(disk, 3, true)
  const [skipped] = replication.log.skippedOffsets
  expect(skipped!.from).toBe(end)
  for (const epoch of [4, 5]) {
    const client = await MemoryClient.connect(broker, 'c')
    expect((await client.subscribe({ name: 's', filters: ['t'] })).resumed).toBe(true)
    const value = `new ${epoch}`
    expect(
      (await client.publish(1, batchOf('t', [value], { producerId: 7, firstSequence: epoch - 3 }))).baseOffset,
    ).toBeGreaterThan(skipped!.to)
    expect((await client.queue.messages(1)).map((message) => message.value)).toEqual([value])
    const ranges = [0, replication.log.logEndOffset]
    client.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges })
    await client.queue.take(PacketType.ACKED)
    await broker.crash()
    ;({ broker, replication } = await lead(disk, epoch))
  }
  expect(replication.log.skippedOffsets).toEqual([skipped])
  await broker.crash()
})

test('a crash at any moment leaves a log that can be opened, and continues at the new offset or the old one', async () => {
  const outcomes = new Set<string>()
  for (let operations = 1; ; operations += 2) {
    const { disk, end } = await leftBehind()
    const { broker, replication } = await openMember('a', { disk, onFailure: () => undefined })
    let left = operations
    disk.onOperation = () => {
      if (--left === 0) disk.crash()
    }
    const isDone = await replication.skipOffsets(2).then(
      () => true,
      () => false,
    )
    disk.onOperation = () => {}
    await broker.crash().catch(() => undefined)
    if (!isDone) disk.crash()
    const again = await lead(disk, 4)
    const at = again.replication.log.skippedOffsets[0]?.from as Offset | undefined
    if (at !== undefined) expect(at).toBe(end)
    outcomes.add(at === undefined ? 'as it was' : 'further up')
    await again.broker.crash()
    if (isDone) break
  }
  expect([...outcomes].sort()).toEqual(['as it was', 'further up'])
})

/** The log runs that CONNACK reports to a client. */
async function runsOf(broker: Broker) {
  const client = new MemoryClient(broker)
  client.send(nativeConnectPacket({ clientId: 'c' }))
  return (await client.queue.take(PacketType.CONNACK)).logRuns!
}

test('connected clients recognize the log of a single broker when it becomes that of a cluster', async () => {
  const disk = memoryDisk()
  const alone = await openBroker({ disk })
  const seen = await runsOf(alone)
  await alone.crash()
  const { broker } = await lead(disk, 3, true)
  expect(partingOffset(seen, await runsOf(broker))).toBe(Number.POSITIVE_INFINITY)
  await broker.crash()
  const { broker: formed } = await lead(undefined, 1)
  expect(partingOffset(seen, await runsOf(formed)), 'another log').toBe(0)
  await formed.crash()
})
