import { PARAMETERS_MAX } from '../limits.js'
import { invalid, invalidValue, missing, shortened } from '../sqs-error.js'

/** The fields of a request, or of a structure in it. Each method checks a type, and throws an `SqsError`. */
export class Input {
  readonly #fields: Readonly<Record<string, unknown>>

  constructor(fields: unknown, name = 'The request') {
    if (typeof fields !== 'object' || fields === null || Array.isArray(fields)) refuse(name, 'a structure')
    this.#fields = fields as Record<string, unknown>
  }

  /** The keys, if the structure is a map. */
  names(): string[] {
    const names = Object.keys(this.#fields)
    return names.length <= PARAMETERS_MAX ? names : refuse('A map', `within ${PARAMETERS_MAX} entries`)
  }

  text(name: string): string | undefined {
    const value = this.#fields[name] ?? undefined
    return value === undefined || typeof value === 'string' ? value : refuse(name, 'a string')
  }

  /** A text that is not empty. */
  required(name: string): string {
    const value = this.text(name)
    if (!value) throw missing(name)
    return value
  }

  /** An integer from `min` to `max`. A form has it as text. */
  integer(name: string, min: number, max: number): number | undefined {
    const given = this.#fields[name] ?? undefined
    if (given === undefined) return undefined
    const value = typeof given === 'string' && /^-?\d+$/.test(given) ? Number(given) : given
    if (typeof value !== 'number' || !Number.isInteger(value)) refuse(name, 'an integer')
    if (value >= min && value <= max) return value
    const range = min === 0 ? `>= 0 and <= ${max}` : `between ${min} and ${max}`
    throw invalidValue(name, value, `Must be ${range}, if provided`)
  }

  /** A list; empty if it is missing. A form has an empty text for an empty list. */
  list(name: string): readonly unknown[] {
    const value = this.#fields[name] || []
    return Array.isArray(value) && value.length <= PARAMETERS_MAX
      ? value
      : refuse(name, `a list of at most ${PARAMETERS_MAX} entries`)
  }

  texts(name: string): string[] {
    return this.list(name).map((item) => (typeof item === 'string' ? item : refuse(name, 'a list of strings')))
  }

  /** A structure or a map; empty if it is missing. PHP writes an empty map as a list. */
  part(name: string): Input {
    const value = this.#fields[name]
    return new Input(!value || (Array.isArray(value) && value.length === 0) ? {} : value, name)
  }

  /** The entries of a map of texts. */
  pairs(name: string): [key: string, value: string][] {
    const map = this.part(name)
    return map.names().map((key) => [key, map.text(key) ?? ''])
  }
}

function refuse(name: string, expected: string): never {
  throw invalid(`${shortened(name)} must be ${expected}.`)
}
