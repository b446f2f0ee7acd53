import type { EpochStart } from '@gomq/storage'

/** Boundaries and epochs of a log. */
export interface LogMarks {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly syncedOffset: number
  readonly logEndOffset: number
  /** Oldest first. */
  readonly epochStarts: readonly EpochStart[]
}

/**
 * The epoch in which each offset was committed. In an epoch only one leader writes, and only at the end of its log. So
 * two copies with the same epochs in a range have the same records there, and no record needs to be read.
 *
 *     committed: epoch 1 from 0, epoch 2 from 40; end 90
 *     a copy:    epoch 1 from 0, end 60            -> differs from it at 40
 */
export class CommittedEpochs {
  #starts: EpochStart[] = []
  #endOffset = 0

  /** Everything below this offset was committed, by any leader. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** Records that a leader has committed up to `to`. Offsets that were already committed keep their epoch. */
  extend({ logStartOffset, epochStarts }: LogMarks, to: number): void {
    if (to <= this.#endOffset) return
    for (const { epoch, startOffset } of epochStarts) {
      const isNew = epoch > (this.#starts.at(-1)?.epoch ?? 0)
      if (isNew && startOffset < to && (startOffset >= this.#endOffset || startOffset === logStartOffset))
        this.#starts.push({ epoch, startOffset })
    }
    this.#endOffset = to
  }

  /** The first offset below `to` at which the log's epoch differs from the committed epoch; undefined if none. */
  partsAt({ logStartOffset, logEndOffset, epochStarts }: LogMarks, to: number): number | undefined {
    const end = Math.min(to, logEndOffset, this.#endOffset)
    let first: number | undefined
    const compareAt = (offset: number) => {
      if (offset < logStartOffset || offset >= end || (first !== undefined && first <= offset)) return
      if (epochAt(epochStarts, offset) !== epochAt(this.#starts, offset)) first = offset
    }
    compareAt(logStartOffset)
    for (const { startOffset } of epochStarts) compareAt(startOffset)
    for (const { startOffset } of this.#starts) compareAt(startOffset)
    return first
  }
}

function epochAt(starts: readonly EpochStart[], offset: number): number | undefined {
  return starts.findLast(({ startOffset }) => startOffset <= offset)?.epoch
}
