import { baseOffsetOf, type Crc32, continuesUnit, type Epoch, epochOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import { withFile } from '../file-access.js'
import type { FileHandle, FileSystem } from '../file-system.js'
import { intactBatchAt } from '../segment/batch-at.js'
import { FileWindow } from '../segment/file-window.js'
import { corruptAt } from '../segment/segment.js'
import { wasSyncedBehind } from '../segment/segment-scan.js'
import { createFile, type FileSum } from './file-copy.js'
import type { SegmentExtent } from './segment-extents.js'

/** A segment in a backup. */
export interface CopiedSegment {
  /** Path relative to the backup's directory. */
  readonly name: string
  readonly baseOffset: Offset
  readonly endOffset: Offset
  /** Greatest epoch of its batches; 0 if there are none. */
  readonly epoch: Epoch
  readonly sum: FileSum
}

/**
 * Copies a segment and verifies each batch. From the active segment it copies the complete atomic units within the
 * file's current size.
 *
 * @param syncedOffset  synced offset of the checkpoint before the backup; the copy must reach at least this offset
 * @throws GomqError CORRUPT_LOG  a batch is damaged
 */
export function copySegment(
  options: { readonly fs: FileSystem; readonly target: string; readonly crc32: Crc32 },
  extent: SegmentExtent,
  syncedOffset: Offset,
  onBytes: (bytes: number) => void,
): Promise<CopiedSegment> {
  const { fs, target, crc32 } = options
  const { path, name } = extent.file
  let endOffset = extent.baseOffset
  let epoch = 0 as Epoch
  return withFile(fs, path, 'read', async (file) => {
    const source = new GrowingSegment(file, await file.sizeBytes(), extent, syncedOffset, crc32)
    const sum = await createFile(fs, `${target}/${name}`, crc32, async (writer) => {
      if (extent.headBytes > 0) await writer.add((await source.head()).slice())
      for (let unit = await source.nextUnit(); unit !== undefined; unit = await source.nextUnit())
        for (const batch of unit) {
          await writer.add(batch)
          endOffset = nextOffsetOf(batch)
          epoch = Math.max(epoch, epochOf(batch)) as Epoch
          onBytes(batch.byteLength)
        }
    })
    return { name, baseOffset: extent.baseOffset, endOffset: extent.endOffset ?? endOffset, epoch, sum }
  })
}

/** Reads the batches of a segment to which a broker may be appending. */
class GrowingSegment {
  readonly #window: FileWindow
  readonly #place: SegmentExtent
  readonly #syncedOffset: Offset
  readonly #crc32: Crc32
  #at: number
  #count = 0
  #endOffset: Offset

  constructor(file: FileHandle, fileBytes: number, extent: SegmentExtent, syncedOffset: Offset, crc32: Crc32) {
    this.#window = new FileWindow(file, fileBytes)
    this.#place = extent
    this.#syncedOffset = syncedOffset
    this.#crc32 = crc32
    this.#at = extent.headBytes
    this.#endOffset = extent.baseOffset
  }

  /** The bytes before the first batch. */
  async head(): Promise<Uint8Array> {
    return (await this.#window.view(0, this.#place.headBytes)).subarray(0, this.#place.headBytes)
  }

  /**
   * Reads the next atomic unit. Returns undefined at the end, or if the last unit is not complete.
   * @throws GomqError CORRUPT_LOG
   */
  async nextUnit(): Promise<Uint8Array[] | undefined> {
    const unit: Uint8Array[] = []
    for (;;) {
      const batch = await this.#next()
      if (batch === undefined) return undefined
      unit.push(batch)
      // A sealed segment always ends with a complete unit. In a cleaned segment, the following batches of the unit may
      // have been removed.
      if (this.#place.endOffset !== undefined || !continuesUnit(batch)) return unit
    }
  }

  async #next(): Promise<Uint8Array | undefined> {
    const { endOffset, file, head } = this.#place
    if (this.#at >= this.#window.fileBytes) {
      const isShort =
        head === undefined ? this.#endOffset !== endOffset : this.#count !== head.batches || this.#at !== head.bytes
      if (endOffset !== undefined && isShort) throw corruptAt(file.path, this.#at, this.#endOffset)
      return undefined
    }
    const batch = (await this.#nextBatch()) ?? (await this.#nextBatchNow())
    if (batch === undefined) return undefined
    this.#at += batch.byteLength
    this.#count++
    this.#endOffset = nextOffsetOf(batch)
    return batch
  }

  async #nextBatch(): Promise<Uint8Array | undefined> {
    const batch = await intactBatchAt(this.#window, this.#at, this.#crc32)
    if (batch === undefined) return undefined
    const base = baseOffsetOf(batch)
    return (this.#place.mayHaveGaps ? base >= this.#endOffset : base === this.#endOffset) ? batch : undefined
  }

  /**
   * Reads an incomplete batch again, because the broker may have been writing it. The batch is damaged if it is still
   * not intact, although the segment is sealed or the log was synced beyond the batch.
   */
  async #nextBatchNow(): Promise<Uint8Array | undefined> {
    const isProved =
      this.#place.endOffset !== undefined ||
      this.#endOffset < this.#syncedOffset ||
      (await wasSyncedBehind(this.#window.file, this.#at, this.#endOffset, this.#crc32))
    this.#window.forget()
    const batch = await this.#nextBatch()
    if (batch === undefined && isProved) throw corruptAt(this.#place.file.path, this.#at, this.#endOffset)
    return batch
  }
}
