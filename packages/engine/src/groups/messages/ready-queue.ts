import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
import { GROUP_CLAIMED_MAX, READ_BYTES_MAX, SPARSE_READ_BYTES_MAX } from '../../limits.js'
import type { GroupReads } from '../group-reads.js'
import type { BatchSlice } from './batch-slice.js'
import { PriorityLevel } from './priority-level.js'
import { Redeliveries } from './redeliveries.js'

/** What the ready queue needs from its group. */
export interface ReadyQueuePort {
  readonly reads: GroupReads
  readonly highWatermark: number
  /** The level of a topic; -1: it is not for the group. */
  levelOf(topic: string): number
  failuresOf(offset: number): number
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
 * The messages that a group can hand out: first redeliveries, then new messages, the highest priority first. Reads
 * ahead for both.
 */
export class ReadyQueue {
  readonly redeliveries: Redeliveries
  readonly #port: ReadyQueuePort
  /** New messages, by priority. */
  #levels: PriorityLevel[]

  /** @param positions  where each level continues */
  constructor(port: ReadyQueuePort, positions: readonly number[]) {
    this.#port = port
    this.#levels = positions.map((position) => new PriorityLevel(position))
    this.redeliveries = new Redeliveries((offset) => port.failuresOf(offset))
  }

  /** The position of each level. Everything below was handed out or is not for the group. */
  get positions(): number[] {
    return this.#levels.map((level) => level.positionAt(this.#port.highWatermark))
  }

  /** The source of the next messages; undefined: there are none, or they are being read. */
  next(nowMs: number): PriorityLevel | Redeliveries | undefined {
    const { redeliveries } = this
    while (redeliveries.count > 0 && this.#port.endIfGone(redeliveries.slices[0]!, nowMs)) redeliveries.dropFirst()
    if (redeliveries.count > 0) return redeliveries
    this.#readAgain()
    if (this.#port.isWindowFull()) return undefined
    for (const level of this.#levels) {
      // Messages are dropped first, because the rest of the buffer decides whether more must be read.
      this.#dropGone(level, nowMs)
      if (!level.isTailing && level.isLow(this.#port.bufferBytes())) this.#readLevel(level)
      if (level.count > 0) return level
    }
    return undefined
  }

  /** Moves the positions past messages that are not for the group or are gone. For a group without members. */
  passGone(nowMs: number): void {
    for (const level of this.#levels) this.#passGone(level, nowMs)
  }

  /** The level for new messages of a topic. The topic must belong to the group. */
  levelFor(topic: string): PriorityLevel {
    return this.#levels[this.#port.levelOf(topic)]!
  }

  /**
   * Treats all messages up to `to` as redeliveries. An earlier leader has handed out some of them, and the log does not
   * say which. Call it before anything is handed out. Reads the log if the levels are at different positions. Does
   * nothing if the range is larger than {@link GROUP_CLAIMED_MAX}.
   * @param onPassed  gets half-open ranges of these messages
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  passOver(to: number, onPassed: (from: number, to: number) => void): boolean {
    const levels = this.#levels
    const from = Math.min(...levels.map(({ nextOffset }) => nextOffset))
    if (from >= to || to - from > GROUP_CLAIMED_MAX) return true
    const pass = (start: number, end: number) => {
      this.redeliveries.add(start, end)
      onPassed(start, end)
    }
    const advance = (end: number) => {
      for (const level of levels) level.nextOffset = Math.max(level.nextOffset, end)
    }
    if (levels.every(({ nextOffset }) => nextOffset === from)) {
      pass(from, to)
      advance(to)
      return true
    }
    const wants = (topic: string) => this.#port.levelOf(topic) >= 0
    this.#port.reads.read(levels, from, READ_BYTES_MAX, wants, (batches, nextOffset) => {
      for (const { batch, topic } of batches) {
        const start = Math.max(this.levelFor(topic).nextOffset, baseOffsetOf(batch))
        const end = Math.min(nextOffsetOf(batch), to)
        if (start < end) pass(start, end)
      }
      advance(Math.min(nextOffset, to))
    })
    return false
  }

  /**
   * Creates `count` new levels after the topics of the group have changed. All levels were at the same position when the
   * change was written. Messages that have committed since may belong to another level now. None of them was handed out.
   */
  changeLevels(count: number): void {
    const from = Math.min(...this.positions)
    this.#levels = Array.from({ length: count }, () => new PriorityLevel(from))
  }

  /** Drops the buffered messages. They are read again when a member can take them. */
  forgetRead(): void {
    this.#port.reads.forget()
    for (const level of this.#levels) level.release(this.#port.highWatermark)
    this.redeliveries.release()
  }

  #readAgain(): void {
    const { redeliveries } = this
    const own = {
      wants: (topic: string) => this.#port.levelOf(topic) >= 0,
      isKnown: (offset: number) => this.#port.isKnown(offset),
    }
    this.#port.reads.readAgain(redeliveries, SPARSE_READ_BYTES_MAX, own, (batches, from, nextOffset) => {
      const gone = redeliveries.handleRead(batches, from, nextOffset)
      if (gone.length > 0) this.#port.handleGone(gone)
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
    const wants = (topic: string) => this.#port.levelOf(topic) === index
    this.#port.reads.read(level, level.nextOffset, this.#port.bufferBytes(), wants, (batches, nextOffset) => {
      for (const { batch, topic } of batches) level.add(batch, topic)
      level.advance(nextOffset, this.#port.highWatermark)
      then?.()
    })
  }
}
