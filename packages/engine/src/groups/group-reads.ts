import { baseOffsetOf, GomqError, nextOffsetOf, presentRanges, recordCountOf, topicOf } from '@gomq/protocol'
import { offsetsOf, pairsOf, shifted } from '../flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import type { EngineReadResult } from '../outbox.js'
import type { ScatteredOffsets } from '../scattered-offsets.js'
import { rangeSetOf } from './range-sets.js'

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
  /** Whether the message was certainly handed out. The unread offsets may also have some of other topics. */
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
   * @param filters  match all wanted topics. With them the log's index finds a few batches among many others
   */
  read(
    purpose: object,
    from: number,
    bytesMax: number,
    wants: (topic: string) => boolean,
    take: (batches: readonly TopicBatch[], nextOffset: number) => void,
    filters?: readonly string[],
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
    this.#port.read(from, bytesMax, wants, handleRead, filters)
  }

  /**
   * Reads the first messages of `unread`, which were handed out before, and takes them out of it: as many as fit into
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
    if (from === undefined) return
    const isAnyKnown = (ranges: readonly number[]) => [...offsetsOf(ranges)].some(isKnown)
    const takeFrom = (batches: readonly TopicBatch[], nextOffset: number) => {
      const end = unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
      const found = batches.map((each) => takeOut(unread, each, end)).filter(({ positions }) => positions.length > 0)
      const missing = unread.within(from, end)
      unread.remove(from, end)
      take(found, missing)
    }
    this.read(unread, from, bytesMax, wants, (batches, nextOffset) => {
      if (!isAnyKnown(missingIn(batches, unread, from, nextOffset))) return takeFrom(batches, nextOffset)
      const all = () => true
      this.read(unread, from, bytesMax, all, (found, end) => {
        const isOwn = ({ batch, topic }: TopicBatch) =>
          wants(topic) || isAnyKnown(unread.within(baseOffsetOf(batch), nextOffsetOf(batch)))
        takeFrom(found.filter(isOwn), end)
      })
    })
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
