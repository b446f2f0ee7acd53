import { GomqError } from '../errors.js'
import { RECORD_HEADERS_MAX } from '../limits.js'
import { decodeUtf8 } from '../wire/utf8.js'
import type { DecodedRecord, Headers } from './record.js'
import { TextCache } from './text-cache.js'

/** Cache for names and values of headers. Keys are too varied to be cached. */
const headerTexts = new TextCache()

/**
 * Decodes the record in `bytes` from `start` to `end`. The value and binary parts are views, not copies.
 *
 * Fields after the sixth are ignored, so that later versions can add some.
 * @throws GomqError BAD_RECORD  the bytes are not a valid record; other records of the batch are not affected
 */
export function decodeRecord(bytes: Uint8Array, start: number, end: number): DecodedRecord {
  return decodePlainRecord(bytes, start, end) ?? decodeAnyRecord(bytes, start, end)
}

/** Whether the record at `start` plainly has no key. If not, only decoding it tells. */
export function lacksKey(bytes: Uint8Array, start: number): boolean {
  const timestampTag = bytes[start + 1]!
  return timestampTag < 0x80 ? bytes[start + 2] === 0xc0 : timestampTag === 0xce && bytes[start + 6] === 0xc0
}

/** Decodes only the headers of a record. Null if it has none or cannot be decoded. */
export function recordHeaders(bytes: Uint8Array, start: number, end: number): Headers | null {
  if (plainValueStart(bytes, start, end) !== undefined) return null
  const reader = new RecordReader(bytes, start, end)
  try {
    if (reader.arrayLength() < 4) return null
    reader.integer()
    reader.skipOptional('the key')
    reader.skipOptional('the value')
    return reader.headers()
  } catch (error) {
    if (error instanceof GomqError) return null
    throw error
  }
}

/**
 * The start of the value in the first bytes of a record, and the size of the whole value.
 * @throws GomqError BAD_RECORD  the record is not valid, or its value does not begin within these bytes
 */
export function valueStartIn(head: Uint8Array): { readonly start: Uint8Array; readonly bytes: number } {
  const reader = new RecordReader(head, 0, head.byteLength)
  reader.arrayLength()
  reader.integer()
  reader.skipOptional('the key')
  return reader.startOf('the value')
}

/**
 * Decodes the most common form of a record quickly: a timestamp delta below 128 ms, no key, a value of less than 256
 * bytes, no headers. Returns undefined for other records and for invalid ones.
 */
function decodePlainRecord(bytes: Uint8Array, start: number, end: number): DecodedRecord | undefined {
  const from = plainValueStart(bytes, start, end)
  if (from === undefined) return undefined
  const isText = bytes[start + 3] !== 0xc4
  return { timestampDeltaMs: bytes[start + 1]!, key: null, value: bytes.subarray(from, end - 1), isText, headers: null }
}

/**
 * Position of the value in a record that {@link decodePlainRecord} can decode; undefined for other records. The value
 * ends one byte before the end of the record.
 */
function plainValueStart(bytes: Uint8Array, start: number, end: number): number | undefined {
  if (bytes[start] !== 0x94 || bytes[start + 1]! >= 0x80 || bytes[start + 2] !== 0xc0) return undefined
  const tag = bytes[start + 3]!
  const isShort = tag >> 5 === 0b101
  if (!isShort && tag !== 0xc4 && tag !== 0xd9) return undefined
  const from = isShort ? start + 4 : start + 5
  const to = from + (isShort ? tag & 0x1f : bytes[start + 4]!)
  // The reads above did not check `end`. This check proves that they were all inside the record.
  return to + 1 === end && bytes[to] === 0xc0 ? from : undefined
}

function decodeAnyRecord(bytes: Uint8Array, start: number, end: number): DecodedRecord {
  const reader = new RecordReader(bytes, start, end)
  const fields = reader.arrayLength()
  if (fields < 4) reader.bad(`an array of ${fields} fields instead of 4`)
  const timestampDeltaMs = reader.integer()
  const key = reader.optionalBytesOrText('the key')
  const isText = reader.isText()
  const value = reader.bytes('the value')
  const headers = reader.headers()
  if (fields === 4) reader.expectEnd()
  const origin = fields === 4 ? undefined : reader.origin()
  const record = { timestampDeltaMs, key, value, isText, headers }
  const stored = origin === undefined ? record : { ...record, origin }
  const checkpoint = fields > 5 ? reader.checkpoint() : undefined
  return checkpoint === undefined ? stored : { ...stored, checkpoint }
}

