import { baseOffsetOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { dumpLog } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { type StoredRecord, storedRecordsOf, type UnreadableRecord } from './stored-records.js'

/** Most bytes of batches that are read ahead. */
const KEPT_BYTES_MAX = 256 * 2 ** 20

/**
 * Reads the checkpoints and steps of jobs, and the newest values of updated ones, for an export. They lie further on in
 * the log than their jobs.
 */
export class SavedValues {
  readonly #directory: string
  readonly #sources: ReadonlySet<number>
  /** By the offset of a value. One pass reads them, because a search of the newest segment begins at its start. */
  #batches: Map<number, Uint8Array> | undefined

  /** @param sources  the offsets of all such values */
  constructor(directory: string, sources: ReadonlySet<number>) {
    this.#directory = directory
    this.#sources = sources
  }

  async recordAt(offset: Offset): Promise<StoredRecord | UnreadableRecord> {
    this.#batches ??= await this.#read(this.#sources)
    const batch = this.#batches.get(offset) ?? (await this.#read(new Set([offset]))).get(offset)
    for (const record of batch === undefined ? [] : storedRecordsOf(batch)) if (record.offset === offset) return record
    return { offset, reason: 'it has the new value, the checkpoint or a step of a job, and is not in the log' }
  }

  async #read(offsets: ReadonlySet<number>): Promise<Map<number, Uint8Array>> {
    const sorted = Float64Array.from(offsets).sort()
    const [from, to] = [sorted[0] as Offset, (sorted.at(-1)! + 1) as Offset]
    const batches = new Map<number, Uint8Array>()
    let [next, bytes] = [0, 0]
    // This takes no lock, because the export has it already.
    for await (const piece of dumpLog({
      fs: nodeFileSystem(),
      directory: this.#directory,
      crc32,
      isLive: true,
      from,
      to,
    })) {
      if (piece.kind === 'damage') continue
      let copy: Uint8Array | undefined
      for (; sorted[next]! < nextOffsetOf(piece.batch); next++)
        if (sorted[next]! >= baseOffsetOf(piece.batch))
          batches.set(sorted[next]!, (copy ??= new Uint8Array(piece.batch)))
      bytes += copy?.byteLength ?? 0
      if (bytes > KEPT_BYTES_MAX) break
    }
    return batches
  }
}
