import { GomqError } from '../errors.js'
import { decodeUtf8, isUtf8 } from '../wire/utf8.js'

/** Number of UTF-16 units that are converted in one call, because a call takes only a limited number of arguments. */
const UNITS_AT_ONCE = 4096

/**
 * Decodes a text file that was saved by any editor: UTF-8 with or without a byte order mark, or UTF-16 with one. The
 * mark is left out.
 *
 * @throws GomqError INVALID_ARGUMENT  the file has another encoding; the message is the rest of a sentence that begins
 *   with the file's name
 */
export function decodeFileText(bytes: Uint8Array): string {
  const [first, second, third, fourth] = bytes
  if (first === 0xff && second === 0xfe && !(third === 0 && fourth === 0)) return decodeUtf16(bytes, 0)
  if (first === 0xfe && second === 0xff) return decodeUtf16(bytes, 1)
  // Real text has no NUL characters. So zero bytes suggest UTF-16, where every second byte of English text is zero.
  if (bytes.includes(0)) return refuse('holds NUL bytes, as UTF-16 without a byte order mark does')
  if (!isUtf8(bytes, 0, bytes.byteLength)) {
    const line = lineOfDamage(bytes)
    return refuse(`is not UTF-8 in line ${line}; it may be in Latin-1 or another code page of Windows`)
  }
  return decodeUtf8(first === 0xef && second === 0xbb && third === 0xbf ? bytes.subarray(3) : bytes)
}

/** @param low  index of the low byte in each unit: 0 or 1 */
function decodeUtf16(bytes: Uint8Array, low: 0 | 1): string {
  if (bytes.byteLength % 2 === 1) return refuse('is UTF-16 by its mark and ends within a character')
  let text = ''
  for (let start = 2; start < bytes.byteLength; start += 2 * UNITS_AT_ONCE) {
    const units: number[] = []
    for (let at = start; at < Math.min(start + 2 * UNITS_AT_ONCE, bytes.byteLength); at += 2)
      units.push(bytes[at + low]! | (bytes[at + 1 - low]! << 8))
    text += String.fromCharCode(...units)
  }
  return /\p{Surrogate}/u.test(text) ? refuse('is UTF-16 by its mark and holds half a character') : text
}

/**
 * Number of the first line that is not valid UTF-8, from 1. Lines can be checked separately, because a multi-byte
 * character never contains the line feed byte.
 */
function lineOfDamage(bytes: Uint8Array): number {
  let line = 1
  for (let start = 0; ; line++) {
    const feed = bytes.indexOf(0x0a, start)
    if (feed < 0 || !isUtf8(bytes, start, feed)) return line
    start = feed + 1
  }
}

/**
 * Reads a password from a file. It must be the only line; blank lines and spaces around the password are ignored.
 *
 * @throws GomqError INVALID_ARGUMENT  {@link decodeFileText} fails, or there is not exactly one line
 */
export function decodePasswordFile(bytes: Uint8Array): string {
  const lines = decodeFileText(bytes)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
  const [password] = lines
  if (password !== undefined && lines.length === 1) return password
  throw new GomqError(
    'INVALID_ARGUMENT',
    password === undefined
      ? 'holds no password; write one there'
      : `has ${lines.length} lines; a password is a single one`,
  )
}

function refuse(reason: string): never {
  throw new GomqError('INVALID_ARGUMENT', `${reason}; save it as UTF-8`)
}
