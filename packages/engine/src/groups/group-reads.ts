import { baseOffsetOf, GomqError, nextOffsetOf, topicOf } from '@gomq/protocol'
import { offsetsOf } from '../flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import type { EngineReadResult } from '../outbox.js'
import type { ScatteredOffsets } from '../scattered-offsets.js'
import { rangeSetOf } from './range-sets.js'

/** A batch that a read returned, with its topic. */
export interface TopicBatch {
  readonly batch: Uint8Array
  readonly topic: string
}

/** Messages that were handed out before, and that must be read from the log again. */
export interface Unread {
  readonly unread: ScatteredOffsets
}

/** What {@link GroupReads} needs from the group. */
export interface GroupReadsPort {
  /** Reads committed batches of topics that are wanted. */
  read(
    from: number,
    bytesMax: number,
    wants: (topic: string) => boolean,
    then: (result: EngineReadResult) => void,
  ): void
  /** Called after the result of a read was processed. There may be more to hand out. */
  handleTaken(): void
  /** Called when the log cannot be read. */
  handleFailed(error: GomqError): void
}

/**
 * Reads the log for a group. Each read has a purpose: an object, such as a level, that can have only one pending read.
 */
export class GroupReads {
  readonly #port: GroupReadsPort
  #reading = new Set<object>()

  constructor(port: GroupReadsPort) {
    this.#port = port
  }

  get isAnyPending(): boolean {
    return this.#reading.size > 0
  }

  isPending(purpose: object): boolean {
    return this.#reading.has(purpose)
  }

  /** Ignores the answers to pending reads, because the group continues at another position. */
  forget(): void {
    this.#reading = new Set()
  }

  /**
   * Reads committed batches of the wanted topics, unless a read for this purpose is pending.
   * @param take  gets the batches, and the offset below which everything was searched
   */
  read(
    purpose: object,
    from: number,
    bytesMax: number,
    wants: (topic: string) => boolean,
    take: (batches: readonly TopicBatch[], nextOffset: number) => void,
  ): void {
    const reading = this.#reading
    if (reading.has(purpose)) return
    reading.add(purpose)
    this.#port.read(from, bytesMax, wants, (result) => {
      if (reading !== this.#reading) return
      reading.delete(purpose)
      if (!('error' in result))
        take(
          result.batches.map((batch) => ({ batch, topic: topicOf(batch) })).filter(({ topic }) => wants(topic)),
          result.nextOffset,
        )
      else if (result.logStartOffset !== undefined && result.logStartOffset > from) take([], result.logStartOffset)
      else return this.#port.handleFailed(GomqError.from(result.error))
      this.#port.handleTaken()
    })
  }

  /**
   * Reads messages that were handed out before, from the first offset in `unread` on. Some may belong to topics that
   * the group no longer has. If a message for which `isKnown` returns true is not found in the wanted topics, the read
   * is repeated with all topics.
   * @param isKnown  whether the message was certainly handed out; `unread` may also have offsets of other topics
   * @param take     gets the batches; everything in [from, nextOffset) was searched
   */
  readAgain(
    purpose: Unread,
    bytesMax: number,
    { wants, isKnown }: { wants(topic: string): boolean; isKnown(offset: number): boolean },
    take: (batches: readonly TopicBatch[], from: number, nextOffset: number) => void,
  ): void {
    const { unread } = purpose
    const from = unread.min
    if (from === undefined) return
    const isAnyKnown = (ranges: readonly number[]) => [...offsetsOf(ranges)].some(isKnown)
    this.read(purpose, from, bytesMax, wants, (batches, nextOffset) => {
      if (!isAnyKnown(missingIn(batches, unread, from, nextOffset))) return take(batches, from, nextOffset)
      const all = () => true
      this.read(purpose, from, bytesMax, all, (found, end) => {
        const isOwn = ({ batch, topic }: TopicBatch) =>
          wants(topic) || isAnyKnown(unread.within(baseOffsetOf(batch), nextOffsetOf(batch)))
        take(found.filter(isOwn), from, end)
      })
    })
  }
}

/** Offsets of `unread` in [from, nextOffset) that are not in the batches. Checks only as many as fit into one turn. */
function missingIn(
  batches: readonly TopicBatch[],
  unread: ScatteredOffsets,
  from: number,
  nextOffset: number,
): readonly number[] {
  const end = unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
  const missing = rangeSetOf(unread.within(from, end))
  for (const { batch } of batches) missing.remove(baseOffsetOf(batch), nextOffsetOf(batch))
  return missing.toArray()
}
