import { DueOffsets } from '../../state/delays/due-offsets.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'

/** Stands in the run for a row that was deleted. */
const GAP = -1

/**
 * Rows of the job table, the earliest first. Jobs mostly come in the order of their times, and leave in it. These form
 * a run, in which each step takes constant time. Only the others need a heap.
 */
export class DueRows {
  readonly #others: DueRows | DueOffsets
  readonly #times: number[] = []
  readonly #rows: number[] = []
  /** The index of the first row of the run. Unless the run is empty, that is no gap. */
  #head = 0
  /** The index of each row of the run. */
  readonly #places = new OffsetNumbers()

  /** @param runs  the second is for the jobs beyond the count of `keep`, whose times are much earlier */
  constructor(runs = 2) {
    this.#others = runs > 1 ? new DueRows(runs - 1) : new DueOffsets()
  }

  get count(): number {
    return this.#places.size + this.#others.count
  }

  /** The time of {@link first}. */
  get firstMs(): number | undefined {
    return this.#isRunFirst ? this.#times[this.#head] : this.#others.firstMs
  }

  /** The earliest row; undefined: there is none. */
  get first(): number | undefined {
    return this.#isRunFirst ? this.#rows[this.#head] : this.#others.first
  }

  set(row: number, dueMs: number): void {
    this.delete(row)
    if (this.#places.size > 0 && dueMs < this.#times.at(-1)!) return this.#others.set(row, dueMs)
    this.#places.set(row, this.#rows.length)
    this.#rows.push(row)
    this.#times.push(dueMs)
  }

  delete(row: number): void {
    const place = this.#places.get(row)
    if (place === undefined) return this.#others.delete(row)
    this.#places.delete(row)
    this.#rows[place] = GAP
    while (this.#rows[this.#head] === GAP) this.#head++
    if (this.#rows.length > 2 * this.#places.size) this.#closeGaps()
  }

  get #isRunFirst(): boolean {
    return this.#places.size > 0 && this.#times[this.#head]! <= (this.#others.firstMs ?? Number.POSITIVE_INFINITY)
  }

  #closeGaps(): void {
    let count = 0
    for (let at = this.#head; at < this.#rows.length; at++) {
      const row = this.#rows[at]!
      if (row === GAP) continue
      this.#times[count] = this.#times[at]!
      this.#rows[count] = row
      this.#places.set(row, count++)
    }
    this.#rows.length = this.#times.length = count
    this.#head = 0
  }
}
