import {
  DELAYED_PREFIX,
  GomqError,
  shown,
  validateTopicFilter,
  validateTopicName,
  withOwnWildcards,
} from '@gomq/protocol'
import { type JsonSchema, objectSchema } from './json-schema.js'

/**
 * A field of a request, with its check and its description. The table of a request's fields is used to validate
 * requests and to generate their schema.
 */
export interface Field<T> {
  readonly schema: JsonSchema
  readonly isRequired?: boolean
  /** The value if a request leaves the field out. */
  readonly byDefault?: T
  /**
   * Checks the value and returns it.
   * @param nowMs  the time of the request, for a value such as "an hour ago"
   * @throws GomqError INVALID_ARGUMENT, INVALID_TOPIC, INVALID_FILTER
   */
  parse(value: unknown, name: string, nowMs?: number): T
}

/** A field that every request must have. */
export interface RequiredField<T> extends Field<T> {
  readonly isRequired: true
}

/** A field that has a value after the check: it is required, or has a default. */
export type FilledField<T> = RequiredField<T> | (Field<T> & { readonly byDefault: T })

/** Fields by name. */
export type FieldTable = { readonly [name: string]: Field<unknown> }

/** The checked values of a table's fields. Those that are not required may be undefined. */
export type Parsed<Table extends FieldTable> = {
  readonly [Name in keyof Table]: Table[Name] extends FilledField<infer T>
    ? T
    : Table[Name] extends Field<infer T>
      ? T | undefined
      : never
}

/** Largest number of characters of an unknown field name that an error message quotes. */
const NAME_SHOWN_MAX = 80

/** Throws the error for an invalid value. @param field  its name, which {@link parseFields} adds by itself */
export function refuse(message: string, field?: string): never {
  throw new GomqError('INVALID_ARGUMENT', message, { field })
}

/**
 * Checks every field of a request.
 * @param what  the word for a field in errors: `field` or `query parameter`
 * @throws GomqError  a field is unknown or missing; also the errors of the fields
 */
export function parseFields<Table extends FieldTable>(
  table: Table,
  given: { readonly [name: string]: unknown },
  what: string,
  nowMs?: number,
): Parsed<Table> {
  for (const name in given)
    if (!Object.hasOwn(table, name)) {
      const allowed = Object.keys(table).join(', ')
      // Other job queues say `attempts` for `maxAttempts`, and our answers say `value` for `body`.
      const meant = Object.keys(table).find(
        (known) => known.toLowerCase() === (name === 'value' ? 'body' : `max${name}`),
      )
      if (meant !== undefined) refuse(`the ${what} ${JSON.stringify(name)} is unknown; did you mean ${meant}?`)
      refuse(
        `the ${what} ${JSON.stringify(name.slice(0, NAME_SHOWN_MAX))} is unknown; ${allowed === '' ? 'none is accepted here' : `allowed are ${allowed}`}`,
      )
    }
  const parsed: Record<string, unknown> = {}
  for (const name in table) {
    const value = Object.hasOwn(given, name) ? given[name] : undefined
    const field = table[name]!
    if (value !== undefined) parsed[name] = parseField(field, value, name, nowMs)
    else if (field.isRequired) refuse(`the ${what} ${name} is missing`, name)
    else if (field.byDefault !== undefined) parsed[name] = field.byDefault
  }
  return parsed as Parsed<Table>
}

/** Puts the name of the field into its error, in front of the name of a field inside it. */
function parseField<T>(field: Field<T>, value: unknown, name: string, nowMs: number | undefined): T {
  try {
    return field.parse(value, name, nowMs)
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    const { field: inner = name } = error
    throw Object.assign(error, { field: inner.split('.')[0] === name ? inner : `${name}.${inner}` })
  }
}

/** The schema of a JSON body with these fields. */
export function bodySchema(table: FieldTable): JsonSchema {
  const names = Object.keys(table)
  return objectSchema(
    Object.fromEntries(names.map((name) => [name, table[name]!.schema])),
    names.filter((name) => !table[name]!.isRequired),
  )
}

/** Makes a field required. */
export function required<T>(field: Field<T>): RequiredField<T> {
  return { ...field, isRequired: true }
}

/** Gives a field a default. */
export function withDefault<T>(field: Field<T>, byDefault: T): FilledField<T> {
  return { ...field, schema: { ...field.schema, default: byDefault }, byDefault }
}

