import { appendTimeMsOf, baseOffsetOf, epochOf, invariant, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Checkpoint } from './checkpoint.js'
import { TombstoneHistory } from './cleaning/tombstone-history.js'
import { EpochStarts } from './epoch-starts.js'
import type { Segment } from './segment/segment.js'

interface Offsets {
  readonly highWatermark: Offset
  readonly syncedOffset: Offset
  readonly writtenOffset: Offset
  readonly logEndOffset: Offset
}

/**
 * State that the parts of a log share: segments, epochs and offsets.
 *
 *     logStartOffset <= highWatermark <= syncedOffset <= writtenOffset <= logEndOffset
 *
 *     |--- committed ---|--- on disk ---|--- being synced ---|--- not yet in the file ---|
 *     logStart          highWatermark   synced               written                     logEnd
 *
 * Only {@link #set} changes the offsets, and it checks this order.
 */
export class LogState {
  #segments: readonly Segment[]
  readonly epochs: EpochStarts = new EpochStarts()
  #highWatermark: Offset
  #syncedOffset: Offset
  #writtenOffset: Offset
  #logEndOffset: Offset
  #lastAppendTimeMs = 0
  #promisedStartOffset: Offset
  #isStartInDoubt = false
  #snapshotNeededFrom: Offset
  #tombstones: TombstoneHistory

  /**
   * Creates the state of a log that was just recovered: all of it is on disk, and nothing is known to be committed.
   * @param checkpoint  the last checkpoint, if there is one
   */
  constructor(
    segments: readonly Segment[],
    checkpoint?: Pick<Checkpoint, 'epoch' | 'snapshotNeededFrom' | 'receivingTo' | 'tombstones'>,
  ) {
    this.#segments = segments
    this.#promisedStartOffset = this.logStartOffset
    // If the checkpoint has no `snapshotNeededFrom`, assume the worst: control records may be missing below the end of
    // the last cleaned segment. A repair also makes cleaned segments but removes no control records, so it always sets
    // the field.
    const cleanedTo = segments.findLast((segment) => segment.generation > 0)?.endOffset ?? 0
    this.#snapshotNeededFrom = (checkpoint?.snapshotNeededFrom ?? cleanedTo) as Offset
    // The last cleaned segment came from the leader just before a crash, so `snapshotNeededFrom` may not cover it yet.
    if (checkpoint?.receivingTo === cleanedTo)
      this.#snapshotNeededFrom = Math.max(this.#snapshotNeededFrom, cleanedTo) as Offset
    this.#tombstones = new TombstoneHistory(checkpoint?.tombstones)
    if (cleanedTo > 0 && (checkpoint?.tombstones === undefined || checkpoint.receivingTo === cleanedTo))
      this.#tombstones.handleCleanedElsewhere(this.logStartOffset, this.#snapshotNeededFrom)
    const end = this.active.endOffset
    this.#highWatermark = this.logStartOffset
    this.#syncedOffset = end
    this.#writtenOffset = end
    this.#logEndOffset = end
    this.#set({})
    for (const segment of segments) {
      this.#lastAppendTimeMs = Math.max(this.#lastAppendTimeMs, segment.summary.lastTimeMs)
      for (const { epoch, startOffset } of segment.summary.epochStarts) this.epochs.add(epoch, startOffset)
    }
    // No batch is left, so take the last epoch from the checkpoint: the next epoch must be greater.
    if (this.epochs.last === 0 && checkpoint !== undefined && checkpoint.epoch > 0 && this.logStartOffset > 0)
      this.epochs.add(checkpoint.epoch, this.logStartOffset)
  }

  /**
   * At least one segment, oldest first, without gaps between them. The last one is active and takes new batches. Each
   * change creates a new list, so that a loop over the old one is not disturbed.
   */
  get segments(): readonly Segment[] {
    return this.#segments
  }
  get active(): Segment {
    return this.#segments.at(-1)!
  }
  get logStartOffset(): Offset {
    return this.#segments[0]!.baseOffset
  }
  /**
   * The log's start according to the next checkpoint. Above {@link logStartOffset} while the segments below are being
   * removed.
   */
  get promisedStartOffset(): Offset {
    return this.#promisedStartOffset
  }
  /** Whether the checkpoint on disk may still have the start from a failed move, see {@link handleStartReverted}. */
  get isStartInDoubt(): boolean {
    return this.#isStartInDoubt
  }
  /** Control records below this offset may have been cleaned away; 0 if none were. */
  get snapshotNeededFrom(): Offset {
    return this.#snapshotNeededFrom
  }
  /** `snapshotNeededFrom` as the checkpoint stores it; undefined as long as no segment has gaps. */
  get promisedSnapshotNeed(): Offset | undefined {
    const hasGaps = this.#snapshotNeededFrom > 0 || this.#segments.some((segment) => segment.generation > 0)
    return hasGaps ? this.#snapshotNeededFrom : undefined
  }
  get tombstones(): TombstoneHistory {
    return this.#tombstones
  }
  get highWatermark(): Offset {
    return this.#highWatermark
  }
  get syncedOffset(): Offset {
    return this.#syncedOffset
  }
  get writtenOffset(): Offset {
    return this.#writtenOffset
  }
  get logEndOffset(): Offset {
    return this.#logEndOffset
  }
  get lastAppendTimeMs(): number {
    return this.#lastAppendTimeMs
  }

