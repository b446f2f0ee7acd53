import { CommittedState, lateErasureBatches, redactedBatch } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import type { SeededRandom } from '@gomq/protocol/testing'
import { dumpLog, type MemoryStore, readNewestSnapshot } from '@gomq/storage'
import { restoreArchive } from '@gomq/storage/archive'
import { SimDisk } from '@gomq/storage/testing'
import { SEGMENT_BYTES } from './virtual-broker.js'

interface Restore {
  readonly store: MemoryStore
  readonly logId: string
  readonly to: { readonly offset?: number; readonly timeMs?: number }
  readonly nowMs: number
  readonly random: SeededRandom
}

/** Does what `gomqctl log restore` does, to a new disk in memory. */
export async function restoredDisk({ store, logId, to, nowMs, random }: Restore): Promise<SimDisk> {
  const disk = new SimDisk(random)
  const files = { fs: disk.mount(), directory: 'data', crc32 }
  await restoreArchive({
    ...{ ...files, to, inflate, nowMs, random, segmentBytes: SEGMENT_BYTES },
    log: { store, logId, crc32 },
    redact: redactedBatch,
    async recordErasures(ranges) {
      const [state, snapshot] = [new CommittedState(), await readNewestSnapshot(files)]
      for (const entry of snapshot?.entries ?? []) state.restore(entry)
      for await (const piece of dumpLog({ ...files, from: snapshot?.beginOffset ?? (0 as Offset), isLive: true }))
        if (piece.kind === 'batch') state.apply(piece.batch)
      return lateErasureBatches(state, ranges, nowMs, crc32)
    },
  })
  return disk
}
