import { baseOffsetOf, type Crc32, GomqError } from '@gomq/protocol'
import { isIntactAt } from '@gomq/protocol/internal'
import type { SegmentIndex } from '../format/segment-index.js'
import { CACHED_BATCH_BYTES_MAX, FILE_READS_MAX, READ_RUN_BYTES_MAX } from '../limits.js'
import { corruptAt, type Segment } from '../segment/segment.js'
import type { SegmentFiles } from '../segment/segment-files.js'
import type { BatchCache } from './batch-cache.js'
import { ColdReads } from './cold-reads.js'
import { ReadBuffer } from './read-buffer.js'
import type { ReadPlan, Stretch } from './read-plan.js'

/** Where the batches of a read go. */
interface Destination {
  readonly buffer?: ReadBuffer | undefined
  readonly cache?: BatchCache | undefined
}

/** Reads the stretches of plans from segment files, a few at a time, and verifies their batches. */
export class DiskReader {
  readonly #files: SegmentFiles
  readonly #crc32: Crc32
  readonly #slots = new ColdReads(FILE_READS_MAX)
  /** For stretches with unwanted bytes; at most one for each slot. */
  readonly #spareBuffers: ReadBuffer[] = []

  constructor(files: SegmentFiles, crc32: Crc32) {
    this.#files = files
    this.#crc32 = crc32
  }

  /**
   * Returns all batches of the plan. No read of the file is still running when it settles.
   * @throws GomqError CORRUPT_BATCH
   */
  async read(
    segment: Segment,
    { index, cached, stretches }: ReadPlan,
    destination: Destination,
  ): Promise<Uint8Array[]> {
    const read: Uint8Array[][] = []
    let next = 0
    // Each read asks for no more slots than there are, so that another reader's turn comes soon.
    const readOn = async () => {
      for (let at = next++; at < stretches.length; at = next++)
        read[at] = await this.#slots.run(() => this.#readStretch(segment, index, stretches[at]!, destination))
    }
    for (const outcome of await Promise.allSettled(stretches.slice(0, FILE_READS_MAX).map(readOn)))
      if (outcome.status === 'rejected') throw outcome.reason
    const batches = cached.concat(...read)
    return cached.length === 0 ? batches : batches.sort((a, b) => baseOffsetOf(a) - baseOffsetOf(b))
  }

  async #readStretch(
    segment: Segment,
    index: SegmentIndex,
    stretch: Stretch,
    { buffer, cache }: Destination,
  ): Promise<Uint8Array[]> {
    const { start, end, entries, bytes } = stretch
    const wanted = buffer?.take(bytes) ?? new Uint8Array(bytes)
    const spare = bytes < end - start ? (this.#spareBuffers.pop() ?? new ReadBuffer(READ_RUN_BYTES_MAX)) : undefined
    const all = spare?.take(end - start) ?? wanted
    const count = await this.#files.use(segment.path, (file) => file.read(all, start))
    const batches = gather(index, stretch, all.subarray(0, count), wanted, this.#crc32)
    const damaged = entries[batches.length]
    if (damaged !== undefined)
      throw new GomqError(
        'CORRUPT_BATCH',
        corruptAt(segment.path, index.positionAt(damaged), index.offsetAt(damaged)).message,
      )
    if (spare !== undefined) {
      wanted.set(all.subarray(0, bytes))
      spare.reset()
      this.#spareBuffers.push(spare)
    }
    if (isWorthCaching(stretch)) cache?.add(batches, bytes)
    return batches
  }
}

/**
 * Verifies the batches of a stretch where they were read, and moves them together to the start of `read`.
 * @returns views of the same positions in `wanted`, up to the first damaged batch
 */
function gather(
  index: SegmentIndex,
  { start, entries }: Stretch,
  read: Uint8Array,
  wanted: Uint8Array,
  crc32: Crc32,
): Uint8Array[] {
  const view = new DataView(read.buffer)
  const { buffer, byteOffset } = wanted
  const shift = read.byteOffset
  const batches: Uint8Array[] = []
  for (let i = 0, filled = 0; i < entries.length; i++) {
    const entry = entries[i]!
    const from = index.positionAt(entry) - start
    const to = index.positionAt(entry + 1) - start
    if (to > read.length || !isIntactAt(view, shift + from, shift + to, index.offsetAt(entry), crc32)) break
    if (from > filled) read.copyWithin(filled, from, to)
    batches.push(new Uint8Array(buffer, byteOffset + filled, to - from))
    filled += to - from
  }
  return batches
}

/** Large batches are read as fast as they are delivered, and would only push the small ones out. */
export function isWorthCaching({ entries, bytes }: Stretch): boolean {
  return bytes <= CACHED_BATCH_BYTES_MAX * entries.length
}
