import { countSchema, type JsonSchema, objectSchema } from './json-schema.js'

/**
 * The JSON Schema of a type in an answer. An answer is written once as an interface and once as a shape, and the
 * compiler refuses any difference between the two.
 */
export interface Shape<T> {
  readonly schema: JsonSchema
  readonly isOptional?: true
  /** Never set. It makes `Shape<T>` fit for exactly `T`. */
  readonly type?: (value: T) => T
}

/** A shape for each property of `T`. */
export type Shapes<T> = { readonly [Name in keyof Required<T>]: Shape<T[Name]> }

/** Text. */
export function string(description?: string): Shape<string> {
  return described({ type: 'string' }, description)
}

/** True or false. */
export function boolean(description?: string): Shape<boolean> {
  return described({ type: 'boolean' }, description)
}

/** An integer that may be negative. */
export function integer(description?: string): Shape<number> {
  return described({ type: 'integer' }, description)
}

/** A count, an offset or a time: an integer from 0. */
export function count(description: string): Shape<number> {
  return { schema: countSchema(description) }
}

/** A number from 0 that may have a fraction. */
export function amount(description: string): Shape<number> {
  return { schema: { type: 'number', minimum: 0, description } }
}

/** One of a few values. */
export function literal<const T>(values: readonly T[], description?: string): Shape<T> {
  return described(values.length === 1 ? { const: values[0] } : { enum: values }, description)
}

/** The value, or null. */
export function nullable<T>({ schema }: Shape<T>): Shape<T | null> {
  const { type, enum: values } = schema
  if (Array.isArray(values)) return { schema: { ...schema, enum: [...values, null] } }
  return { schema: type === undefined ? { oneOf: [schema, { type: 'null' }] } : { ...schema, type: [type, 'null'] } }
}

/** A property that may be missing. */
export function optional<T>({ schema }: Shape<T>): Shape<T | undefined> {
  return { schema, isOptional: true }
}

/** An array. */
export function list<T>({ schema }: Shape<T>, description?: string): Shape<readonly T[]> {
  return described({ type: 'array', items: schema }, description)
}

/** Values over time; null: not known. */
export function series(description: string): Shape<readonly (number | null)[]> {
  return list({ schema: { type: ['number', 'null'], minimum: 0 } }, description)
}

/** An object with exactly these properties. */
export function object<T>(shapes: NoInfer<Shapes<T>>, description?: string): Shape<T> {
  const entries = Object.entries<Pick<Shape<unknown>, 'schema' | 'isOptional'>>(shapes)
  const properties = Object.fromEntries(entries.map(([name, { schema }]) => [name, schema]))
  const missing = entries.filter(([, { isOptional }]) => isOptional).map(([name]) => name)
  return described(objectSchema(properties, missing), description)
}

/** One of two shapes that no value fits both of. */
export function either<A, B>(a: Shape<A>, b: Shape<B>, description?: string): Shape<A | B> {
  return described({ oneOf: [a.schema, b.schema] }, description)
}

function described<T>(schema: JsonSchema, description: string | undefined): Shape<T> {
  return { schema: description === undefined ? schema : { ...schema, description } }
}
