import type { PublishBatch } from './publish-batch.js'

/**
 * The array is compacted when at least this many batches were removed and they make up half of it. This avoids a shift
 * of a long array for each batch.
 */
const LEFT_BATCHES_MAX = 64

/**
 * Batches that wait to be sent, in order. With many topics there are thousands, so adding and removing costs the same
 * for any length.
 */
export class BatchQueue {
  /** Entries before the head are undefined, so that removed batches can be garbage collected. */
  #batches: (PublishBatch | undefined)[] = []
  #head = 0

  get length(): number {
    return this.#batches.length - this.#head
  }

  get first(): PublishBatch | undefined {
    return this.#batches[this.#head]
  }

  get last(): PublishBatch | undefined {
    return this.#batches.at(-1)
  }

  push(batch: PublishBatch): void {
    this.#batches.push(batch)
  }

  /** Removes {@link first}; there must be one. */
  shift(): void {
    this.#batches[this.#head++] = undefined
    if (this.#head < LEFT_BATCHES_MAX || 2 * this.#head < this.#batches.length) return
    this.#batches = this.#batches.slice(this.#head)
    this.#head = 0
  }

  /** Adds batches at the front, in their order. */
  unshift(batches: readonly PublishBatch[]): void {
    this.#batches = [...batches, ...this]
    this.#head = 0
  }

  /** Removes and returns the batches for which `isMeant` is true, in order. */
  take(isMeant: (batch: PublishBatch) => boolean): PublishBatch[] {
    const taken: PublishBatch[] = []
    // This runs at each tick and mostly finds nothing, so the queue is copied only after a match.
    for (let at = this.#head; at < this.#batches.length; at++) {
      const batch = this.#batches[at]!
      if (isMeant(batch)) taken.push(batch)
    }
    if (taken.length > 0) {
      this.#batches = this.#batches.slice(this.#head).filter((batch) => !isMeant(batch!))
      this.#head = 0
    }
    return taken
  }

  takeAll(): PublishBatch[] {
    return this.take(() => true)
  }

  *[Symbol.iterator](): IterableIterator<PublishBatch> {
    for (let at = this.#head; at < this.#batches.length; at++) yield this.#batches[at]!
  }
}
