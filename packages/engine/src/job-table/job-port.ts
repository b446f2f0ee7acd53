import type { BatchJobs, JobHolder, JobResult, JobTraits, SuspensionTerms } from '@gomq/protocol'
import { GomqError, type TransactPacket } from '@gomq/protocol'
import type { Principal } from '../access/principal.js'
import type { AwaitedRecord } from '../log/awaited-record.js'
import type { EngineReadResult } from '../outbox.js'
import type { ControlRecord } from '../state/control-record.js'
import type { FailedDelivery } from '../state/groups/failed-attempts.js'
import type { Job } from '../state/jobs/job.js'
import type { JobRules } from '../state/jobs/job-rules.js'

/**
 * Which jobs of a kind wait for capacity. For the disk: all, or only children with or without children of their own.
 * For memory: all, or those of the tenant that follows the slash.
 */
export type Hold = 'disk' | 'disk/branches' | 'disk/leaves' | 'memory' | `memory/${string}`

/** @internal */
export function isForDisk(hold: Hold | undefined): hold is Extract<Hold, `disk${string}`> {
  return hold?.startsWith('disk') === true
}

/** All that groups know of jobs. Groups deliver messages, and report here what becomes of them. */
export interface JobPort {
  /** The jobs that name a group, which need not exist. */
  of(group: string): JobsOfGroup
  /** Whether the largest backlog may soon be refused. */
  isNearlyFull(): boolean
  /** Whether the largest backlog is full, or a job was refused a moment ago. */
  isRefusing(): boolean
  /**
   * Puts the new values and the checkpoints of jobs into a read that began at `from`. The read may get shorter.
   * @param then  called at once if it has no such job
   */
  withNewValues(from: number, read: EngineReadResult, then: (read: EngineReadResult) => void): void
  /** Whether a reader waits for the events of a queue that does not exist. */
  awaitsEvents(group: string): boolean
  /** Must be called just before records that create, change or delete a group are appended. The result joins them. */
  changing(group: string, records: readonly ControlRecord[]): Omit<TakenChanges, 'batches'> | undefined
  /**
   * Copies jobs that have just died to the target of their queue's redrive policy. The result joins their dead letters.
   * @param offset  where the first copy will be
   */
  copyDead(
    group: string,
    dead: readonly { readonly batch: Uint8Array; readonly index: number }[],
    offset: number,
  ): TakenChanges | undefined
  /** @internal Must be called just before dead messages run again. The end of their copies joins the next record. */
  cancelCopies(group: string, offsets: readonly number[]): void
  /**
   * Suspends the job of an HTTP worker and adds its children, in one transaction. The message's key must be read.
   * @throws GomqError  nothing is stored
   */
  suspend(principal: Principal, message: LeasedMessage, terms: HttpSuspension): void
  /** What the reports have changed. Groups store it in one atomic unit with their progress. */
  readonly changes: {
    readonly hasChanges: boolean
    /** Whether there are pending changes from after {@link putOff}. */
    readonly hasUrgentChanges: boolean
    /** Whether a parent or the readers of a queue's events wait for a pending change. */
    readonly areAwaited: boolean
    /** Upper bound for the size of the batches that {@link takeChanges} returns. */
    readonly resultBytes: number
    /** Whether the pending changes must be stored before these results are noted. */
    isFullWith(results?: readonly JobResult[] | null): boolean
    /** Lets the pending changes so far wait for a later record. */
    putOff(): void
    /** @param offset  where the first of the batches will be */
    takeChanges(offset: number): TakenChanges | undefined
  }
}

/** A result, of which only the size matters. */
export interface ResultSize {
  readonly offset: number
  readonly value: { readonly byteLength: number } | null
}

/** A batch of jobs from a caller without a connection, which may publish it. */
export interface AddedBatch {
  readonly batch: Uint8Array
  readonly ids: NonNullable<TransactPacket['ids']>[number]
  readonly jobs: BatchJobs | null
  /** The batch with a priority above this one. A full broker may still have capacity for such a follow-up job. */
  promoted?(above: number): Uint8Array
}

/** The message of an HTTP worker's receipt. */
export interface LeasedMessage {
  readonly group: string
  readonly offset: number
  /** @throws GomqError  the worker can no longer finish the message */
  readonly checkHeld: () => void
  /** Ends the attempt. Only after {@link checkHeld}, in the same step of the engine. */
  readonly settle: () => void
}

/** What an HTTP worker lets its job wait for. */
export interface HttpSuspension extends SuspensionTerms {
  /** The jobs that are added in the same atomic unit. `after` names those that the job waits for. */
  readonly added: readonly AddedBatch[]
}

/**
 * Makes the suspensions of one request, which have passed their checks. Call it in the same turn, when the messages are
 * settled and the jobs added. Append its records at once.
 */
