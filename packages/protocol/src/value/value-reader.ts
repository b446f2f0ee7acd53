import { TextCache } from '../batch/text-cache.js'
import { GomqError } from '../errors.js'
import { VALUE_DEPTH_MAX, VALUE_ELEMENTS_MAX, VALUE_OBJECT_WEIGHT } from '../limits.js'
import { keptBytes } from '../wire/kept-bytes.js'
import { decodeUtf8 } from '../wire/utf8.js'
import { isPackedAsInteger } from './json-forms.js'

/** Cache for the names of object fields. Other texts are too varied to be cached. */
const names = new TextCache()

/** Type of msgpack's timestamp extension, the only extension that is supported. */
const TIMESTAMP = 0xff

/** Largest time of a Date, in ms before or after 1970. */
const DATE_MS_MAX = 8.64e15

/** `Uint8Array`, or a subclass. */
type BytesClass = new (buffer: ArrayBufferLike, start: number, length: number) => Uint8Array

/**
 * Decodes a value from msgpack and checks it at the same time. Maps become plain objects, in which `__proto__` is a
 * field like any other. Timestamps become dates, and integers beyond 2^53 become a bigint.
 * Binary parts are views of `bytes`, or copies if a view would keep a much larger buffer in memory.
 *
 * @param Bytes  the class of the binary parts
 * @throws GomqError BAD_RECORD  the bytes are not a valid msgpack value, or exceed the limits of `packValue`
 */
export function unpackValue(bytes: Uint8Array, Bytes: BytesClass = Uint8Array): unknown {
  const reader = new ValueReader(bytes, Bytes)
  const value = reader.read(0)
  reader.expectEnd()
  return value
}

/** Gets a value in the order of its JSON text. */
export interface ValueVisitor {
  readonly isFull: boolean
  /** A bracket, a comma or a colon. */
  punctuation(text: string): void
  /**
   * The name of a field, or a value that is no array or object.
   * @param isFloat  whether a number is known to have been sent as a float, even if it is whole
   */
  scalar(value: unknown, isFloat?: boolean): void
}

/**
 * Reads a value as {@link unpackValue} does, but builds no arrays or objects. Pauses whenever the visitor is full.
 * @throws GomqError BAD_RECORD
 */
export function visitValue(bytes: Uint8Array, visitor: ValueVisitor): Iterable<void> {
  return new ValueReader(bytes, Uint8Array).visit(visitor)
}

const isArrayTag = (tag: number) => tag >> 4 === 0x9 || tag === 0xdc || tag === 0xdd
const isMapTag = (tag: number) => tag >> 4 === 0x8 || tag === 0xde || tag === 0xdf

/** A value of at least this many bytes gets a DataView for reading its doubles. Smaller ones use `doubleView`. */
const VIEWED_BYTES_MIN = 1024

/** Buffer for a single number. For a small value, copying into it is ten times as fast as creating a DataView. */
const doubleBytes = new Uint8Array(8)
const doubleView = new DataView(doubleBytes.buffer)

class ValueReader {
  readonly #bytes: Uint8Array
  readonly #Bytes: BytesClass
  readonly #end: number
  #view: DataView | undefined
  #at = 0
  #elements = 0

  constructor(bytes: Uint8Array, Bytes: BytesClass) {
    this.#Bytes = Bytes
    this.#bytes = bytes
    this.#end = bytes.byteLength
  }

