import { readU32 } from '@gomq/protocol'
import { CHUNK_BITS, CHUNK_MASK, NO_ROW, RowIndex } from '../producers/row-index.js'
import { sipHash } from '../producers/sip-hash.js'
import { type JobAttributes, type JobRun, type JobStep, STAGES } from './job.js'

/** Places in a row, counted in numbers of 8 bytes. The id is stored as two halves of 48 bits. */
const [ID_HIGH, ID_LOW, ROW_ID, OFFSET, AT_MS, DETAIL, FINISHER] = [0, 1, 2, 3, 4, 5, 6]
/** Places in the same row, counted in integers of 4 bytes. */
const [ID_HASH, NEXT_BY_ID, NEXT_BY_ROW_ID, ATTEMPT_AND_STAGE] = [14, 15, 16, 17]
const NUMBERS_PER_ROW = 9
const HALF_DIGITS = 12
const ID_DIGITS = 2 * HALF_DIGITS

/** The value of each digit of an id by its character code; -1 for other characters. */
const DIGITS = Int8Array.from({ length: 128 }, (_, code) => '0123456789abcdef'.indexOf(String.fromCharCode(code)))

/**
 * The fields that every job has, in rows of 72 bytes outside the heap, with indexes by id and by row id. A job keeps
 * its row until it is removed. Clients choose the ids, so their hashes have a secret key.
 */
export class JobRows {
  readonly #numbers: Float64Array[] = []
  readonly #integers: Int32Array[] = []
  /** Undefined for a free row. */
  readonly #attributes = new Column<JobAttributes>()
  readonly #runs = new Column<JobRun>()
  readonly #enders = new Column<string>()
  #count = 0
  /** No row from here on was ever used. */
  #end = 0
  /** The first of the free rows, which are chained in place of their ids. */
  #free = NO_ROW
  /** A random number for each digit at each place of an id. Their XOR is the id's hash (simple tabulation hashing). */
  readonly #digitHashes = digitHashesOf(new Uint8Array(16))
  /** What {@link #read} has found. */
  readonly #halves = new Float64Array(2)
  #idHash = 0
  readonly #byId = new RowIndex({
    hashOf: (row) => this.#integer(row, ID_HASH),
    nextOf: (row) => this.#integer(row, NEXT_BY_ID),
    setNext: (row, next) => this.#setInteger(row, NEXT_BY_ID, next),
  })
  readonly #byRowId = new RowIndex({
    hashOf: (row) => hashOfRowId(this.rowIdAt(row)),
    nextOf: (row) => this.#integer(row, NEXT_BY_ROW_ID),
    setNext: (row, next) => this.#setInteger(row, NEXT_BY_ROW_ID, next),
  })

  get count(): number {
    return this.#count
  }

  /** Must be called before the first row is added. @param bytes  16 secret random bytes */
  useSecret(bytes: Uint8Array): void {
    this.#digitHashes.set(digitHashesOf(bytes))
  }

  /** The rows in use. They may change while they are iterated. */
  *rows(): Generator<number> {
    for (let row = 0; row < this.#end; row++) if (this.#attributes.get(row) !== undefined) yield row
  }

  /** {@link NO_ROW} if there is none. */
  rowOf(rowId: number): number {
    let row = this.#byRowId.first(hashOfRowId(rowId))
    while (row !== NO_ROW && this.rowIdAt(row) !== rowId) row = this.#integer(row, NEXT_BY_ROW_ID)
    return row
  }

  /** {@link NO_ROW} if there is none. @param id  any text */
  rowOfId(id: string): number {
    if (!this.#read(id)) return NO_ROW
    const halves = this.#halves
    let row = this.#byId.first(this.#idHash)
    while (row !== NO_ROW && (this.#number(row, ID_HIGH) !== halves[0] || this.#number(row, ID_LOW) !== halves[1]))
      row = this.#integer(row, NEXT_BY_ID)
    return row
  }

  rowIdAt(row: number): number {
    return this.#number(row, ROW_ID)
  }

  idAt(row: number): string {
    return hexOf(this.#number(row, ID_HIGH)) + hexOf(this.#number(row, ID_LOW))
  }

  attributesAt(row: number): JobAttributes {
    return this.#attributes.get(row)!
  }

  setAttributes(row: number, attributes: JobAttributes): void {
    this.#attributes.set(row, attributes)
  }

  runAt(row: number): JobRun | undefined {
    return this.#runs.get(row)
  }

  setRun(row: number, run: JobRun): void {
    this.#runs.set(row, run)
  }

  stepAt(row: number): JobStep {
    const packed = this.#integer(row, ATTEMPT_AND_STAGE)
    return {
      stage: STAGES[packed & 7]!,
      offset: this.#number(row, OFFSET),
      atMs: this.#number(row, AT_MS),
      attempt: packed >> 3,
      detail: this.#number(row, DETAIL),
      finisher: this.#number(row, FINISHER) || undefined,
      endedBy: this.#enders.get(row),
    }
  }

  setStep(row: number, { stage, offset, atMs, attempt, detail, finisher, endedBy }: JobStep): void {
    this.#enders.set(row, endedBy)
    this.#setNumber(row, OFFSET, offset)
    this.#setNumber(row, AT_MS, atMs)
    this.#setNumber(row, DETAIL, detail)
    this.#setNumber(row, FINISHER, finisher ?? 0)
    this.#setInteger(row, ATTEMPT_AND_STAGE, (attempt << 3) | STAGES.indexOf(stage))
  }

  /** @returns the new row, whose step the caller must set */
  add(id: string, rowId: number, attributes: JobAttributes): number {
    const row = this.#free === NO_ROW ? this.#end++ : this.#free
    if (row === this.#free) this.#free = this.#integer(row, NEXT_BY_ID)
    this.#count++
    if (row >> CHUNK_BITS === this.#numbers.length) {
      const chunk = new Float64Array(NUMBERS_PER_ROW << CHUNK_BITS)
      this.#numbers.push(chunk)
      this.#integers.push(new Int32Array(chunk.buffer))
    }
    this.#attributes.set(row, attributes)
    this.#read(id)
    this.#setNumber(row, ID_HIGH, this.#halves[0]!)
    this.#setNumber(row, ID_LOW, this.#halves[1]!)
    this.#setNumber(row, ROW_ID, rowId)
    this.#setInteger(row, ID_HASH, this.#idHash)
    this.#resize()
    this.#byId.link(row)
    this.#byRowId.link(row)
    return row
  }

  remove(row: number): void {
    this.#attributes.set(row, undefined)
    this.#runs.set(row, undefined)
    this.#byId.unlink(row)
    this.#byRowId.unlink(row)
    this.#setInteger(row, NEXT_BY_ID, this.#free)
    this.#free = row
    this.#count--
    this.#resize()
  }

  #resize(): void {
    this.#byId.resize(this.count)
    this.#byRowId.resize(this.count)
  }

  /** Finds the halves and the hash of an id. @returns whether the text is an id */
  #read(id: string): boolean {
    if (id.length !== ID_DIGITS) return false
    let hash = 0
    for (let half = 0, at = 0; half < 2; half++) {
      let value = 0
      for (const end = at + HALF_DIGITS; at < end; at++) {
        const digit = DIGITS[id.charCodeAt(at)] ?? -1
        if (digit < 0) return false
        value = 16 * value + digit
        hash ^= this.#digitHashes[16 * at + digit]!
      }
      this.#halves[half] = value
    }
    this.#idHash = hash
    return true
  }

  #number(row: number, place: number): number {
    return this.#numbers[row >> CHUNK_BITS]![NUMBERS_PER_ROW * (row & CHUNK_MASK) + place]!
  }

  #setNumber(row: number, place: number, value: number): void {
    this.#numbers[row >> CHUNK_BITS]![NUMBERS_PER_ROW * (row & CHUNK_MASK) + place] = value
  }

  #integer(row: number, place: number): number {
    return this.#integers[row >> CHUNK_BITS]![2 * NUMBERS_PER_ROW * (row & CHUNK_MASK) + place]!
  }

  #setInteger(row: number, place: number, value: number): void {
    this.#integers[row >> CHUNK_BITS]![2 * NUMBERS_PER_ROW * (row & CHUNK_MASK) + place] = value
  }
}

