import { CANCEL_REASONS, isJobEnd, isOfQueue, type JobState, type StoppingRule } from '@gomq/protocol'

/** The states that the log records. The others are states of the message in its group. */
export type JobStage = Exclude<JobState, 'inWork' | 'retrying'>

/** The stages by their number on disk. */
export const STAGES: readonly JobStage[] = ['delayed', 'blocked', 'queued', 'done', 'dead', 'cancelled']

/** A key of {@link CANCEL_REASONS}. */
export type CancelReason = keyof typeof CANCEL_REASONS

const REASONS = Object.keys(CANCEL_REASONS) as readonly CancelReason[]

/** The {@link Job.detail} of a job that is cancelled for this reason. */
export function detailOfReason(reason: CancelReason): number {
  return REASONS.indexOf(reason)
}

/** Why a cancelled job is cancelled. */
export function cancelReasonOf({ detail }: JobStep): CancelReason {
  return REASONS[detail] ?? 'asked'
}

/** The {@link Job.detail} of a job that has none. */
export const NO_DETAIL = -1

/** The {@link Job.detail} of a parent that is published only to die. It dies even if its child is mended first. */
export const DOOMED = -2

/** Ends the {@link JobWait.after} of a dead parent that has given up its done children. It can never run again. */
export const DROPPED_CHILDREN = -2

/** The {@link Job.finisher} for a member without an id, such as a worker over HTTP. Member ids are positive. */
export const ANONYMOUS_FINISHER = -1

/** What many jobs have in common. Jobs share this object, so that each needs little memory. */
export interface JobAttributes {
  readonly group: string
  /** For a queue the long topic, which holds the traits. */
  readonly topic: string
  /** Who added the job; null: no particular user. */
  readonly user: string | null
  /** 0: as the setting `keep` of its queue says. */
  readonly keepMs: number
  /** 0: its message does not expire. */
  readonly ttlMs: number
}

/** What a job waits for. */
export interface JobWait {
  /** The row ids of its children; -1 for one that the broker did not know. See also {@link DROPPED_CHILDREN}. */
  readonly after: readonly number[]
  /** When its own delay ends, ms since 1970; 0 after a suspension, which has no delay. */
  readonly dueMs: number
  /** Undefined: it runs however its children have ended. */
  readonly onChildFailure?: StoppingRule | undefined
  /** Those of `after` that only stand in for a duplicate. They do not end with this job's flow. */
  readonly borrowed?: readonly number[] | undefined
  /** The end of the log when its handler suspended it; undefined: it was added with these children. */
  readonly suspendedAt?: number | undefined
}

/** What changes in the life of a job. */
export interface JobStep {
  readonly stage: JobStage
  /** Of its message. */
  readonly offset: number
  /** When it reached this stage, ms since 1970. */
  readonly atMs: number
  /** For an end: the number of the last attempt. */
  readonly attempt: number
  /**
   * For `done` the offset of the result, for `dead` that of the dead letter, for `cancelled` a reason's number. For a
   * parent that a release up to 0.13.0 has retried: it waits for the children with a dead letter up to this offset.
   */
  readonly detail: number
  /**
   * For `done`: the id of the member whose acknowledgement has ended the job, or {@link ANONYMOUS_FINISHER}. Undefined
   * also if a broker before 0.5.0 has stored the end.
   */
  readonly finisher?: number | undefined
  /** Who has cancelled the job, or completed it by hand, as text for people. Undefined: nobody, or it is not known. */
  readonly endedBy?: string | undefined
}

/** An attempt of a job. */
export interface JobRun {
  /** When its worker began, or got it if the start was not reported, ms since 1970. */
  readonly startedMs: number
  readonly attempt: number
  /** The client id of the worker. */
  readonly worker: string
  /** Its process id and host, as `4211@web-7`; undefined: it has not sent them. */
  readonly process?: string | undefined
  /** How often handlers have postponed the job, in all its attempts; undefined: never. */
  readonly postponements?: number | undefined
  /** @internal How often in a row its handlers have paused its queue or tenant; undefined: the last one did not. */
  readonly pausesInRow?: number | undefined
  /** @internal From a hand-over until the next start: the offset of its message. A requeued job has another. */
  readonly handedOverOffset?: number | undefined
}

/** A copy of a job as it was at one moment. */
export interface Job extends JobStep {
  /** The offset at which it was added. Records name a job by it, because it is short and is never used again. */
  readonly rowId: number
  readonly attributes: JobAttributes
  /** Its `unique` name. */
  readonly name: string | undefined
  readonly wait: JobWait | undefined
}

/** The job after a step. */
export function afterStep(job: Omit<Job, keyof JobStep>, step: JobStep): Job {
  return new JobCopy(job, step, step.attempt, undefined, 0)
}

/**
 * The one shape of jobs, with or without their state. In an object literal V8 would box each number anew, and change
 * the shape when a field first gets a large one.
 */
export class JobCopy<State> implements Job {
  readonly rowId: number
  readonly attributes: JobAttributes
  readonly stage: JobStage
  readonly offset: number
  readonly atMs: number
  readonly attempt: number
  readonly detail: number
  readonly finisher: number | undefined
  readonly endedBy: string | undefined
  readonly name: string | undefined
  readonly wait: JobWait | undefined
  readonly state: State
  readonly dueMs: number

  constructor(job: Omit<Job, keyof JobStep>, step: JobStep, attempt: number, state: State, dueMs: number) {
    this.rowId = job.rowId
    this.attributes = job.attributes
    this.stage = step.stage
    this.offset = step.offset
    this.atMs = step.atMs
    this.attempt = attempt
    this.detail = step.detail
    this.finisher = step.finisher
    this.endedBy = step.endedBy
    this.name = job.name
    this.wait = job.wait
    this.state = state
    this.dueMs = dueMs
  }
}

/** Whether the job has not ended. @param job  undefined: it is forgotten */
export function isOpen(job: Job | undefined): boolean {
  return job !== undefined && !isJobEnd(job.stage)
}

/** Whether the job has ended without being done. @param job  undefined: it is forgotten */
export function hasFailed(job: JobStep | undefined): boolean {
  return job?.stage === 'dead' || job?.stage === 'cancelled'
}

/** Whether the job is a queue's parent that has died without an attempt. A retry makes it `blocked` again. */
export function hasDiedOfChild({ stage, wait, attempt, attributes }: Job): boolean {
  return stage === 'dead' && wait?.onChildFailure === 'fail' && attempt === 0 && isOfQueue(attributes.group)
}

/** Where a {@link DOOMED} parent is published: a topic of its queue that no priority level reads. */
export function doomedTopicOf({ group }: JobAttributes): string {
  return `${group}/$doomed`
}

/** A dead parent keeps its children, because it may be redriven. */
export function needsChildren({ stage }: Job): boolean {
  return stage !== 'done' && stage !== 'cancelled'
}

/** The offset of a job's result; undefined if it has none. */
export function resultOffsetOf({ stage, detail }: JobStep): number | undefined {
  return stage === 'done' && detail !== NO_DETAIL ? detail : undefined
}
