import { JOB_ID_PATTERN, JOB_NAME_BYTES_MAX, JOB_STATES, type JobState, stateNamed } from '@gomq/protocol'
import { digits, type Field, refuse, text } from '../field.js'
import type { Fields } from '../operation.js'
import { groupName, queueName } from './group-fields.js'

/** Names a queue, or a group. */
export interface JobOwner {
  readonly queue?: string | undefined
  readonly group?: string | undefined
}

/** Fields of {@link JobOwner}. */
export const OWNER_FIELDS: Fields<JobOwner> = {
  queue: queueName('The queue. Give this or `group`.'),
  group: groupName('The group, instead of `queue`.'),
}

/** Names a job: by its id, or by its queue or group and its `unique` name. */
export interface JobChoice {
  readonly id?: string | undefined
  readonly queue?: string | undefined
  readonly group?: string | undefined
  readonly name?: string | undefined
}

/** Fields of {@link JobChoice}. */
export const CHOICE_FIELDS: Fields<JobChoice> = {
  id: text(JOB_NAME_BYTES_MAX, 'The id of the job.'),
  queue: queueName('The queue of the job. `name` needs this or `group`.'),
  group: OWNER_FIELDS.group,
  name: text(JOB_NAME_BYTES_MAX, 'Instead of `id`: the newest job of the queue or group with this `unique` name.'),
}

/** The state of a job, by any word that GoMQ prints for it. */
export const STATE: Field<JobState> = {
  schema: { enum: [...JOB_STATES, 'running'], description: 'Only jobs in this state. `running` is `inWork`.' },
  parse: (value, name) =>
    stateNamed(value) ?? refuse(`${name} holds an unknown state; the states are ${JOB_STATES.join(', ')}`),
}

/** The id of a job. */
export function jobId(description: string): Field<string> {
  return {
    schema: { type: 'string', description },
    parse: (value, name) =>
      isJobId(value) ? value : refuse(`${name} is not the id of a job, which has 24 hexadecimal digits`),
  }
}

function isJobId(value: unknown): value is string {
  return typeof value === 'string' && JOB_ID_PATTERN.test(value)
}

/** A list of ids of jobs. */
export function jobIds(countMax: number, description: string): Field<readonly string[]> {
  return {
    schema: { type: 'array', items: { type: 'string' }, maxItems: countMax, description },
    parse: (value, name) =>
      Array.isArray(value) && value.length <= countMax && value.every(isJobId)
        ? value
        : refuse(`${name} is not a list of at most ${countMax} ids of jobs, each of 24 hexadecimal digits`),
  }
}

/** The field that shortens the values and results of jobs. */
export const VALUE_LENGTH: Field<number> = digits(
  1,
  Number.MAX_SAFE_INTEGER,
  'Longer values and results are cut to this many characters.',
)

/** A job to cancel or to remove. */
export type FlowChoice = JobChoice & { readonly children?: boolean | undefined }

/** Describes the `children` of a {@link FlowChoice}. */
export const WITH_CHILDREN = 'Includes all its descendants, even running ones, except those that another parent needs.'
