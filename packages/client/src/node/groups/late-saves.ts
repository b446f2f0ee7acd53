import { performance } from 'node:perf_hooks'
import { BoundedMap, shown } from '@gomq/protocol/internal'
import { warnOnce } from '../options/option-rules.js'

/**
 * Milliseconds that a handler has for a checkpoint after it has postponed its job. If the next attempt overtakes a
 * slower save, the next postponement is so much longer than that save needed.
 */
export const SAVE_TIME_MS = 1_000
const OVERTAKEN_MAX = 10_000

/**
 * Knows which handlers of this process may save although they have given their job back. The broker knows only which
 * client has run a job last, and not which of its handlers.
 */
class LateSaves {
  /** By job id: what the handler has got. */
  readonly #calls = new Map<string, object>()
  /** By job id: the least time of its next postponement. */
  readonly #headStarts = new BoundedMap<string, number>(OVERTAKEN_MAX)
  readonly #givenBackMs = new WeakMap<Job, number>()

  allows(job: Job): boolean {
    return this.#calls.size > 0 && this.#calls.get(job.jobId!) === job
  }

  handleBegun(job: Job): void {
    if (this.#calls.size > 0) this.#calls.delete(job.jobId!)
  }

  handleGivenBack(job: Job): void {
    if (job.jobId === undefined) return
    this.#calls.set(job.jobId, job)
    this.#givenBackMs.set(job, performance.now())
  }

  handleEnded(job: Job): void {
    if (this.allows(job)) this.#calls.delete(job.jobId!)
  }

  /** Called when a save after `postpone` was refused. No attempt counts, so the step could repeat for ever. */
  handleOvertaken(job: Job, queue: string): void {
    const sinceMs = this.#givenBackMs.get(job)
    if (sinceMs === undefined) return
    this.#headStarts.set(job.jobId!, Math.ceil(performance.now() - sinceMs) + SAVE_TIME_MS)
    warnOnce(
      `late save of ${queue}`,
      `a handler of ${shown(queue)} could not save after giving its job back, so a step runs again: the next attempt had begun, or the broker is older than @gomq/broker 0.8.0; call update before postpone`,
    )
  }

  /** The time for which to postpone a job whose handler asks for `ms`. */
  takeDelayMs(job: Job, ms: number): number {
    const leastMs = this.#headStarts.get(job.jobId!) ?? 0
    this.#headStarts.delete(job.jobId!)
    return Math.max(ms, leastMs)
  }
}

interface Job {
  readonly jobId: string | undefined
}

/** All clients share it, because job ids are unique. */
export const lateSaves: LateSaves = new LateSaves()
