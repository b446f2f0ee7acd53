import {
  checkTimeUnit,
  GomqError,
  isJobEnd,
  JOB_STATES,
  type JobSelection,
  type JobState,
  jobTopicOf,
  KEY_FILTER_LENGTH_MAX,
  LISTED_JOBS_MAX,
  type QueuerespPacket,
  shown,
  stateNamed,
} from '@gomq/protocol'
import type { BrokerRequest } from '../../session/pending-requests.js'
import { abortError, withSignal } from '../abort.js'
import { checkNames } from '../options/option-names.js'
import {
  checkOptions,
  closest,
  integer,
  isRecord,
  listOf,
  oneOf,
  refuse,
  refuseEmptyFilters,
  text,
} from '../options/option-rules.js'
import type { Time, WithoutTemporal } from '../options/temporal.js'
import { after, atMost } from '../timer.js'
import type { JobPort } from './job.js'
import { Job, WAIT_RULES } from './job.js'
import { askAboutQueue, detailsOf, type JobDetails } from './job-details.js'
import type { JobWaitOptions } from './job-wait-options.js'

/** The number of jobs in each state. */
export type JobCounts = Readonly<Record<JobState, number>>

/**
 * Selects jobs for lists and counts. A job must meet all conditions. A field that is `undefined` counts as left out,
 * except `tenant` and `key`: a variable that is not set must not show the jobs of everyone.
 */
export interface JobFilter {
  /** Only jobs in one of these states; all by default. An empty list is refused. */
  readonly states?: readonly JobState[] | undefined
  /** Only jobs that were added with this `kind`. */
  readonly kind?: string | undefined
  /** Only jobs that were added with this `tenant`. */
  readonly tenant?: string
  /** Only jobs that were added with exactly this text as their `key`. */
  readonly key?: string
  /** Only jobs that finished at or after this time. An open job counts from when it was added or last queued. */
  readonly since?: Time | undefined
  /** The same, before this time. A number is ms since 1970. */
  readonly until?: Time | undefined
}

/** Which jobs `retry` retries. A change refuses each field that is `undefined`, so leave out what you do not need. */
export type JobChangeFilter = { readonly [Name in keyof JobFilter]: NonNullable<JobFilter[Name]> }

/** Which jobs `remove` removes. As for `retry`, no field may be `undefined`. */
export interface JobRemoveOptions extends JobChangeFilter {
  /** Jobs in one of these states. `inWork` is not allowed. */
  readonly states: readonly JobState[]
}

/** Which jobs `cancel` cancels. As for `retry`, no field may be `undefined`. */
export interface JobCancelOptions extends JobChangeFilter {
  /** Jobs in one of these states. */
  readonly states: readonly JobState[]
}

/** Which jobs `jobs` lists. */
export interface JobListOptions extends JobFilter {
  /** Which come first: `'oldest'` (default) or `'newest'`. */
  readonly order?: 'oldest' | 'newest' | undefined
  /** The time that `order` goes by: `'added'` (default), or `'ended'` if all `states` are done, dead or cancelled. */
  readonly sortBy?: 'added' | 'ended' | undefined
  /** How many jobs to leave out at the start. */
  readonly skip?: number | undefined
  /** The most jobs in the list. By default `jobs` has all, and `page` 100. */
  readonly limit?: number | undefined
}

/** What `page` returns. */
export interface JobPage<Details = JobDetails> {
  /** The jobs of the page. */
  readonly jobs: Details[]
  /** The number of jobs that match the filter, on all pages. */
  readonly total: number
}

/** A group, the groups of some queues, or null for all queues. */
type Scope = string | string[] | null

const FILTER_NAMES = ['states', 'kind', 'tenant', 'key', 'since', 'until']
const LIST_NAMES = [...FILTER_NAMES, 'order', 'sortBy', 'skip', 'limit']

/** The longest pause between two counts of `whenEmpty`, in ms. */
const COUNT_AGAIN_MS_MAX = 250

/** Number of jobs in a page by default, and in one request to a single queue. */
const PAGE_JOBS = 100

const CHANGED = { retry: 'retried', cancel: 'cancelled', remove: 'removed' } as const

const ORDER = oneOf('oldest', 'newest')
const SORT_BY = oneOf('added', 'ended')
const KEY = text(KEY_FILTER_LENGTH_MAX)
const SKIP = integer(0, Number.MAX_SAFE_INTEGER)
const LIMIT = integer(1, Number.MAX_SAFE_INTEGER)

/** The names that BullMQ has for our states. */
const FOREIGN_STATES: ReadonlyMap<unknown, JobState> = new Map<unknown, JobState>([
  ...['waiting', 'wait', 'prioritized', 'paused'].map((name) => [name, 'queued'] as const),
  ['active', 'inWork'],
  ['completed', 'done'],
  ['failed', 'dead'],
  ['waiting-children', 'blocked'],
])

