import { jobTopicOf, shown } from '@gomq/protocol'
import type { Job } from '../jobs/job.js'
import { isRecord, refuse } from '../options/option-rules.js'
import type { Arrived } from '../typed/arrived.js'
import type { SchemaInput, StandardSchema } from '../typed/standard-schema.js'

/** The option `kinds` of a queue: for each name a schema, or what {@link jobKind} returns. */
export type JobKinds = Readonly<Record<string, StandardSchema>>

/** A schema that also tells the compiler the type of a job's result. */
export type JobKind<S extends StandardSchema, Result> = S & { readonly '~result': Result }

/** The type of a kind's result, as its reader gets it. */
export type ResultOf<Kind> = Arrived<ReturnedBy<Kind>>

/** The type that a kind's handler returns. */
export type ReturnedBy<Kind> = Kind extends { readonly '~result': infer Result } ? Result : unknown

/** What `add` returns for a kind. */
export type AddedJob<K extends JobKinds, N extends keyof K> = Job<ResultOf<K[N]>, unknown, SchemaInput<K[N]>>

const ANY_VALUE: StandardSchema = { '~standard': { version: 1, vendor: 'gomq', validate: (value) => ({ value }) } }

/**
 * Names the types of a kind's value and result, for the option `kinds` of a queue. Only the compiler checks them. With
 * a schema, as in `jobKind<typeof schema, Result>(schema)`, the client also checks each value.
 *
 *     const mail = mq.queue('mail', { kinds: { welcome: jobKind<{ to: string }, string>() } })
 */
export function jobKind<Value, Result = unknown>(): JobKind<StandardSchema<Value, Arrived<Value>>, Result>
export function jobKind<S extends StandardSchema, Result = unknown>(schema: S): JobKind<S, Result>
export function jobKind(schema: StandardSchema = ANY_VALUE): StandardSchema {
  return schema
}

/** @throws GomqError INVALID_ARGUMENT */
export function checkKinds(kinds: JobKinds): void {
  if (!isRecord(kinds) || Object.keys(kinds).length === 0)
    refuse('kinds', kinds, 'an object such as { welcome: jobKind(), invoice: schema }')
  for (const [kind, schema] of Object.entries(kinds)) {
    // Refuses a name that no job can have.
    jobTopicOf('', { kind })
    if (typeof schema?.['~standard']?.validate !== 'function')
      refuse(`the kind ${shown(kind)}`, schema, 'jobKind(), or a schema of any library with Standard Schema')
  }
}

/** Whether a queue with these kinds knows `kind`. */
export function hasKind(kinds: JobKinds, kind: string | undefined): kind is string {
  return typeof kind === 'string' && Object.hasOwn(kinds, kind)
}

/** @throws GomqError INVALID_ARGUMENT  there is no such kind */
export function schemaOfKind(kinds: JobKinds, kind: string | undefined): StandardSchema {
  if (hasKind(kinds, kind)) return kinds[kind]!
  return refuse('kind', kind, `one of the queue's kinds: ${Object.keys(kinds).join(', ')}`)
}
