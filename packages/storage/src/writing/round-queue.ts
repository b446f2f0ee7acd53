import { continuesUnit, invariant } from '@gomq/protocol'
import { WHOLE_ROUND_BYTES_MAX } from '../limits.js'

/** Batches that are written together, and their total size. */
export interface Round {
  readonly batches: readonly Uint8Array[]
  readonly bytes: number
}

/**
 * Batches that wait for a round of the group commit, in the order of appends.
 *
 * If the queue holds more than twice {@link WHOLE_ROUND_BYTES_MAX}, a round takes half of the queue. A producer with
 * that much in flight sends more only when it gets acknowledgements. If one round took everything, producers and disk
 * would take turns waiting for each other. With halves, one half is refilled while the other is written.
 *
 * An atomic unit is always in one round, whatever its size, so that a written or synced range never ends inside one.
 */
export class RoundQueue {
  #batches: Uint8Array[] = []
  #bytes = 0

  get length(): number {
    return this.#batches.length
  }

  push(batch: Uint8Array): void {
    this.#batches.push(batch)
    this.#bytes += batch.byteLength
  }

  requeue({ batches, bytes }: Round): void {
    this.#batches = [...batches, ...this.#batches]
    this.#bytes += bytes
  }

  keep(isKept: (batch: Uint8Array) => boolean): void {
    this.#batches = this.#batches.filter(isKept)
    this.#bytes = this.#batches.reduce((bytes, batch) => bytes + batch.byteLength, 0)
  }

  /**
   * Takes the next round from the queue. Adds atomic units while the round is below `bytesMax` and `fits` is true, so
   * the last unit may exceed `bytesMax`.
   * @param fits  whether the next unit fits into the segment. `last` is the unit's last batch, and `first` is the
   *   round's first batch. `before` and `after` are the round's bytes without and with the unit
   * @returns undefined if the first unit does not fit, or the queue is empty
   */
  take(
    bytesMax: number,
    fits: (last: Uint8Array, first: Uint8Array, before: number, after: number) => boolean,
  ): Round | undefined {
    const bytesEnough = Math.min(bytesMax, Math.max(WHOLE_ROUND_BYTES_MAX, this.#bytes / 2))
    const queue = this.#batches
    let bytes = 0
    let count = 0
    while (count < queue.length && bytes < bytesEnough) {
      let last = count
      let after = bytes + queue[last]!.byteLength
      while (continuesUnit(queue[last]!)) {
        invariant(++last < queue.length, 'an atomic unit was appended in part')
        after += queue[last]!.byteLength
      }
      if (!fits(queue[last]!, queue[0]!, bytes, after)) break
      count = last + 1
      bytes = after
    }
    if (count === 0) return undefined
    const batches = count === queue.length ? queue : queue.slice(0, count)
    this.#batches = count === queue.length ? [] : queue.slice(count)
    this.#bytes -= bytes
    return { batches, bytes }
  }
}
