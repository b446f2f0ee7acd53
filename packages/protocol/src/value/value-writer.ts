import { GomqError } from '../errors.js'
import { MESSAGE_BYTES_LIMIT, VALUE_DEPTH_MAX, VALUE_ELEMENTS_MAX, VALUE_OBJECT_WEIGHT } from '../limits.js'
import { encodeUtf8, writeUtf8 } from '../wire/utf8.js'
import { FieldNames, NAME_SLOT_BYTES } from './field-names.js'
import { hasHiddenData, hasMethods } from './hidden-data.js'
import { OrderedObject, WholeFloat } from './json-forms.js'
import { pathText } from './value-path.js'

/** Size limit of a value, and its name in error messages. */
export interface PackOptions {
  /** Largest encoded size; by default 64 MiB, which no broker exceeds. */
  readonly bytesMax?: number
  /** `value` by default. */
  readonly name?: string
  /** Whether half a surrogate pair becomes U+FFFD; by default it is refused. */
  readonly mendsText?: boolean
  /** For a copy that is only compared: a promise, or an instance with private fields, becomes its public fields. */
  readonly allowsLoss?: boolean
  /**
   * Whether a part that would arrive as something else is refused, such as a `Set`, which becomes an array. The
   * outcomes of `Promise.all` and `Promise.allSettled` still pass: `undefined` in an array, and errors.
   */
  readonly refusesChange?: boolean
}

/**
 * Size of the buffer into which values are encoded one after the other, so that a small value needs no allocation of
 * its own.
 */
const CHUNK_BYTES = 64 * 1024

/** Space for a number, a date, or the tag and length of any other value. */
const HEAD_BYTES_MAX = 16

/** Text up to this length is encoded directly into the buffer, with space for three bytes for each UTF-16 unit. */
const IN_PLACE_LENGTH_MAX = 4096

const UNAWAITED = 'is a Promise; await it first'

const PLAIN_DATA = 'store plain data, and build the object again when you read it'

const hasOwn = Object.prototype.hasOwnProperty

const INT64_MIN = -(2n ** 63n)
const UINT64_MAX = 2n ** 64n - 1n

/**
 * A writer for reuse; null while it is busy. A getter or `toJSON` of the value may call {@link packValue} again, and
 * that call needs its own writer.
 */
let idle: ValueWriter | null = null

/**
 * Encodes a value as msgpack; the client guide has a table of the types. Fields that `JSON.stringify` leaves out are
 * left out here, too. A value that would not be decoded correctly is refused, and the error names its path. The limits
 * are those of `unpackValue`.
 *
 *     packValue({ id: 7n, at: new Date(), save() {} })   // as { id: 7, at: the date }
 *     packValue({ items: [{ at: 'x\ud800' }] })           // INVALID_ARGUMENT: value.items[0].at holds half a ...
 *
 * @throws GomqError INVALID_ARGUMENT   a part of the value cannot be published; the message has its path
 * @throws GomqError MESSAGE_TOO_LARGE  it has more than `bytesMax` bytes; thrown as soon as this is known
 */
export function packValue(value: unknown, options: PackOptions = {}): Uint8Array {
  const writer = idle ?? new ValueWriter()
  idle = null
  try {
    return writer.pack(value, options)
  } finally {
    idle = writer
  }
}

/** Kinds of views whose elements are the bytes. */
const BYTE_VIEWS: ReadonlySet<string> = new Set(['Uint8Array', 'Uint8ClampedArray', 'DataView'])

/**
 * Returns the bytes of a `Uint8Array`, a `Uint8ClampedArray`, an `ArrayBuffer` or a `DataView`, including shared ones.
 * Returns undefined for any other value.
 */
export function bytesOf(value: unknown): Uint8Array | undefined {
  if (value instanceof Uint8Array) return value
  if (typeof value !== 'object' || value === null || value.constructor === Object) return undefined
  const kind = kindOf(value)
  if (kind === 'ArrayBuffer' || kind === 'SharedArrayBuffer') return new Uint8Array(value as ArrayBuffer)
  if (!ArrayBuffer.isView(value) || !BYTE_VIEWS.has(kind)) return undefined
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
}

