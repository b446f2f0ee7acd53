const PAGE_OFFSETS = 1024
const PAGE_MASK = PAGE_OFFSETS - 1

/** Number of offsets in a volume, which has as many pages as a page has offsets. */
const VOLUME_OFFSETS: number = PAGE_OFFSETS * PAGE_OFFSETS

/** A page with this many entries changes from a map to an array, which then needs less memory. */
const MANY_FROM = 128

/**
 * A page with fewer entries becomes a map again. Much lower than {@link MANY_FROM}, so that a page does not change back
 * and forth.
 */
const FEW_BELOW = 32

/** Memory for a page without its values, and for a value in a map. */
const [PAGE_BYTES, MAP_ENTRY_BYTES] = [250, 48]

/** The values of a page: a map, or an array with NaN for missing values. */
interface Page {
  count: number
  values: Map<number, number> | Float64Array
}

/** Pages by number. None of them is empty. */
interface Volume {
  count: number
  readonly pages: Map<number, Page>
}

/**
 * A map from offsets to numbers, for millions of entries. Entries that are close together need 8 bytes each. The map
 * may change while it is iterated: every entry that exists from the start to the end is returned, and some may be
 * returned twice.
 */
export class OffsetNumbers {
  /** Volumes by number. None of them is empty. */
  readonly #volumes = new Map<number, Volume>()
  #size = 0
  /** The page that was found last; it is gone if it is empty. Neighbouring offsets are used together. */
  #last: Page | undefined
  #lastNumber = 0

  get size(): number {
    return this.#size
  }