  /**
   * The segment that holds `offset`, or the last one if `offset` is beyond the log's end. `offset` must not be below
   * the log's start.
   */
  segmentFor(offset: Offset): Segment {
    invariant(offset >= this.logStartOffset, `offset ${offset} is below the log's start ${this.logStartOffset}`)
    let low = 0
    let high = this.segments.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.segments[middle]!.baseOffset <= offset) low = middle + 1
      else high = middle
    }
    return this.segments[low - 1]!
  }

  /** Adds a new active segment, which must begin at the end of the current one. */
  handleRolled(segment: Segment): void {
    invariant(
      segment.baseOffset === this.active.endOffset,
      `a segment at ${segment.baseOffset} behind ${this.active.endOffset}`,
    )
    this.#segments = [...this.#segments, segment]
  }

  /** Drops the active segment. The segment before it becomes active again. */
  handleLastDropped(): void {
    invariant(this.#segments.length > 1, 'the only segment was dropped')
    this.#segments = this.#segments.slice(0, -1)
  }

  /** Puts `cleaned` in place of the sealed segments that it covers exactly. Returns the replaced ones. */
  handleReplaced(cleaned: Segment): readonly Segment[] {
    const replaced = this.coveredBy(cleaned)
    const first = this.#segments.indexOf(replaced[0]!)
    this.#segments = this.#segments.toSpliced(first, replaced.length, cleaned)
    this.#snapshotNeededFrom = Math.max(this.#snapshotNeededFrom, cleaned.endOffset) as Offset
    return replaced
  }

  /** Returns the sealed segments from `baseOffset` to `endOffset`. Segments must begin at both offsets. */
  coveredBy({
    baseOffset,
    endOffset,
  }: {
    readonly baseOffset: Offset
    readonly endOffset: Offset
  }): readonly Segment[] {
    const first = this.#segments.findIndex((segment) => segment.baseOffset === baseOffset)
    const next = this.#segments.findIndex((segment) => segment.baseOffset === endOffset)
    invariant(first !== -1 && next > first, `no sealed segments reach from offset ${baseOffset} to ${endOffset}`)
    const start = this.#promisedStartOffset
    invariant(
      start <= baseOffset || start >= endOffset,
      `the log is to begin at ${start}, inside ${baseOffset} to ${endOffset}`,
    )
    return this.#segments.slice(first, next)
  }

  /** Sets the log start that the next checkpoints record. A segment must begin at `to`. */
  handleStartPromised(to: Offset): void {
    invariant(
      to <= this.highWatermark && this.#segments.some((segment) => segment.baseOffset === to),
      `the log's start moves to ${to}, where no segment begins or nothing is committed`,
    )
    this.#promisedStartOffset = Math.max(this.#promisedStartOffset, to) as Offset
  }

  /**
   * Called when the checkpoint with the new start could not be written. Later checkpoints have the old start, but the
   * one on disk may have the new one.
   */
  handleStartReverted(): void {
    this.#promisedStartOffset = this.logStartOffset
    this.#isStartInDoubt = true
  }

  /** Called when the checkpoint on disk has {@link promisedStartOffset}. */
  handleStartWritten(): void {
    this.#isStartInDoubt = false
  }

  /** Moves the log's start to {@link promisedStartOffset}. Returns the segments below it. */
  handleStartAdvanced(): readonly Segment[] {
    const kept = this.#segments.findIndex((segment) => segment.baseOffset === this.#promisedStartOffset)
    invariant(kept !== -1, `no segment begins at ${this.#promisedStartOffset}`)
    const dropped = this.#segments.slice(0, kept)
    this.#segments = this.#segments.slice(kept)
    this.epochs.advance(this.logStartOffset)
    this.#set({})
    return dropped
  }

  /** Records that control records below `offset` may be cleaned away. */
  handleSnapshotNeeded(offset: Offset): void {
    invariant(
      offset <= this.syncedOffset,
      `a snapshot is needed from ${offset}, above what is on disk, ${this.syncedOffset}`,
    )
    this.#snapshotNeededFrom = Math.max(this.#snapshotNeededFrom, offset) as Offset
  }

  handleAppended(batch: Uint8Array): void {
    this.#set({ logEndOffset: nextOffsetOf(batch) })
    this.#lastAppendTimeMs = Math.max(this.#lastAppendTimeMs, appendTimeMsOf(batch))
    this.epochs.add(epochOf(batch), baseOffsetOf(batch))
  }

  /** Called when everything below `offset` is in the file and its sync has started. */
  handleWritten(offset: Offset): void {
    if (offset < this.writtenOffset)
      invariant(false, `the written offset goes back from ${this.writtenOffset} to ${offset}`)
    this.#set({ writtenOffset: offset })
  }

  handleSynced(offset: Offset): void {
    if (offset < this.syncedOffset)
      invariant(false, `the synced offset goes back from ${this.syncedOffset} to ${offset}`)
    this.#set({ syncedOffset: offset })
  }

  handleCommitted(offset: Offset): void {
    if (offset < this.highWatermark)
      invariant(false, `the high watermark goes back from ${this.highWatermark} to ${offset}`)
    this.#set({ highWatermark: offset })
  }

  /** Moves the log's end to `to`. The caller has already truncated and synced the segments. */
  handleTruncated(to: Offset): void {
    invariant(this.active.endOffset === to, `the last segment ends at ${this.active.endOffset} and not at ${to}`)
    this.#set({ syncedOffset: to, writtenOffset: to, logEndOffset: to })
    this.epochs.truncate(to)
    this.#lastAppendTimeMs = 0
    for (const segment of this.segments)
      this.#lastAppendTimeMs = Math.max(this.#lastAppendTimeMs, segment.summary.lastTimeMs)
  }

  /**
   * Adds a cleaned segment from the leader at the log's end, followed by `active`. If the old active segment is empty,
   * it is dropped.
   */
  handleReceived(cleaned: Segment, active: Segment): void {
    const end = this.active.endOffset
    invariant(
      end === this.logEndOffset && cleaned.baseOffset === end && cleaned.endOffset === active.baseOffset,
      `a segment from ${cleaned.baseOffset} to ${cleaned.endOffset} behind ${end}, before ${active.baseOffset}`,
    )
    const kept = this.active.baseOffset === end ? this.#segments.slice(0, -1) : this.#segments
    this.#segments = [...kept, cleaned, active]
    const to = active.baseOffset
    this.#tombstones.handleCleanedElsewhere(end, to)
    this.#set({ syncedOffset: to, writtenOffset: to, logEndOffset: to })
    for (const { epoch, startOffset } of cleaned.summary.epochStarts) this.epochs.add(epoch, startOffset)
    this.#lastAppendTimeMs = Math.max(this.#lastAppendTimeMs, cleaned.summary.lastTimeMs)
    this.#snapshotNeededFrom = Math.max(this.#snapshotNeededFrom, cleaned.endOffset) as Offset
  }

  /** Replaces all segments by `active`, which is empty, and moves all offsets to its base offset. */
  handleReset(active: Segment): void {
    const at = active.baseOffset
    this.#segments = [active]
    this.#promisedStartOffset = at
    this.#snapshotNeededFrom = at
    this.#tombstones = new TombstoneHistory()
    this.#lastAppendTimeMs = 0
    this.epochs.truncate(0 as Offset)
    this.#set({ highWatermark: at, syncedOffset: at, writtenOffset: at, logEndOffset: at })
  }

  /** Sets offsets. Parameter defaults avoid building an object with all four, because this runs for each batch. */
  #set({
    highWatermark = this.#highWatermark,
    syncedOffset = this.#syncedOffset,
    writtenOffset = this.#writtenOffset,
    logEndOffset = this.#logEndOffset,
  }: Partial<Offsets>): void {
    const isOrdered =
      this.logStartOffset <= highWatermark &&
      highWatermark <= syncedOffset &&
      syncedOffset <= writtenOffset &&
      writtenOffset <= logEndOffset
    if (!isOrdered)
      invariant(
        false,
        `log start ${this.logStartOffset} <= high watermark ${highWatermark} <= synced ${syncedOffset} <= written ${writtenOffset} <= log end ${logEndOffset}`,
      )
    this.#highWatermark = highWatermark
    this.#syncedOffset = syncedOffset
    this.#writtenOffset = writtenOffset
    this.#logEndOffset = logEndOffset
  }
}
