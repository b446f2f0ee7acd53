import type { PinnedOffsets } from '@gomq/engine'
import type { Offset, OffsetPage } from '@gomq/protocol'
import { PINNED_SLICE_OFFSETS } from '../limits.js'
import type { Scheduler } from '../scheduler.js'

/** Number of offsets between two checks of the clock. */
const STEPS_PER_TURN = 64

/** Size of one buffer for the copies of pages, in bytes. */
const SLAB_BYTES = 256 * 1024

/**
 * Collects the offsets of the pinned messages below `before`. A pinned message is kept even below the floor of its
 * policy. Works in slices of a millisecond, and other tasks run in between, because a million offsets at once would
 * delay everything. The result is unordered, in memory that can be shared with a worker.
 *
 * The result contains every offset that was pinned at the call and is still pinned at the end. It may also contain
 * others, and duplicates, which do no harm. A message that becomes retained meanwhile is not needed in the result: it
 * commits after the call, so its offset is at or above `before`.
 *
 * @param before   must be committed at the call; no batch that ends above this offset is cleaned
 * @param isEnded  called between slices; whether to stop, because the result is no longer needed
 * @returns undefined if it was stopped
 */
export async function gatherPinned(
  { count, offsets }: PinnedOffsets,
  before: Offset,
  scheduler: Scheduler,
  isEnded: () => boolean,
): Promise<Float64Array | undefined> {
  let pinned = sharedNumbers(count)
  let found = 0
  let steps = 0
  let sliceMs = scheduler.nowMs()
  for (const offset of offsets) {
    if (offset < before) {
      if (found === pinned.length) {
        // There may be more than `count` offsets, because some repeat or are added meanwhile.
        const larger = sharedNumbers(2 * found + 1)
        larger.set(pinned)
        pinned = larger
      }
      pinned[found++] = offset
    }
    steps++
    if (steps % STEPS_PER_TURN !== 0 || (steps < PINNED_SLICE_OFFSETS && scheduler.nowMs() === sliceMs)) continue
    await new Promise<void>((resolve) => scheduler.schedule(0, resolve))
    if (isEnded()) return undefined
    steps = 0
    sliceMs = scheduler.nowMs()
  }
  return pinned.subarray(0, found)
}

/** Like {@link gatherPinned}, for the pages of a set. It pauses whenever it has filled a buffer. */
export async function gatherPages(pages: Iterable<OffsetPage>, scheduler: Scheduler): Promise<OffsetPage[]> {
  const copies: OffsetPage[] = []
  let slab = new Uint16Array(new SharedArrayBuffer(0))
  for (const [base, words] of pages) {
    const isFull = words.length > slab.length
    if (isFull) slab = new Uint16Array(new SharedArrayBuffer(SLAB_BYTES))
    slab.set(words)
    copies.push([base, slab.subarray(0, words.length)])
    slab = slab.subarray(words.length)
    if (isFull && copies.length > 1) await new Promise<void>((resolve) => scheduler.schedule(0, resolve))
  }
  return copies
}

function sharedNumbers(count: number): Float64Array {
  return new Float64Array(new SharedArrayBuffer(count * Float64Array.BYTES_PER_ELEMENT))
}