  /** Upper bound of the memory. Entries that lie far apart take many times their 8 bytes. */
  get bytes(): number {
    let pages = 0
    for (const volume of this.#volumes.values()) pages += volume.pages.size
    return PAGE_BYTES * pages + Math.min(8 * PAGE_OFFSETS * pages, MAP_ENTRY_BYTES * this.#size)
  }

  get(offset: number): number | undefined {
    if (this.#size === 0) return undefined
    const page = this.#pageOf(offset)
    return page && valueIn(page, offset)
  }

  has(offset: number): boolean {
    return this.get(offset) !== undefined
  }

  /** Number of entries from `from` to `to` (exclusive). Whole pages are counted in one step. */
  countIn(from: number, to: number): number {
    let count = 0
    for (let start = pageStartOf(from); start < to; start += PAGE_OFFSETS) {
      const page = this.#pageOf(start)
      if (page === undefined) continue
      const first = Math.max(from, start)
      const end = Math.min(to, start + PAGE_OFFSETS)
      count += end - first === PAGE_OFFSETS ? page.count : this.keysIn(first, end).length
    }
    return count
  }

  /** The offsets from `from` to `to` (exclusive), ascending. It takes a step for each page of the range. */
  keysIn(from: number, to: number): number[] {
    const found: number[] = []
    for (let start = pageStartOf(from); start < to; start += PAGE_OFFSETS) {
      const page = this.#pageOf(start)
      if (page === undefined) continue
      const first = Math.max(from, start)
      const end = Math.min(to, start + PAGE_OFFSETS)
      if (page.values instanceof Map && page.count < end - first)
        found.push(...ascending(page.values.keys(), first).filter((offset) => offset < end))
      else for (let offset = first; offset < end; offset++) if (valueIn(page, offset) !== undefined) found.push(offset)
    }
    return found
  }

  /** @returns whether the offset is new */
  set(offset: number, value: number): boolean {
    const volumeNumber = Math.floor(offset / VOLUME_OFFSETS)
    let volume = this.#volumes.get(volumeNumber)
    if (volume === undefined) this.#volumes.set(volumeNumber, (volume = { count: 0, pages: new Map() }))
    const pageNumber = Math.floor(offset / PAGE_OFFSETS)
    let page = volume.pages.get(pageNumber)
    if (page === undefined) volume.pages.set(pageNumber, (page = { count: 0, values: new Map() }))
    const isNew = valueIn(page, offset) === undefined
    if (isNew) {
      this.#size++
      volume.count++
      page.count++
      if (page.count === MANY_FROM && page.values instanceof Map) page.values = arrayOf(page.values)
    }
    if (page.values instanceof Map) page.values.set(offset, value)
    else page.values[offset & PAGE_MASK] = value
    return isNew
  }

  /** @returns whether there was a value */
  delete(offset: number): boolean {
    return this.#size > 0 && this.#delete(offset)
  }

  clear(): void {
    this.take(0, Number.POSITIVE_INFINITY)
  }

  /**
   * Removes all entries from `from` to `to` (exclusive) and moves them into a new map. Whole pages are moved, so this
   * takes a few thousand steps however many entries there are.
   * @returns the removed entries
   */
  take(from: number, to: number): OffsetNumbers {
    const taken = new OffsetNumbers()
    this.#last = undefined
    for (const [number, volume] of this.#volumes) {
      const start = number * VOLUME_OFFSETS
      if (start >= to || start + VOLUME_OFFSETS <= from) continue
      const isWhole = start >= from && start + VOLUME_OFFSETS <= to
      const part = isWhole ? volume : partOf(volume, from, to)
      volume.count -= isWhole ? 0 : part.count
      if (isWhole || volume.count === 0) this.#volumes.delete(number)
      if (part.count > 0) taken.#volumes.set(number, part)
      this.#size -= part.count
      taken.#size += part.count
    }
    // The pages at both ends also have entries outside of the range.
    for (const start of new Set([pageStartOf(from), pageStartOf(to)])) {
      const page = this.#pageOf(start)
      if (page === undefined) continue
      for (let offset = Math.max(from, start); offset < Math.min(to, start + PAGE_OFFSETS); offset++) {
        const value = valueIn(page, offset)
        if (value === undefined) continue
        taken.set(offset, value)
        this.#delete(offset)
      }
    }
    return taken
  }

  /**
   * The entries from `from` on, ordered by offset, without visiting lower ones. The map must not change while it is
   * iterated.
   */
  *ascendingFrom(from: number): Generator<[offset: number, value: number]> {
    for (const volumeNumber of ascending(this.#volumes.keys(), from / VOLUME_OFFSETS)) {
      const pages = this.#volumes.get(volumeNumber)!.pages
      for (const pageNumber of ascending(pages.keys(), from / PAGE_OFFSETS)) {
        const { values } = pages.get(pageNumber)!
        if (values instanceof Map)
          for (const offset of ascending(values.keys(), from)) yield [offset, values.get(offset)!]
        else for (const entry of entriesIn(values, pageNumber)) if (entry[0] >= from) yield entry
      }
    }
  }

  *[Symbol.iterator](): Generator<[offset: number, value: number]> {
    for (const { pages } of this.#volumes.values())
      for (const [number, { values }] of pages) yield* values instanceof Map ? values : entriesIn(values, number)
  }

  *keys(): Generator<number> {
    for (const [offset] of this) yield offset
  }

  *values(): Generator<number> {
    for (const [, value] of this) yield value
  }

  #delete(offset: number): boolean {
    const volumeNumber = Math.floor(offset / VOLUME_OFFSETS)
    const volume = this.#volumes.get(volumeNumber)
    const pageNumber = Math.floor(offset / PAGE_OFFSETS)
    const page = volume?.pages.get(pageNumber)
    if (volume === undefined || page === undefined || valueIn(page, offset) === undefined) return false
    this.#size--
    volume.count--
    page.count--
    // A running iteration continues with the old array, and does not see later changes of this page.
    if (page.count < FEW_BELOW && !(page.values instanceof Map))
      page.values = new Map(entriesIn(page.values, pageNumber))
    if (page.values instanceof Map) page.values.delete(offset)
    else page.values[offset & PAGE_MASK] = Number.NaN
    if (page.count === 0) volume.pages.delete(pageNumber)
    if (volume.count === 0) this.#volumes.delete(volumeNumber)
    return true
  }

  #pageOf(offset: number): Page | undefined {
    const number = Math.floor(offset / PAGE_OFFSETS)
    if (number === this.#lastNumber && this.#last?.count) return this.#last
    this.#lastNumber = number
    return (this.#last = this.#volumes.get(Math.floor(offset / VOLUME_OFFSETS))?.pages.get(number))
  }
}

/** Removes the pages of a volume that are completely between `from` and `to`. */
function partOf({ pages }: Volume, from: number, to: number): Volume {
  const part: Volume = { count: 0, pages: new Map() }
  for (const [number, page] of pages) {
    const start = number * PAGE_OFFSETS
    if (start < from || start + PAGE_OFFSETS > to) continue
    pages.delete(number)
    part.pages.set(number, page)
    part.count += page.count
  }
  return part
}

/** Sorts the numbers, and leaves out those below `Math.floor(from)`. */
function ascending(numbers: Iterable<number>, from: number): number[] {
  return [...numbers].filter((number) => number >= Math.floor(from)).sort((a, b) => a - b)
}

function pageStartOf(offset: number): number {
  return Math.floor(offset / PAGE_OFFSETS) * PAGE_OFFSETS
}

function valueIn({ values }: Page, offset: number): number | undefined {
  if (values instanceof Map) return values.get(offset)
  const value = values[offset & PAGE_MASK]!
  return Number.isNaN(value) ? undefined : value
}

function arrayOf(values: ReadonlyMap<number, number>): Float64Array {
  const array = new Float64Array(PAGE_OFFSETS).fill(Number.NaN)
  for (const [offset, value] of values) array[offset & PAGE_MASK] = value
  return array
}

function* entriesIn(values: Float64Array, page: number): Generator<[offset: number, value: number]> {
  for (let at = 0; at < PAGE_OFFSETS; at++)
    if (!Number.isNaN(values[at]!)) yield [page * PAGE_OFFSETS + at, values[at]!]
}
