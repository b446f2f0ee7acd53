import type { Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import type { Log } from '../../src/log.js'
import type { LogOptions } from '../../src/log-options.js'
import { openLog } from '../../src/open-log.js'
import type { SnapshotLocation } from '../../src/snapshot.js'
import { SimDisk } from '../../src/testing/sim-disk.js'

/** Path of the first segment, which stays the active one in a {@link LARGE} log. */
export const ACTIVE = 'data/log/00000000000000000000.log'

/** Options of a log that never fills its first segment. */
export const LARGE = { segmentBytes: 1_000_000 } as const

/** Options of a log with tiny segments, which is always read from disk. */
export const COLD = { segmentBytes: 1000, tailCacheBytes: 0 } as const

/** A log on a simulated disk, with the offsets that it has reported. */
export interface SimLog {
  readonly log: Log
  /** Everything below this offset was reported as synced. */
  readonly synced: () => number
  readonly failure: () => Error | undefined
  /** Call this after a truncation, which discards the batches above `to` on purpose. */
  readonly handleTruncated: (to: number) => void
}

/** Opens the log in `data` with small segments, without writing zeros ahead. */
export async function openSimLog(disk: SimDisk, options: Partial<LogOptions> = {}): Promise<SimLog> {
  let synced = 0
  let failure: Error | undefined
  const log = await openLog({
    ...locationOf(disk),
    random: { next: () => 0.5 },
    segmentBytes: 4000,
    tailCacheBytes: 2000,
    indexCacheBytes: 1000,
    zeroAheadBytes: 0,
    onSynced: (offset: Offset) => {
      synced = offset
    },
    onFailure: (error) => {
      failure = error
    },
    ...options,
  })
  const handleTruncated = (to: number) => {
    synced = Math.min(synced, to)
  }
  return { log, synced: () => synced, failure: () => failure, handleTruncated }
}

/** Lets pending promises run, so that work on a simulated disk can finish. */
export async function settle(): Promise<void> {
  for (let i = 0; i < 200; i++) await Promise.resolve()
}

/** An empty disk. The seed decides what a crash loses. */
export function simDisk(seed = 1): SimDisk {
  return new SimDisk(new SeededRandom(seed))
}

/** The data directory of a disk, as functions of the storage take it. */
export function locationOf(disk: SimDisk): SnapshotLocation {
  return { fs: disk.mount(), directory: 'data', crc32 }
}
