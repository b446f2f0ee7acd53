import { decodeUtf8, isJobEnd, type JobTraits, type ListedJob, type SettleOutcome } from '@gomq/protocol'
import type { Outcome } from '../history.js'
import { type JobPlan, SWEPT_KIND } from './job-plan.js'

/** The time of something that has not happened. */
export const NEVER: number = Number.POSITIVE_INFINITY

/** A call that changes jobs. `sweep` removes in bulk, and does not say which jobs. */
export interface Change {
  readonly action: 'cancel' | 'remove' | 'sweep' | 'retry' | 'runNow'
  readonly askedMs: number
  answeredMs: number
  outcome: Outcome
}

/** One process of a worker, or one lease over HTTP. */
export interface WorkerLife {
  readonly name: string
  diedMs: number
  /** Its requests as a member that a leader has answered, with the times at which both were sent. */
  readonly contacts: { readonly atMs: number; readonly answeredMs: number }[]
}

/** One call of a handler. */
export interface JobRun {
  readonly worker: WorkerLife
  readonly attempt: number
  /** Of the leader that has dispatched the job. */
  readonly epoch: number
  /** When that leader sent the job. */
  readonly handedMs: number
  readonly startedMs: number
  end?: { readonly atMs: number; readonly outcome: SettleOutcome; readonly result: string }
  /** When the worker was told that the job is done by this run. */
  confirmedMs?: number
}

/** A delivery of a job, which its worker may never begin. */
export type Fetch = Pick<JobRun, 'worker' | 'epoch' | 'handedMs'>

/** A job, and what is known about it. */
export interface Job {
  readonly id: string
  readonly traits: JobTraits
  readonly key: string | undefined
  readonly after: readonly Job[]
  /** The earliest end of its delay; 0: it has none. */
  readonly dueMs: number
  /** Whether it was stored. */
  added: Outcome
  /** The deliveries that have reached the process of a worker. */
  readonly fetches: Fetch[]
  readonly changes: Change[]
  /** In the order of their starts. */
  readonly runs: JobRun[]
  /** Every end that the broker has reported, with its result, and when it did so first. */
  readonly ends: Map<string, number>
  /** When the broker first said that there is no such job, although it had stored it. */
  goneMs: number
}

/** What the programs and workers of one queue or group did and saw. */
export class JobHistory {
  readonly plan: JobPlan
  readonly jobs: Map<string, Job> = new Map()
  /** The sweeps that may have met any job of their kind. */
  readonly sweeps: Change[] = []
  /** Each lasts from the answer to `pause` until the call of `resume`. */
  readonly pauses: { readonly fromMs: number; readonly toMs: number }[] = []

  constructor(plan: JobPlan) {
    this.plan = plan
  }

  /** Notes a job that is about to be added. */
  add(options: Pick<Job, 'traits' | 'key' | 'after' | 'dueMs'>): Job {
    const id = this.jobs.size.toString(16).padStart(24, '0')
    const job: Job = {
      id,
      ...options,
      added: 'pending',
      changes: [],
      runs: [],
      ends: new Map(),
      fetches: [],
      goneMs: NEVER,
    }
    this.jobs.set(id, job)
    return job
  }

  /** Notes what the broker says of a job. @param found  undefined: there is no such job */
  handleReport(job: Job, found: ListedJob | undefined, nowMs: number): void {
    if (found === undefined) {
      if (job.added === 'ok' || job.ends.size > 0) job.goneMs = Math.min(job.goneMs, nowMs)
    } else if (isJobEnd(found.state)) {
      const end = found.state === 'done' ? `done ${found.result && decodeUtf8(found.result)}` : found.state
      if (!job.ends.has(end)) job.ends.set(end, nowMs)
    }
  }

  /** The calls with these actions that have, or may have, changed the job. */
  changesOf({ changes, traits }: Job, ...actions: readonly Change['action'][]): Change[] {
    const all = traits.kind === SWEPT_KIND ? [...changes, ...this.sweeps] : changes
    return all.filter(({ action, outcome }) => actions.includes(action) && outcome !== 'fail')
  }
}
