const WORD_BITS = 16
const BITMAP_WORDS = 4096
const PAGE_OFFSETS = WORD_BITS * BITMAP_WORDS

/**
 * The members of an {@link OffsetSet} among 65,536 consecutive offsets, with the first of those offsets. 4,096 words
 * are a bitmap. Fewer words are the ascending distances of the members from `base`.
 */
export type OffsetPage = readonly [base: number, words: Uint16Array]

interface Page {
  count: number
  /** A bitmap, or a list with space to grow. */
  words: Uint16Array
}

/**
 * A set for many millions of offsets, after Roaring bitmaps. A member takes about two bytes, or less if more than one
 * offset in 16 is a member.
 */
export class OffsetSet {
  /** By base. None is empty. */
  readonly #pages = new Map<number, Page>()
  #size = 0

  get size(): number {
    return this.#size
  }

  has(offset: number): boolean {
    const low = offset % PAGE_OFFSETS
    const page = this.#pages.get(offset - low)
    if (page === undefined) return false
    const { words, count } = page
    if (isBitmap(words)) return (words[low >> 4]! & bitOf(low)) !== 0
    const at = countBelow(words, count, low)
    return at < count && words[at] === low
  }

  add(offset: number): void {
    if (this.has(offset)) return
    const low = offset % PAGE_OFFSETS
    let page = this.#pages.get(offset - low)
    if (page === undefined) this.#pages.set(offset - low, (page = { count: 0, words: new Uint16Array(0) }))
    if (page.count === page.words.length && !isBitmap(page.words)) resize(page)
    insert(page, low)
    this.#size++
  }

  delete(offset: number): void {
    if (!this.has(offset)) return
    const low = offset % PAGE_OFFSETS
    const page = this.#pages.get(offset - low)!
    const { words, count } = page
    if (isBitmap(words)) words[low >> 4]! &= ~bitOf(low)
    else {
      const at = countBelow(words, count, low)
      words.copyWithin(at, at + 1, count)
    }
    this.#size--
    if (--page.count === 0) this.#pages.delete(offset - low)
    else if (2 * page.count < words.length) resize(page)
  }

  /** The pages in any order. The set may change between two of them; copy each before that. */
  *pages(): Generator<OffsetPage> {
    for (const [base, page] of this.#pages) yield [base, usedWordsOf(page)]
  }

  /** The set may change while it is iterated. Every offset that is a member from the start to the end is returned. */
  *[Symbol.iterator](): Generator<number> {
    for (const page of this.pages()) yield* membersOf(page)
  }
}

/**
 * Visits the members of a page in [from, to), ascending, up to 16 at a time.
 * @param visit  bit `n` of `bits` stands for the offset `first + n`. `bits` is never 0
 */
export function visitOffsetPage(
  [base, words]: OffsetPage,
  from: number,
  to: number,
  visit: (first: number, bits: number) => void,
): void {
  const low = Math.max(from - base, 0)
  const high = Math.min(to - base, PAGE_OFFSETS)
  if (low >= high) return
  if (isBitmap(words))
    for (let first = low & -WORD_BITS; first < high; first += WORD_BITS) {
      const bits = words[first >> 4]! & (-1 << Math.max(low - first, 0)) & ~(-1 << Math.min(high - first, WORD_BITS))
      if (bits !== 0) visit(base + first, bits)
    }
  else for (let at = countBelow(words, words.length, low); words[at]! < high; at++) visit(base + words[at]!, 1)
}

function membersOf(page: OffsetPage): number[] {
  const members: number[] = []
  visitOffsetPage(page, 0, Number.POSITIVE_INFINITY, (first, bits) => {
    for (let n = 0; bits >> n !== 0; n++) if (bits & (1 << n)) members.push(first + n)
  })
  return members
}

/** Leaves space for a quarter more members. A list that would be as large as a bitmap becomes one. */
function resize(page: Page): void {
  const lows = membersOf([0, usedWordsOf(page)])
  page.words = new Uint16Array(Math.min(lows.length + (lows.length >> 2) + 1, BITMAP_WORDS))
  page.count = 0
  for (const low of lows) insert(page, low)
}

function insert(page: Page, low: number): void {
  const { words, count } = page
  page.count++
  if (isBitmap(words)) words[low >> 4]! |= bitOf(low)
  else {
    const at = countBelow(words, count, low)
    words.copyWithin(at + 1, at, count)
    words[at] = low
  }
}

function usedWordsOf({ words, count }: Page): Uint16Array {
  return isBitmap(words) ? words : words.subarray(0, count)
}

function isBitmap(words: Uint16Array): boolean {
  return words.length === BITMAP_WORDS
}

function bitOf(low: number): number {
  return 1 << (low % WORD_BITS)
}

/** How many of the first `count` words of a list are below `bound`. */
function countBelow(list: Uint16Array, count: number, bound: number): number {
  let low = 0
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1
    if (list[middle]! < bound) low = middle + 1
    else high = middle
  }
  return low
}
