import { shown } from '@gomq/protocol/internal'
import { warnOnce } from '../options/option-rules.js'

/** A postponement of fewer milliseconds may end before a checkpoint that directly follows it reaches the broker. */
export const SAVE_TIME_MS = 1_000
/** Milliseconds after `postpone` has resolved within which a checkpoint counts as following directly. */
export const SAVE_START_MS = 50

/**
 * Knows which handlers of this process may save although they have given their job back. The broker knows only which
 * client has run a job last, and not which of its handlers.
 */
class LateSaves {
  /** By job id: what the handler has got. */
  readonly #calls = new Map<string, object>()
  /** By worker: whether a next attempt has started before a save even after a pause. Missing: none ever has. */
  readonly #overtaken = new WeakMap<object, boolean>()

  allows(job: Job): boolean {
    return this.#calls.size > 0 && this.#calls.get(job.jobId!) === job
  }

  handleBegun(job: Job): void {
    if (this.#calls.size > 0) this.#calls.delete(job.jobId!)
  }

  handleGivenBack(job: Job): void {
    if (job.jobId !== undefined) this.#calls.set(job.jobId, job)
  }

  handleEnded(job: Job): void {
    if (this.allows(job)) this.#calls.delete(job.jobId!)
  }

  /** Called when a handler that has given its job back could not save. Its step could repeat for ever. */
  handleOvertaken(worker: object, queue: string, isPause: boolean): void {
    this.#overtaken.set(worker, isPause || this.wasOvertaken(worker, true))
    warnOnce(
      `late save of ${queue}`,
      `a handler of ${shown(queue)} could not save after giving its job back, so a step runs again: the next attempt had begun, or the broker is older than @gomq/broker 0.8.0. From now on this worker gives jobs back when their handler ends; set strictCheckpoints to do so from the start, or call update first`,
    )
  }

  wasOvertaken(worker: object, isPause: boolean): boolean {
    return isPause ? this.#overtaken.get(worker) === true : this.#overtaken.has(worker)
  }
}

interface Job {
  readonly jobId: string | undefined
}

/** All clients share it, because job ids are unique. */
export const lateSaves: LateSaves = new LateSaves()
