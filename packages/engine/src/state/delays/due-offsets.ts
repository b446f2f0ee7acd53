import { OffsetNumbers } from '../offset-numbers.js'

const INITIAL_CAPACITY = 16

/**
 * Offsets with their due times, for millions of entries. This is a binary heap with the earliest due time at the top,
 * plus a map from each offset to its heap index. An offset takes 16 bytes and one entry of {@link OffsetNumbers}.
 */
export class DueOffsets {
  /** Due time and offset at each heap index. */
  #times = new Float64Array(INITIAL_CAPACITY)
  #offsets = new Float64Array(INITIAL_CAPACITY)
  /** The heap index of each offset. */
  readonly #indexes = new OffsetNumbers()

  get count(): number {
    return this.#indexes.size
  }

  /** When the first offset is due; undefined: there is none. */
  get firstMs(): number | undefined {
    return this.count === 0 ? undefined : this.#times[0]
  }

  /** The offset that is due first; undefined: there is none. */
  get first(): number | undefined {
    return this.count === 0 ? undefined : this.#offsets[0]
  }

  /** When the offset is due, ms since 1970; undefined: the offset is unknown. */
  dueMsOf(offset: number): number | undefined {
    const index = this.#indexes.get(offset)
    return index === undefined ? undefined : this.#times[index]
  }

  countIn(from: number, to: number): number {
    return this.#indexes.countIn(from, to)
  }

  set(offset: number, dueMs: number): void {
    const index = this.#indexes.get(offset) ?? this.count
    if (index === this.#times.length) this.#grow()
    this.#settle(index, dueMs, offset)
  }

  delete(offset: number): void {
    const index = this.#indexes.get(offset)
    if (index === undefined) return
    this.#indexes.delete(offset)
    const last = this.count
    if (index < last) this.#settle(index, this.#times[last]!, this.#offsets[last]!)
  }

  /** All offsets, in no particular order. Reads the state while it is iterated. */
  offsets(): Generator<number> {
    return this.#indexes.keys()
  }

  /** Offsets from `from` on, in ascending order. The iteration must end within the same turn. */
  *ascendingFrom(from: number): Generator<[offset: number, dueMs: number]> {
    for (const [offset, index] of this.#indexes.ascendingFrom(from)) yield [offset, this.#times[index]!]
  }

  /**
   * Offsets in the order in which they are due; those with the same time in ascending order. The iteration must end
   * within the same turn. Its cost depends only on the number of offsets that are taken.
   */
  *earliest(): Generator<number> {
    // A second heap, of the heap indexes whose parents were already returned.
    const next = this.count === 0 ? [] : [0]
    while (next.length > 0) {
      const index = next[0]!
      yield this.#offsets[index]!
      const last = next.pop()!
      if (next.length > 0) this.#sink(next, last)
      for (let child = 2 * index + 1; child <= 2 * index + 2 && child < this.count; child++) this.#rise(next, child)
    }
  }

  /** Adds the index `index` to the heap of indexes `indexes`. */
  #rise(indexes: number[], index: number): void {
    let at = indexes.length
    for (; at > 0; at = (at - 1) >> 1) {
      const parent = indexes[(at - 1) >> 1]!
      if (!this.#precedes(index, parent)) break
      indexes[at] = parent
    }
    indexes[at] = index
  }

  /** Replaces the top of the heap of indexes `indexes` with `index`, and moves it down. */
  #sink(indexes: number[], index: number): void {
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= indexes.length) break
      if (child + 1 < indexes.length && this.#precedes(indexes[child + 1]!, indexes[child]!)) child++
      if (this.#precedes(index, indexes[child]!)) break
      indexes[at] = indexes[child]!
      at = child
    }
    indexes[at] = index
  }

  /** Puts an entry into the heap. Starts at the free index `index`, and moves up or down until the heap is in order. */
  #settle(index: number, dueMs: number, offset: number): void {
    let at = index
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (!this.#isBefore(dueMs, offset, parent)) break
      this.#put(at, this.#times[parent]!, this.#offsets[parent]!)
      at = parent
    }
    for (;;) {
      let child = 2 * at + 1
      if (child >= this.count) break
      if (child + 1 < this.count && this.#precedes(child + 1, child)) child++
      if (this.#isBefore(dueMs, offset, child)) break
      this.#put(at, this.#times[child]!, this.#offsets[child]!)
      at = child
    }
    this.#put(at, dueMs, offset)
  }

  #put(index: number, dueMs: number, offset: number): void {
    this.#times[index] = dueMs
    this.#offsets[index] = offset
    this.#indexes.set(offset, index)
  }

  /** Whether the entry at `index` sorts before the entry at `other`. */
  #precedes(index: number, other: number): boolean {
    return this.#isBefore(this.#times[index]!, this.#offsets[index]!, other)
  }

  /** Whether an entry sorts before the entry at index `index`. */
  #isBefore(dueMs: number, offset: number, index: number): boolean {
    const time = this.#times[index]!
    return dueMs < time || (dueMs === time && offset < this.#offsets[index]!)
  }

  #grow(): void {
    const [times, offsets] = [this.#times, this.#offsets]
    this.#times = new Float64Array(2 * times.length)
    this.#times.set(times)
    this.#offsets = new Float64Array(2 * offsets.length)
    this.#offsets.set(offsets)
  }
}
