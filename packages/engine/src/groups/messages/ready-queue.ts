import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
import { pairsOf } from '../../flat-ranges.js'
import { GROUP_CLAIMED_MAX, READ_BYTES_MAX, SPARSE_READ_BYTES_MAX } from '../../limits.js'
import type { GroupReads } from '../group-reads.js'
import type { GroupTopics } from '../group-topics.js'
import type { BatchSlice } from './batch-slice.js'
import { PriorityLevel } from './priority-level.js'
import { type EarlierDeliveries, Redeliveries } from './redeliveries.js'

/** What the ready queue needs from its group. */
export interface ReadyQueuePort extends EarlierDeliveries {
  readonly reads: GroupReads
  readonly highWatermark: number
  topics(): GroupTopics
  /** Whether the topic is one of the group's, or has left it and may return. */
  hasUnfinished(topic: string): boolean
  /** Whether a record, committed or pending, says that the message is to be handed out again. */
  isKnown(offset: number): boolean
  /** Whether new messages have expired, or were removed. */
  isGone(slice: BatchSlice, nowMs: number): boolean
  /** Ends messages that can no longer be redelivered. @returns whether the slice was ended */
  endIfGone(slice: BatchSlice, nowMs: number): boolean
  /** Called for messages to redeliver that are no longer in the log. @param ranges  half-open */
  handleGone(ranges: readonly number[]): void
  isWindowFull(): boolean
  bufferBytes(): number
}

/**
 * The messages that a group can hand out: the highest priority first, and within a priority the redeliveries that
 * are read before new messages. Reads ahead for both.
 *
 * The priority of a redelivery is not stored. So it begins at the highest level, and moves one level down each time
 * that a read of the level's topics does not find it.
 */
export class ReadyQueue {
  readonly #port: ReadyQueuePort
  #levels: PriorityLevel[] = []

  /** @param positions  where each level continues */
  constructor(port: ReadyQueuePort, positions: readonly number[]) {
    this.#port = port
    this.changeLevels(positions)
  }

  get hasRedeliveries(): boolean {
    return this.#levels.some(({ redeliveries }) => !redeliveries.isEmpty)
  }

  /** The position of each level. Everything below was handed out or is not for the group. */
  get positions(): number[] {
    return this.#levels.map((level) => level.positionAt(this.#port.highWatermark))
  }

  /** Adds the messages in [from, to), which were handed out before. */
  addAgain(from: number, to: number): void {
    this.#levels[0]!.redeliveries.add(from, to)
  }

