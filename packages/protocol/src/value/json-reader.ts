import { GomqError } from '../errors.js'
import { JSON_DEPTH_MAX, VALUE_DEPTH_MAX } from '../limits.js'
import { OrderedObject, WholeFloat } from './json-forms.js'
import { pathText } from './value-path.js'

const [SPACE, QUOTE, COMMA, POINT, ZERO, NINE, BACKSLASH, LETTER_E] = [0x20, 0x22, 0x2c, 0x2e, 0x30, 0x39, 0x5c, 0x65]

/** `[` and `]`. With the bit 0x20 they are `{` and `}`. */
const [OPEN, CLOSE] = [0x5b, 0x5d]

/** Digits of the largest integer that JavaScript writes without an exponent. */
const PLAIN_DIGITS_MAX = 21

/** Integers with fewer digits are below 2^53. */
const UNSAFE_DIGITS_MIN = 16

const INT64_MIN = -(2n ** 63n)
const UINT64_MAX = 2n ** 64n - 1n

/** Options of {@link parseJson}. */
interface JsonOptions {
  /**
   * Whether an integer of more than 64 bits is left for `packValue` to refuse. It becomes a bigint of more than 64
   * bits, which may lack its last digits.
   */
  readonly allowsOverflow?: boolean
  /**
   * The parts that are only packed: the whole text, or the fields with these names at any depth. They keep the order
   * of their names and the `.0` of their numbers, in objects that only `packValue` and `JSON.stringify` understand.
   */
  readonly packedParts?: 'all' | ReadonlySet<string>
}

/**
 * Parses JSON like `JSON.parse`, but without losing precision: integers beyond 2^53 become a bigint.
 *
 * @param parse  parses the text first; it also decides whether the text is valid JSON
 * @throws GomqError INVALID_ARGUMENT  a number does not fit into 64 bits or a double; the message says where it is
 * @throws SyntaxError  from `parse`: the text is not valid JSON
 */
export function parseJson(
  text: string,
  parse: (text: string) => unknown = JSON.parse,
  options: JsonOptions = {},
): unknown {
  if (!mayLose(text, options.packedParts !== undefined)) return parse(text)
  // The first result is not kept, so that the heap never has both.
  parse(text)
  return new JsonReader(text, options).read(0, options.packedParts === 'all')
}

/**
 * Whether `JSON.parse` may lose something: the digits of a large number, and with `keepsForm` a `.0` or the order of
 * names. The text need not be valid. Regular expressions take longer, because they cannot skip strings.
 */
function mayLose(text: string, keepsForm: boolean): boolean {
  for (let at = 0; at < text.length; at++) {
    const start = at
    let code = text.charCodeAt(at)
    if (code === QUOTE) {
      at = endOfString(text, at)
      const isSuspect = keepsForm && isDigit(text.charCodeAt(start + 1)) && isDigit(text.charCodeAt(at - 1))
      if (isSuspect && (text[at + 1] === ':' || text.charCodeAt(at + 1) <= SPACE)) return true
    } else if (isDigit(code)) {
      while (isDigit(code)) code = text.charCodeAt(++at)
      if (at - start >= UNSAFE_DIGITS_MIN) return true
      let isWhole = code === POINT
      if (isWhole)
        for (code = text.charCodeAt(++at); isDigit(code); code = text.charCodeAt(++at)) isWhole &&= code === ZERO
      if ((code | 0x20) === LETTER_E ? text[at + 1] !== '-' : isWhole && keepsForm) return true
    }
  }
  return false
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= NINE
}

/** The index of the quote that ends the JSON string at `start`, or the length of the text. */
export function endOfString(json: string, start: number): number {
  for (let at = json.indexOf('"', start + 1); at >= 0; at = json.indexOf('"', at + 1)) {
    let before = at - 1
    while (json.charCodeAt(before) === BACKSLASH) before--
    if ((at - before) % 2 === 1) return at
  }
  return json.length
}

/**
 * Parses text that is known to be valid JSON. It reads the bodies of HTTP requests, whose memory the broker must bound.
 * `JSON.parse` with a reviver needs twice the memory and time for many small objects, and `lossless-json` needs twice
 * the time for a long text.
 */
class JsonReader {
  readonly #text: string
  readonly #options: JsonOptions
  readonly #path: (string | number)[] = []
  #at = 0

