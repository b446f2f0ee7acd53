import { PIECE_LENGTH, quotedPieces, slicesOf } from '../text/text-pieces.js'
import { jsonOf } from './value-json.js'
import { type ValueVisitor, visitValue } from './value-reader.js'

/** The first bytes of `bin 8`, `bin 16` and `bin 32` in msgpack. */
export const BINARY_FORMATS: readonly number[] = [0xc4, 0xc5, 0xc6]

/**
 * A msgpack value as the JSON that readers of text get, by the rules of {@link jsonOf}. It builds no arrays or objects,
 * because one byte of a message could take 200 bytes of heap as such.
 *
 * @param isExact  whether integers beyond 2^53 are numbers with all their digits, and not text. A double beyond 2^53
 *   then has an exponent, so that no reader takes its rounded digits for an integer
 * @returns undefined if the bytes are no such value
 */
export function packedText(bytes: Uint8Array, isExact = false): string | undefined {
  try {
    const writer = new JsonWriter(isExact)
    let text = ''
    for (const _ of visitValue(bytes, writer)) text += [...writer.takePieces()].join('')
    return text + (writer.isFull ? [...writer.takePieces()].join('') : writer.takeText())
  } catch {
    return undefined
  }
}

/** {@link packedText} in pieces, which are made as they are read. @throws GomqError BAD_RECORD */
export function* packedPieces(bytes: Uint8Array, isExact = false): Generator<string> {
  const writer = new JsonWriter(isExact)
  for (const _ of visitValue(bytes, writer)) yield* writer.takePieces()
  yield* writer.takePieces()
}

/** Whether the bytes are a value that {@link packedText} accepts. */
export function isPackedValue(bytes: Uint8Array): boolean {
  try {
    Array.from(visitValue(bytes, { isFull: false, punctuation() {}, scalar() {} }))
    return true
  } catch {
    return false
  }
}

/** Whether a valid msgpack value has binary parts, which {@link packedText} turns into base64. */
export function hasBinaryParts(bytes: Uint8Array): boolean {
  if (!BINARY_FORMATS.some((format) => bytes.includes(format))) return false
  const finder = {
    isFull: false,
    punctuation() {},
    scalar: (value: unknown) => void (finder.isFull ||= value instanceof Uint8Array),
  }
  visitValue(bytes, finder)[Symbol.iterator]().next()
  return finder.isFull
}

class JsonWriter implements ValueVisitor {
  readonly #isExact: boolean
  /** What precedes `#tokens`, up to the end of a long text. */
  readonly #before: Iterable<string>[] = []
  /** Each token that is added to a string by itself would keep 32 bytes of heap. */
  #tokens: string[] = []
  #length = 0

  constructor(isExact: boolean) {
    this.#isExact = isExact
  }

  get isFull(): boolean {
    return this.#length >= PIECE_LENGTH || this.#before.length > 0
  }

  punctuation(text: string): void {
    this.#tokens.push(text)
    this.#length += text.length
  }

  scalar(value: unknown, isFloat?: boolean): void {
    if (isFloat && Number.isSafeInteger(value)) return this.punctuation(`${Object.is(value, -0) ? '-0' : value}.0`)
    const isLong = this.#isExact && typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER
    if (this.#isExact && typeof value === 'bigint') return this.punctuation(String(value))
    if (isLong && Number.isFinite(value)) return this.punctuation(value.toExponential())
    const json = jsonOf(value)
    if (typeof json !== 'string' || json.length <= PIECE_LENGTH) this.punctuation(JSON.stringify(json))
    else this.#before.push([this.takeText()], quotedPieces(slicesOf(json)))
  }

  *takePieces(): Generator<string> {
    for (const pieces of this.#before.splice(0)) yield* pieces
    yield this.takeText()
  }

  takeText(): string {
    const text = this.#tokens.join('')
    this.#tokens = []
    this.#length = 0
    return text
  }
}
