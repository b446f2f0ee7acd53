import { GomqError } from '../errors.js'
import { VALUE_DEPTH_MAX } from '../limits.js'
import { pathText } from './value-path.js'

/**
 * Matches if the text may contain an integer beyond 2^53 or a number beyond the range of a double: 16 digits before the
 * point, or an exponent of three digits.
 */
const LARGE_NUMBER = /(?<![\d.])\d{16}|\de\+?\d{3}/i

/** Digits of the largest integer that JavaScript writes without an exponent. */
const PLAIN_DIGITS_MAX = 21

const INT64_MIN = -(2n ** 63n)
const UINT64_MAX = 2n ** 64n - 1n

/**
 * Parses JSON like `JSON.parse`, but without losing precision: integers beyond 2^53 become a bigint.
 *
 * @param parse           parses the text first; it also decides whether the text is valid JSON
 * @param allowsOverflow  whether an integer of more than 64 bits is left for `packValue` to refuse. It becomes a
 *   bigint of more than 64 bits, which may lack its last digits
 * @throws GomqError INVALID_ARGUMENT  a number does not fit into 64 bits or a double; the message says where it is
 * @throws SyntaxError  from `parse`: the text is not valid JSON
 */
export function parseJson(
  text: string,
  parse: (text: string) => unknown = JSON.parse,
  allowsOverflow = false,
): unknown {
  if (!LARGE_NUMBER.test(text)) return parse(text)
  // The first result is not kept, so that the heap never has both.
  parse(text)
  return new JsonReader(text, allowsOverflow).read(0)
}

/**
 * Parses text that is known to be valid JSON. It reads the bodies of HTTP requests, whose memory the broker must bound.
 * `JSON.parse` with a reviver needs twice the memory and time for many small objects, and `lossless-json` needs twice
 * the time for a long text.
 */
class JsonReader {
  readonly #text: string
  readonly #allowsOverflow: boolean
  readonly #path: (string | number)[] = []
  #at = 0

  constructor(text: string, allowsOverflow: boolean) {
    this.#text = text
    this.#allowsOverflow = allowsOverflow
  }

  read(depth: number): unknown {
    const first = this.#next()
    if (first === '"') return this.#string()
    if (first === '[' || first === '{') {
      if (depth === VALUE_DEPTH_MAX) this.#refuse(`is nested deeper than ${VALUE_DEPTH_MAX}`)
      this.#at++
      const value = first === '[' ? this.#array(depth) : this.#object(depth)
      this.#path.length = depth
      return value
    }
    const start = this.#at
    while (this.#at < this.#text.length && !/[\s,\]}]/.test(this.#text[this.#at]!)) this.#at++
    const word = this.#text.slice(start, this.#at)
    return first === 't' ? true : first === 'f' ? false : first === 'n' ? null : this.#number(word)
  }

  #array(depth: number): unknown[] {
    const array: unknown[] = []
    while (this.#next() !== ']') {
      if (this.#text[this.#at] === ',') this.#at++
      this.#path[depth] = array.length
      array.push(this.read(depth + 1))
    }
    this.#at++
    return array
  }

  #object(depth: number): Record<string, unknown> {
    const entries: [string, unknown][] = []
    while (this.#next() !== '}') {
      if (this.#text[this.#at] === ',') this.#at++
      this.#next()
      const name = this.#string()
      this.#next()
      this.#at++
      this.#path[depth] = name
      entries.push([name, this.read(depth + 1)])
    }
    this.#at++
    return Object.fromEntries(entries)
  }

  #string(): string {
    const start = this.#at
    let end = start
    do end = this.#text.indexOf('"', end + 1)
    while (this.#isEscaped(end))
    this.#at = end + 1
    return JSON.parse(this.#text.slice(start, this.#at)) as string
  }

  #isEscaped(at: number): boolean {
    let backslashes = 0
    while (this.#text[at - 1 - backslashes] === '\\') backslashes++
    return backslashes % 2 === 1
  }

  #number(digits: string): number | bigint {
    const number = Number(digits)
    if (!Number.isFinite(number)) return this.#overflow(digits, 'is beyond the range of a double')
    if (Number.isSafeInteger(number) || !/^-?\d+$/.test(digits)) return number
    if (digits.length <= PLAIN_DIGITS_MAX + 1) {
      const integer = BigInt(digits)
      if (integer >= INT64_MIN && integer <= UINT64_MAX) return integer
      // The digits are what JavaScript writes for a double, so the sender probably had a double.
      if (String(number) === digits) return number
    }
    return this.#overflow(digits, 'is an integer of more than 64 bits')
  }

  #overflow(digits: string, what: string): bigint {
    if (!this.#allowsOverflow || !/^-?\d+$/.test(digits)) this.#refuse(`${what}; send it as text`)
    // Converting millions of digits would take seconds.
    return BigInt(digits.slice(0, 2 * PLAIN_DIGITS_MAX))
  }

  /** Skips white space and returns the next character. */
  #next(): string {
    while (' \t\r\n'.includes(this.#text[this.#at]!)) this.#at++
    return this.#text[this.#at]!
  }

  #refuse(what: string): never {
    throw new GomqError('INVALID_ARGUMENT', `${pathText('', this.#path).replace(/^\./, '') || 'the value'} ${what}`)
  }
}
