import { decodeUtf8 } from '../wire/utf8.js'

const SLOTS = 256

/** Texts with more bytes are not cached. */
const REMEMBERED_BYTES_MAX = 40

/**
 * Caches short texts by their bytes. The same few header names and values come with every record, and decoding a text
 * takes ten times as long as finding it here. The size is bounded: each slot holds the last text that was put there.
 */
export class TextCache {
  /** Only ASCII, whose characters are its bytes. */
  readonly #texts: string[] = new Array<string>(SLOTS).fill('')

  /**
   * Decodes the text in `bytes` from `start` to `end`.
   * @throws TypeError  it is not valid UTF-8
   */
  decode(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start
    if (length === 0) return ''
    if (length > REMEMBERED_BYTES_MAX) return decodeUtf8(bytes.subarray(start, end))
    const slot = (length + bytes[start]! * 7 + bytes[end - 1]! * 31 + bytes[start + (length >>> 1)]! * 3) & (SLOTS - 1)
    const known = this.#texts[slot]!
    if (known.length === length && isAt(known, bytes, start)) return known
    const text = decodeUtf8(bytes.subarray(start, end))
    if (text.length === length) this.#texts[slot] = text
    return text
  }
}

function isAt(known: string, bytes: Uint8Array, start: number): boolean {
  for (let i = 0; i < known.length; i++) if (known.charCodeAt(i) !== bytes[start + i]) return false
  return true
}