  read(depth: number): unknown {
    const tag = this.#byte()
    if (tag < 0x80) return tag
    if (tag < 0x90) return this.#object(tag & 0x0f, depth)
    if (tag < 0xa0) return this.#array(tag & 0x0f, depth)
    if (tag < 0xc0) return this.#text(tag & 0x1f)
    if (tag >= 0xe0) return tag - 0x100
    switch (tag) {
      case 0xc0:
        return null
      case 0xc2:
        return false
      case 0xc3:
        return true
      case 0xc4:
        return this.#binary(this.#uint(1))
      case 0xc5:
        return this.#binary(this.#uint(2))
      case 0xc6:
        return this.#binary(this.#uint(4))
      case 0xc7:
        return this.#extension(this.#uint(1))
      case 0xca:
        return this.#number(4).getFloat32(this.#at - 4)
      case 0xcb:
        return this.#double()
      case 0xcc:
        return this.#uint(1)
      case 0xcd:
        return this.#uint(2)
      case 0xce:
        return this.#uint(4)
      case 0xcf:
        return exact(this.#number(8).getBigUint64(this.#at - 8))
      case 0xd0:
        return (this.#uint(1) << 24) >> 24
      case 0xd1:
        return (this.#uint(2) << 16) >> 16
      case 0xd2:
        return this.#uint(4) | 0
      case 0xd3:
        return exact(this.#number(8).getBigInt64(this.#at - 8))
      case 0xd4:
      case 0xd5:
      case 0xd6:
      case 0xd7:
      case 0xd8:
        return this.#extension(1 << (tag - 0xd4))
      case 0xd9:
        return this.#text(this.#uint(1))
      case 0xda:
        return this.#text(this.#uint(2))
      case 0xdb:
        return this.#text(this.#uint(4))
      case 0xdc:
        return this.#array(this.#uint(2), depth)
      case 0xdd:
        return this.#array(this.#uint(4), depth)
      case 0xde:
        return this.#object(this.#uint(2), depth)
      case 0xdf:
        return this.#object(this.#uint(4), depth)
      default:
        return this.#bad(`tag 0x${tag.toString(16)} means nothing here`)
    }
  }

  *visit(visitor: ValueVisitor): Generator<void> {
    // For each outer level: twice the items that are left, plus 1 in a map.
    const outer: number[] = []
    let left = 1
    let isInMap = false
    for (;;) {
      if (left === 0) {
        if (outer.length === 0) return this.expectEnd()
        visitor.punctuation(isInMap ? '}' : ']')
        const level = outer.pop()!
        left = level >> 1
        isInMap = (level & 1) === 1
      } else {
        if (visitor.isFull) yield
        left--
        if (isInMap) {
          visitor.scalar(this.#name(outer.length))
          visitor.punctuation(':')
        }
        const tag = this.#bytes[this.#at] ?? 0
        if (isMapTag(tag) || isArrayTag(tag)) {
          outer.push(2 * left + Number(isInMap))
          isInMap = isMapTag(tag)
          this.#at++
          left = tag < 0xa0 ? tag & 0x0f : this.#uint(tag & 1 ? 4 : 2)
          this.#enter(isInMap ? 2 * left : left, outer.length - 1)
          if (isInMap) this.#elements += VALUE_OBJECT_WEIGHT
          visitor.punctuation(isInMap ? '{' : '[')
          continue
        }
        const value = this.read(outer.length)
        visitor.scalar(value, tag === 0xca || (tag === 0xcb && isPackedAsInteger(value as number)))
      }
      if (left > 0) visitor.punctuation(',')
    }
  }

  expectEnd(): void {
    if (this.#at !== this.#end) this.#bad(`${this.#end - this.#at} bytes follow the value`)
  }

  #array(length: number, depth: number): unknown[] {
    this.#enter(length, depth)
    const array: unknown[] = []
    for (let i = 0; i < length; i++) array.push(this.read(depth + 1))
    return array
  }

  #object(length: number, depth: number): Record<string, unknown> {
    this.#enter(2 * length, depth)
    this.#elements += VALUE_OBJECT_WEIGHT
    const object: Record<string, unknown> = {}
    for (let i = 0; i < length; i++) {
      const name = this.#name(depth + 1)
      const value = this.read(depth + 1)
      if (name !== '__proto__') object[name] = value
      else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true })
    }
    return object
  }

  /** Reads the name of a field. Other programs may write keys that are not text; they are converted to text. */
  #name(depth: number): string {
    const tag = this.#at < this.#end ? this.#bytes[this.#at]! : 0
    if (tag >= 0xa0 && tag < 0xc0) {
      this.#at++
      const start = this.#skip(tag & 0x1f)
      try {
        return names.decode(this.#bytes, start, this.#at)
      } catch {
        return this.#badText()
      }
    }
    const name = isArrayTag(tag) || isMapTag(tag) ? {} : this.read(depth)
    if (typeof name === 'object' && name !== null) this.#bad('the name of a field is neither text nor a number')
    return String(name)
  }

  #text(length: number): string {
    const start = this.#skip(length)
    try {
      return decodeUtf8(this.#bytes.subarray(start, this.#at))
    } catch {
      return this.#badText()
    }
  }

  #binary(length: number): Uint8Array {
    const start = this.#skip(length)
    return keptBytes(new this.#Bytes(this.#bytes.buffer, this.#bytes.byteOffset + start, length))
  }

  #extension(length: number): Date {
    const type = this.#byte()
    if (type !== TIMESTAMP) this.#bad(`it holds the extension type ${(type << 24) >> 24}, which has no meaning here`)
    const at = this.#at
    const view = this.#number(length)
    if (length === 4) return new Date(view.getUint32(at) * 1000)
    if (length === 8) {
      const high = view.getUint32(at)
      return this.#date((high % 4) * 2 ** 32 + view.getUint32(at + 4), Math.floor(high / 4))
    }
    if (length === 12) return this.#date(Number(view.getBigInt64(at + 4)), view.getUint32(at))
    // This is how msgpackr encodes an invalid date.
    if (length === 1 && this.#bytes[at] === 0xff) return new Date(Number.NaN)
    return this.#bad(`a timestamp has ${length} bytes`)
  }

  #date(seconds: number, nanoseconds: number): Date {
    const timeMs = seconds * 1000 + Math.floor(nanoseconds / 1_000_000)
    if (Math.abs(timeMs) > DATE_MS_MAX) this.#bad('a timestamp is beyond what a Date holds')
    return new Date(timeMs)
  }

  #enter(elements: number, depth: number): void {
    if (elements > this.#end - this.#at)
      this.#bad(`an array or map announces ${elements} elements and ${this.#end - this.#at} bytes are left`)
    this.#elements += elements
    if (this.#elements > VALUE_ELEMENTS_MAX) this.#bad(`it has more than ${VALUE_ELEMENTS_MAX} elements`)
    if (depth === VALUE_DEPTH_MAX) this.#bad(`it is nested deeper than ${VALUE_DEPTH_MAX}`)
  }

  /** Skips `length` bytes and returns the position of the first one. */
  #skip(length: number): number {
    const start = this.#at
    if (length > this.#end - start) this.#bad(`a length points ${length - this.#end + start} bytes past its end`)
    this.#at = start + length
    return start
  }

  /** Skips `length` bytes and returns a view from which they can be read. */
  #number(length: number): DataView {
    this.#skip(length)
    const bytes = this.#bytes
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    return this.#view
  }

  #double(): number {
    if (this.#end >= VIEWED_BYTES_MIN) return this.#number(8).getFloat64(this.#at - 8)
    const start = this.#skip(8)
    const bytes = this.#bytes
    for (let i = 0; i < 8; i++) doubleBytes[i] = bytes[start + i]!
    return doubleView.getFloat64(0)
  }

  #uint(length: number): number {
    let value = 0
    for (let i = 0; i < length; i++) value = value * 0x100 + this.#byte()
    return value
  }

  #byte(): number {
    if (this.#at >= this.#end) this.#bad('it ends too early')
    return this.#bytes[this.#at++]!
  }

  #badText(): never {
    return this.#bad('a text is not valid UTF-8')
  }

  #bad(what: string): never {
    throw new GomqError(
      'BAD_RECORD',
      `the value cannot be read as msgpack: ${what}, at byte ${this.#at} of ${this.#end}`,
    )
  }
}

function exact(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}
