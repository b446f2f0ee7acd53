import { OffsetRanges } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'

/**
 * Number of dispatches in a page. One map for a million dispatches would stop the event loop for 200 ms when it grows.
 */
const PAGE_DISPATCHES = 4096

/** Messages that a member got in one packet. */
export interface Dispatch {
  readonly number: number
  /** The messages that the member has not settled. Never empty. */
  readonly offsets: OffsetRanges
  /** When the member got the messages, in ms; undefined: not known. */
  handedMs: number | undefined
  /** By offset, what the member has charged so far; undefined: nothing. */
  costs?: Map<number, number>
}

/** The messages that one member holds, by dispatch. A member may get the same message again in a later dispatch. */
export class HeldMessages {
  /** Dispatches by page number, then by their own number. No page is empty. */
  readonly #pages = new Map<number, Map<number, Dispatch>>()
  /** The messages of all dispatches together. A million dispatches often form a single range. */
  readonly #all = new OffsetRanges()
  #count = 0
  #dispatchCount = 0

  get count(): number {
    return this.#count
  }

  get rangeCount(): number {
    return this.#all.count
  }

  has(offset: number): boolean {
    return this.#all.has(offset)
  }

  /** The messages from an offset on, as ascending half-open ranges. */
  rangesFrom(offset: number): number[] {
    return this.#all.within(offset, Number.POSITIVE_INFINITY)
  }

  /** The dispatch with this number; undefined: the member holds none of its messages. */
  get(number: number): Dispatch | undefined {
    return this.#pages.get(pageNumberOf(number))?.get(number)
  }

  /** Adds messages to a dispatch. @param ranges  half-open ranges of messages that are not held yet, at least one */
  add(number: number, ranges: readonly number[]): void {
    const { offsets } = this.get(number) ?? this.#create(number)
    for (let i = 0; i < ranges.length; i += 2) {
      offsets.add(ranges[i]!, ranges[i + 1]!)
      this.#all.add(ranges[i]!, ranges[i + 1]!)
    }
    this.#count += countOf(ranges)
  }

  /** Removes the messages in [from, to) of a dispatch. @returns those that were held, as half-open ranges */
  remove(number: number, from: number, to: number): number[] {
    const offsets = this.get(number)?.offsets
    if (offsets === undefined) return []
    const ranges = offsets.within(from, to)
    this.#count -= offsets.remove(from, to)
    for (let i = 0; i < ranges.length; i += 2) this.#all.remove(ranges[i]!, ranges[i + 1]!)
    if (offsets.isEmpty) this.#delete(number)
    return ranges
  }

  /** All dispatches, oldest first. */
  *[Symbol.iterator](): Generator<Dispatch> {
    for (const page of this.#pages.values()) yield* page.values()
  }

  /**
   * The dispatches numbered above `after`, up to `last`. Visits these numbers or all dispatches, whichever are fewer.
   */
  *between(after: number, last: number): Generator<Dispatch> {
    if (last - after < this.#dispatchCount)
      for (let number = after + 1; number <= last; number++) {
        const dispatch = this.get(number)
        if (dispatch !== undefined) yield dispatch
      }
    else for (const dispatch of this) if (dispatch.number > after && dispatch.number <= last) yield dispatch
  }

  #create(number: number): Dispatch {
    const dispatch: Dispatch = { number, offsets: new OffsetRanges(), handedMs: undefined }
    let page = this.#pages.get(pageNumberOf(number))
    if (page === undefined) this.#pages.set(pageNumberOf(number), (page = new Map()))
    page.set(number, dispatch)
    this.#dispatchCount++
    return dispatch
  }

  #delete(number: number): void {
    const page = this.#pages.get(pageNumberOf(number))!
    page.delete(number)
    if (page.size === 0) this.#pages.delete(pageNumberOf(number))
    this.#dispatchCount--
  }
}

function pageNumberOf(dispatchId: number): number {
  return Math.floor(dispatchId / PAGE_DISPATCHES)
}
