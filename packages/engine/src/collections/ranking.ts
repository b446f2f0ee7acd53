interface Entry<T> {
  readonly value: T
  rank: number
  /** Its index in the heap. */
  index: number
}

/**
 * Values sorted by rank, the lowest first. It is a binary heap that knows the index of each value, so each value is in
 * it only once, with the rank that was set last.
 */
export class Ranking<T> {
  readonly #heap: Entry<T>[] = []
  readonly #entries = new Map<T, Entry<T>>()

  get count(): number {
    return this.#heap.length
  }

  /** A value with the lowest rank; undefined if there is none. */
  get first(): T | undefined {
    return this.#heap[0]?.value
  }

  get lowest(): number | undefined {
    return this.#heap[0]?.rank
  }

  /** All values, in no order. */
  get values(): T[] {
    return [...this.#entries.keys()]
  }

  /** Adds a value, or changes its rank. */
  set(value: T, rank: number): void {
    let entry = this.#entries.get(value)
    if (entry === undefined) this.#entries.set(value, (entry = { value, rank, index: this.#heap.length }))
    entry.rank = rank
    this.#settle(entry.index, entry)
  }

  delete(value: T): void {
    const index = this.#entries.get(value)?.index
    if (index === undefined) return
    this.#entries.delete(value)
    const last = this.#heap.pop()!
    if (index < this.#heap.length) this.#settle(index, last)
  }

  /** Puts an entry into the heap. Starts at the free index `index`, and moves up or down until the heap is in order. */
  #settle(index: number, entry: Entry<T>): void {
    let at = index
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (this.#heap[parent]!.rank <= entry.rank) break
      this.#put(at, this.#heap[parent]!)
      at = parent
    }
    for (;;) {
      let child = 2 * at + 1
      if (child >= this.#heap.length) break
      if (child + 1 < this.#heap.length && this.#heap[child + 1]!.rank < this.#heap[child]!.rank) child++
      if (this.#heap[child]!.rank >= entry.rank) break
      this.#put(at, this.#heap[child]!)
      at = child
    }
    this.#put(at, entry)
  }

  #put(at: number, entry: Entry<T>): void {
    this.#heap[at] = entry
    entry.index = at
  }
}
