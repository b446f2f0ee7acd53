import { type Broker, type Scheduler, silentLog } from '@gomq/broker'
import { createCleaner, type FileSystem } from '@gomq/storage'
import { Archiver } from '@gomq/storage/archive'
import { FaultyStore } from './archive/faulty-store.js'
import { plantedCleaner } from './plant.js'
import { nextRun } from './schedules/calendar.js'
import type { World } from './world.js'

type BrokerOptions = Parameters<typeof Broker.open>[0]

const ARCHIVE_LIMITS = { objectBytes: 8 * 1024, joinedBytes: 32 * 1024, upkeepMs: 700, checkMs: 300, baseMs: 2_000 }

/** Options of every simulated broker. Segments and snapshots are small, so that a run has many of them. */
export function brokerParts(
  world: World,
  who: string,
  fs: FileSystem,
  scheduler: Scheduler,
): Omit<BrokerOptions, 'brokerId' | 'onFailure'> {
  const { bucket } = world
  return {
    fs,
    directory: 'data',
    crc32: world.crc32,
    scheduler,
    nextRun: (_cron, _timeZone, afterMs) => nextRun(world.plant, afterMs),
    random: world.random,
    log: { ...silentLog, info: (fields, message) => note(world, who, fields, message) },
    brokerVersion: '0.0.0',
    messageBytesMax: 64 * 1024,
    retainedTopicsMax: 100_000,
    segmentBytes: 16 * 1024,
    tailCacheBytes: 4 * 1024,
    snapshotIntervalBytes: 8 * 1024,
    cleaner: plantedCleaner(world.plant, createCleaner({ fs, crc32: world.crc32, segmentBytes: 16 * 1024 })),
    cleanIntervalMs: 300,
    archive:
      bucket &&
      ((parts) => {
        const store = new FaultyStore(world, bucket, scheduler)
        return new Archiver({ ...parts, store, keepMs: bucket.keepMs, intervalMs: 100, limits: ARCHIVE_LIMITS })
      }),
    unsyncedBytesMax: 4 * 1024,
    ...(world.hasTenants && {
      groupLimits: { groupMessagesPerTurn: 20, groupQueueRangesMax: 2, groupCrowdedRanges: 1 },
    }),
    ...world.brokerOptions,
  }
}

/** Adds the broker's log lines about cleaning to the trace. */
function note(world: World, who: string, fields: object, message: string): void {
  if (message === 'all removed messages are out of the files') world.history.scrubs++
  if (message !== 'the log was cleaned') return
  world.history.cleanings++
  world.trace.add(who, `${message} ${JSON.stringify(fields)}`)
}
