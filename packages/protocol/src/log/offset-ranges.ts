import type { Offset } from '../numbers.js'

/**
 * A set of offsets, stored as ascending, half-open ranges with gaps between them. Adding at the end and removing at the
 * front are the usual operations, and take constant time.
 */
export class OffsetRanges {
  /** The bounds from, to, from, to, ..., beginning at index {@link #first}. */
  #bounds: number[] = []
  #first = 0

  get count(): number {
    return (this.#bounds.length - this.#first) / 2
  }

  get isEmpty(): boolean {
    return this.#bounds.length === this.#first
  }

  /** The smallest offset in the set; undefined if it is empty. */
  get min(): Offset | undefined {
    return this.isEmpty ? undefined : (this.#bounds[this.#first] as Offset)
  }

  /** The ranges as a flat array. */
  toArray(): number[] {
    return this.#bounds.slice(this.#first)
  }

  clear(): void {
    this.#bounds = []
    this.#first = 0
  }

  /** Adds [from, to). Offsets that are already in the set stay. */
  add(from: number, to: number): void {
    if (from >= to) return
    const bounds = this.#bounds
    const last = bounds.length - 1
    if (this.isEmpty || from > bounds[last]!) {
      bounds.push(from, to)
      return
    }
    if (from >= bounds[last - 1]!) {
      if (to > bounds[last]!) bounds[last] = to
      return
    }
    const begin = this.#firstEndingAtOrAfter(from)
    let end = begin
    let mergedFrom = from
    let mergedTo = to
    while (end < this.#bounds.length && this.#bounds[end]! <= to) {
      mergedFrom = Math.min(mergedFrom, this.#bounds[end]!)
      mergedTo = Math.max(mergedTo, this.#bounds[end + 1]!)
      end += 2
    }
    if (end - begin !== 2) return void bounds.splice(begin, end - begin, mergedFrom, mergedTo)
    bounds[begin] = mergedFrom
    bounds[begin + 1] = mergedTo
  }

  /** Removes [from, to) and returns how many of these offsets were in the set. */
  remove(from: number, to: number): number {
    if (this.isEmpty || from >= to) return 0
    const bounds = this.#bounds
    if (from <= bounds[this.#first]! && to < bounds[this.#first + 1]!) {
      if (to <= bounds[this.#first]!) return 0
      const removed = to - bounds[this.#first]!
      bounds[this.#first] = to
      return removed
    }
    if (from <= bounds[this.#first]! && (this.count === 1 || to <= bounds[this.#first + 2]!)) {
      const removed = bounds[this.#first + 1]! - bounds[this.#first]!
      this.#first += 2
      // Compacts only when at least half of the array is unused. So even if a million ranges are removed one by one,
      // each is copied only a few times.
      if (this.isEmpty || (this.#first > 1024 && 2 * this.#first > bounds.length)) this.#compact()
      return removed
    }
    let at = this.#firstEndingAtOrAfter(from + 1)
    if (at === bounds.length) return 0
    if (bounds[at]! < from && to < bounds[at + 1]!) {
      bounds.splice(at + 1, 0, from, to)
      return to - from
    }
    let removed = 0
    if (bounds[at]! < from) {
      removed = bounds[at + 1]! - from
      bounds[at + 1] = from
      at += 2
    }
    let end = at
    for (; end < bounds.length && bounds[end + 1]! <= to; end += 2) removed += bounds[end + 1]! - bounds[end]!
    if (end < bounds.length && bounds[end]! < to) {
      removed += to - bounds[end]!
      bounds[end] = to
    }
    if (end > at) bounds.splice(at, end - at)
    return removed
  }

  has(offset: number): boolean {
    const at = this.#firstEndingAtOrAfter(offset + 1)
    return at < this.#bounds.length && this.#bounds[at]! <= offset
  }

  /** The smallest offset in the set that is not below `offset`; undefined if there is none. */
  firstFrom(offset: number): Offset | undefined {
    const start = this.#bounds[this.#firstEndingAtOrAfter(offset + 1)]
    return start === undefined ? undefined : (Math.max(start, offset) as Offset)
  }

  /** The offset that has `count` smaller ones in the set; infinity if there is none. */
  after(count: number): number {
    const bounds = this.#bounds
    for (let i = this.#first, left = count; i < bounds.length; i += 2) {
      left -= bounds[i + 1]! - bounds[i]!
      if (left < 0) return bounds[i + 1]! + left
    }
    return Number.POSITIVE_INFINITY
  }

  /** The parts of [from, to) that are in the set, as a flat array of ranges. */
  within(from: number, to: number): number[] {
    const within: number[] = []
    for (let i = this.#firstEndingAtOrAfter(from + 1); i < this.#bounds.length && this.#bounds[i]! < to; i += 2)
      within.push(Math.max(from, this.#bounds[i]!), Math.min(to, this.#bounds[i + 1]!))
    return within
  }

  /** The parts of [from, to) that are not in the set, as a flat array of ranges. */
  gaps(from: number, to: number): number[] {
    const gaps: number[] = []
    let at = from
    for (let i = this.#firstEndingAtOrAfter(from + 1); i < this.#bounds.length && this.#bounds[i]! < to; i += 2) {
      if (this.#bounds[i]! > at) gaps.push(at, this.#bounds[i]!)
      at = Math.max(at, this.#bounds[i + 1]!)
    }
    if (at < to) gaps.push(at, to)
    return gaps
  }

  /** Index of the first range whose end is not below `offset`. */
  #firstEndingAtOrAfter(offset: number): number {
    let low = this.#first
    let high = this.#bounds.length
    while (low < high) {
      const middle = low + (((high - low) >> 2) << 1)
      if (this.#bounds[middle + 1]! < offset) low = middle + 2
      else high = middle
    }
    return low
  }

  #compact(): void {
    if (this.#first === 0) return
    this.#bounds = this.#bounds.slice(this.#first)
    this.#first = 0
  }
}
