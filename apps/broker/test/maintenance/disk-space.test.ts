import { GomqError, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { BrokerLog } from '../../src/broker-log.js'
import { DiskSpace } from '../../src/maintenance/disk-space.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { batchOf, publishPacket, subscribePacket } from '../harness/packets.js'

const MIB = 1024 * 1024

/** More bytes than the log preallocates in its file. */
const LARGE = 'x'.repeat(300_000)

/** A log that records the level and message of each line. */
function lines(): BrokerLog & { readonly all: string[] } {
  const all: string[] = []
  const note = (level: string) => (_fields: object, message: string) => void all.push(`${level}: ${message}`)
  return { all, debug: note('debug'), info: note('info'), warn: note('warn'), error: note('error') }
}

async function watched(freeBytes: number | Error) {
  const scheduler = new ManualScheduler()
  const brokerLog = lines()
  const reported: (string | undefined)[] = []
  const disk = { freeBytes, looks: 0, unsyncedBytes: 0 }
  const space = new DiskSpace({
    fs: {
      ...memoryDisk().mount(),
      freeBytes: async () => {
        disk.looks++
        if (disk.freeBytes instanceof Error) throw disk.freeBytes
        return disk.freeBytes
      },
    },
    directory: 'data',
    scheduler,
    brokerLog,
    reserveBytes: () => 80 * MIB,
    unsyncedBytes: () => disk.unsyncedBytes,
    logBytes: () => disk.looks * MIB,
    onDiskSpace: (diskFullError) => reported.push(diskFullError?.message),
  })
  await space.start()
  const second = async () => {
    scheduler.advance(1_000)
    for (let i = 0; i < 5; i++) await Promise.resolve()
  }
  return { space, disk, reported, brokerLog, second, settle: second }
}

test('after a minute the counts say how long the space above the reserve lasts', async () => {
  const { space, second } = await watched(1_080 * MIB)
  for (let i = 0; i < 60; i++) await second()
  expect(space.stats).not.toHaveProperty('diskLastsSec')
  await second()
  expect(space.stats['diskLastsSec']).toBe(1_000)
})

test('jobs may use a quarter of the reserve, and overdraw little beside a full follower or on a stalled log', async () => {
  const { space, disk, second } = await watched(78 * MIB)
  const credit = () => [space.credit.allowanceBytes / MIB, space.credit.overdraftBytes / MIB]
  expect([...credit(), space.credit.missingBytes]).toEqual([18, 39, 12 * MIB])
  disk.freeBytes = 10 * MIB
  await second()
  expect(credit()).toEqual([0, 5])
  disk.freeBytes = 500 * MIB
  await second()
  space.handleFullFollower('b')
  expect(credit()).toEqual([0, 4])
  space.handleFull(new GomqError('DISK_FULL', 'no space'))
  expect(credit()).toEqual([0, 0])
})

test('R28: a disk on which a write has failed counts as full until it is above its reserve again', async () => {
  const { space, disk, second } = await watched(200 * MIB)
  const levelAt = async (freeMib: number) => {
    disk.freeBytes = freeMib * MIB
    await second()
    await second()
    return space.space
  }
  expect([await levelAt(90), await levelAt(89), await levelAt(79)]).toEqual(['ample', 'tight', 'low'])
  space.handleFull(new GomqError('DISK_FULL', 'no space'))
  space.handleFull(undefined)
  expect([await levelAt(89), await levelAt(90)]).toEqual(['none', 'ample'])
})

test('R28: a disk counts as full as soon as half of its reserve is written, and says which log would fit', async () => {
  const { space, disk } = await watched(41 * MIB)
  expect([space.space, space.logBytesMax]).toEqual(['low', undefined])
  Object.assign(disk, { freeBytes: 39 * MIB, looks: 99 })
  space.handleAppended(2 * MIB)
  await Promise.resolve()
  expect([space.space, space.logBytes, space.logBytesMax]).toEqual(['none', 100 * MIB, (100 + 39 - 90) * MIB])
})

test('R28: free space beyond a quota does not count as space for a log', async () => {
  const { space } = await watched(1_000 * MIB)
  space.handleFull(new GomqError('DISK_FULL', 'over the quota'))
  expect(space.logBytesMax).toBe(0)
})

test('R28: publishes are refused while commits need a full follower', async () => {
  const { space, reported } = await watched(200 * MIB)
  space.handleFullFollower('b2')
  expect([space.space, space.spareBytes]).toEqual(['ample', 0])
  space.handleFullFollower('b2')
  space.handleFullFollower(undefined)
  expect(reported).toEqual([expect.stringContaining('the disk of broker b2 is full'), undefined])
})

describe('the free space of the disk', () => {
  test('is checked each second, and below the reserve publishes are refused until an eighth more is free', async () => {
    const { space, disk, reported, brokerLog, second } = await watched(200 * MIB)
    expect([reported, space.diskFullError]).toEqual([[], undefined])
    disk.freeBytes = 79 * MIB
    await second()
    expect(reported).toEqual([
      'the disk of the broker is nearly full: it has 79 MiB free, and publishes are accepted again from 90 MiB on; free 11 MiB there, or lower --disk-reserve-bytes',
    ])
    disk.freeBytes = 85 * MIB
    await second()
    expect(reported.at(-1)).toContain('has 85 MiB free')
    disk.freeBytes = 90 * MIB
    await second()
    expect(reported.at(-1)).toBeUndefined()
    expect(brokerLog.all).toEqual([
      'error: the disk is nearly full: publishes are refused until there is room',
      'info: the disk has room again: publishes are taken',
    ])
    expect(space.stats).toEqual({ diskFreeBytes: 90 * MIB, diskReserveBytes: 80 * MIB, isDiskLow: 0, isDiskFull: 0 })
  })

  test('is checked at once when the bytes written since the last check may have used it up, and not before', async () => {
    const { space, disk } = await watched(100 * MIB)
    for (let i = 0; i < 20; i++) space.handleAppended(MIB)
    expect(disk.looks).toBe(1)
    disk.freeBytes = 79 * MIB
    space.handleAppended(MIB)
    space.handleAppended(MIB)
    await Promise.resolve()
    expect(disk.looks).toBe(2)
    await Promise.resolve()
    expect(space.diskFullError).toBeInstanceOf(GomqError)
  })

  test('does not include the bytes that wait to be written', async () => {
    const { space, disk, second } = await watched(100 * MIB)
    disk.unsyncedBytes = 21 * MIB
    await second()
    expect(space.diskFullError?.message).toContain('has 79 MiB free')
  })

  test('leaves half of the reserve to delayed messages, unless the log waits for space', async () => {
    const { space, disk, second } = await watched(70 * MIB)
    expect(space.spareBytes).toBe(30 * MIB)
    space.handleFull(new GomqError('DISK_FULL', 'quota'))
    expect(space.spareBytes).toBe(0)
    disk.freeBytes = 39 * MIB
    space.handleFull(undefined)
    await second()
    await second()
    expect(space.spareBytes).toBe(0)
  })

  test('sets no limit if it cannot be read, which is logged once', async () => {
    const { space, brokerLog, second } = await watched(new Error('not here'))
    await second()
    space.handleAppended(1000 * MIB)
    await second()
    expect(space.diskFullError).toBeUndefined()
    expect(brokerLog.all).toEqual(['warn: the free space of the disk is not known; no reserve is kept'])
    expect(space.stats).not.toHaveProperty('diskFreeBytes')
  })

  test('if none is left is logged at the beginning and at the end, and clients do not learn the name of the directory', async () => {
    const { space, reported, brokerLog, second } = await watched(200 * MIB)
    space.handleFull(new GomqError('DISK_FULL', 'the disk of /srv/data is full'))
    await second()
    expect([space.isFull, space.stats['isDiskFull']]).toEqual([true, 1])
    expect(reported.at(-1)).toBe('the disk of the broker is full; free some space there, and publish again')
    space.handleFull(undefined)
    await second()
    expect([space.isFull, reported.at(-1)]).toEqual([false, undefined])
    expect(brokerLog.all).toEqual([
      'error: the disk is full: nothing is stored until it has room',
      'info: the disk has room again: what waited is stored',
    ])
  })

  test('is no longer checked after the end', async () => {
    const { space, disk, second } = await watched(200 * MIB)
    space.stop()
    await second()
    await second()
    expect(disk.looks).toBe(1)
  })
})

describe('a broker on a disk that fills', () => {
  const options = { segmentBytes: 64 * 1024, snapshotIntervalBytes: 256 * MIB }
  const filled = async (freeBytes: number) => {
    const disk = memoryDisk()
    const broker = await openBroker({ disk, ...options })
    const client = await MemoryClient.connect(broker, 'c')
    client.send(subscribePacket({ filters: ['a'], name: 'mine' }))
    const { baseOffset } = await client.publish(11, batchOf('a', ['stored']))
    await client.queue.messages(1)
    disk.faults.bytesMax = Number.MAX_SAFE_INTEGER
    disk.faults.bytesMax -= disk.freeBytes() - freeBytes
    /** Acknowledges the message that was delivered. */
    const ack = (requestId: number) =>
      client.send({ type: PacketType.ACK, requestId, subscriptionId: 1, ranges: [baseOffset, baseOffset + 1] })
    return { disk, broker, client, ack }
  }
  const until = async (condition: () => boolean) => {
    while (!condition()) await new Promise((resolve) => setTimeout(resolve, 20))
  }

  test('keeps space for two segments: it refuses publishes, stores acknowledgements, and continues by itself', async () => {
    const { disk, broker, client, ack } = await filled(100 * 1024)
    await until(() => broker.disk.diskFullError !== undefined)
    expect(broker.disk.isFull).toBe(false)
    client.send(publishPacket(12, batchOf('a', ['refused'])))
    expect(await client.queue.take(PacketType.ERROR)).toMatchObject({ requestId: 12, code: 'DISK_FULL' })
    ack(13)
    expect((await client.queue.take(PacketType.ACKED)).requestId).toBe(13)
    expect(broker.stats).toMatchObject({ isDiskLow: 1, isDiskFull: 0, refusedForDisk: 1 })
    disk.faults.bytesMax = undefined
    await until(() => broker.disk.diskFullError === undefined)
    expect((await client.publish(14, batchOf('a', ['again']))).requestId).toBe(14)
    await broker.shutdown()
  })

  test('waits if the reserve is used up, too: it acknowledges nothing, and everything when there is space', async () => {
    const { disk, broker, client, ack } = await filled(0)
    client.send(publishPacket(12, batchOf('a', [LARGE])))
    await until(() => broker.disk.isFull)
    ack(13)
    await new Promise((resolve) => setTimeout(resolve, 300))
    expect(client.queue.packets.filter(({ type }) => type === PacketType.PUBACK || type === PacketType.ACKED)).toEqual(
      [],
    )
    expect(broker.state).toBe('serving')
    disk.faults.bytesMax = undefined
    expect((await client.queue.take(PacketType.PUBACK)).requestId).toBe(12)
    expect((await client.queue.take(PacketType.ACKED)).requestId).toBe(13)
    await broker.shutdown()
  })

  test('that is stopped meanwhile ends in bounded time with DISK_FULL, and the next start has everything acknowledged', async () => {
    const disk = memoryDisk()
    const failures: Error[] = []
    const broker = await openBroker({ disk, ...options, onFailure: (error) => failures.push(error) })
    const client = await MemoryClient.connect(broker)
    await client.publish(11, batchOf('a', ['stored']))
    disk.faults.bytesMax = 1
    client.send(publishPacket(12, batchOf('a', [LARGE])))
    await until(() => broker.disk.isFull)
    await expect(broker.shutdown()).rejects.toMatchObject({ code: 'DISK_FULL' })
    expect(failures).toMatchObject([{ code: 'DISK_FULL' }])
    disk.crash()
    disk.faults.bytesMax = undefined
    const next = await openBroker({ disk, ...options })
    const reader = await MemoryClient.connect(next)
    reader.send(subscribePacket({ filters: ['a'] }))
    expect(await reader.values(1)).toEqual(['stored'])
    await next.shutdown()
  })
})

describe('between two checks', () => {
  test('each append takes from the space for results, which ends at five eighths of the reserve', async () => {
    const { space, disk, second } = await watched(100 * MIB)
    expect(space.resultSpaceBytes).toBe(50 * MIB)
    space.handleAppended(30 * MIB)
    // This one comes while the check that the first has begun is under way.
    space.handleAppended(15 * MIB)
    expect(space.resultSpaceBytes).toBe(5 * MIB)
    disk.freeBytes = 55 * MIB
    await second()
    await second()
    expect(space.resultSpaceBytes).toBe(5 * MIB)
    space.handleFullFollower('b2')
    expect(space.resultSpaceBytes).toBe(0)
  })

  test('QoS 0 messages are pressed in two steps before publishes are refused', async () => {
    const { space } = await watched(160 * MIB)
    const after = (bytes: number) => {
      space.handleAppended(bytes)
      return space.transientPressure
    }
    expect([0, 1, 60 * MIB - 1, 1].map(after)).toEqual(['none', 'tight', 'tight', 'short'])
    expect(space.diskFullError).toBeUndefined()
  })
})

test("results take no more than the followers' space, less what their reports may lack", async () => {
  const { space, disk } = await watched(1_000 * MIB)
  const leftAfterTick = (reportedMib: number) => {
    space.handleFollowersSpace(reportedMib * MIB)
    return space.resultSpaceBytes / MIB
  }
  expect(leftAfterTick(30)).toBe(30)
  space.handleAppended((disk.unsyncedBytes = 10 * MIB))
  expect([space.resultSpaceBytes / MIB, leftAfterTick(30)]).toEqual([20, 20])
  disk.unsyncedBytes = 0
  expect([20, 20, 20, Number.POSITIVE_INFINITY].map(leftAfterTick)).toEqual([10, 10, 20, 940])
})