export type PreparedSuspension = () => ControlRecord[]

/** What is to be appended for changes of jobs. */
export interface TakenChanges {
  readonly batches: readonly { readonly batch: Uint8Array; readonly topic: string }[]
  readonly records: readonly ControlRecord[]
  handleCommitted(): void
}

/** The attempts that one worker has of some messages. */
export interface WorkerRun {
  /** Its client id. */
  readonly worker: string
  /** See `JoinPacket.process`. */
  readonly process: string | undefined
  /** When it has started them, or else has got them, ms since 1970. */
  readonly startedMs: number
  attemptOf(offset: number): number
}

/**
 * Why a worker has left a job unfinished. `pause`: a postponement that also pauses the queue or tenant. `handOver`: the
 * worker has stopped the handler, as it does when it closes. Only that is never counted against the job.
 */
export type ReturnCause = 'failure' | 'release' | 'postponement' | 'pause' | 'handOver'

/** Offsets are those of messages, and ranges are half-open. A report of a message without an open job is ignored. */
export interface JobsOfGroup {
  readonly rules: JobRules
  /** The numbers of open jobs whose messages are published, and are not. Undefined: the group has no job. */
  readonly counts: { readonly published: number; readonly unpublished: number } | undefined
  /** Whether a message in [from, to) is that of an open job. */
  hasOpen(from: number, to: number): boolean
  /**
   * Whether a new message of a queue needs no key, because its job has ended or has another message now.
   * @param isInherited  whether an earlier leader may have dispatched it. Then a cancelled job may still be running
   */
  isObsolete(offset: number, isInherited: boolean): boolean
  /** False if it is known that no message of this priority level needs to be read. */
  hasLevel(level: number): boolean
  /** Undefined: the message is no job of a queue. */
  traitsAt(offset: number): JobTraits | undefined
  /** The kind of a job; empty: it has none. Undefined: the message is no job of a queue. */
  kindAt(offset: number): string | undefined
  /** @internal False if no job is held back for lack of capacity. */
  holdsBack(): boolean
  /** @internal Why a job must wait. Memory holds back no job that has started, or for which a started one waits. */
  holdOf(offset: number): Hold | undefined
  /** @internal Whether a hold still applies to jobs of this kind. */
  isInForce(hold: Hold, kind: string | undefined): boolean
  /** @internal Called when jobs are set aside with the hold `disk`. @param bytes  of their messages in the log */
  handleHeldForDisk(bytes: number): void
  /** @internal Called when a refusal has killed a job, and no job was done since the refusal before. */
  handleDiedOfRefusal(offset: number): void
  /** The topic of a message: the long one in the row of a queue's job, or else that of its batch. */
  topicAt(offset: number, ofBatch: string): string
  /** The committed job of a message; `isMissed`: a policy has cancelled it. Undefined: it is no job. */
  storedAt(offset: number): (Pick<Job, 'stage' | 'atMs' | 'attempt'> & { readonly isMissed: boolean }) | undefined
  /** Whether the job is done, and if `by` is given, by this attempt of this member. Undefined: it is no job. */
  isDone(offset: number, by?: { readonly memberId: number | undefined; readonly attempt: number }): boolean | undefined
  /** @internal How often handlers have postponed the job. */
  postponementsAt(offset: number): number
  /** @internal A number that differs after each suspension of the job; undefined: it has not suspended. */
  suspensionAt(offset: number): number | undefined
  /** @internal How often in a row its handlers have ended by pausing its queue or tenant. */
  pausesInRowAt(offset: number): number
  /** @internal Whether a worker has handed the job over, and no other has started it since. */
  isHandedOver(offset: number): boolean
  /** @internal The row id of a message's job. It stays the same if the job gets another message. */
  rowIdAt(offset: number): number
  /** @internal Whether a handler has ever suspended the job. */
  hasSuspended(offset: number): boolean
  /** @internal Undefined: no suspended job keeps the key with this order name. */
  holderOfKey(orderName: string): KeyHolder | undefined
  /** @internal The job's time to live; 0: it has none, or has suspended. */
  ttlMsAt(offset: number): number
  /** Why the job must die without an attempt; undefined: no child has failed it. */
  childFailureAt(offset: number): { readonly cause: string } | undefined
  /** Whether an unfinished or dead parent needs the job. */
  isNeeded(offset: number): boolean
  /** Whether a job that the member with this id has released still waits for its handler. */
  waitsFor(member: number): boolean
  /** @param handleFree  gets a parked message that may pass now */
  admission(handleFree: (offset: number) => void): Admission
  /** The records that end the jobs below `before`, for an operator's change of the group. */
  dropping(change: 'seek' | 'purge' | 'delete', before: number, by?: string): ControlRecord[]

