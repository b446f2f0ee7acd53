import {
  baseOffsetOf,
  GomqError,
  nextOffsetOf,
  type Offset,
  presentRanges,
  recordCountOf,
  topicOf,
} from '@gomq/protocol'
import { offsetsOf, pairsOf, rangesOf, shifted } from '../collections/flat-ranges.js'
import type { ScatteredOffsets } from '../collections/scattered-offsets.js'
import { GROUP_MESSAGES_PER_TURN, REREAD_OFFSETS_MAX } from '../limits.js'
import type { EngineReadResult } from '../outbox.js'

/** A batch that a read returned, with its topic. */
export interface TopicBatch {
  readonly batch: Uint8Array
  readonly topic: string
}

/** Some messages of a batch. */
export interface FoundAgain extends TopicBatch {
  /** Half-open ranges of record positions. */
  readonly positions: readonly number[]
}

/** Where {@link GroupReads.readAgain} looks for messages. */
interface Search {
  wants(topic: string): boolean
  /** Whether the message was certainly dispatched. The unread offsets may also have some of other topics. */
  isKnown(offset: number): boolean
}

/** For messages whose topic the group may no longer have. */
export const IN_ALL_TOPICS: Search = { wants: (topic) => topic !== '', isKnown: () => false }

/** What {@link GroupReads} needs from the group. */
export interface GroupReadsPort {
  /** Reads committed batches of topics that are wanted. */
  read(
    from: number,
    bytesMax: number,
    wants: (topic: string) => boolean,
    then: (result: EngineReadResult) => void,
    filters?: readonly string[],
    offsets?: readonly Offset[],
  ): void
  /** Reads the batches of these offsets only so that the log caches them. Errors are left to the read that follows. */
  warm(offsets: readonly number[], bytesMax: number): void
  /** Called after the result of a read was processed. There may be more to dispatch. */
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
   * @param filters  match all wanted topics. With them the log's index finds a few batches among many others
   * @param offsets  only the batches of these are needed
   */
  read(
    purpose: object,
    from: number,
    bytesMax: number,
    wants: (topic: string) => boolean,
    take: (batches: readonly TopicBatch[], nextOffset: number) => void,
    filters?: readonly string[],
    offsets?: readonly Offset[],
  ): void {
    const reading = this.#reading
    if (reading.has(purpose)) return
    reading.add(purpose)
    const handleRead = (result: EngineReadResult) => {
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
    }
    this.#port.read(from, bytesMax, wants, handleRead, filters, offsets)
  }

  /** See {@link GroupReadsPort.warm}. */
  warm(offsets: readonly number[], bytesMax: number): void {
    this.#port.warm(offsets, bytesMax)
  }

  /**
   * Reads the first messages of `unread`, which were dispatched before, and takes them out of it: as many as fit into
   * one read and one turn. If a known message is not in the wanted topics, the read is repeated with all topics,
   * because the group may have had others.
   * @param take  gets the messages, and half-open ranges of those that are not in the log
   */
  readAgain(
    unread: ScatteredOffsets,
    bytesMax: number,
    { wants, isKnown }: Search,
    take: (found: readonly FoundAgain[], missing: readonly number[]) => void,
  ): void {
    const from = unread.min
    if (from === undefined || this.isPending(unread)) return
    const asked = unread.within(from, unread.reach(from, Number.POSITIVE_INFINITY, REREAD_OFFSETS_MAX))
    const offsets = [...offsetsOf(asked)] as Offset[]
    const isAnyKnown = (ranges: readonly number[]) => [...offsetsOf(ranges)].some(isKnown)
    // The read says nothing about other offsets, such as those that were added meanwhile.
    const unreadBelow = (end: number) => offsets.filter((offset) => offset < end && unread.has(offset))
    const takeFrom = (batches: readonly TopicBatch[], nextOffset: number) => {
      const searchedTo = Math.max(asked.at(-1)!, batches.length > 0 ? nextOffsetOf(batches.at(-1)!.batch) : 0)
      const end = unread.reach(from, Math.min(searchedTo, nextOffset), GROUP_MESSAGES_PER_TURN)
      const found = batches.map((each) => takeOut(unread, each, end)).filter(({ positions }) => positions.length > 0)
      const missing = rangesOf(unreadBelow(end))
      for (const [first, to] of pairsOf(missing)) unread.remove(first, to)
      take(found, missing)
    }
    const isOwn = ({ batch, topic }: TopicBatch) =>
      wants(topic) || isAnyKnown(unread.within(baseOffsetOf(batch), nextOffsetOf(batch)))
    const takeOwn: typeof takeFrom = (batches, nextOffset) => takeFrom(batches.filter(isOwn), nextOffset)
    const takeOrRepeat: typeof takeFrom = (batches, nextOffset) => {
      if (!outside(batches, unreadBelow(nextOffset)).some(isKnown)) return takeFrom(batches, nextOffset)
      this.read(unread, from, bytesMax, () => true, takeOwn, undefined, offsets)
    }
    this.read(unread, from, bytesMax, wants, takeOrRepeat, undefined, offsets)
  }
}

/** The offsets of the messages, as half-open ranges. */
export function rangesIn(found: readonly FoundAgain[]): number[] {
  return found.flatMap(({ batch, positions }) => shifted(positions, baseOffsetOf(batch)))
}

/** Takes the messages below `end` that the batch has out of `unread`. */
function takeOut(unread: ScatteredOffsets, { batch, topic }: TopicBatch, end: number): FoundAgain {
  const base = baseOffsetOf(batch)
  const wanted = unread.within(base, Math.min(base + recordCountOf(batch), nextOffsetOf(batch), end))
  const positions = [...pairsOf(wanted)].flatMap(([from, to]) => presentRanges(batch, from - base, to - base))
  for (const [from, to] of pairsOf(positions)) unread.remove(base + from, base + to)
  return { batch, topic, positions }
}

/** Those of the ascending offsets that are in none of the batches. */
function outside(batches: readonly TopicBatch[], offsets: readonly number[]): number[] {
  let at = 0
  return offsets.filter((offset) => {
    while (at < batches.length && nextOffsetOf(batches[at]!.batch) <= offset) at++
    return at === batches.length || offset < baseOffsetOf(batches[at]!.batch)
  })
}
