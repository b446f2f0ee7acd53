import { baseOffsetOf, markUnitContinues, type Offset, sealHeader } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { batchesKey } from '../../src/archive/archive-keys.js'
import type { ArchivedLog } from '../../src/archive/archive-record.js'
import { encodeBatches } from '../../src/archive/batches-object.js'
import { MemoryStore } from '../../src/archive/memory-store.js'
import { stampedBatch } from './stamped-batch.js'

/** The numbers in `[from, to)`. */
export const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i)

/**
 * The batch at an offset of the log in {@link TestArchive}. It has one message, and the time 1000 + offset. Even
 * offsets are in the topic `a`, odd ones in `b`. The offsets 24 to 26 are an atomic unit.
 */
export function batchAt(offset: number): Uint8Array {
  const batch = stampedBatch({ baseOffset: offset, topic: offset % 2 === 0 ? 'a' : 'b', valueBytes: 1000 })
  if (offset === 24 || offset === 25) markUnitContinues(batch, crc32)
  sealHeader(batch, 0 as Offset, crc32)
  return batch
}

/** A log in an archive in memory. */
export class TestArchive implements ArchivedLog {
  readonly store: MemoryStore = new MemoryStore()
  readonly logId = 'log'
  readonly crc32: typeof crc32 = crc32

  /** Begins with an object for every ten offsets up to `end`. */
  constructor(end: number) {
    for (let from = 0; from < end; from += 10) this.add(from, from + 10)
  }

  keyOf(from: number, to: number, isThinned = false): string {
    const times = { firstTimeMs: 1000 + from, lastTimeMs: 999 + to }
    return batchesKey(this.logId, { from: from as Offset, to: to as Offset, ...times, isThinned })
  }

  /** @param without  offsets whose batches are left out */
  add(from: number, to: number, without: number[] = [], key: string = this.keyOf(from, to)): void {
    const batches = range(from, to).map(batchAt)
    const kept = batches.filter((batch) => !without.includes(baseOffsetOf(batch)))
    this.store.objects.set(key, encodeBatches(key, kept, crc32))
  }

  remove(from: number, to: number): void {
    this.store.objects.delete(this.keyOf(from, to))
  }

  damage(key: string): void {
    this.store.objects.get(key)![200]! ^= 1
  }
}