class ValueWriter {
  #bytes = new Uint8Array(CHUNK_BYTES)
  /** The buffer of `#bytes`. A view made from it costs less than `subarray`. */
  #buffer = this.#bytes.buffer
  #view = new DataView(this.#buffer)
  /** Length of `#bytes`. Reading this field is faster than reading the array's length. */
  #size = CHUNK_BYTES
  #at = 0
  #start = 0
  #bytesMax = 0
  #name = ''
  #options: PackOptions = {}
  #depth = 0
  #elements = 0
  /** Number of fields so far, on all levels. */
  #fieldCount = 0
  readonly #names = new FieldNames()
  /** The name or index of the current field, on each level. */
  readonly #path: (string | number)[] = []

  pack(value: unknown, options: PackOptions): Uint8Array {
    const bytesMax = options.bytesMax ?? MESSAGE_BYTES_LIMIT
    this.#options = options
    this.#start = this.#at
    this.#bytesMax = bytesMax
    this.#name = options.name ?? 'value'
    this.#depth = 0
    this.#elements = this.#fieldCount = 0
    try {
      this.#write(value)
      if (this.#at - this.#start > bytesMax) this.#refuseSize()
      const packed = new Uint8Array(this.#buffer, this.#start, this.#at - this.#start)
      if (this.#size === CHUNK_BYTES) return packed
      // The buffer was enlarged for this one value. If the value uses less than three quarters of it, it is copied, so
      // that the rest can be freed.
      return packed.byteLength * 4 > this.#size * 3 ? packed : packed.slice()
    } catch (error) {
      this.#at = this.#start
      throw this.#asRefusal(error)
    } finally {
      if (this.#size !== CHUNK_BYTES) this.#renew(CHUNK_BYTES)
    }
  }

  #write(value: unknown): void {
    if (this.#at + HEAD_BYTES_MAX > this.#size) this.#grow(HEAD_BYTES_MAX)
    if (typeof value === 'string') this.#writeText(value)
    else if (typeof value === 'number') this.#writeNumber(value)
    else if (typeof value === 'object') {
      if (value === null) this.#bytes[this.#at++] = 0xc0
      else if (Array.isArray(value)) this.#writeArray(value)
      else {
        const prototype: unknown = Object.getPrototypeOf(value)
        if (prototype === Object.prototype || prototype === null) this.#writeFields(value)
        else this.#writeInstance(value)
      }
    } else if (typeof value === 'boolean') this.#bytes[this.#at++] = value ? 0xc3 : 0xc2
    else if (typeof value === 'bigint') this.#writeBigint(value)
    else if (value === undefined) this.#refuse('is undefined; use null for no value')
    else this.#refuse(`is a ${typeof value}, which cannot be published`)
  }

  #writeArray(array: readonly unknown[]): void {
    const { length } = array
    this.#enter(length)
    this.#writeHead(length, 0x90, 0xdc)
    const depth = this.#depth
    for (let i = 0; i < length; i++) {
      this.#path[depth] = i
      const each = array[i]
      if (each !== undefined && isLeftOut(each)) this.#refuseChange(typeof each, 'use null for no value')
      this.#write(isLeftOut(each) ? null : each)
    }
    this.#depth--
  }

  /** Writes the own enumerable properties that JSON.stringify would write. */
  #writeFields(object: object): void {
    this.#enter(VALUE_OBJECT_WEIGHT)
    const start = this.#at - this.#start
    const depth = this.#depth
    let count = 0
    // The number of fields is filled in at the end. Listing the names first would take 50% longer.
    this.#at++
    for (const name in object) {
      if (!hasOwn.call(object, name)) continue
      this.#path[depth] = name
      const each = (object as Record<string, unknown>)[name]
      if (typeof each === 'function' && name === 'toJSON') {
        this.#at = this.#start + start
        this.#depth--
        return this.#writeJsonOf(object, each as () => unknown)
      }
      if (isLeftOut(each)) {
        if (name === 'then' && typeof each === 'function') this.#refuseLoss(UNAWAITED, depth - 1)
        if (each !== undefined) this.#refuseChange(typeof each, 'leave it out')
        continue
      }
      this.#writeName(name)
      this.#write(each)
      count++
    }
    if (count < 0x10) this.#bytes[this.#start + start] = 0x80 | count
    else this.#writeLongHead(start, count)
    this.#countElements(2 * count)
    this.#depth--
  }

  /**
   * Writes the header of a map with at least 16 entries, `before` bytes after `#start`. Only one byte was reserved for
   * it, so the entries must be moved.
   */
  #writeLongHead(before: number, count: number): void {
    const bytes = count < 0x1_0000 ? 3 : 5
    this.#reserve(bytes)
    const head = this.#start + before
    this.#bytes.copyWithin(head + bytes, head + 1, this.#at)
    const end = this.#at + bytes - 1
    this.#at = head
    this.#writeHead(count, 0x80, 0xde)
    this.#at = end
  }

  /** Writes any object that is neither an array nor a plain object. */
  #writeInstance(value: object): void {
    if (value instanceof WholeFloat) return this.#writeFloat(value.value)
    if (value instanceof OrderedObject) return this.#writeOrdered(value.fields)
    if (this.#options.refusesChange) {
      if (isError(value)) return this.#writeAllowingChange(value)
      this.#checkUnchanged(value)
    }
    const bytes = bytesOf(value)
    if (bytes !== undefined) return this.#writeBytes(bytes)
    const kind = kindOf(value)
    if (kind === 'Date') return this.#writeDate(value as Date)
    if (ArrayBuffer.isView(value))
      this.#refuse(`is a ${kind}; publish its numbers, Array.from(it), or its bytes as a Uint8Array`)
    const { toJSON } = value as { readonly toJSON?: unknown }
    if (typeof toJSON === 'function') return this.#writeJsonOf(value, toJSON as () => unknown)
    if (kind === 'Map') return this.#writeMap(value as ReadonlyMap<unknown, unknown>)
    if (kind === 'Set') return this.#writeArray([...(value as ReadonlySet<unknown>)])
    if (isError(value)) {
      const { name, message } = value
      return this.#writeFields({ name, message })
    }
    if (kind === 'Number' || kind === 'String' || kind === 'Boolean' || kind === 'BigInt')
      return this.#write(value.valueOf())
    if (typeof (value as { readonly then?: unknown }).then === 'function') this.#refuseLoss(UNAWAITED)
    if (this.#depth === 0 && Object.keys(value).length === 0)
      this.#refuse(`is a ${classNameOf(value)} without fields of its own; publish text or plain data in its place`)
    if (hasHiddenData(value))
      this.#refuseLoss(
        `is a ${classNameOf(value)}, whose data is not in public fields; send plain data, or give it a toJSON`,
      )
    this.#writeFields(value)
  }