/** Reads one record, and checks each length against its end. */
class RecordReader {
  readonly #bytes: Uint8Array
  readonly #start: number
  readonly #end: number
  #at: number

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.#bytes = bytes
    this.#start = start
    this.#end = end
    this.#at = start
  }

  arrayLength(): number {
    const tag = this.#byte()
    if (tag >> 4 === 0x9) return tag & 0x0f
    return this.bad(`tag 0x${tag.toString(16)} instead of a short array`)
  }

  integer(): number {
    const value = this.#integer()
    if (!Number.isSafeInteger(value)) this.bad('the timestamp is beyond 2^53')
    return value
  }

  #integer(): number {
    const tag = this.#byte()
    if (tag < 0x80) return tag
    if (tag >= 0xe0) return tag - 0x100
    if (tag === 0xcc) return this.#byte()
    if (tag === 0xcd) return this.#uint(2)
    if (tag === 0xce) return this.#uint(4)
    if (tag === 0xcf) return this.#uint(4) * 0x1_0000_0000 + this.#uint(4)
    if (tag === 0xd0) return (this.#byte() << 24) >> 24
    if (tag === 0xd1) return (this.#uint(2) << 16) >> 16
    if (tag === 0xd2) return this.#uint(4) | 0
    if (tag === 0xd3) return (this.#uint(4) | 0) * 0x1_0000_0000 + this.#uint(4)
    return this.bad(`tag 0x${tag.toString(16)} instead of the timestamp`)
  }

  isText(): boolean {
    const tag = this.#at < this.#end ? this.#bytes[this.#at]! : 0
    return tag >> 5 === 0b101 || (tag >= 0xd9 && tag <= 0xdb)
  }

  optionalBytesOrText(what: string): string | Uint8Array | null {
    if (this.#at < this.#end && this.#bytes[this.#at] === 0xc0) {
      this.#at++
      return null
    }
    return this.#bytesOrText(what)
  }

  skipOptional(what: string): void {
    if (this.#at < this.#end && this.#bytes[this.#at] === 0xc0) this.#at++
    else this.#span(what)
  }

  bytes(what: string): Uint8Array {
    const length = this.#span(what)
    return this.#bytes.subarray(this.#at - length, this.#at)
  }

  startOf(what: string): { readonly start: Uint8Array; readonly bytes: number } {
    const bytes = this.#length(this.#byte(), what)
    return { start: this.#bytes.subarray(this.#at, Math.min(this.#end, this.#at + bytes)), bytes }
  }

  headers(): Headers | null {
    const tag = this.#byte()
    if (tag === 0xc0) return null
    const count =
      tag >> 4 === 0x8
        ? tag & 0x0f
        : tag === 0xde
          ? this.#uint(2)
          : this.bad(`tag 0x${tag.toString(16)} instead of the headers`)
    if (count > RECORD_HEADERS_MAX) this.bad(`${count} headers; at most ${RECORD_HEADERS_MAX} are allowed`)
    const headers: Record<string, string | Uint8Array> = Object.create(null)
    for (let i = 0; i < count; i++) {
      if (!this.isText()) this.bad('the name of a header is not text')
      const name = this.#headerText('the name of a header')
      headers[name] = this.isText() ? this.#headerText('a header') : this.bytes('a header')
    }
    return headers
  }

  /** Undefined for any other content, which earlier versions have ignored. */
  origin(): number | string | undefined {
    try {
      return this.isText() ? this.#text('the origin') : this.integer()
    } catch {
      return undefined
    }
  }

  /** Undefined for any other content, as in {@link origin}. */
  checkpoint(): Uint8Array | undefined {
    try {
      return this.isText() ? undefined : this.bytes('the checkpoint')
    } catch {
      return undefined
    }
  }

  expectEnd(): void {
    if (this.#at !== this.#end) this.bad(`${this.#end - this.#at} bytes after the record`)
  }

  bad(what: string): never {
    throw new GomqError(
      'BAD_RECORD',
      `the record cannot be decoded: ${what}, at byte ${this.#at - this.#start} of ${this.#end - this.#start}`,
    )
  }

  #bytesOrText(what: string): string | Uint8Array {
    return this.isText() ? this.#text(what) : this.bytes(what)
  }

  #headerText(what: string): string {
    const length = this.#span(what)
    try {
      return headerTexts.decode(this.#bytes, this.#at - length, this.#at)
    } catch {
      return this.bad(`${what} is not valid UTF-8`)
    }
  }

  #text(what: string): string {
    const bytes = this.bytes(what)
    try {
      return decodeUtf8(bytes)
    } catch {
      return this.bad(`${what} is not valid UTF-8`)
    }
  }

  /** Skips a byte array or a text and returns its length. */
  #span(what: string): number {
    const length = this.#length(this.#byte(), what)
    if (length > this.#end - this.#at)
      this.bad(`${what} announces ${length} bytes and ${this.#end - this.#at} are left`)
    this.#at += length
    return length
  }

  #length(tag: number, what: string): number {
    if (tag >> 5 === 0b101) return tag & 0x1f
    if (tag === 0xc4 || tag === 0xd9) return this.#byte()
    if (tag === 0xc5 || tag === 0xda) return this.#uint(2)
    if (tag === 0xc6 || tag === 0xdb) return this.#uint(4)
    return this.bad(`tag 0x${tag.toString(16)} instead of ${what}`)
  }

  #uint(bytes: number): number {
    let value = 0
    for (let i = 0; i < bytes; i++) value = value * 0x100 + this.#byte()
    return value
  }

  #byte(): number {
    if (this.#at >= this.#end) this.bad('it ends too early')
    return this.#bytes[this.#at++]!
  }
}