  /** Removes the redeliveries in [from, to). @returns those that were here, as half-open ranges */
  removeAgain(from: number, to: number): number[] {
    return this.#levels.flatMap(({ redeliveries }) => {
      if (redeliveries.count > 0) redeliveries.release()
      const ranges = redeliveries.unread.within(from, to)
      redeliveries.unread.remove(from, to)
      return ranges
    })
  }

  /** The source of the next messages; undefined: there are none, or they are being read. */
  next(nowMs: number): PriorityLevel | Redeliveries | undefined {
    // A member that is joining may claim the next messages.
    if (this.#isPassingOver) return undefined
    // This comes first for all levels: a message that ends lets the next one of its key into the highest level.
    for (const { redeliveries } of this.#levels)
      while (redeliveries.count > 0 && this.#port.endIfGone(redeliveries.slices[0]!, nowMs)) redeliveries.dropFirst()
    /** Whether a higher level is being read. Lower levels then only read ahead. */
    let isWaiting = false
    for (const level of this.#levels) {
      const { redeliveries } = level
      if (redeliveries.count > 0) return isWaiting ? undefined : redeliveries
      if (!redeliveries.isEmpty) this.#readAgain(level)
      const takesNew = !this.#port.isWindowFull()
      if (takesNew) {
        // Messages are dropped first, because the rest of the buffer decides whether more must be read.
        this.#dropGone(level, nowMs)
        if (!level.isTailing && level.isLow(this.#port.bufferBytes())) this.#readLevel(level)
        if (level.count > 0) return isWaiting ? undefined : level
      }
      isWaiting ||= !redeliveries.isEmpty || (takesNew && level.isBehind)
    }
    return undefined
  }

  /** Moves the positions past messages that are not for the group or are gone. For a group without members. */
  passGone(nowMs: number): void {
    for (const level of this.#levels) this.#passGone(level, nowMs)
  }

  /** The level for new messages of a topic. The topic must belong to the group. */
  levelFor(topic: string): PriorityLevel {
    return this.#levels[this.#port.topics().levelOf(topic)]!
  }

  /**
   * Treats all messages up to `to` as redeliveries. An earlier leader has handed out some of them, and the log does not
   * say which. Call it before anything is handed out. Reads the log if the topics are at different positions. Does
   * nothing if the range is larger than {@link GROUP_CLAIMED_MAX}.
   * @param onPassed  gets half-open ranges of these messages
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  passOver(to: number, onPassed: (from: number, to: number) => void): boolean {
    // Each member that waits calls this again after every read of the group. A new start would drop the pending read,
    // perhaps for ever.
    if (this.#isPassingOver) return false
    // Also updates the `nextOffset` of each level.
    this.forgetRead()
    const levels = this.#levels
    const from = Math.min(...levels.map(({ nextOffset }) => nextOffset))
    if (from >= to || to - from > GROUP_CLAIMED_MAX) return true
    const pass = (start: number, end: number) => {
      this.addAgain(start, end)
      onPassed(start, end)
    }
    const advance = (end: number) => {
      for (const level of levels) level.nextOffset = Math.max(level.nextOffset, end)
    }
    const topics = this.#port.topics()
    if (!topics.haveChanged && levels.every(({ nextOffset }) => nextOffset === from)) {
      pass(from, to)
      advance(to)
      return true
    }
    const wants = (topic: string) => this.#port.topics().levelOf(topic) >= 0
    this.#port.reads.read(levels, from, READ_BYTES_MAX, wants, (batches, nextOffset) => {
      for (const { batch, topic } of batches) {
        const start = Math.max(topics.firstNewFrom(topic, this.levelFor(topic).nextOffset), baseOffsetOf(batch))
        const end = Math.min(nextOffsetOf(batch), to)
        if (start < end) pass(start, end)
      }
      advance(Math.min(nextOffset, to))
    })
    return false
  }

  /** Creates new levels at these positions, after the topics or priorities of the group have changed. */
  changeLevels(positions: readonly number[]): void {
    this.forgetRead()
    const again = this.#levels.flatMap(({ redeliveries }) => redeliveries.unread.toArray())
    const port = this.#port
    this.#levels = positions.map((position) => new PriorityLevel(position, port.highWatermark, new Redeliveries(port)))
    for (const [from, to] of pairsOf(again)) this.addAgain(from, to)
  }

  /** Drops the buffered messages. They are read again when a member can take them. */
  forgetRead(): void {
    this.#port.reads.forget()
    for (const level of this.#levels) {
      level.release(this.#port.highWatermark)
      level.redeliveries.release()
    }
  }

  /** Like {@link forgetRead}, but lets a {@link passOver} end, which has dropped the buffers when it began. */
  readAnew(): void {
    if (!this.#isPassingOver) this.forgetRead()
  }

  get #isPassingOver(): boolean {
    return this.#port.reads.isPending(this.#levels)
  }

  #readAgain(level: PriorityLevel): void {
    const port = this.#port
    const { redeliveries } = level
    const index = this.#levels.indexOf(level)
    const lower = this.#levels[index + 1]?.redeliveries
    const wanted = {
      wants: (topic: string) => (lower ? port.topics().levelOf(topic) === index : port.hasUnfinished(topic)),
      isKnown: (offset: number) => lower === undefined && port.isKnown(offset),
    }
    port.reads.readAgain(redeliveries, SPARSE_READ_BYTES_MAX, wanted, (batches, from, nextOffset) => {
      const missing = redeliveries.handleRead(batches, from, nextOffset)
      if (lower !== undefined) for (const [first, to] of pairsOf(missing)) lower.add(first, to)
      else if (missing.length > 0) port.handleGone(missing)
    })
  }

  /** Drops messages that are gone. The position passes them, so no record is needed. */
  #dropGone(level: PriorityLevel, nowMs: number): void {
    while (level.count > 0 && this.#port.isGone(level.slices[0]!, nowMs)) level.dropFirst()
  }

  #passGone(level: PriorityLevel, nowMs: number): void {
    if (level.isTailing) return
    this.#readLevel(level, () => {
      this.#dropGone(level, nowMs)
      if (level.count === 0) this.#passGone(level, nowMs)
      else level.release(this.#port.highWatermark)
    })
  }

  #readLevel(level: PriorityLevel, then?: () => void): void {
    const index = this.#levels.indexOf(level)
    const wants = (topic: string) => this.#port.topics().levelOf(topic) === index
    this.#port.reads.read(level, level.nextOffset, this.#port.bufferBytes(), wants, (batches, nextOffset) => {
      const topics = this.#port.topics()
      for (const { batch, topic } of batches) level.add(batch, topic, topics.firstNewFrom(topic, level.nextOffset))
      level.advance(nextOffset, this.#port.highWatermark)
      then?.()
    })
  }
}
