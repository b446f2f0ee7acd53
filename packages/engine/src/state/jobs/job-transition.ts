import type { JobState } from '@gomq/protocol'
import { invariant } from '@gomq/protocol'
import type { JobAttributes, JobWait } from './job.js'
import { afterStep, type CancelReason, DOOMED, detailOfReason, type Job, JobCopy, NO_DETAIL } from './job.js'

type Next = JobState | 'waiting' | 'same'

const IN_GROUP = {
  wait: 'waiting',
  begin: 'inWork',
  finish: 'done',
  suspend: 'blocked',
  die: 'dead',
  cancel: 'cancelled',
  log: 'same',
} as const
const UPDATES = { edit: 'same', requeue: 'waiting' } as const

/**
 * The life of a job: for each state, the events that may happen in it and the state that follows. `waiting` stands for
 * `retrying` if an attempt has failed, `delayed` if the job's time has not come, and `queued` otherwise.
 */
const STEPS: { readonly [S in JobState]: { readonly [E in JobEvent['type']]?: Next } } = {
  /** Waits for its children. */
  blocked: {
    unblock: 'waiting',
    resume: 'queued',
    edit: 'same',
    requeue: 'blocked',
    finish: 'done',
    cancel: 'cancelled',
  },
  /** Waits for its time. One that a worker has postponed may be dispatched before it is seen to be due. */
  delayed: { publish: 'queued', ...IN_GROUP, ...UPDATES },
  /** Waits for a worker, or in one that has fetched it. A quick handler reports only its end. */
  queued: { publish: 'queued', ...IN_GROUP, ...UPDATES },
  /** Like `delayed` and `queued`, after a failure. */
  retrying: { ...IN_GROUP, ...UPDATES },
  /** A handler runs. A worker that returns reports its start again. */
  inWork: IN_GROUP,
  /** Has no attempt left, until an operator retries it. */
  dead: { retry: 'queued', block: 'blocked', suspend: 'blocked', ...UPDATES },
  done: {},
  /** Also a job that is removed, just before it is forgotten. Its handler may still run. */
  cancelled: { log: 'same' },
}

/** The steps that need no record of the job. A new leader restores them from delays, leases and claims. */
export type PassingEvent =
  | { readonly type: 'begin'; readonly attempt: number }
  | { readonly type: 'wait'; readonly failures: number; readonly dueMs: number }

/** What can happen to a job. */
export type JobEvent =
  | PassingEvent
  | { readonly type: 'unblock'; readonly isDoomed?: boolean }
  | { readonly type: 'retry' }
  /** In place of `retry` and `requeue`, for a parent that has died of a child. */
  | { readonly type: 'block'; readonly attributes: JobAttributes; readonly dueMs: number }
  /** Its handler lets it wait for children. Like a requeued job, it waits under its row id. */
  | { readonly type: 'suspend'; readonly wait: JobWait }
  /** In place of `unblock` and `publish`, for a suspended job that goes on with the message that it had. */
  | { readonly type: 'resume'; readonly offset: number }
  /** Its handler writes lines, which are kept beside the row. */
  | { readonly type: 'log'; readonly attempt: number; readonly lines: readonly string[] }
  /** It gets another value, or while dead or retrying another priority. It keeps its place and its attempts. */
  | { readonly type: 'edit'; readonly attributes: JobAttributes }
  /** It gets another time or priority. It waits under its row id as a delayed message, and is published again. */
  | { readonly type: 'requeue'; readonly attributes: JobAttributes; readonly dueMs: number }
  /** Its delayed message is copied to `offset`, where its group gets it. */
  | { readonly type: 'publish'; readonly offset: number }
  | { readonly type: 'finish'; readonly attempt: number; readonly finisher: number; readonly by?: string | undefined }
  | { readonly type: 'die'; readonly attempt: number; readonly letterOffset: number }
  | { readonly type: 'cancel'; readonly reason: CancelReason; readonly by?: string | undefined }

