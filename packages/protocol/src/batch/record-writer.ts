import { GomqError } from '../errors.js'
import { RECORD_HEADERS_MAX } from '../limits.js'
import { utf8Bytes, writeUtf8 } from '../wire/utf8.js'
import { type Headers, MSGPACK_HEADERS, type RecordInput } from './record.js'

/** Most bytes for the msgpack tags and lengths of a record: array, timestamp, key, value and headers. */
const FRAMING_BYTES_MAX = 1 + 9 + 5 + 5 + 3
/** Largest number of bytes that the tags and lengths of one header need: name and value. */
const HEADER_FRAMING_BYTES_MAX = 5 + 5

/**
 * An upper bound on the bytes that {@link writeRecord} writes. Cheap to compute, and precise enough to size a buffer.
 */
export function recordBytesBound(record: RecordInput): number {
  let bytes = FRAMING_BYTES_MAX + bound(record.value)
  if (record.key !== null) bytes += bound(record.key)
  if (record.origin !== undefined) bytes += 9 + bound(String(record.origin))
  if (record.checkpoint !== undefined) bytes += 1 + 5 + record.checkpoint.byteLength
  if (record.headers === MSGPACK_HEADERS) bytes += msgpackHeaders.byteLength
  else if (record.headers !== null) {
    for (const name of Object.keys(record.headers))
      bytes += HEADER_FRAMING_BYTES_MAX + bound(name) + bound(record.headers[name]!)
  }
  return bytes
}

/** Exact number of bytes that key and headers add to a value, plus the largest possible framing. */
export function recordOverheadBytes(key: string | Uint8Array | null, headers: Headers | null): number {
  let bytes = FRAMING_BYTES_MAX + (key === null ? 0 : byteLengthOf(key))
  for (const name of Object.keys(headers ?? {}))
    bytes += HEADER_FRAMING_BYTES_MAX + utf8Bytes(name) + byteLengthOf(headers![name]!)
  return bytes
}

/**
 * Writes a record at `at` and returns the position after it. In msgpack it is an array of timestamp delta, key, value,
 * headers and perhaps origin and checkpoint. It is encoded by hand: a general encoder takes three times as long.
 *
 * @param target  must have space for {@link recordBytesBound} bytes
 * @throws GomqError LIMIT_EXCEEDED  more than 64 headers
 */
export function writeRecord(target: Uint8Array, at: number, record: RecordInput): number {
  const { origin, checkpoint } = record
  target[at++] = checkpoint !== undefined ? 0x96 : origin === undefined ? 0x94 : 0x95
  at = writeInteger(target, at, record.timestampDeltaMs)
  if (record.key === null) target[at++] = 0xc0
  else at = writeBytesOrText(target, at, record.key)
  if (record.isText === true && typeof record.value !== 'string') at = writeUtf8Text(target, at, record.value)
  else at = writeBytesOrText(target, at, record.value)
  if (record.headers === null) target[at++] = 0xc0
  else if (record.headers === MSGPACK_HEADERS) {
    target.set(msgpackHeaders, at)
    at += msgpackHeaders.byteLength
  } else at = writeHeaders(target, at, record.headers)
  if (origin !== undefined)
    at = typeof origin === 'string' ? writeText(target, at, origin) : writeInteger(target, at, origin)
  if (checkpoint === undefined) return at
  if (origin === undefined) target[at++] = 0xc0
  return writeBin(target, at, checkpoint)
}

/** @throws GomqError LIMIT_EXCEEDED  a record cannot have that many headers */
export function checkHeaderCount(count: number, noun = 'message'): void {
  if (count > RECORD_HEADERS_MAX)
    throw new GomqError('LIMIT_EXCEEDED', `the ${noun} has ${count} headers; at most ${RECORD_HEADERS_MAX} are allowed`)
}