/** A topic name, checked by the rules of the protocol. */
export function topicName(description: string): RequiredField<string> {
  return {
    schema: { type: 'string', minLength: 1, description },
    isRequired: true,
    parse: (value, name) => {
      if (typeof value !== 'string') return refuse(`${name} is not text; name one topic`)
      validateTopicName(value)
      if (value.startsWith(DELAYED_PREFIX))
        refuse(`messages in ${DELAYED_PREFIX}... wait until they are due; name the topic that they are published to`)
      return value
    },
  }
}

/** A topic filter, checked by the rules of the protocol. */
export function topicFilter(description: string): Field<string> {
  return {
    schema: { type: 'string', minLength: 1, description },
    parse: (value, name) => {
      if (typeof value !== 'string') return refuse(`${name} is not text; name one topic filter`)
      validateTopicFilter(value)
      return value
    },
  }
}

/** One or more topic filters, checked by the rules of the protocol. */
export function topicFilters(countMax: number, description: string): Field<string[]> {
  return {
    schema: { type: 'array', items: { type: 'string', minLength: 1 }, minItems: 1, maxItems: countMax, description },
    parse: (value, name) => {
      const filters = (Array.isArray(value) ? value : [value]) as string[]
      if (filters.length > countMax) refuse(`${name} is given ${filters.length} times; at most ${countMax} are allowed`)
      for (const filter of filters) validateTopicFilter(filter)
      return filters
    },
  }
}

/**
 * Makes a field of topic filters refuse `*` and `>`. They are wildcards of other brokers, and plain characters here, so
 * a rule with them would not cover the topics that its author means.
 */
export function withoutForeignWildcards<T extends string | string[]>(field: Field<T>): Field<T> {
  return {
    ...field,
    parse: (value, name) => {
      const parsed = field.parse(value, name)
      for (const filter of [parsed].flat() as string[])
        if (withOwnWildcards(filter) !== undefined)
          refuse(
            `${name} has ${shown(filter)}, but * and > are not wildcards here; write + for one level and # for all that follow, as in 'orders/+/paid' and 'orders/#'`,
          )
      return parsed
    },
  }
}

/** A whole number in JSON. */
export function wholeNumber(min: number, max: number, description: string): Field<number> {
  return {
    schema: { type: 'integer', minimum: min, maximum: max, description },
    parse: (value, name) =>
      Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max
        ? (value as number)
        : refuse(`${name} is not an integer from ${min} to ${max}`),
  }
}

/** A whole number in a query, written in digits. */
export function digits(min: number, max: number, description: string): Field<number> {
  return {
    schema: { type: 'integer', minimum: min, maximum: max, description },
    parse: (text, name) => {
      const value = typeof text === 'string' && /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
      return value >= min && value <= max
        ? value
        : refuse(`the query parameter ${name} is not an integer from ${min} to ${max}`)
    },
  }
}

/** One of a few values. */
export function oneOf<const T>(values: readonly T[], description: string, byDefault?: T): Field<T> {
  const schema = { enum: values, description }
  return {
    schema: byDefault === undefined ? schema : { ...schema, default: byDefault },
    parse: (value, name) =>
      values.includes(value as T)
        ? (value as T)
        : refuse(`${name} is not one of ${values.map((one) => JSON.stringify(one)).join(', ')}`),
  }
}

/** `true` or `false` in a query; false by default. */
export function flag(description: string): Field<boolean> {
  const word = oneOf(['true', 'false'], description, 'false')
  return { schema: word.schema, parse: (value, name) => word.parse(value, name) === 'true' }
}

/** Text without lone surrogates. */
export function text(lengthMax: number, description: string): Field<string> {
  return {
    schema: { type: 'string', maxLength: lengthMax, description },
    parse: (value, name) => {
      if (typeof value !== 'string') return refuse(`${name} is not text`)
      if (value.length > lengthMax) return refuse(`${name} has ${value.length} characters; at most ${lengthMax}`)
      return value.isWellFormed() ? value : refuse(`${name} holds a lone surrogate; it is not valid Unicode`)
    },
  }
}

/** Text by which a request selects. It must not be empty, as a variable of a shell is if it is not set. */
export function textFilter(lengthMax: number, description: string): Field<string> {
  const field = text(lengthMax, description)
  return {
    schema: { ...field.schema, minLength: 1 },
    parse: (value, name) => field.parse(value, name) || refuseEmpty(name),
  }
}

/** Throws the error for a filter without a value. */
export function refuseEmpty(name: string): never {
  refuse(`${name} is empty; give it a value, or leave it out to select regardless of ${name}`)
}

/** A field that takes any JSON value. */
export function anyValue(description: string): Field<unknown> {
  return { schema: { description }, parse: (value) => value }
}