  /**
   * @internal Whether this delivery must not get the job back: the job's output belongs to another, or a restore may
   * have lost a part of it.
   */
  isSuperseded(offset: number, delivery: JobHolder): boolean
  /**
   * @internal Whether an unfinished job lacks chunks that were confirmed to its worker.
   * @param written  the sequence of the worker's next write; undefined: it has not said
   */
  lacksOutput(offset: number, written: number | undefined): boolean
  /**
   * @internal The output of these jobs now belongs to this delivery, and goes on from their checkpoints.
   * @returns the record that must commit before the worker gets them; undefined: none of them has output
   */
  handleDelivered(ranges: readonly number[], delivery: JobHolder): AwaitedRecord | undefined
  /** The process of the running or last attempt of a job. */
  processAt(offset: number): string | undefined
  /** The attempt in which a running job was cancelled; 1 for a message that is no job. */
  attemptAt(offset: number): number
  /**
   * @param run  without a worker: the start is only assumed, or was reported before
   * @param isClaimed  whether the worker has returned with the messages, and so may repeat its report
   */
  handleStarted(ranges: readonly number[], run: WorkerRun | Pick<WorkerRun, 'attemptOf'>, isClaimed?: boolean): void
  /** A worker no longer has the messages. Another report follows. @param run  undefined: it has reported no outcome */
  handleLeft(ranges: readonly number[], run?: WorkerRun): void
  /** Follows {@link handleLeft} if a handler has had the messages. */
  handleReturned(ranges: readonly number[], cause: ReturnCause, run: WorkerRun): void
  handleFailed(failed: FailedDelivery): void
  /** The progress record that is being appended counts this attempt as failed, and the message gets another. */
  handleRetrying(offset: number, attempt: number): void
  handleWaiting(ranges: readonly number[], failuresOf: (offset: number) => number, dueMs?: number): void
  /**
   * Must be asked before {@link handleDone} gets these results.
   * @param otherBytes  of results that are expected before them
   * @returns the bytes that they take of the disk; undefined: they do not fit, and jobs like theirs are held back
   */
  admitResults(results: readonly ResultSize[], otherBytes?: number): number | undefined
  /** In place of {@link handleLeft}. @param memberId  of the worker */
  handleDone(
    ranges: readonly number[],
    run: WorkerRun,
    memberId?: number,
    results?: ReadonlyMap<number, JobResult>,
  ): void
  handleDead(offset: number, attempt: number, letterOffset: number): void
  /** @returns false if the job is blocked again, so that the group is done with this message */
  handleRevived(offset: number): boolean
  /** @returns whether this has ended a job */
  handleCancelled(offset: number, reason: 'asked' | 'skipped', by: string | undefined): boolean
  /** The log says that the group is past these messages: those of one priority level, or all. */
  handlePassed(ranges: readonly number[], level?: number): void
}

/** A job that has suspended, and keeps its key and name until it ends. */
export interface KeyHolder {
  /** The row id of the job. */
  readonly rowId: number
  /** Whether the message may use the key: it is that of the job, or of a descendant. */
  allows(offset: number): boolean
  /** All messages for which {@link allows} is true, whichever keys they have. */
  allowed(): number[]
}

/** Lets the messages of jobs through when their rows allow it, and parks the others. */
export interface Admission {
  /** Whether each message in [from, to) passes, so that {@link admit} is not needed. */
  admitsAll(from: number, to: number): boolean
  /** `refused`: the message must not be dispatched. `yielding`: it is parked, and leaves the queue of its key. */
  admit(offset: number): 'admitted' | 'parked' | 'yielding' | 'refused'
  /** For which other job a free message waits: one that has its `unique` name, or a redriven child. */
  otherJobOf(offset: number): 'name' | 'child' | undefined
  /** @internal The suspended job for whose `unique` name the message is parked; undefined: there is none. */
  nameHolderOf(offset: number): KeyHolder | undefined
  /** The message is in work, and was not admitted here. */
  start(offset: number): void
  /** The messages in [from, to) are not in work. They need not have been. */
  stop(from: number, to: number): void
  /** Takes out a message. @returns whether it was parked */
  unpark(offset: number): boolean
}

/** The queued jobs of a queue that have one topic: how many, and the message of the first. */
export interface QueuedOfTopic {
  readonly topic: string
  readonly count: number
  readonly first: number
}

/** The error for a worker over HTTP whose `sequence` is beyond the output of its job. @internal */
export function outputLost(): GomqError {
  return new GomqError(
    'MESSAGE_REASSIGNED',
    'the output of the job has fewer chunks than `sequence` says, as after a restore; stop the work, and the job runs again when its lease ends',
  )
}
