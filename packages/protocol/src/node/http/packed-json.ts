import { randomUUID } from 'node:crypto'
import { joinedPieces, quotedPieces, slicesOf } from '../../text/text-pieces.js'
import { BINARY_FORMATS, hasBinaryParts, isPackedValue, packedPieces, packedText } from '../../value/packed-text.js'

/** Most characters and packed bytes in an answer that becomes one text. */
const SHORT_SIZE_MAX: number = 128 * 1024

/** What a field or item adds to the size of an answer, besides its text. */
const FIELD_SIZE = 16

/** Stands for a {@link PackedJson} while {@link answerText} runs. It never leaves the process, so no text has it. */
const MARK = randomUUID()

/** The values that the running {@link answerText} has met. */
let marked: PackedJson[] | undefined

/** A msgpack value in an answer. It builds no objects, so that its size in memory follows its size in bytes. */
class PackedJson {
  readonly bytes: Uint8Array
  /** Undefined: it would take much more memory than the bytes, so it is made when it is needed. */
  readonly #text: string | undefined

  constructor(bytes: Uint8Array, text?: string) {
    this.bytes = bytes
    this.#text = text
  }

  textOf(isExact: boolean): string {
    const text = this.#text
    // Every number beyond 2^53 has 16 digits, or already an exponent.
    return text === undefined || (isExact && /\d{16}/.test(text)) ? packedText(this.bytes, isExact)! : text
  }

  toJSON(): unknown {
    return marked?.push(this) === undefined ? JSON.parse(this.textOf(false)) : MARK
  }
}

/** A text for {@link answerPieces} that is never whole in memory. */
export class LongText {
  /** Begins anew with each call. No piece ends inside a surrogate pair. */
  readonly pieces: () => Iterable<string>

  constructor(pieces: () => Iterable<string>) {
    this.pieces = pieces
  }
}

/** A msgpack value for {@link answerText}; null for nil, and undefined if the bytes are no such value. */
export function answerValueOf(bytes: Uint8Array): unknown {
  if (bytes.byteLength > SHORT_SIZE_MAX) return isPackedValue(bytes) ? new PackedJson(bytes) : undefined
  const text = packedText(bytes)
  if (text === undefined || text === 'null') return text && null
  return new PackedJson(bytes, text.length <= 2 * bytes.byteLength + 256 ? text : undefined)
}

/** Whether a value from {@link answerValueOf} has bytes, which its JSON shows as base64. */
export function showsBytes(value: unknown): boolean {
  return value instanceof PackedJson && hasBinaryParts(value.bytes)
}

/** Like `JSON.stringify`, for an answer with values from {@link answerValueOf}. @param isExact  see `packedText` */
export function answerText(answer: unknown, isExact = false): string {
  const values: PackedJson[] = (marked = [])
  try {
    const text = JSON.stringify(answer)
    let next = 0
    return values.length === 0 ? text : text.replaceAll(`"${MARK}"`, () => values[next++]!.textOf(isExact))
  } finally {
    marked = undefined
  }
}

/** Whether an answer is small enough for {@link answerText}. As JSON, a value can have six times its stored bytes. */
export function isShortAnswer(answer: unknown): boolean {
  return budgetAfter(answer, SHORT_SIZE_MAX) >= 0
}

/** {@link answerText} for an answer of any size. The pieces are made as they are read. */
export function answerPieces(answer: unknown, isExact = false): Iterable<string> {
  return isShortAnswer(answer) ? [answerText(answer, isExact)] : joinedPieces(piecesOf(answer, isExact))
}

/** The first `lengthMax` characters of {@link answerText}, and the length of all of it. */
export function answerStart(answer: unknown, lengthMax: number): { readonly start: string; readonly length: number } {
  let [start, length] = ['', 0]
  for (const piece of answerPieces(answer)) {
    if (length < lengthMax) start += piece.slice(0, lengthMax - length)
    length += piece.length
  }
  return { start, length }
}

/** Takes the size of a value off `budget`. It skips the rest of a list once that is negative. */
function budgetAfter(value: unknown, budget: number): number {
  if (typeof value === 'string') return budget - value.length
  if (typeof value !== 'object' || value === null) return budget
  if (value instanceof PackedJson) return budget - value.bytes.byteLength
  if (value instanceof LongText) return -1
  let left = budget
  if (Array.isArray(value))
    for (let i = 0; i < value.length && left >= 0; i++) left = budgetAfter(value[i], left - FIELD_SIZE)
  else for (const name in value) left = budgetAfter(value[name as keyof object], left - FIELD_SIZE)
  return left
}

function* piecesOf(value: unknown, isExact: boolean): Generator<string> {
  if (isShortAnswer(value)) yield answerText(value ?? null, isExact)
  else if (value instanceof PackedJson) yield* packedPieces(value.bytes, isExact)
  else if (value instanceof LongText) yield* quotedPieces(value.pieces())
  else if (typeof value === 'string') yield* quotedPieces(slicesOf(value))
  else {
    const isList = Array.isArray(value)
    let comma = ''
    yield isList ? '[' : '{'
    for (const [name, each] of isList ? value.entries() : Object.entries(value!)) {
      if (each === undefined && !isList) continue
      yield isList ? comma : `${comma}${JSON.stringify(name)}:`
      yield* piecesOf(each, isExact)
      comma = ','
    }
    yield isList ? ']' : '}'
  }
}

/** A worker's value for an answer. The broker does not check it, so bytes that are no msgpack are shown in base64. */
export function packedJson(bytes: Uint8Array | null): unknown {
  const value = bytes && answerValueOf(bytes)
  return value === undefined ? Buffer.from(bytes!).toString('base64') : value
}

/** A chunk of a job's output for an answer. It has `encoding` if the handler has written bytes. */
export function chunkJson(chunk: Uint8Array): { readonly value: unknown; readonly encoding?: 'base64' } {
  return { value: packedJson(chunk), ...(BINARY_FORMATS.includes(chunk[0]!) && { encoding: 'base64' }) }
}