/** A value on the heap for each row. It grows by chunks, and a chunk is made for its first value. */
class Column<T> {
  readonly #chunks: ((T | undefined)[] | undefined)[] = []

  get(row: number): T | undefined {
    return this.#chunks[row >> CHUNK_BITS]?.[row & CHUNK_MASK]
  }

  set(row: number, value: T | undefined): void {
    if (value !== undefined) this.#chunks[row >> CHUNK_BITS] ??= new Array(1 << CHUNK_BITS)
    const chunk = this.#chunks[row >> CHUNK_BITS]
    if (chunk !== undefined) chunk[row & CHUNK_MASK] = value
  }
}

/** The digits of half an id. `toString(16)` is many times slower for a number beyond 31 bits, so it gets two parts. */
function hexOf(half: number): string {
  const part = (value: number) => (value | 0).toString(16).padStart(HALF_DIGITS / 2, '0')
  return part(half / 2 ** 24) + part(half % 2 ** 24)
}

/** @param secret  16 bytes */
function digitHashesOf(secret: Uint8Array): Int32Array {
  const key = Int32Array.from([0, 4, 8, 12], (at) => readU32(secret, at))
  const hashes = new Int32Array(16 * ID_DIGITS)
  for (let at = 0; at < hashes.length; at += 4) sipHash(key, String(at), hashes.subarray(at))
  return hashes
}

/**
 * Neighbouring row ids get neighbouring buckets, because they are looked up together. Runs of them are scattered,
 * because row ids often have a fixed distance, so their low bits alone would fill only some buckets.
 */
function hashOfRowId(rowId: number): number {
  const mixed = Math.imul(rowId >>> 4, 0x9e37_79b1)
  return ((mixed ^ (mixed >>> 15)) + (rowId & 15)) | 0
}
