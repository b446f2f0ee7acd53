import type { Page } from '@gomq/api'
import { answerStart } from '@gomq/protocol/node'
import { LongWork } from './long-work.js'

/** Number of names between two checks of the clock. */
const NAMES_PER_STEP = 100
/** Bytes of a page, not counting its last entry. Keeps a list of long names from filling the memory. */
const PAGE_BYTES_MAX: number = 8 * 1024 * 1024

/** A message's position in a list that is sorted by offset. */
export function cursorOfOffset({ offset }: { readonly offset: number }): string {
  return String(offset)
}

/** An entry's position in a list that is sorted by name. */
export function nameOf({ name }: { readonly name: string }): string {
  return name
}

/**
 * The answer to a request for a page of a list.
 * @param find  finds up to `countMax` entries: one more than `limit`, which shows that there is another page
 */
export async function answerPage<Entry>(
  limit: number,
  hold: (bytes: number) => void,
  placeOf: (entry: NoInfer<Entry>) => string,
  find: (countMax: number) => readonly Entry[] | Promise<readonly Entry[]>,
): Promise<Page<Entry>> {
  return pageOf(await find(limit + 1), limit, placeOf, hold)
}

/**
 * Makes a page from the entries that were found: at most `limit`, and about 8 MiB. It has a `next` if entries are left.
 *
 * @param hold  counts the bytes of the page
 * @throws GomqError LIMIT_EXCEEDED  from `hold`
 */
export function pageOf<Entry>(
  found: readonly Entry[],
  limit: number,
  placeOf: (entry: Entry) => string,
  hold: (bytes: number) => void,
): Page<Entry> {
  let bytes = 0
  let count = 0
  while (count < found.length && count < limit && bytes < PAGE_BYTES_MAX) bytes += answerStart(found[count++], 0).length
  hold(bytes)
  if (count === found.length) return { items: found }
  const items = found.slice(0, count)
  return { items, next: placeOf(items.at(-1)!) }
}

/**
 * The entries whose position is above `after` (undefined: all), in order. For lists that are short enough to sort
 * without a pause.
 */
export function sortedAbove<Entry>(
  entries: Iterable<Entry>,
  after: string | undefined,
  placeOf: (entry: Entry) => string,
): Entry[] {
  return [...entries]
    .filter((entry) => after === undefined || placeOf(entry) > after)
    .sort((a, b) => byCodeUnit(placeOf(a), placeOf(b)))
}

/**
 * The `count` smallest of `names` above `after` (undefined: of all names), sorted by `compare`, without duplicates.
 * Visits every name, in several turns of the event loop, and keeps at most twice `count` in memory. Names added or
 * removed meanwhile may be in the result or not.
 *
 * @param names  yields undefined for each skipped name, so that the loop can also pause while names are skipped
 */
export function smallestAbove(
  names: Iterable<string | undefined>,
  after: string | undefined,
  count: number,
  compare: NameOrder = byCodeUnit,
): Promise<string[]> {
  return new SmallestNames(after, count, compare).among(names)
}

/** The search of {@link smallestAbove}, for a caller that asks first whether a name is worth its other checks. */
export class SmallestNames {
  readonly #after: string | undefined
  readonly #count: number
  readonly #compare: NameOrder
  readonly #kept = new Set<string>()
  #bound: string | undefined

  constructor(after: string | undefined, count: number, compare: NameOrder = byCodeUnit) {
    this.#after = after
    this.#count = count
    this.#compare = compare
  }

  /** Whether the name could change the result. Once this is false for a name, it stays false. */
  wants(name: string): boolean {
    if (this.#after !== undefined && this.#compare(name, this.#after) <= 0) return false
    return (this.#bound === undefined || this.#compare(name, this.#bound) < 0) && !this.#kept.has(name)
  }

  async among(names: Iterable<string | undefined>): Promise<string[]> {
    let checked = 0
    const work = new LongWork()
    for (const name of names) {
      if (++checked % NAMES_PER_STEP === 0 && work.isPauseDue) await work.pause()
      if (name === undefined || !this.wants(name)) continue
      this.#kept.add(name)
      if (this.#kept.size >= 2 * this.#count) this.#bound = this.#cut().at(-1)
    }
    return this.#cut()
  }

  /** Keeps only the smallest names, and returns them in order. */
  #cut(): string[] {
    const sorted = [...this.#kept].sort(this.#compare)
    for (const name of sorted.slice(this.#count)) this.#kept.delete(name)
    return sorted.slice(0, this.#count)
  }
}

/** Yields the wanted names, and undefined for each other, as {@link smallestAbove} takes them. */
export function* onlyIf(
  names: Iterable<string | undefined>,
  isWanted: (name: string) => boolean,
): Generator<string | undefined> {
  for (const name of names) yield name !== undefined && isWanted(name) ? name : undefined
}

/** Compares by UTF-16 code units. */
export function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}

type NameOrder = (a: string, b: string) => number

/** The order for which a request asks. */
export function orderOf({ natural }: { readonly natural?: boolean | undefined }): NameOrder {
  return natural ? byNaturalOrder : byCodeUnit
}

/** Like {@link byCodeUnit}, but a number with fewer digits comes first. A collator would load locale data. */
function byNaturalOrder(a: string, b: string): number {
  let at = 0
  while (at < a.length && a[at] === b[at]) at++
  const [digitsOfA, digitsOfB] = [digitsFrom(a, at), digitsFrom(b, at)]
  const areNumbers = (digitsOfA > 0 && digitsOfB > 0) || digitsFrom(a, at - 1) > 0
  return (areNumbers && digitsOfA - digitsOfB) || byCodeUnit(a, b)
}

function digitsFrom(text: string, from: number): number {
  let end = from
  while (text.charCodeAt(end) >= 0x30 && text.charCodeAt(end) <= 0x39) end++
  return end - from
}
