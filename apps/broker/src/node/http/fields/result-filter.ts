import { encodeUtf8, VALUE_DEPTH_MAX } from '@gomq/protocol'
import { BACKSLASH, COMMA, ElementCount, OPEN, QUOTE } from './json-size.js'

/** The depth of an item's fields in `{"items": [{"result": ...}]}`. */
const ITEM_DEPTH = 3
/** Elements that a result leaves to the rest of its request. */
const OTHER_ELEMENTS = 1000

const RESULT = encodeUtf8('"result"')
const REPLACEMENT = encodeUtf8(
  '"code":"MESSAGE_TOO_LARGE","resultError":"the result is too large for a request; store large data elsewhere, and send where it is"',
)

/** Collects the filtered body. */
interface Body {
  append(bytes: Uint8Array): void
  /** Removes so many bytes from the end. */
  drop(count: number): void
}

/**
 * Replaces a `result` by a `resultError` while the body of `settle` arrives, if no request could carry that result.
 * To refuse the request would make a finished job run again. Text that is not JSON is left for the parser to refuse.
 */
export class ResultFilter {
  readonly #bytesMax: number
  readonly #elementsMax: number
  readonly #count = new ElementCount()
  #text: 'outside' | 'inside' | 'escaped' = 'outside'
  /** The field of an item that is being read. `name`: it may still be the result. */
  #field: 'name' | 'other' | 'result' | 'dropped' = 'other'
  /** The bytes of that field so far, and the count of elements before it. */
  #fieldBytes = 0
  #elementsBefore = 0

  constructor(bytesMax: number, elementsMax: number) {
    this.#bytesMax = bytesMax
    this.#elementsMax = elementsMax - OTHER_ELEMENTS
  }

  /** The bytes at the end of the body that may still be dropped. */
  get undecidedBytes(): number {
    return this.#field === 'result' ? this.#fieldBytes : 0
  }

  handleChunk(chunk: Uint8Array, body: Body): void {
    let from = 0
    for (let at = 0; at < chunk.length; at++) {
      const wasDropped = this.#field === 'dropped'
      this.#read(chunk[at]!)
      if (wasDropped) from = this.#field === 'dropped' ? at + 1 : at
      else if (this.#field === 'result' && this.#isTooLarge) {
        body.append(chunk.subarray(from, at + 1))
        body.drop(this.#fieldBytes)
        body.append(REPLACEMENT)
        this.#field = 'dropped'
        from = at + 1
      }
    }
    body.append(chunk.subarray(from))
  }

  get #isTooLarge(): boolean {
    const { elements, depth } = this.#count
    return (
      this.#fieldBytes > this.#bytesMax ||
      elements - this.#elementsBefore > this.#elementsMax ||
      depth > ITEM_DEPTH + VALUE_DEPTH_MAX
    )
  }

  #read(byte: number): void {
    if (this.#field !== 'name') this.#fieldBytes++
    else if (byte === RESULT[this.#fieldBytes]) this.#field = ++this.#fieldBytes < RESULT.length ? 'name' : 'result'
    else if (this.#fieldBytes > 0) this.#field = 'other'

    if (this.#text === 'escaped') this.#text = 'inside'
    else if (byte === QUOTE) this.#text = this.#text === 'inside' ? 'outside' : 'inside'
    else if (this.#text === 'outside') this.#readStructure(byte)
    else if (byte === BACKSLASH) this.#text = 'escaped'
  }

  #readStructure(byte: number): void {
    const count = this.#count
    count.add(byte)
    if (count.depth < ITEM_DEPTH) this.#field = 'other'
    else if (count.depth === ITEM_DEPTH && (byte === COMMA || (byte & ~0x20) === OPEN)) {
      this.#field = 'name'
      this.#fieldBytes = 0
      this.#elementsBefore = count.elements
    }
  }
}
