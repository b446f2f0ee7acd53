import { isJobEnd, type JobState } from '@gomq/protocol'
import type { NewJob, UnstoredResult } from './calls.js'

/** A job. */
export interface Row extends NewJob {
  state: JobState
  /** The number of the running attempt, or else of the last one that counted. */
  attempt: number
  /** How many of its attempts count against `maxInterruptions`. */
  interruptions?: number
  /** How many workers were lost while they ran it. */
  losses?: number
  /** Whether it has died without a worker, and no worker has heard of that. */
  isUnheard?: boolean
  /** Whether it has `onChildFailure: 'fail'`, and one of its children was erased. */
  hasErasedChild?: boolean
  /** It does not start before this time. */
  dueMs: number
  /** When it was added, got a new place, was freed by its children, was retried when dead, or last started. */
  movedMs: number
  /** When a worker last released it without a delay. */
  returnedMs?: number
  /** When it first became `queued`. That gives it its place in the queue, and starts its time to live. */
  queued?: Moment
  ended?: Moment & { readonly number: number }
  /** Whether a handler runs. It may still do so after the job was cancelled. */
  isRunning?: boolean
  hasRun?: boolean
  /** The highest total that its attempt has reported to this leader. */
  charged?: number
  /**
   * Set while other jobs pass it. `left`: how many more starts it may have to wait for. `pausesLeft`: the same for
   * the starts of jobs that have paused.
   */
  passes?: { left: number; pausesLeft: number } | undefined
  /** Whether it had waited for a time or for children when it got that place. */
  wasLate?: boolean
  /** How it came back from its last attempt, if that may keep its place. Set only until it starts or is moved. */
  backBy?: 'release' | 'pause' | 'handOver' | 'suspension' | undefined
  /** The number of its failures, postponements and releases. */
  returns?: number
  /** Of these, only its postponements still count after a suspension. */
  postponements?: number
  handOvers?: number
  pausesInRow?: number
  /** The `pausesInRow` of the job that had the last probe of its subqueue, under this leader. */
  pausesAtTry?: number | undefined
  /** Whether a job of its subqueue has ended or suspended since it began to pause. */
  mayBeBad?: boolean
  /** Whether another pause has started or was lifted since its own ended. */
  hasSeenLaterPause?: boolean
  /** Whether an HTTP or SQS worker has its running or last attempt. */
  isReceived?: boolean
  /** Whether it had run before an update or a suspension gave it a new place. */
  hadRun?: boolean
  /** Whether it had its place under fair shares. Ending them gives a key's jobs of different tenants no order. */
  hadFairShare?: boolean
  /** Whether its children are those of a suspension. */
  wasSuspended?: boolean
  /** Whether a handler has ever suspended it. */
  hasSuspended?: boolean
  /** While it is suspended for a child: the place that it gets back. */
  oldPlace?: Moment | undefined
  /** When it last got that place back. */
  resumed?: Moment
  /** How often it has suspended only for delayed children. */
  polls?: number
  /**
   * Set if it keeps its key and name through suspensions, also while it is dead. Of several such jobs, the highest
   * number decides.
   */
  exclusiveNumber?: number | undefined
  /** The children that only stand in for a duplicate. */
  borrowed?: number[]
  /** Whether it is dead because of a child. A retry blocks it again. */
  isFailedByChild?: boolean
  lines?: string[]
  /** Whether its flow was removed. It stays while its handler runs. */
  isRemoved?: boolean
  /** Whether it is beyond `keep.dead`, and whether it was ever beyond the count of `keep.done`. */
  isDiscarded?: boolean
  wasSurplus?: boolean
  result?: string | null
  unstored?: UnstoredResult | undefined
  error?: string
  progress?: string
  checkpoint?: string | undefined
}

/** A time, and a number that orders what happens at that time. */
export interface Moment {
  readonly ms: number
  readonly turn: number
}

/** Whether a job has not ended. */
export const isOpen = (row: Row): boolean => !isJobEnd(row.state)
/** Whether a job waits for its first delay or for its children. */
export const isEarly = (row: Row): boolean => isOpen(row) && row.queued === undefined
/** Whether a job has its place in the queue, and does not run. */
export const isWaiting = (row: Row): boolean => isOpen(row) && row.queued !== undefined && !row.isRunning
/** Whether a job has only ever waited for its turn. Such jobs start in their order; the others may pass them. */
export const isPlainlyQueued = (row: Row): boolean => !row.hasRun && (row.key ?? row.unique ?? row.after) === undefined
