import { checkStepName, JOB_AFTER_MAX, JOB_STEPS_MAX, STEP_NAME_LENGTH_MAX } from '@gomq/protocol'
import { bodySchema, type Field, parseFields, type RequiredField, refuse, required } from '../field.js'
import type { Fields } from '../operation.js'
import { jobId } from './job-choice.js'
import { CALLED_FIELDS, type CalledChild } from './new-job.js'
import { TOPIC_FIELDS } from './publish-fields.js'

/** A call or a sleep that is not stored yet. */
export interface StepWait {
  readonly name: string
  readonly children?: readonly (CalledChild | string)[] | undefined
  readonly notify?: CalledChild | undefined
  readonly delayMs?: unknown
  readonly deliverAt?: unknown
}

/** The name of a step. */
export const STEP_NAME: RequiredField<string> = required({
  schema: { type: 'string', minLength: 1, maxLength: STEP_NAME_LENGTH_MAX, description: 'Unique within its job.' },
  parse: (value) => {
    checkStepName(value)
    return value
  },
})

const { delayMs, deliverAt } = TOPIC_FIELDS

const [newJob, knownJob] = [objectOf(CALLED_FIELDS, 'A new job.'), jobId('The id of a job that exists.')]

const child: Field<CalledChild | string> = {
  schema: { anyOf: [newJob.schema, knownJob.schema] },
  parse: (value, ...rest) => (typeof value === 'string' ? knownJob : newJob).parse(value, ...rest),
}

const WAIT_FIELDS: Fields<StepWait> = {
  name: STEP_NAME,
  children: listOf(child, JOB_AFTER_MAX, 'The jobs that a call waits for.'),
  notify: objectOf(CALLED_FIELDS, 'A job that is stored with a call, which neither returns nor fails with it.'),
  delayMs: { ...delayMs, schema: { ...delayMs.schema, description: 'How long a sleep is.' } },
  deliverAt: { ...deliverAt, schema: { ...deliverAt.schema, description: 'When a sleep ends.' } },
}

/** The calls and sleeps of a suspension. */
export const STEP_WAITS: Field<readonly StepWait[]> = listOf(
  objectOf(WAIT_FIELDS, 'A call or a sleep.'),
  JOB_STEPS_MAX,
  'The calls and sleeps of a handler with named steps. Each has a `name`. A sleep has `delayMs` or `deliverAt`. A call has `children`, which are ids or new jobs, and may have a further job in `notify`. A new job may have `settings`, and an `id` that the worker has chosen.',
)

/** A JSON object with these fields. */
export function objectOf<T>(fields: Fields<T>, description: string): Field<T> {
  return {
    schema: { ...bodySchema(fields), description },
    parse: (value, name, nowMs) =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? (parseFields(fields, value as Record<string, unknown>, 'field', nowMs) as T)
        : refuse(`${name} is not a JSON object`),
  }
}

/** A list of 1 to `countMax` items. */
function listOf<T>(item: Field<T>, countMax: number, description: string): Field<readonly T[]> {
  return {
    schema: { type: 'array', minItems: 1, maxItems: countMax, items: item.schema, description },
    parse: (value, name, nowMs) =>
      Array.isArray(value) && value.length > 0 && value.length <= countMax
        ? value.map((each, i) => item.parse(each, `${name}[${i}]`, nowMs))
        : refuse(`${name} is not a list of 1 to ${countMax} items`),
  }
}
