import { decodeMsgpack, encodeMsgpack } from '@gomq/protocol'

/**
 * Limit for the number of msgpack elements in data that a broker has written: none. Only frames from clients need a
 * limit.
 */
export const OWN_ELEMENTS_MAX: number = Number.POSITIVE_INFINITY

/** Ends a block in place of a row, even an empty block. */
const BLOCK_END: Row = []

/** Most entries of a table that are searched for the rows of one block. This takes about a millisecond. */
const SEARCHED_PER_BLOCK = 16_384

const NONE: readonly number[] = []

/**
 * A state entry of a feature: text, numbers, null, bytes, and lists of text or numbers, in an order that the feature
 * defines.
 */
export type Row = readonly unknown[]

/**
 * State entries of one kind, read value by value. The text of all entries is stored as one string, and all other values
 * in one flat list. A start reads hundreds of thousands of entries, and creating an array for each would take longer
 * than decoding its values.
 *
 *     rows      ['c1', 60, null] ['c2', 0, null]
 *     on disk   [kind, 2, 'c1c2', 2, 60, null, 2, 0, null]        text is its length, in UTF-16 units; a list is its length and its elements
 *
 * The values are not checked, because this program has written them and each block has a checksum.
 */
export class StateRows {
  readonly count: number
  readonly #text: string
  readonly #values: readonly unknown[]
  #textAt = 0
  #at: number

  /** @param block  the decoded array [kind, count, text, ...values] of {@link packedRows} */
  constructor(block: readonly unknown[]) {
    this.count = block[1] as number
    this.#text = block[2] as string
    this.#values = block
    this.#at = 3
  }

  /** Creates a `StateRows` from rows that are not packed, so that they can be read in the same way. */
  static of(rows: readonly Row[]): StateRows {
    const packer = new RowPacker(0)
    for (const row of rows) {
      for (const value of row) packer.add(value)
      packer.endRow()
    }
    return new StateRows(packer.take())
  }

  text(): string {
    const from = this.#textAt
    this.#textAt = from + (this.#values[this.#at++] as number)
    return this.#text.slice(from, this.#textAt)
  }

  number(): number {
    return this.#values[this.#at++] as number
  }

  numberOrNull(): number | null {
    return this.#values[this.#at++] as number | null
  }

  /** Reads bytes or null. Returns a view of the block, not a copy. */
  bytesOrNull(): Uint8Array | null {
    return this.#values[this.#at++] as Uint8Array | null
  }

  texts(): string[] {
    const length = this.number()
    if (length === 0) return []
    // An array that is created with its first element has the right size. One that is empty at first would get space
    // for 17 elements.
    const texts = [this.text()]
    while (texts.length < length) texts.push(this.text())
    return texts
  }

  /** Reads a list of numbers. All empty lists are the same array. */
  numbers(): readonly number[] {
    const length = this.number()
    if (length === 0) return NONE
    const from = this.#at
    this.#at += length
    return this.#values.slice(from, this.#at) as number[]
  }
}

/** Packs rows of one kind into blocks with at most `perBlock` rows. Reads the rows while it is iterated. */
export function* packedRows(kind: number, rows: Iterable<Row>, perBlock: number): Generator<Uint8Array> {
  const packer = new RowPacker(kind)
  for (const row of rows) {
    for (const value of row) packer.add(value)
    if (row === BLOCK_END || packer.endRow() >= perBlock) yield encodeMsgpack(packer.take())
  }
  if (packer.count > 0) yield encodeMsgpack(packer.take())
}

/** The rows of some entries of a large table. A snapshot pauses only between blocks, so this ends them in time. */
export function* sparseRows<T>(entries: Iterable<T>, rowOf: (entry: T) => Row | undefined): Generator<Row> {
  let searched = 0
  for (const entry of entries) {
    const row = rowOf(entry)
    if (row !== undefined) yield row
    if (++searched % SEARCHED_PER_BLOCK === 0) yield BLOCK_END
  }
}

/** Combines rows value by value, without an array for each row. */
export class RowPacker {
  readonly #kind: number
  #texts: string[] = []
  #block: unknown[]
  #count = 0

  constructor(kind: number) {
    this.#kind = kind
    this.#block = [kind, 0, '']
  }

  /** Number of rows since the last {@link take}. */
  get count(): number {
    return this.#count
  }

  /** Adds the next value of the row: text, a number, null, bytes, or a list of texts or numbers. */
  add(value: unknown): void {
    if (typeof value === 'string') {
      this.#block.push(value.length)
      this.#texts.push(value)
    } else if (Array.isArray(value)) {
      this.#block.push(value.length)
      for (const element of value) this.add(element)
    } else this.#block.push(value)
  }

  /** Ends the row. @returns {@link count} */
  endRow(): number {
    return ++this.#count
  }

  /** Returns the rows so far as one block to encode, and starts a new block. */
  take(): unknown[] {
    const block = this.#block
    block[1] = this.#count
    block[2] = this.#texts.join('')
    this.#block = [this.#kind, 0, '']
    this.#texts = []
    this.#count = 0
    return block
  }
}

/** The elements of an entry of a snapshot, without a limit. @throws GomqError MALFORMED_FRAME */
export function elementsOf(entry: Uint8Array): readonly unknown[] {
  return decodeMsgpack(entry, Number.POSITIVE_INFINITY) as unknown[]
}