/** Asks for the number of jobs in each state. */
export async function countJobs(port: Pick<JobPort, 'ask'>, scope: Scope, filter: JobFilter = {}): Promise<JobCounts> {
  const selection = selectionOf(scope, checkNames('counts', filter, FILTER_NAMES))
  const isPlain = typeof scope === 'string' && FILTER_NAMES.every((name) => Object(filter)[name] == null)
  // Without a selection, the broker need not look at the jobs.
  const { counts } = await askAboutQueue(port, groupIn(scope), {
    action: 'counts',
    selection: isPlain ? null : selection,
  })
  return Object.fromEntries(JOB_STATES.map((state, i) => [state, counts[i]!])) as JobCounts
}

/** A program may use `counts` as a callback, which then gets the result of a call such as `add` or `remove`. */
export function isMeantAsFilter(argument: unknown): boolean {
  // `Promise.all` of several `addAll` gives arrays in an array.
  return [argument].flat(3).some((each) => typeof each === 'string' || (isRecord(each) && !(each instanceof Job)))
}

/** Counts a group's jobs until none is open, and none that this client has added before is still on its way. */
export async function whenEmpty(port: JobPort, group: string, options: JobWaitOptions): Promise<void> {
  const { timeoutMs, signal } = checkOptions(checkNames('whenEmpty', options, ['timeoutMs', 'signal']), WAIT_RULES)
  const endMs = port.nowMs() + (timeoutMs ?? Number.POSITIVE_INFINITY)
  const patient = { ask: (request: BrokerRequest) => port.ask(request, Math.ceil(endMs - port.nowMs())) }
  const late = `the queue had open jobs at its last count, and ${timeoutMs} ms have passed; counts() shows their states`
  let hasCounted = false
  // The last count may have only a moment, so its timeout says nothing about the broker.
  const explain = (cause: GomqError) => {
    throw hasCounted && cause.code === 'TIMEOUT' ? new GomqError('TIMEOUT', late, { cause }) : cause
  }
  for (let pauseMs = 10; port.nowMs() < endMs; pauseMs = Math.min(2 * pauseMs, COUNT_AGAIN_MS_MAX)) {
    if (signal?.aborted) throw abortError(signal, 'whenEmpty')
    const adding = port.whenAdded?.(group)
    if (
      adding !== undefined &&
      !(await withSignal(atMost(endMs - port.nowMs(), adding), signal, 'whenEmpty', () => {}))
    )
      throw new GomqError(
        'TIMEOUT',
        `jobs that this client has added were not stored within ${timeoutMs} ms; await add to learn why`,
      )
    const { counts } = await withSignal(
      askAboutQueue(patient, group, { action: 'counts' }),
      signal,
      'whenEmpty',
      () => {},
    ).catch(explain)
    hasCounted = true
    if (JOB_STATES.every((state, i) => isJobEnd(state) || counts[i] === 0)) return
    await new Promise<void>((resolve) => after(Math.min(pauseMs, endMs - port.nowMs()), resolve))
  }
  throw new GomqError('TIMEOUT', late)
}

/** Lists one page of jobs, and counts all. */
export async function pageOfJobs<Value, Result>(
  port: JobPort,
  scope: Scope,
  options: JobListOptions,
): Promise<JobPage<JobDetails<Value, Result>>> {
  const given = checkNames('page', options, LIST_NAMES)
  // A copy by spreading would lose a filter that is a getter of a class.
  const all = Object.fromEntries(LIST_NAMES.flatMap((name) => (name in given ? [[name, Object(given)[name]]] : [])))
  const { limit } = given
  const jobs: JobDetails<Value, Result>[] = []
  if (limit !== 0)
    for await (const job of listJobs<Value, Result>(port, scope, { ...all, limit: limit ?? PAGE_JOBS })) jobs.push(job)
  const { counts } = await askAboutQueue(port, groupIn(scope), {
    action: 'total',
    selection: selectionOf(scope, given),
  })
  return { jobs, total: counts.reduce((sum, count) => sum + count) }
}

