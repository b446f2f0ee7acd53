import type { Offset } from '@gomq/protocol'
import type { SegmentIndex } from '../format/segment-index.js'
import { NEAR_BYTES_MAX, READ_RUN_BYTES_MAX, SCATTERED_READS_AT_ONCE } from '../limits.js'

/** Index entries whose batches are read with one `read`, together with the bytes between them. */
export interface Stretch {
  /** Positions in the file. */
  readonly start: number
  end: number
  readonly entries: number[]
}

/**
 * The index entries of the batches with these offsets, without duplicates. Removed offsets have no entry. `to` is an
 * exclusive limit.
 */
export function entriesWith(index: SegmentIndex, offsets: readonly Offset[], to: Offset): number[] {
  const entries: number[] = []
  for (const offset of offsets) {
    if (offset < index.baseOffset) continue
    if (offset >= to || offset >= index.endOffset) break
    const entry = index.entryFor(offset)
    if (entry < index.count && index.offsetAt(entry) <= offset && entries.at(-1) !== entry) entries.push(entry)
  }
  return entries
}

/**
 * Combines entries that are close to each other, so that one read gets them. Reading the few bytes between them is
 * faster than another read.
 */
export function stretchesOf(index: SegmentIndex, entries: readonly number[]): Stretch[] {
  const stretches: Stretch[] = []
  for (const entry of entries) {
    const [start, end] = [index.positionAt(entry), index.positionAt(entry + 1)]
    const last = stretches.at(-1)
    if (last !== undefined && start - last.end <= NEAR_BYTES_MAX && end - last.start <= READ_RUN_BYTES_MAX) {
      last.entries.push(entry)
      last.end = end
    } else stretches.push({ start, end, entries: [entry] })
  }
  return stretches
}

/** Calls `read` for each stretch, a few at a time. The results are in the order of the stretches. */
export async function readStretches<T>(
  stretches: readonly Stretch[],
  read: (stretch: Stretch) => Promise<T>,
): Promise<T[]> {
  const results: T[] = []
  let next = 0
  const readOn = async () => {
    while (next < stretches.length) {
      const at = next++
      results[at] = await read(stretches[at]!)
    }
  }
  await Promise.all(Array.from({ length: SCATTERED_READS_AT_ONCE }, readOn))
  return results
}
