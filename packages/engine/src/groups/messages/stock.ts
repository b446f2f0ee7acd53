import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
import { GROUP_CLAIMED_MAX, READ_BYTES_MAX, SPARSE_READ_BYTES_MAX } from '../../limits.js'
import type { GroupReads } from '../group-reads.js'
import { Lane } from './lane.js'
import type { Portion } from './portion.js'
import { Redeliveries } from './redeliveries.js'

/** What a stock needs from its group. */
export interface StockPort {
  readonly reads: GroupReads
  readonly highWatermark: number
  /** The lane of a topic; -1: it is not for the group. */
  laneOf(topic: string): number
  failuresOf(offset: number): number
  /** Whether a record, committed or pending, says that the message is to be handed out again. */
  isKnown(offset: number): boolean
  /** Whether new messages have expired, or were removed. */
  isGone(portion: Portion, nowMs: number): boolean
  /** Ends messages that can no longer be redelivered. @returns whether the portion was ended */
  endIfGone(portion: Portion, nowMs: number): boolean
  /** Called for messages to redeliver that are no longer in the log. @param ranges  half-open */
  handleGone(ranges: readonly number[]): void
  isWindowFull(): boolean
  bufferBytes(): number
}

/**
 * The messages that a group can hand out: first redeliveries, then new messages, the highest priority first. Reads
 * ahead for both.
 */
export class Stock {
  readonly redeliveries: Redeliveries
  readonly #port: StockPort
  /** New messages, by priority. */
  #lanes: Lane[]

  /** @param positions  where each lane continues */
  constructor(port: StockPort, positions: readonly number[]) {
    this.#port = port
    this.#lanes = positions.map((position) => new Lane(position))
    this.redeliveries = new Redeliveries((offset) => port.failuresOf(offset))
  }

  /** The position of each lane. Everything below was handed out or is not for the group. */
  get positions(): number[] {
    return this.#lanes.map((lane) => lane.positionAt(this.#port.highWatermark))
  }

  /** The source of the next messages; undefined: there are none, or they are being read. */
  next(nowMs: number): Lane | Redeliveries | undefined {
    const { redeliveries } = this
    while (redeliveries.count > 0 && this.#port.endIfGone(redeliveries.portions[0]!, nowMs)) redeliveries.dropFirst()
    if (redeliveries.count > 0) return redeliveries
    this.#readAgain()
    if (this.#port.isWindowFull()) return undefined
    for (const lane of this.#lanes) {
      // Messages are dropped first, because the rest of the buffer decides whether more must be read.
      this.#dropGone(lane, nowMs)
      if (!lane.isTailing && lane.isLow(this.#port.bufferBytes())) this.#readLane(lane)
      if (lane.count > 0) return lane
    }
    return undefined
  }

  /** Moves the positions past messages that are not for the group or are gone. For a group without members. */
  passGone(nowMs: number): void {
    for (const lane of this.#lanes) this.#passGone(lane, nowMs)
  }

  /** The lane for new messages of a topic. The topic must belong to the group. */
  laneFor(topic: string): Lane {
    return this.#lanes[this.#port.laneOf(topic)]!
  }

  /**
   * Treats all messages up to `to` as redeliveries. An earlier leader has handed out some of them, and the log does not
   * say which. Call it before anything is handed out. Reads the log if the lanes are at different positions. Does
   * nothing if the range is larger than {@link GROUP_CLAIMED_MAX}.
   * @param onPassed  gets half-open ranges of these messages
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  passOver(to: number, onPassed: (from: number, to: number) => void): boolean {
    const lanes = this.#lanes
    const from = Math.min(...lanes.map(({ nextOffset }) => nextOffset))
    if (from >= to || to - from > GROUP_CLAIMED_MAX) return true
    const pass = (start: number, end: number) => {
      this.redeliveries.add(start, end)
      onPassed(start, end)
    }
    const advance = (end: number) => {
      for (const lane of lanes) lane.nextOffset = Math.max(lane.nextOffset, end)
    }
    if (lanes.every(({ nextOffset }) => nextOffset === from)) {
      pass(from, to)
      advance(to)
      return true
    }
    const wants = (topic: string) => this.#port.laneOf(topic) >= 0
    this.#port.reads.read(lanes, from, READ_BYTES_MAX, wants, (batches, nextOffset) => {
      for (const { batch, topic } of batches) {
        const start = Math.max(this.laneFor(topic).nextOffset, baseOffsetOf(batch))
        const end = Math.min(nextOffsetOf(batch), to)
        if (start < end) pass(start, end)
      }
      advance(Math.min(nextOffset, to))
    })
    return false
  }

  /**
   * Creates `count` new lanes after the topics of the group have changed. All lanes were at the same position when the
   * change was written. Messages that have committed since may belong to another lane now. None of them was handed out.
   */
  changeLanes(count: number): void {
    const from = Math.min(...this.positions)
    this.#lanes = Array.from({ length: count }, () => new Lane(from))
  }

  /** Drops the buffered messages. They are read again when a member can take them. */
  forgetRead(): void {
    this.#port.reads.forget()
    for (const lane of this.#lanes) lane.release(this.#port.highWatermark)
    this.redeliveries.release()
  }

  #readAgain(): void {
    const { redeliveries } = this
    const own = {
      wants: (topic: string) => this.#port.laneOf(topic) >= 0,
      isKnown: (offset: number) => this.#port.isKnown(offset),
    }
    this.#port.reads.readAgain(redeliveries, SPARSE_READ_BYTES_MAX, own, (batches, from, nextOffset) => {
      const gone = redeliveries.handleRead(batches, from, nextOffset)
      if (gone.length > 0) this.#port.handleGone(gone)
    })
  }

  /** Drops messages that are gone. The position passes them, so no record is needed. */
  #dropGone(lane: Lane, nowMs: number): void {
    while (lane.count > 0 && this.#port.isGone(lane.portions[0]!, nowMs)) lane.dropFirst()
  }

  #passGone(lane: Lane, nowMs: number): void {
    if (lane.isTailing) return
    this.#readLane(lane, () => {
      this.#dropGone(lane, nowMs)
      if (lane.count === 0) this.#passGone(lane, nowMs)
      else lane.release(this.#port.highWatermark)
    })
  }

  #readLane(lane: Lane, then?: () => void): void {
    const index = this.#lanes.indexOf(lane)
    const wants = (topic: string) => this.#port.laneOf(topic) === index
    this.#port.reads.read(lane, lane.nextOffset, this.#port.bufferBytes(), wants, (batches, nextOffset) => {
      for (const { batch, topic } of batches) lane.add(batch, topic)
      lane.advance(nextOffset, this.#port.highWatermark)
      then?.()
    })
  }
}