/** Lists jobs page by page. */
export async function* listJobs<Value, Result>(
  port: JobPort,
  scope: Scope,
  given: JobListOptions,
): AsyncGenerator<JobDetails<Value, Result>, void, undefined> {
  const options = checkNames('jobs', given, LIST_NAMES)
  const { order, sortBy, skip, limit } = options
  if (skip != null && !SKIP.accepts(skip)) refuse('skip', skip, SKIP.expected)
  if (order != null && !ORDER.accepts(order)) refuse('order', order, ORDER.expected)
  if (sortBy != null && !SORT_BY.accepts(sortBy)) refuse('sortBy', sortBy, SORT_BY.expected)
  if (limit != null && !LIMIT.accepts(limit)) refuse('limit', limit, LIMIT.expected)
  // The broker skips jobs before it reads their keys, so the client skips these.
  let unwanted = options.key === undefined ? 0 : (skip ?? 0)
  let selection = {
    ...selectionOf(scope, options),
    isNewestFirst: order === 'newest',
    skip: (skip ?? 0) - unwanted || null,
  }
  if (sortBy === 'ended') selection = { ...selection, isByEnd: true }
  // The broker looks at each queue for each request, so several queues are listed with few requests.
  const pageJobs = typeof scope === 'string' ? PAGE_JOBS : LISTED_JOBS_MAX
  let before: number | null | undefined
  for (let left = limit ?? Number.POSITIVE_INFINITY; left > 0;) {
    selection = { ...selection, limit: Math.min(left + unwanted, pageJobs) }
    const { jobs, next, ...page } = await askAboutQueue(port, groupIn(scope), { action: 'list', selection, before })
    before = page.before
    const wanted = jobs.slice(unwanted)
    for (const job of wanted) yield detailsOf(job)
    if (next === null) return
    unwanted -= jobs.length - wanted.length
    left -= wanted.length
    selection = { ...selection, after: next, afterMs: page.nextMs, skip: null }
  }
}

/** Retries, cancels or removes jobs in portions. @returns their number */
export async function changeJobs(
  port: JobPort,
  scope: Scope,
  action: 'retry' | 'cancel' | 'remove',
  filter: JobFilter,
): Promise<number> {
  const selection = selectionOf(null, checkNames(action, filter === undefined ? {} : filter, FILTER_NAMES))
  // A mistaken name without a value has passed the check of the names.
  if (filter !== undefined) refuseEmptyFilters('change', filter, [...FILTER_NAMES, ...Object.keys(filter)])
  let count = 0
  const explain = (cause: unknown) => {
    if (count === 0 || GomqError.from(cause).code !== 'TIMEOUT') throw cause
    const message = `${count} jobs were ${CHANGED[action]} before the broker stopped answering; call ${action} again for the others`
    throw new GomqError('OUTCOME_UNKNOWN', message, { cause, retriable: true })
  }
  for (const group of [scope ?? (await askAboutQueue(port, '', { action: 'queues' })).queues!].flat()) {
    let next: number | null = null
    do {
      const answer: QueuerespPacket = await askAboutQueue(port, group, {
        action,
        selection: { ...selection, after: next },
      }).catch(explain)
      count += answer.counts[0]!
      next = answer.next
    } while (next !== null)
  }
  return count
}

function groupIn(scope: Scope): string {
  return typeof scope === 'string' ? scope : ''
}

function timeOf(name: string, time: Date | number | undefined): number | null {
  if (time == null) return null
  const timeMs = time instanceof Date || typeof time === 'number' ? Math.ceil(Number(time)) : Number.NaN
  return Number.isSafeInteger(timeMs)
    ? checkTimeUnit(name, Math.max(0, timeMs))
    : refuse(name, time, 'a Date, or milliseconds since 1970')
}

function selectionOf(scope: Scope, filter: WithoutTemporal<JobFilter>): JobSelection {
  refuseEmptyFilters('read', filter, FILTER_NAMES)
  const { states, kind, tenant, key, since, until } = filter
  if (key !== undefined && (key === '' || !KEY.accepts(key)))
    refuse('key', key, 'the text that the jobs have as their key')
  // Refuses what no job can have.
  jobTopicOf('', { kind, tenant })
  const named = new Set(listOf('states', states ?? [], "an array such as ['dead']").map(checkState))
  // Another iterable than an array may be empty too.
  if (states != null) refuseEmptyFilters('read', { states: [...named] }, ['states'])
  return {
    states: [...named],
    kind: kind ?? null,
    tenant: tenant ?? null,
    key,
    isNewestFirst: false,
    after: null,
    limit: 1,
    sinceMs: timeOf('since', since),
    untilMs: timeOf('until', until),
    queues: typeof scope === 'string' ? null : scope,
  }
}

function checkState(state: JobState): JobState {
  const named = stateNamed(state)
  if (named !== undefined) return named
  const meant = FOREIGN_STATES.get(state) ?? (typeof state === 'string' ? closest(state, JOB_STATES) : undefined)
  const advice = meant === undefined ? `there are ${JOB_STATES.join(', ')}` : `write '${meant}'`
  throw new GomqError('INVALID_ARGUMENT', `there is no state ${shown(state)}; ${advice}`)
}
