import type { JobCounts, JobInfo } from '@gomq/api'
import {
  isDueWait,
  isJobEnd,
  JOB_STATES,
  type JobState,
  jobErrorText,
  jobTraitsOf,
  queueOf,
  stateWord,
} from '@gomq/protocol'
import { timeText } from '../../output/format.js'
import { type Columns, timeCell } from '../../output/lists.js'
import { shortDurationText } from '../../output/units.js'
import { attemptLines } from './attempt-text.js'
import { ageCell, reasonCell, waitLines } from './wait-text.js'

/** The fields of a list of jobs in a pipe. */
export const JOB_COLUMNS: Columns<JobInfo> = [
  ['ID', ({ id }) => id],
  ['STATE', ({ state }) => state],
  ['KIND', ({ kind }) => kind],
  ['NAME', ({ name }) => name],
  ['ADDED', ({ addedAt }) => timeCell(addedAt)],
  ['ATTEMPT', ({ attempt }) => attempt],
  ['VALUE', valueText],
  ['ERROR', ({ error }) => error],
  ['TENANT', ({ tenant }) => tenant],
  ['RUNS SINCE', ({ state, begunAt }) => (state === 'inWork' ? timeCell(begunAt) : undefined)],
  ['PROGRESS', ({ progress }) => (progress === null ? undefined : JSON.stringify(progress))],
  ['DUE', ({ state, at }) => (isJobEnd(state) ? undefined : timeCell(at))],
]

/** The columns of that list on a terminal. */
export const JOB_LINE_COLUMNS: Columns<JobInfo> = [
  ['ID', ({ id }) => id],
  ['STATE', ({ state }) => stateWord(state)],
  [
    'FOR',
    ({ wait, state, at, begunAt, addedAt }) => ageCell(wait?.since ?? (isJobEnd(state) ? at : (begunAt ?? addedAt))),
  ],
  ['WHY', (job) => (job.wait && isDueWait(job.wait) ? reasonCell(job.wait) : errorText(job))],
  ['KIND', ({ kind }) => kind],
  ['VALUE', valueText],
  ...JOB_COLUMNS.filter(([title]) => ['NAME', 'ATTEMPT', 'TENANT', 'PROGRESS', 'DUE'].includes(title)),
]

/** The same for a list of all queues. */
export const ALL_QUEUES_COLUMNS: Columns<JobInfo> = JOB_LINE_COLUMNS.toSpliced(1, 0, ['QUEUE', ({ queue }) => queue])

/** A job in sentences. */
export function jobLines({ id, group, topic, offset, state, attempt, at, ...job }: JobInfo): string[] {
  const time = at === null ? '' : `, ${isJobEnd(state) ? 'since' : 'due'} ${timeText(at)}`
  const [queue, value] = [queueOf(group), valueText(job)]
  const { maxInterruptions } = jobTraitsOf(topic)
  return [
    `job ${id} of ${queue === undefined ? `group ${group}` : `queue ${queue}`}: ${stateWords(state)}${attempt > 0 ? `, attempt ${attempt}` : ''}${time}`,
    (queue === undefined || !process.stdout.isTTY) && `  message: ${topic} ${offset}`,
    job.kind != null && `  kind: ${job.kind}`,
    job.tenant != null && `  tenant: ${job.tenant}`,
    job.name != null && `  unique name: ${job.name}`,
    value !== undefined && `  value: ${value}`,
    job.addedAt !== undefined && `  added: ${timeText(job.addedAt)}`,
    job.begunAt != null && `  ${process.stdout.isTTY ? 'started' : 'begun'}: ${timeText(job.begunAt)}`,
    job.durationMs != null && `  duration: ${shortDurationText(job.durationMs)}`,
    job.worker != null && `  worker: ${job.worker}`,
    job.children > 0 && `  jobs before it: ${job.children}`,
    job.blockingChildren !== undefined && `  still waits for: ${job.blockingChildren}`,
    job.progress !== null && `  progress: ${JSON.stringify(job.progress)}`,
    job.checkpoint !== undefined && `  checkpoint: ${JSON.stringify(job.checkpoint)}`,
    job.result !== null && `  result: ${JSON.stringify(job.result)}`,
    job.error !== null &&
      `  ${state === 'done' ? 'result not stored' : 'error'}: ${errorText({ group, state, error: job.error })}`,
    job.cancelledBy != null && `  cancelled by: ${job.cancelledBy}`,
    job.completedBy !== undefined && `  completed by hand${job.completedBy === null ? '' : `: ${job.completedBy}`}`,
    job.isStopping === true && '  its handler still runs, and keeps its key and its place in the worker',
    job.maxAttempts !== undefined && `  max attempts: ${job.maxAttempts}`,
    maxInterruptions !== undefined && `  max interruptions: ${maxInterruptions}`,
    ...attemptLines({ id, group, topic, offset, state, attempt, at, ...job }),
    ...(job.wait === undefined || job.wait.reason === 'running' ? [] : waitLines(job.wait)),
  ].filter((line) => line !== false)
}

/** The number of a job's children in each state, and the first of them. */
export function childrenLines(parent: string, counts: JobCounts, first: readonly JobInfo[]): string[] {
  const states = JOB_STATES.filter((state) => counts[state] > 0)
  const hasMore = states.reduce((sum, state) => sum + counts[state], 0) > first.length
  if (states.length === 0) return []
  return [
    `  children: ${states.map((state) => `${counts[state]} ${state === 'blocked' ? state : stateWords(state)}`).join(', ')}`,
    ...first.map((child) => `    ${child.id} ${stateWords(child.state)}: ${valueText(child) ?? ''}`),
    ...(hasMore ? [`    gomqctl jobs list --parent ${parent}   lists all`] : []),
  ]
}

/** A pipe keeps the broker's text. */
export function errorText(job: Pick<JobInfo, 'group' | 'state' | 'error'>): string | null {
  return process.stdout.isTTY ? jobErrorText(job) : job.error
}

/** A pipe keeps the words that scripts may look for. */
function stateWords(state: JobState): string {
  return (
    { blocked: 'waits for other jobs', inWork: process.stdout.isTTY ? 'running' : 'in progress' }[state as string] ??
    state
  )
}

/** Undefined: the answer has no value. */
function valueText({ value, encoding, length }: Pick<JobInfo, 'value' | 'encoding' | 'length'>): string | undefined {
  if (length !== undefined) return `${value}…`
  return encoding === 'json' ? JSON.stringify(value) : ((value as string | null | undefined) ?? undefined)
}
