import { baseOffsetOf, nextOffsetOf, type Offset } from '@gomq/protocol'

/**
 * A batch is copied if its buffer is more than this many times larger, so that it does not keep the whole buffer in
 * memory.
 */
const PINNED_FACTOR = 2

/** Placeholder for a batch that was removed from the cache. */
const GONE: Uint8Array = new Uint8Array(0)

/** How many removed batches may remain as placeholders before the list is compacted. */
const GONE_MAX = 1024

/**
 * The newest batches, kept in memory by reference, so that readers that keep up do not touch the disk. The size is
 * limited, but the newest batch always stays. A cached batch keeps its whole buffer in memory. If all batches went
 * through {@link unpinned}, the buffers take at most twice the limit. Batches that share a buffer waste little: they
 * are evicted in order, so only the oldest buffer contains evicted batches.
 */
export class TailCache {
  readonly #bytesMax: number
  #batches: Uint8Array[] = []
  #first = 0
  #bytes = 0

  /** @param bytesMax  maximum size of the cached batches, 0 or more */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** The cache has every written batch from this offset on. Undefined if the cache is empty. */
  get startOffset(): Offset | undefined {
    const first = this.#batches[this.#first]
    return first === undefined ? undefined : baseOffsetOf(first)
  }

  get bytes(): number {
    return this.#bytes
  }

  /**
   * Adds the batch that follows the last one, and removes the oldest ones if there is no space. The batch must not
   * change from now on.
   */
  add(batch: Uint8Array): void {
    this.#batches.push(batch)
    this.#bytes += batch.byteLength
    while (this.#bytes > this.#bytesMax && this.#first < this.#batches.length - 1) this.#forgetFirst()
    if (this.#first > GONE_MAX && this.#first * 2 > this.#batches.length) {
      this.#batches = this.#batches.slice(this.#first)
      this.#first = 0
    }
  }

  /**
   * Calls `visit` with the batch that holds `offset` and the following ones, oldest first, as long as it returns true.
   */
  from(offset: Offset, visit: (batch: Uint8Array) => boolean): void {
    let low = this.#first
    let high = this.#batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (nextOffsetOf(this.#batches[middle]!) <= offset) low = middle + 1
      else high = middle
    }
    for (let i = low; i < this.#batches.length; i++) if (!visit(this.#batches[i]!)) return
  }

  /** Removes all batches that begin below `offset`. */
  forgetBelow(offset: Offset): void {
    while (this.#first < this.#batches.length && baseOffsetOf(this.#batches[this.#first]!) < offset) this.#forgetFirst()
  }

  /** Removes everything from `offset` on, including a batch that begins below `offset` and ends above it. */
  truncate(offset: Offset): void {
    while (this.#batches.length > this.#first && nextOffsetOf(this.#batches.at(-1)!) > offset)
      this.#bytes -= this.#batches.pop()!.byteLength
  }

  #forgetFirst(): void {
    this.#bytes -= this.#batches[this.#first]!.byteLength
    this.#batches[this.#first] = GONE
    this.#first++
  }
}

/** Returns `batch`, or a copy if the batch would keep a buffer of more than twice its size in memory. */
export function unpinned(batch: Uint8Array): Uint8Array {
  return batch.buffer.byteLength > batch.byteLength * PINNED_FACTOR ? Uint8Array.prototype.slice.call(batch) : batch
}
