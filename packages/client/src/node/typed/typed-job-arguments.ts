import type { JobOptions } from '../jobs/job-options.js'
import type { SchemaInput, StandardSchema } from './standard-schema.js'
import type { TypedTopic } from './typed-topic.js'

/** The arguments of `add<Result>`. Without options, a value cannot pass for them, as `{}` would. */
export type TypedJobArguments<Topic> = Arguments<Topic, 2, never> | Arguments<Topic, 3, JobOptions | undefined>

// biome-ignore-start lint/suspicious/noExplicitAny: a typed topic of one schema is no typed topic of `StandardSchema`
/**
 * The arguments of `add<Result>(topic, value, options)`, with a value that matches the topic's schema.
 *
 * If a call names one type argument, the compiler infers no other, so it does not know the schema. But it still infers
 * the type arguments of a callback when it compares two methods. So `forEach` gets the schema from the list of
 * arguments, and demands that each argument is the topic, a value of its schema, or the options.
 *
 * @typeParam Topic  inferred only in a call without type arguments, for which the next overload has the exact check
 */
interface Arguments<Topic, Length extends number, Options> extends ReadonlyArray<any> {
  readonly 0: Topic & TypedTopic<any>
  readonly 1: unknown extends Topic ? Literal : never
  readonly 2?: JobOptions | undefined
  readonly length: Length
  forEach(
    visit: <S extends StandardSchema>(argument: TypedTopic<S> | SchemaInput<S> | Options, ...rest: any[]) => void,
  ): void
}
// biome-ignore-end lint/suspicious/noExplicitAny: see above

/** Any value. It makes the compiler keep the types of literals and tuples, which a schema may demand. */
type Literal =
  | ('' | 0 | 0n | boolean)
  | readonly [Literal?, ...Literal[]]
  | { readonly [name: string]: Literal }
  | NonNullable<unknown>
  | null
  | undefined

/** No topic has this schema. The compiler shows its name if `add<Result>` gets a value that does not match. */
export interface ValueMustMatchTheSchema extends StandardSchema<never> {
  readonly matches: never
}
