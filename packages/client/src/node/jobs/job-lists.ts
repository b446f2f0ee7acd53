import { GomqError } from '@gomq/protocol'
import { JOB_STATES, type JobSelection, type JobState, jobTopicOf, shown } from '@gomq/protocol/internal'
import { closest, integer, listOf, oneOf, refuse } from '../option-rules.js'
import { checkNames } from '../queues/option-names.js'
import type { JobPort } from './job.js'
import { askAboutQueue, detailsOf, type JobDetails } from './job-details.js'

/** The number of jobs in each state. */
export type JobCounts = Readonly<Record<JobState, number>>

/** Which jobs `remove` removes. */
export interface JobRemoveOptions {
  /** Jobs in one of these states. `inWork` is not allowed. */
  readonly states: readonly JobState[]
  /** Only jobs that were added with this `kind`. */
  readonly kind?: string | undefined
  /** Only jobs that were added with this `tenant`. */
  readonly tenant?: string | undefined
}

/** Which jobs `jobs` lists. */
export interface JobListOptions extends Omit<JobRemoveOptions, 'states'> {
  /** Only jobs in one of these states; all by default. */
  readonly states?: readonly JobState[] | undefined
  /** Which come first, by when they were added: `'oldest'` (default) or `'newest'`. */
  readonly order?: 'oldest' | 'newest' | undefined
  /** The most jobs in the list; all by default. */
  readonly limit?: number | undefined
}

/** Number of jobs that one request lists. */
const PAGE_JOBS = 100

const ORDER = oneOf('oldest', 'newest')
const LIMIT = integer(1, Number.MAX_SAFE_INTEGER)

/** The names that BullMQ has for our states. */
const FOREIGN_STATES: ReadonlyMap<unknown, JobState> = new Map<unknown, JobState>([
  ...['waiting', 'wait', 'prioritized', 'paused'].map((name) => [name, 'queued'] as const),
  ['active', 'inWork'],
  ['completed', 'done'],
  ['failed', 'dead'],
  ['waiting-children', 'blocked'],
])

/** Asks for the counts of a group's jobs. */
export async function countJobs(port: JobPort, group: string): Promise<JobCounts> {
  const { counts } = await askAboutQueue(port, group, { action: 'counts' })
  return Object.fromEntries(JOB_STATES.map((state, i) => [state, counts[i]!])) as JobCounts
}

/** Lists a group's jobs page by page. */
export async function* listJobs<Value, Result>(
  port: JobPort,
  group: string,
  options: JobListOptions,
): AsyncGenerator<JobDetails<Value, Result>, void, undefined> {
  const { order, limit } = checkNames('jobs', options, ['states', 'kind', 'tenant', 'order', 'limit'])
  if (order != null && !ORDER.accepts(order)) refuse('order', order, ORDER.expected)
  if (limit != null && !LIMIT.accepts(limit)) refuse('limit', limit, LIMIT.expected)
  let selection = { ...selectionOf(options), isNewestFirst: order === 'newest' }
  if (options.states != null && selection.states.length === 0) return
  let before: number | null | undefined
  for (let left = limit ?? Number.POSITIVE_INFINITY; left > 0; ) {
    selection = { ...selection, limit: Math.min(left, PAGE_JOBS) }
    const { jobs, next, ...page } = await askAboutQueue(port, group, { action: 'list', selection, before })
    before = page.before
    for (const job of jobs) yield detailsOf(job)
    if (next === null) return
    left -= jobs.length
    selection = { ...selection, after: next }
  }
}

/** Removes a group's jobs in portions. @returns their number */
export async function removeJobs(port: JobPort, group: string, options: JobRemoveOptions): Promise<number> {
  let selection = selectionOf(checkNames('remove', options ?? {}, ['states', 'kind', 'tenant']))
  for (let count = 0; ; ) {
    const { counts, next } = await askAboutQueue(port, group, { action: 'remove', selection }).catch((cause) => {
      if (count === 0 || GomqError.from(cause).code !== 'TIMEOUT') throw cause
      const message = `${count} jobs were removed before the broker stopped answering; call remove again for the others`
      throw new GomqError('OUTCOME_UNKNOWN', message, { cause })
    })
    count += counts[0]!
    if (next === null) return count
    selection = { ...selection, after: next }
  }
}

function selectionOf({ states, kind, tenant }: JobListOptions): JobSelection {
  // A job without a kind or a tenant shows null, and in a selection null stands for all.
  for (const [name, value] of Object.entries({ kind, tenant }))
    if (value === null)
      refuse(
        name,
        value,
        `text. Leave it out for every ${name}; to find the jobs without one, list all and look at each`,
      )
  // Refuses what no job can have.
  jobTopicOf('', { kind, tenant })
  const named = new Set(listOf('states', states ?? [], "an array such as ['dead']").map(checkState))
  return { states: [...named], kind: kind ?? null, tenant: tenant ?? null, isNewestFirst: false, after: null, limit: 1 }
}

function checkState(state: JobState): JobState {
  if (JOB_STATES.includes(state)) return state
  const meant = FOREIGN_STATES.get(state) ?? (typeof state === 'string' ? closest(state, JOB_STATES) : undefined)
  const advice = meant === undefined ? `there are ${JOB_STATES.join(', ')}` : `write '${meant}'`
  throw new GomqError('INVALID_ARGUMENT', `there is no state ${shown(state)}; ${advice}`)
}
