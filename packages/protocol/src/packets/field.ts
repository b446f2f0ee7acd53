import { ERROR_TABLE, type ErrorCode, errorCodeFromWire, GomqError } from '../errors.js'

/** Describes one field of a packet: its form on the wire, and which values are valid. */
export interface Field<T> {
  /** Used in the reference documentation and in error messages. */
  readonly description: string
  /** Returns the msgpack value to send. */
  encode(value: T): unknown
  /**
   * Checks a received value and returns it.
   * @throws GomqError MALFORMED_FRAME
   */
  decode(value: unknown, where: string): T
  /** Set for a field at the end of a packet that peers may leave out, see {@link addedLater}. */
  readonly isAddedLater?: boolean
}

/**
 * Rejects the value of a field.
 * @throws GomqError MALFORMED_FRAME
 */
export function refuseField(where: string, expected: string, value: unknown): never {
  throw new GomqError('MALFORMED_FRAME', `${where} is ${describe(value)}; expected ${expected}`)
}

/**
 * Describes `value` without its content, so that a peer can neither write text into our log nor make us build long
 * messages.
 */
function describe(value: unknown): string {
  if (typeof value === 'string') return `text of ${value.length} characters`
  if (value instanceof Uint8Array) return `${value.byteLength} bytes`
  if (Array.isArray(value)) return `an array of ${value.length}`
  if (value instanceof Map) return `a map of ${value.size}`
  return value === null ? 'nil' : String(value)
}

function asIs<T>(description: string, accepts: (value: unknown) => boolean): Field<T> {
  return {
    description,
    encode: (value) => value,
    decode: (value, where) => (accepts(value) ? (value as T) : refuseField(where, description, value)),
  }
}

/** An integer from `min` to `max`. */
export function integer<T extends number = number>(min: number, max: number): Field<T> {
  return asIs(
    `integer from ${min} to ${max}`,
    (value) => Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
  )
}

/** A number from 0 to `max`, which may have a fraction. */
export function amount(max: number): Field<number> {
  return asIs(`number from 0 to ${max}`, (value) => typeof value === 'number' && value >= 0 && value <= max)
}

/** An integer from 0 to 2^32 - 1. */
export const u32: Field<number> = integer(0, 0xffff_ffff)

/** An offset: an integer from -1 to 2^53 - 1, where -1 means none. */
export function offsetField<T extends number>(): Field<T> {
  return integer(-1, Number.MAX_SAFE_INTEGER)
}

/** True or false. */
export const bool: Field<boolean> = asIs('boolean', (value) => typeof value === 'boolean')

/** Text of at most `lengthMax` UTF-16 units. Its meaning is checked where it is used. */
export function text(lengthMax: number): Field<string> {
  return asIs(
    `text of at most ${lengthMax} characters`,
    (value) => typeof value === 'string' && value.length <= lengthMax,
  )
}

/**
 * Text for people, of at most `lengthMax` UTF-16 units. The sender cuts a longer text, so that the receiver does not
 * reject it.
 */
export function message(lengthMax: number): Field<string> {
  return {
    ...text(lengthMax),
    encode: (value) => wellFormed(value.length > lengthMax ? `${value.slice(0, lengthMax - 1)}…` : value),
  }
}

/** Replaces lone surrogates, which cannot be encoded in UTF-8, by U+FFFD. */
function wellFormed(value: string): string {
  return value.replace(/\p{Surrogate}/gu, '\ufffd')
}

/** Bytes, as a view of the frame. */
export const bytes: Field<Uint8Array> = asIs('bytes', (value) => value instanceof Uint8Array)

/** A `field` that may also be nil. */
export function nullable<T>(field: Field<T>): Field<T | null> {
  return {
    description: `${field.description}, or nil`,
    encode: (value) => (value === null ? null : field.encode(value)),
    decode: (value, where) => (value === null || value === undefined ? null : field.decode(value, where)),
  }
}

/**
 * A `field` that was added to the end of a packet after a release. Older peers leave it out, which is read as null.
 * Null is not sent.
 */
export function addedLater<T>(field: Field<T>): Field<T | null | undefined> {
  const { description, encode, decode } = nullable(field)
  return {
    description: `${description}; may be missing`,
    encode: (value) => encode(value ?? null),
    decode,
    isAddedLater: true,
  }
}

/** An array of at most `lengthMax` elements. */
export function list<T>(field: Field<T>, lengthMax: number): Field<T[]> {
  const description = `array of at most ${lengthMax}: ${field.description}`
  return {
    description,
    encode: (values) => values.map((value) => field.encode(value)),
    decode: (values, where) => {
      if (!Array.isArray(values) || values.length > lengthMax) refuseField(where, description, values)
      let i = 0
      try {
        const decoded: T[] = []
        for (; i < values.length; i++) decoded.push(field.decode(values[i], where))
        return decoded
      } catch (error) {
        // Naming the place of each element would cost more than checking it, so only a wrong one is named.
        field.decode(values[i], `${where}[${i}]`)
        throw error
      }
    },
  }
}

/** Half-open ranges as a flat array: from, to, from, to, ...; ascending, and at least one. */
export function ranges(pairsMax: number, valueMax: number): Field<number[]> {
  const description = `flat array of at most ${pairsMax} ascending half-open ranges`
  return {
    description,
    encode: (values) => values,
    decode: (values, where) => {
      if (!Array.isArray(values) || values.length === 0 || values.length % 2 !== 0 || values.length > 2 * pairsMax) {
        refuseField(where, description, values)
      }
      let last = 0
      for (let i = 0; i < values.length; i += 2) {
        const from: unknown = values[i]
        const to: unknown = values[i + 1]
        const isRange =
          Number.isSafeInteger(from) &&
          Number.isSafeInteger(to) &&
          (from as number) >= last &&
          (to as number) > (from as number)
        if (!isRange || (to as number) > valueMax) {
          refuseField(`${where}[${i}]`, `${description} below ${valueMax}`, isRange ? to : from)
        }
        last = to as number
      }
      return values as number[]
    },
  }
}

/** One of `names`, sent as its index. */
export function oneOf<T extends string>(...names: T[]): Field<T> {
  const description = names.map((name, i) => `${i} ${name}`).join(', ')
  return {
    description,
    encode: (name) => names.indexOf(name),
    decode: (value, where) =>
      (typeof value === 'number' ? names[value] : undefined) ?? refuseField(where, description, value),
  }
}

/** The number of an error code. An unknown one is read as `UNSPECIFIED`. */
export const errorCode: Field<ErrorCode> = {
  description: 'number of an error code',
  encode: (code) => ERROR_TABLE[code].wire,
  decode: (value, where) =>
    Number.isInteger(value) ? errorCodeFromWire(value as number) : refuseField(where, 'number of an error code', value),
}
