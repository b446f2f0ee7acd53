import { type Field, refuse, wholeNumber } from '../field.js'
import { parseDuration } from '../units.js'

/** A number, or text with a unit such as `'7d'` or `'1GiB'`; null: no limit. */
export type Amount = number | string | null

/** The field for an {@link Amount}. @param parse  converts text to a number; undefined: it is not valid */
export function amount(
  min: number,
  parse: (text: string) => number | undefined,
  expected: string,
  description: string,
): Field<number | null> {
  return {
    schema: {
      type: ['integer', 'string', 'null'],
      minimum: min,
      description: `${description} As ${expected}; null: none.`,
    },
    parse: (value, name) => {
      if (value === null) return null
      const number = typeof value === 'string' ? parse(value) : value
      return typeof number === 'number' && Number.isSafeInteger(number) && number >= min
        ? number
        : refuse(`${name} is not ${expected}, from ${min}`)
    },
  }
}

/** What a schema says about a duration as text: it begins with a number and ends with a unit. */
export const DURATION_PATTERN = '^ *[0-9].*[A-Za-z] *$'

/** The field for a time that cannot be null: milliseconds, or a duration such as `'12h'`. */
export function milliseconds(min: number, max: number, description: string): Field<number> {
  const isInRange = (ms: number) => ms >= min && ms <= max
  const example = ['12h', '10s'].find((text) => isInRange(parseDuration(text)!)) ?? `${max}ms`
  const whole = wholeNumber(min, max, `${description} Or a duration such as \`${example}\`.`)
  return {
    schema: { ...whole.schema, type: ['integer', 'string'], pattern: DURATION_PATTERN },
    parse: (value, name) =>
      typeof value === 'string'
        ? whole.parse(
            parseDuration(value) ?? refuse(`${name} is not an integer, or a duration such as '${example}'`),
            name,
          )
        : whole.parse(value, name),
  }
}
