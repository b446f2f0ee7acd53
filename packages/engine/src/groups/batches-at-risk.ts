import { baseOffsetOf, isExpired, isTransient, nextOffsetOf, type Offset, presentRanges, topicOf } from '@gomq/protocol'
import { filterRanges, offsetsOf, pairsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { DOOMED_RANGES_MAX, READ_BYTES_MAX } from '../limits.js'
import type { EngineRead } from '../outbox.js'
import { type MessageKey, orderNameOf } from '../records/message-key.js'

/** What a {@link BatchesAtRisk} searches. */
export interface DoomedRange {
  /** The groups whose topics are searched. */
  readonly groups: ReadonlySet<string>
  /** Half-open; empty if no group is behind a new floor. */
  readonly from: number
  readonly to: number
  /** Whether the floor is that of transient batches, and takes no others. */
  readonly isTransient?: boolean
  /** The new floor of a topic; 0 if the topic need not be searched. */
  floorOf(topic: string): number
  /** Set if it depends on the key of a message whether a group has got it. */
  readonly keys?: {
    keyAt(batch: Uint8Array, index: number): MessageKey
    /** Whether a group has yet to get the message. */
    isNew(topic: string, key: MessageKey, offset: number): boolean
  }
}

/** Messages with one topic, and with one key unless that is undefined. */
export interface DoomedMessages {
  readonly topic: string
  readonly key: MessageKey | undefined
  /** Ascending half-open ranges. */
  readonly ranges: number[]
}

/**
 * Finds the messages below new floors that a group may still want, while they are in the log. The caller passes the
 * result of each {@link nextRead} to {@link handleRead}.
 */
export class BatchesAtRisk {
  readonly range: DoomedRange
  readonly #found = new Map<string, DoomedMessages>()
  readonly #context: Pick<EngineContext, 'isRemoved' | 'state'>
  #nextOffset: number
  #ranges = 0

  constructor(context: Pick<EngineContext, 'isRemoved' | 'state'>, range: DoomedRange) {
    this.#context = context
    this.range = range
    this.#nextOffset = range.from
  }

  get found(): Iterable<DoomedMessages> {
    return this.#found.values()
  }

  /** No floor may rise above this offset. Infinity: the whole range was searched. */
  get searchedTo(): number {
    return this.#nextOffset < this.range.to ? this.#nextOffset : Number.POSITIVE_INFINITY
  }

  /** Undefined: the search has ended, or holds as much as it may. */
  get nextRead(): EngineRead | undefined {
    const from = this.#nextOffset as Offset
    if (from >= this.range.to || this.#ranges >= DOOMED_RANGES_MAX) return undefined
    return { from, bytesMax: READ_BYTES_MAX, wants: (topic) => this.range.floorOf(topic) > from }
  }

  /** @param nextOffset  everything below it was read, or cannot be read */
  handleRead(batches: readonly Uint8Array[], nextOffset: number, nowMs: number): void {
    const { state, isRemoved } = this.#context
    for (const batch of batches) {
      const [topic, base] = [topicOf(batch), baseOffsetOf(batch)]
      if (nextOffsetOf(batch) > this.range.floorOf(topic) || state.retained.offsetOf(topic) === base) continue
      // A time to live that the publisher has set is no loss.
      if (this.range.isTransient ? !isTransient(batch) : isExpired(batch, nowMs)) continue
      if (isRemoved(topic, batch)) continue
      const { keys } = this.range
      const present = presentRanges(batch).map((index) => base + index)
      const hasErased = state.erasures.countIn(base, nextOffsetOf(batch)) > 0
      const ranges = hasErased ? filterRanges(present, (offset) => !state.erasures.has(offset)) : present
      if (keys === undefined) for (const [from, to] of pairsOf(ranges)) this.#add(topic, from, to)
      else
        for (const offset of offsetsOf(ranges)) {
          const key = keys.keyAt(batch, offset - base)
          if (keys.isNew(topic, key, offset)) this.#add(topic, offset, offset + 1, key)
        }
    }
    this.#nextOffset = nextOffset
  }

  #add(topic: string, from: number, to: number, key?: MessageKey): void {
    const name = key === undefined ? topic : `${topic}\0${orderNameOf({}, topic, key) ?? ''}`
    // A binary key is a view of its batch.
    if (!this.#found.has(name))
      this.#found.set(name, { topic, key: key instanceof Uint8Array ? Uint8Array.from(key) : key, ranges: [] })
    const { ranges } = this.#found.get(name)!
    if (ranges.at(-1) === from) ranges[ranges.length - 1] = to
    else {
      ranges.push(from, to)
      this.#ranges++
    }
  }
}