/** A job with its state. While it is open, `attempt` is that which runs, or else the number of failed ones. */
export interface JobRow extends Job {
  readonly state: JobState
  /** When the wait of a delayed or retrying job ends, ms since 1970; otherwise 0. */
  readonly dueMs: number
}

/** Whether the event may happen to a job in this state. */
export function allows(state: JobState, event: JobEvent['type']): boolean {
  return STEPS[state][event] !== undefined
}

/** The state whose steps a job takes. A published parent that is `blocked` again takes those of `queued`. */
export function ownStateOf({ state, stage }: JobRow): JobState {
  return state === 'blocked' ? stage : state
}

/** The job after an event, which its state must {@link allows allow}. Nothing else changes a job. */
export function transition(row: JobRow, event: JobEvent, nowMs: number): JobRow {
  const next = STEPS[ownStateOf(row)][event.type]
  if (next === undefined) invariant(false, `a job that is ${row.state} cannot ${event.type}`)
  const job = storedAfter(row, event, nowMs)
  if (next === 'same') return rowOf(job, row.state, row.attempt, row.dueMs)
  if (next !== 'waiting') return rowOf(job, next, event.type === 'begin' ? event.attempt : job.attempt)
  const { failures, dueMs } =
    event.type === 'wait' ? event : { failures: 0, dueMs: (event.type === 'requeue' ? event : row.wait!).dueMs }
  const isEarly = dueMs > nowMs
  return rowOf(job, failures > 0 ? 'retrying' : isEarly ? 'delayed' : 'queued', failures, isEarly ? dueMs : 0)
}

/** What the log has of the job after the event. */
function storedAfter(row: JobRow, event: JobEvent, atMs: number): Job {
  const { offset, attempt } = row
  const detail = NO_DETAIL
  switch (event.type) {
    case 'unblock':
      return afterStep(row, { stage: 'delayed', offset, atMs, attempt: 0, detail: event.isDoomed ? DOOMED : detail })
    case 'block': {
      const job = { ...row, attributes: event.attributes, wait: { ...row.wait!, dueMs: event.dueMs } }
      return afterStep(job, { stage: 'blocked', offset: row.rowId, atMs, attempt: 0, detail })
    }
    case 'suspend':
      return afterStep({ ...row, wait: event.wait }, { stage: 'blocked', offset: row.rowId, atMs, attempt: 0, detail })
    case 'resume':
    case 'publish':
      return afterStep(row, { stage: 'queued', offset: event.offset, atMs, attempt: 0, detail: row.detail })
    case 'edit':
      return { ...row, attributes: event.attributes }
    case 'requeue': {
      const job = { ...row, attributes: event.attributes, wait: row.wait && { ...row.wait, dueMs: event.dueMs } }
      const stage = row.stage === 'blocked' ? 'blocked' : 'delayed'
      return afterStep(job, {
        stage,
        offset: row.rowId,
        atMs,
        attempt: 0,
        detail: stage === 'blocked' ? row.detail : detail,
      })
    }
    case 'retry':
      return afterStep(row, { stage: 'queued', offset, atMs, attempt: 0, detail })
    case 'finish': {
      const { finisher, by } = event
      return afterStep(row, { stage: 'done', offset, atMs, attempt: event.attempt, detail, finisher, endedBy: by })
    }
    case 'die':
      return afterStep(row, { stage: 'dead', offset, atMs, attempt: event.attempt, detail: event.letterOffset })
    case 'cancel': {
      const reason = detailOfReason(event.reason)
      return afterStep(row, { stage: 'cancelled', offset, atMs, attempt, detail: reason, endedBy: event.by })
    }
    default:
      return row
  }
}

/** A stored job with a state. */
export function rowOf(job: Job, state: JobState = job.stage, attempt: number = job.attempt, dueMs = 0): JobRow {
  return new JobCopy(job, job, attempt, state, dueMs)
}
