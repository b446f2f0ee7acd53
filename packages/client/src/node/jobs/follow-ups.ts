import { AsyncLocalStorage } from 'node:async_hooks'
import { performance } from 'node:perf_hooks'
import { JOBS_FULL_TEXT, quotesFullDisk } from '@gomq/protocol'
import { setTimeout } from '@gomq/protocol/node'
import { causesOf, fieldOf, reasonOf } from '../thrown-value.js'
import { handlerThread, type TrackedJob } from './tracked-job.js'

/** Milliseconds after the last sign of a full broker for which handlers are tracked. A long one adds its jobs late. */
const TRACKED_MS = 3_600_000

/** Milliseconds for which a refusal shows that the broker is full. */
const REFUSED_MS = 5_000

/**
 * Tells the jobs that handlers add from those of producers, because a full broker keeps capacity for the former.
 * Tracking slows all promises of a process down, so it is on only while a broker is nearly full.
 */
class FollowUps {
  readonly #inHandler = new AsyncLocalStorage<TrackedJob>()
  #timer: NodeJS.Timeout | undefined
  #refusedMs = Number.NEGATIVE_INFINITY

  /** Whether a full broker has just refused a job of this process. */
  get isRefused(): boolean {
    return performance.now() < this.#refusedMs + REFUSED_MS
  }

  get isTracking(): boolean {
    return this.#timer !== undefined
  }

  /** The job whose handler asks; undefined: the caller is not known to be a handler. */
  get running(): TrackedJob | undefined {
    return (this.isTracking ? this.#inHandler.getStore() : undefined) ?? handlerThread.running
  }

  /** Called with an error for which {@link lacksRoom} is true. A full disk keeps no space for follow-up jobs. */
  handleRefused(refusal: unknown): void {
    this.#refusedMs = performance.now()
    if (fieldOf(refusal, 'code') !== 'DISK_FULL') this.handleNearlyFull()
  }

  handleNearlyFull(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#inHandler.disable()
    }, TRACKED_MS).unref()
    this.#timer.refresh()
  }

  track<T>(job: TrackedJob, handler: () => T): T {
    return this.#inHandler.run(job, handler)
  }
}

/** One for the process, because a handler may add jobs with any client. */
export const followUps: FollowUps = new FollowUps()

/** Whether the error, or one of its causes, is a refusal for lack of memory or disk space. A quote of one is not. */
export function lacksRoom(thrown: unknown): boolean {
  return [thrown, ...causesOf(thrown)].some(isRefusal)
}

/**
 * Whether the text of the error, or of one of its causes, contains such a refusal. It may be an old one. This is for
 * the errors of handlers and of the programs that they run, which keep no code.
 */
export function quotesRefusal(thrown: unknown): boolean {
  return [thrown, ...causesOf(thrown)]
    .map(reasonOf)
    .some((text) => text.includes(JOBS_FULL_TEXT) || quotesFullDisk(text))
}

/** Goes by the fields that an error keeps when it comes from a thread. Other limits have the same code. */
function isRefusal(error: unknown): boolean {
  const code = fieldOf(error, 'name') === 'GomqError' && fieldOf(error, 'code')
  // The result of a child that a full disk has dropped does not come back with the space.
  if (code === 'DISK_FULL') return fieldOf(error, 'retriable') !== false
  return code === 'LIMIT_EXCEEDED' && fieldOf(error, 'subcode') === 'JOBS_FULL'
}