  /** The `toJSON` of an error may return anything, and the program has not chosen that. */
  #writeAllowingChange(error: Error): void {
    const options = this.#options
    this.#options = { ...options, refusesChange: false }
    this.#writeInstance(error)
    this.#options = options
  }

  #checkUnchanged(instance: object): void {
    const kind = kindOf(instance)
    if (kind === 'Uint8Array' || kind === 'Date' || (kind === 'Object' && !hasMethods(instance))) return
    const name = classNameOf(instance)
    const isCollection = kind === 'Set' || kind === 'Map'
    this.#refuseChange(name, isCollection ? `store [...it], and read it with new ${kind}(stored)` : PLAIN_DATA)
  }

  #writeOrdered(fields: ReadonlyMap<string, unknown>): void {
    this.#enter(VALUE_OBJECT_WEIGHT + 2 * fields.size)
    this.#writeHead(fields.size, 0x80, 0xde)
    for (const [name, each] of fields) {
      this.#path[this.#depth] = name
      this.#writeName(name)
      this.#write(each)
    }
    this.#depth--
  }

  /** Like JSON.stringify, writes the result of `toJSON` in place of the object. */
  #writeJsonOf(value: object, toJSON: (key: string) => unknown): void {
    this.#refuseChange('object with toJSON', PLAIN_DATA)
    const json = toJSON.call(value, this.#depth === 0 ? '' : String(this.#path[this.#depth]))
    if (json === value) this.#refuse('has a toJSON that returns the object itself')
    // Counts as a level of nesting, so that an endless chain of `toJSON` calls is refused.
    this.#enter(0)
    this.#path[this.#depth] = 'toJSON()'
    this.#write(isLeftOut(json) ? null : json)
    this.#depth--
  }

  /** Writes a map as an object. Keys that are not text are converted to text. */
  #writeMap(map: ReadonlyMap<unknown, unknown>): void {
    const object: Record<string, unknown> = Object.create(null) as Record<string, unknown>
    for (const [key, each] of map) {
      if ((typeof key === 'object' && key !== null) || typeof key === 'function' || typeof key === 'symbol')
        this.#refuse(`is a Map with a key that is a ${typeof key}; keys are text or numbers`)
      if (typeof key !== 'string' && map.has(String(key)))
        this.#refuse(`is a Map with both ${key} and '${key}' as keys`)
      object[String(key)] = each
    }
    this.#writeFields(object)
  }

  #writeNumber(value: number): void {
    const bytes = this.#bytes
    if (value >>> 0 === value && (value !== 0 || 1 / value > 0)) {
      if (value < 0x80) bytes[this.#at++] = value
      else if (value < 0x100) {
        bytes[this.#at++] = 0xcc
        bytes[this.#at++] = value
      } else if (value < 0x1_0000) {
        bytes[this.#at++] = 0xcd
        bytes[this.#at++] = value >>> 8
        bytes[this.#at++] = value
      } else {
        bytes[this.#at] = 0xce
        this.#view.setUint32(this.#at + 1, value)
        this.#at += 5
      }
    } else if (value >> 0 === value && value < 0) {
      if (value >= -0x20) bytes[this.#at++] = value
      else if (value >= -0x80) {
        bytes[this.#at++] = 0xd0
        bytes[this.#at++] = value
      } else if (value >= -0x8000) {
        bytes[this.#at++] = 0xd1
        bytes[this.#at++] = value >>> 8
        bytes[this.#at++] = value
      } else {
        bytes[this.#at] = 0xd2
        this.#view.setInt32(this.#at + 1, value)
        this.#at += 5
      }
    } else this.#writeDouble(value)
  }

  #writeDouble(value: number): void {
    this.#bytes[this.#at] = 0xcb
    this.#view.setFloat64(this.#at + 1, value)
    this.#at += 9
  }

  /** Prefers single precision, because a reader cannot tell a large whole double from an integer. */
  #writeFloat(value: number): void {
    if (Math.fround(value) !== value) return this.#writeDouble(value)
    this.#bytes[this.#at] = 0xca
    this.#view.setFloat32(this.#at + 1, value)
    this.#at += 5
  }

  /** Writes a bigint that is a safe integer as a number, because readers convert it to a number anyway. */
  #writeBigint(value: bigint): void {
    const number = Number(value)
    if (Number.isSafeInteger(number)) {
      this.#refuseChange('small bigint', 'store String(it), and read it with BigInt(stored)')
      return this.#writeNumber(number)
    }
    if (value < INT64_MIN || value > UINT64_MAX) this.#refuse('is a bigint of more than 64 bits; publish it as text')
    this.#bytes[this.#at] = value < 0n ? 0xd3 : 0xcf
    this.#view.setBigUint64(this.#at + 1, BigInt.asUintN(64, value))
    this.#at += 9
  }

  /** Writes the shortest form of msgpack's timestamp extension. */
  #writeDate(date: Date): void {
    const timeMs = Date.prototype.getTime.call(date)
    if (Number.isNaN(timeMs)) {
      if (this.#depth === 0 || this.#options.refusesChange) this.#refuse('is an invalid Date')
      return this.#write(null)
    }
    const seconds = Math.floor(timeMs / 1000)
    const nanoseconds = (timeMs - seconds * 1000) * 1_000_000
    const at = this.#at
    if (seconds >= 0 && seconds < 2 ** 32 && nanoseconds === 0) {
      this.#view.setUint16(at, 0xd6ff)
      this.#view.setUint32(at + 2, seconds)
      this.#at += 6
    } else if (seconds >= 0 && seconds < 2 ** 34) {
      this.#view.setUint16(at, 0xd7ff)
      this.#view.setUint32(at + 2, nanoseconds * 4 + Math.floor(seconds / 2 ** 32))
      this.#view.setUint32(at + 6, seconds)
      this.#at += 10
    } else {
      this.#view.setUint32(at, 0xc70c_ff00)
      this.#view.setUint32(at + 3, nanoseconds)
      this.#view.setBigInt64(at + 7, BigInt(seconds))
      this.#at += 15
    }
  }

  #writeBytes(value: Uint8Array): void {
    const length = value.byteLength
    this.#reserve(length + HEAD_BYTES_MAX)
    if (length < 0x100) {
      this.#bytes[this.#at++] = 0xc4
      this.#bytes[this.#at++] = length
    } else if (length < 0x1_0000) {
      this.#bytes[this.#at++] = 0xc5
      this.#bytes[this.#at++] = length >>> 8
      this.#bytes[this.#at++] = length
    } else {
      this.#bytes[this.#at] = 0xc6
      this.#view.setUint32(this.#at + 1, length)
      this.#at += 5
    }
    this.#bytes.set(value, this.#at)
    this.#at += length
  }

  #writeName(name: string): void {
    const field = this.#fieldCount++
    this.#reserve(NAME_SLOT_BYTES)
    if (this.#names.write(field, name, this.#view, this.#at)) this.#at += name.length + 1
    else {
      // Measured from the start of the value, because writing may move the value to another buffer.
      const before = this.#at - this.#start
      this.#writeText(name)
      this.#names.remember(field, name, this.#view, this.#start + before, this.#at)
    }
  }

  #writeText(text: string): void {
    const { length } = text
    if (length >= 0x20) return this.#writeAnyText(text)
    if (this.#at + 3 * length + HEAD_BYTES_MAX > this.#size) this.#grow(3 * length + HEAD_BYTES_MAX)
    const bytes = this.#bytes
    const at = this.#at + 1
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i)
      if (unit > 0x7f) return this.#writeAnyText(text)
      bytes[at + i] = unit
    }
    bytes[at - 1] = 0xa0 | length
    this.#at = at + length
  }

  #writeAnyText(text: string): void {
    const { length } = text
    if (length > IN_PLACE_LENGTH_MAX) return this.#writeLongText(text)
    this.#reserve(3 * length + HEAD_BYTES_MAX)
    // The size of the tag depends on the number of UTF-8 bytes. The text's length is a good guess, exact for ASCII. If
    // the guess is wrong, the text is moved.
    const guess = textHeadBytes(length)
    const written = writeUtf8(this.#bytes, this.#at + guess, text)
    if (written !== length) {
      this.#checkUnicode(text)
      const head = textHeadBytes(written)
      if (head !== guess) this.#bytes.copyWithin(this.#at + head, this.#at + guess, this.#at + guess + written)
    }
    this.#writeTextHead(written)
    this.#at += written
  }

  #writeLongText(text: string): void {
    if (text.length > this.#bytesMax) this.#refuseSize()
    this.#checkUnicode(text)
    const utf8 = encodeUtf8(text)
    this.#reserve(utf8.byteLength + HEAD_BYTES_MAX)
    this.#writeTextHead(utf8.byteLength)
    this.#bytes.set(utf8, this.#at)
    this.#at += utf8.byteLength
  }

  #writeTextHead(length: number): void {
    const bytes = this.#bytes
    if (length < 0x20) bytes[this.#at++] = 0xa0 | length
    else if (length < 0x100) {
      bytes[this.#at++] = 0xd9
      bytes[this.#at++] = length
    } else if (length < 0x1_0000) {
      bytes[this.#at++] = 0xda
      bytes[this.#at++] = length >>> 8
      bytes[this.#at++] = length
    } else {
      bytes[this.#at] = 0xdb
      this.#view.setUint32(this.#at + 1, length)
      this.#at += 5
    }
  }

  #writeHead(length: number, short: number, medium: number): void {
    if (length < 0x10) this.#bytes[this.#at++] = short | length
    else if (length < 0x1_0000) {
      this.#bytes[this.#at++] = medium
      this.#bytes[this.#at++] = length >>> 8
      this.#bytes[this.#at++] = length
    } else {
      this.#bytes[this.#at] = medium + 1
      this.#view.setUint32(this.#at + 1, length)
      this.#at += 5
    }
  }

  #enter(elements: number): void {
    this.#countElements(elements)
    if (this.#depth === VALUE_DEPTH_MAX)
      this.#refuse(`is nested deeper than ${VALUE_DEPTH_MAX}, or holds itself; publish it as text or bytes`)
    this.#depth++
  }

  #countElements(elements: number): void {
    this.#elements += elements
    if (this.#elements > VALUE_ELEMENTS_MAX)
      this.#refuse(`brings it to more than ${VALUE_ELEMENTS_MAX} elements; publish it as text or bytes, or in parts`)
  }

  #reserve(bytes: number): void {
    if (this.#at + bytes > this.#size) this.#grow(bytes)
  }

  /** Grows the buffer for `bytes` more. The part of the value that was already written is copied. */
  #grow(bytes: number): void {
    const written = this.#at - this.#start
    if (written > this.#bytesMax) this.#refuseSize()
    const before = this.#bytes.subarray(this.#start, this.#at)
    const needed = written + bytes
    this.#renew(needed <= CHUNK_BYTES / 2 ? CHUNK_BYTES : Math.max(needed, 2 * this.#size))
    this.#bytes.set(before)
    this.#at = written
  }

  #renew(bytes: number): void {
    this.#bytes = new Uint8Array(bytes)
    this.#size = bytes
    this.#buffer = this.#bytes.buffer
    this.#view = new DataView(this.#buffer)
    this.#at = 0
    this.#start = 0
  }

  #refuse(what: string, depth?: number): never {
    throw new GomqError('INVALID_ARGUMENT', `${this.#where(depth)} ${what}`)
  }

  #checkUnicode(text: string): void {
    if (!this.#options.mendsText && !text.isWellFormed())
      this.#refuse('holds half a surrogate pair, which is not valid Unicode; call toWellFormed() on text that you cut')
  }

  #refuseLoss(what: string, depth?: number): void {
    if (!this.#options.allowsLoss) this.#refuse(what, depth)
  }

  #refuseChange(type: string, advice: string): void {
    if (this.#options.refusesChange) this.#refuse(`would not come back as it is (${type}); ${advice}`)
  }

  #refuseSize(): never {
    throw new GomqError('MESSAGE_TOO_LARGE', `the ${this.#name} has more than ${this.#bytesMax} bytes`)
  }

  #where(depth = this.#depth): string {
    return pathText(this.#name, this.#path.slice(1, depth + 1))
  }

  /** Converts an error that a getter, a `toJSON` or a revoked proxy of the value has thrown. */
  #asRefusal(error: unknown): GomqError {
    if (error instanceof GomqError) return error
    const reason = error instanceof Error ? error.message : String(error)
    return new GomqError('INVALID_ARGUMENT', `${this.#where()} cannot be read: ${reason}`, { cause: error })
  }
}

/** Whether JSON.stringify leaves the value out of an object, and writes null for it in an array. */
function isLeftOut(value: unknown): boolean {
  return value === undefined || typeof value === 'function' || typeof value === 'symbol'
}

/**
 * The kind of an object, such as `Date`, `Map` or `Object`. It does not depend on the name of the constructor, or on
 * the realm of the object.
 */
function kindOf(value: object): string {
  return Object.prototype.toString.call(value).slice(8, -1)
}

function isError(value: object): value is Error {
  return value instanceof Error || kindOf(value) === 'Error'
}

function classNameOf(instance: object): string {
  return String((instance.constructor as { readonly name?: unknown } | undefined)?.name || kindOf(instance))
}

function textHeadBytes(length: number): number {
  return length < 0x20 ? 1 : length < 0x100 ? 2 : length < 0x1_0000 ? 3 : 5
}