  constructor(text: string, options: JsonOptions) {
    this.#text = text
    this.#options = options
  }

  read(depth: number, isPacked: boolean): unknown {
    const first = this.#next()
    if (first === QUOTE) return this.#string(isPacked)
    if ((first & ~0x20) === OPEN) {
      if (depth === JSON_DEPTH_MAX) this.#refuse(`is nested deeper than ${VALUE_DEPTH_MAX}`, depth)
      this.#at++
      return first === OPEN ? this.#array(depth, isPacked) : this.#object(depth, isPacked)
    }
    const text = this.#text
    const start = this.#at
    let [end, code] = [start, first]
    while (code > SPACE && code !== COMMA && (code & ~0x20) !== CLOSE) code = text.charCodeAt(++end)
    this.#at = end
    if (first > NINE) return text[start] === 'n' ? null : text[start] === 't'
    return this.#number(text.slice(start, end), depth, isPacked)
  }

  #array(depth: number, isPacked: boolean): unknown[] {
    const array: unknown[] = []
    while (this.#hasMore()) {
      this.#path[depth] = array.length
      array.push(this.read(depth + 1, isPacked))
    }
    return array
  }

  #object(depth: number, isPacked: boolean): object {
    const { packedParts } = this.#options
    const object: Record<string, unknown> = {}
    let ordered: Map<string, unknown> | undefined
    while (this.#hasMore()) {
      this.#next()
      const name = this.#string(true)
      this.#next()
      this.#at++
      this.#path[depth] = name
      const value = this.read(depth + 1, isPacked || (typeof packedParts === 'object' && packedParts.has(name)))
      if (isPacked && isDigit(name.charCodeAt(0))) ordered ??= new Map(Object.entries(object))
      if (ordered !== undefined) ordered.set(name, value)
      else if (name !== '__proto__') object[name] = value
      else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true })
    }
    return ordered === undefined ? object : new OrderedObject(ordered)
  }

  /** Skips a comma, or the end of an array or an object. */
  #hasMore(): boolean {
    const code = this.#next()
    const isEnd = (code & ~0x20) === CLOSE
    if (isEnd || code === COMMA) this.#at++
    return !isEnd
  }

  /** @param maySlice  whether the string is not kept. A slice is faster, but holds the whole text in memory */
  #string(maySlice: boolean): string {
    const start = this.#at
    const end = endOfString(this.#text, start)
    this.#at = end + 1
    const inner = this.#text.slice(start + 1, end)
    return maySlice && !inner.includes('\\') ? inner : (JSON.parse(this.#text.slice(start, this.#at)) as string)
  }

  #number(digits: string, depth: number, isPacked: boolean): number | bigint | WholeFloat {
    const number = Number(digits)
    if (Number.isSafeInteger(number)) return isPacked && /[.e]/i.test(digits) ? new WholeFloat(number) : number
    if (!Number.isFinite(number)) return this.#overflow(digits, 'is beyond the range of a double', depth)
    if (!Number.isInteger(number) || !/^-?\d+$/.test(digits)) return number
    if (digits.length <= PLAIN_DIGITS_MAX + 1) {
      const integer = BigInt(digits)
      if (integer >= INT64_MIN && integer <= UINT64_MAX) return integer
      // The digits are what JavaScript writes for a double, so the sender probably had a double.
      if (String(number) === digits) return number
    }
    return this.#overflow(digits, 'is an integer of more than 64 bits', depth)
  }

  #overflow(digits: string, what: string, depth: number): bigint {
    if (!this.#options.allowsOverflow || !/^-?\d+$/.test(digits)) this.#refuse(`${what}; send it as text`, depth)
    // Converting millions of digits would take seconds.
    return BigInt(digits.slice(0, 2 * PLAIN_DIGITS_MAX))
  }

  /** Skips white space and returns the code of the next character. */
  #next(): number {
    while (this.#text.charCodeAt(this.#at) <= SPACE) this.#at++
    return this.#text.charCodeAt(this.#at)
  }

  #refuse(what: string, depth: number): never {
    const path = pathText('', this.#path.slice(0, depth)).replace(/^\./, '')
    throw new GomqError('INVALID_ARGUMENT', `${path || 'the value'} ${what}`)
  }
}
