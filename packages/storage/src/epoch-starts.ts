import type { Epoch, Offset } from '@gomq/protocol'
import { type EpochStart, epochStartsFrom } from './format/epoch-start.js'

/** The end of an epoch in one copy of the log. */
export interface EpochEnd {
  readonly epoch: Epoch
  /** Offset after the epoch's last record in this log. */
  readonly endOffset: Offset
}

/**
 * The offset at which each epoch begins. Two copies of a log compare these lists to find where they diverge (KIP-101,
 * KIP-279). Epochs and offsets both rise strictly.
 *
 *     epoch 1 from 0, epoch 2 from 40, epoch 5 from 70, log end 90
 *     endOf(2) -> epoch 2, end 70      endOf(4) -> the same      endOf(9) -> epoch 5, end 90
 */
export class EpochStarts {
  #starts: EpochStart[] = []

  /** Every epoch that has records in the log, oldest first. */
  get all(): readonly EpochStart[] {
    return this.#starts
  }

  /** The newest epoch; 0 if the log is empty. */
  get last(): Epoch {
    return this.#starts.at(-1)?.epoch ?? (0 as Epoch)
  }

  /**
   * Records a batch of `epoch` at `startOffset`, the end of the log so far. Only the first batch of an epoch changes
   * anything.
   */
  add(epoch: Epoch, startOffset: Offset): void {
    if (this.last >= epoch) return
    // {@link advance} keeps the newest epoch even without records. The new epoch replaces such an empty one.
    if (this.#starts.at(-1)?.startOffset === startOffset) this.#starts.pop()
    this.#starts.push({ epoch, startOffset })
  }

  /**
   * Finds the greatest epoch at or below `epoch`, and its end in a log that ends at `logEndOffset`. Returns undefined
   * if every epoch in the log is greater.
   */
  endOf(epoch: Epoch, logEndOffset: Offset): EpochEnd | undefined {
    const i = this.#starts.findLastIndex((start) => start.epoch <= epoch)
    if (i === -1) return undefined
    return { epoch: this.#starts[i]!.epoch, endOffset: this.#starts[i + 1]?.startOffset ?? logEndOffset }
  }

  /** Removes the epochs that begin at `to` or above. */
  truncate(to: Offset): void {
    this.#starts = this.#starts.filter((start) => start.startOffset < to)
  }

  /**
   * Moves the start of the log to `start`. Epochs that end at or below `start` are removed, except the newest one: the
   * next epoch must be greater than it.
   */
  advance(start: Offset): void {
    this.#starts = epochStartsFrom(this.#starts, start)
  }
}
