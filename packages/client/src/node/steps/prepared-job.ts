import type { GroupSettingsPart } from '@gomq/protocol'
import type { ChildJob } from '../jobs/suspend-options.js'
import { silent } from '../subscribing/silent.js'

/** A job that `job.call` adds. `queue.prepare` makes one. Without a client, write `{ queue: 'name', value }`. */
export interface PreparedJob<Result = unknown> extends ChildJob {
  /** Never set. It only carries the type of the result. */
  readonly '~result'?: Result
  /** @internal Of its producer. Plain data, so that it passes between threads. */
  readonly '~settings'?: GroupSettingsPart | null
  /** @internal Set if the id must be known before the job is added. */
  readonly '~id'?: string
}

/** The answers that async schemas owe. */
const checks = new WeakMap<PreparedJob, Promise<void>>()

/** Lets a call of this job wait for its async schema. @returns the job */
export function awaitingCheck<Job extends PreparedJob>(job: Job, checking: Promise<void> | undefined): Job {
  if (checking !== undefined) checks.set(job, silent(checking))
  return job
}

/** Rejects if an async schema refuses the job. */
export function checkOf(job: PreparedJob): Promise<void> | undefined {
  return checks.get(job)
}