function writeHeaders(target: Uint8Array, at: number, headers: Headers): number {
  const names = Object.keys(headers)
  checkHeaderCount(names.length)
  if (names.length < 16) target[at++] = 0x80 | names.length
  else {
    target[at++] = 0xde
    target[at++] = 0
    target[at++] = names.length
  }
  for (const name of names) {
    at = writeBytesOrText(target, at, name)
    at = writeBytesOrText(target, at, headers[name]!)
  }
  return at
}

function writeBytesOrText(target: Uint8Array, at: number, value: string | Uint8Array): number {
  return typeof value === 'string' ? writeText(target, at, value) : writeBin(target, at, value)
}

function writeBin(target: Uint8Array, at: number, value: Uint8Array): number {
  const length = value.byteLength
  if (length < 0x100) {
    target[at++] = 0xc4
    target[at++] = length
  } else if (length < 0x1_0000) {
    target[at++] = 0xc5
    target[at++] = length >>> 8
    target[at++] = length
  } else {
    target[at++] = 0xc6
    at = writeU32BigEndian(target, at, length)
  }
  target.set(value, at)
  return at + length
}

function writeText(target: Uint8Array, at: number, value: string): number {
  // The size of the tag depends on the number of UTF-8 bytes. The text's length is a good guess, exact for ASCII. If
  // the guess is wrong, the text is moved.
  const guess = textTagBytes(value.length)
  const written = writeUtf8(target, at + guess, value)
  const tag = textTagBytes(written)
  if (tag !== guess) target.copyWithin(at + tag, at + guess, at + guess + written)
  return writeTextTag(target, at, written) + written
}

function writeUtf8Text(target: Uint8Array, at: number, value: Uint8Array): number {
  const start = writeTextTag(target, at, value.byteLength)
  target.set(value, start)
  return start + value.byteLength
}

/** @returns position of the text's first byte */
function writeTextTag(target: Uint8Array, at: number, bytes: number): number {
  const tag = textTagBytes(bytes)
  if (tag === 1) target[at] = 0xa0 | bytes
  else if (tag === 2) {
    target[at] = 0xd9
    target[at + 1] = bytes
  } else if (tag === 3) {
    target[at] = 0xda
    target[at + 1] = bytes >>> 8
    target[at + 2] = bytes
  } else {
    target[at] = 0xdb
    writeU32BigEndian(target, at + 1, bytes)
  }
  return at + tag
}

function textTagBytes(length: number): number {
  return length < 32 ? 1 : length < 0x100 ? 2 : length < 0x1_0000 ? 3 : 5
}

function writeInteger(target: Uint8Array, at: number, value: number): number {
  if (value >= 0 && value < 0x80) {
    target[at++] = value
    return at
  }
  if (value >= 0 && value <= 0xffff_ffff) {
    target[at++] = 0xce
    return writeU32BigEndian(target, at, value)
  }
  target[at++] = 0xd3
  at = writeU32BigEndian(target, at, Math.floor(value / 0x1_0000_0000) >>> 0)
  return writeU32BigEndian(target, at, value >>> 0)
}

function writeU32BigEndian(target: Uint8Array, at: number, value: number): number {
  target[at++] = value >>> 24
  target[at++] = value >>> 16
  target[at++] = value >>> 8
  target[at++] = value
  return at
}

/** For text up to this length, reserving three bytes for each UTF-16 unit is cheaper than counting its bytes. */
const MEASURED_LENGTH = 1024

function byteLengthOf(value: string | Uint8Array): number {
  return typeof value === 'string' ? utf8Bytes(value) : value.byteLength
}

function bound(value: string | Uint8Array): number {
  if (typeof value !== 'string') return value.byteLength
  return value.length <= MEASURED_LENGTH ? value.length * 3 : utf8Bytes(value)
}

/** {@link MSGPACK_HEADERS} as {@link writeHeaders} writes them. */
const msgpackHeaders: Uint8Array = (() => {
  const target = new Uint8Array(64)
  return target.slice(0, writeHeaders(target, 0, MSGPACK_HEADERS))
})()
