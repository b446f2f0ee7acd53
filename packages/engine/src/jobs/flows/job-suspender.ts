import {
  BLOCKED_DUE_MS,
  GomqError,
  JOB_SUSPENDED_RUNS_MAX,
  queueOf,
  refuse,
  type SuspensionTerms,
  shown,
} from '@gomq/protocol'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { PreparedSuspension } from '../../job-table/job-port.js'
import { checkCheckpointSize } from '../../job-table/job-results.js'
import type { ControlRecord } from '../../state/control-record.js'
import { isOpen } from '../../state/jobs/job.js'
import { NO_WRITER } from '../../state/jobs/job-outputs.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import type { Exclusion } from '../../state/jobs/job-suspensions.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { extraBytesOfJob } from '../../state/jobs/job-usage.js'
import { hashOfMessageKey } from '../../state/jobs/message-keys.js'
import type { CheckedJobs, JobEnqueuer } from '../adding/job-enqueuer.js'
import type { JobCapacity } from '../capacity/job-capacity.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import { noLongerKept } from '../operating/job-refusals.js'
import { isLeaving } from './flow-ending.js'
import { type JobRef, WaitGraph } from './wait-graph.js'
import { checkWaitingSteps, keptChildrenOf, recordsOfSteps, withSteps } from './waiting-steps.js'

/** A job goes to the back from its third poll on, as it does from its third postponement on. */
const POLLS_TO_BACK = 3

/** Most jobs of a cycle that its error names. */
const NAMED_MAX = 8

/** Asks to suspend the job of a message that the caller holds. */
export interface SuspendedMessage extends SuspensionTerms {
  readonly group: string
  readonly offset: number
}

/** What makes other jobs wait for a job: its ordering key, and its `unique` name, which is in its row. */
interface Locks {
  /** The ordering key, as its group names it. Undefined: the job has only a `unique` name. */
  readonly orderName: string | undefined
}

interface JobSuspenderParts {
  readonly groups: GroupPort
  readonly enqueuer: JobEnqueuer
  readonly capacity: JobCapacity
  readonly sweep: JobSweeper
}

/**
 * Does the broker's part of `job.suspend`, for packets and for HTTP: a running job becomes a blocked parent, and runs
 * again when its children have finished.
 *
 * A job is a row in the table of jobs, and a message that its queue's group hands to a worker. The row's `rowId` is the
 * offset of the job's first message.
 *
 * Example: the handler of the job "report" adds two children, and suspends with a checkpoint. The caller calls
 * {@link JobSuspender.prepare}, which may refuse. Then, in the same turn of the event loop:
 *
 *     1. the caller settles the message of "report", which frees the worker's slot and the lease
 *     2. the caller adds the two children
 *     3. the prepared suspension saves the checkpoint, and makes "report" wait for the children
 *
 * The log gets all three or nothing. When both children have finished, the group dispatches the same message again (see
 * `resume-in-place.ts`), so the job keeps its place in the queue. A job without children, or whose children had all
 * finished before it suspended, gets a new message at the back of the queue. So does a job that keeps _polling_, which
 * means that it waits only for delayed children.
 *
 * A suspended job keeps its {@link Locks} unless `exclusive` is false. A job with a key must state that option.
 */
export class JobSuspender {
  readonly #context: EngineContext
  readonly #parts: JobSuspenderParts

  constructor(context: EngineContext, parts: JobSuspenderParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Checks the suspensions of one request.
   * @param added  the jobs that the request adds
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_JOB, NOT_AUTHORIZED, JOB_CANCELLED, MESSAGE_TOO_LARGE, LIMIT_EXCEEDED,
   *   DISK_FULL
   */
  prepare(principal: Principal, all: readonly SuspendedMessage[], added: CheckedJobs = new Map()): PreparedSuspension {
    const byRowId = new Map(all.map((each) => [this.#checkedJobOf(each).rowId, each]))
    for (const { after } of all) this.#parts.enqueuer.checkChildren(principal, after, added)
    for (const [rowId, terms] of byRowId) checkWaitingSteps(this.#context, rowId, terms)
    const keptLocks = new Map([...byRowId].map(([rowId, terms]) => [rowId, this.#locksToKeep(rowId, terms)]))
    this.#checkCycles(
      byRowId,
      added,
      [...byRowId.keys()].filter((rowId) => keptLocks.get(rowId)),
    )
    // If the request adds jobs, their check has just shown that the table has capacity.
    if (added.size === 0) for (const [rowId, terms] of byRowId) this.#reserveMemory(rowId, terms)
    return () => {
      const running = [...byRowId.keys()].map((rowId) => this.#context.jobs.get(rowId)!)
      const records = [...byRowId].flatMap(([rowId, terms]) => this.#suspend(rowId, terms, added, keptLocks.get(rowId)))
      // The runs follow the checkpoints, because a leader of 0.12.0 takes the first record of their batch for one.
      for (const job of running) this.#noteRun(job)
      return records
    }
  }

  /**
   * Lets a dead job that was once suspended run again from its start, or from a step. The job must forget the children
   * of the discarded progress, and needs a new message. A suspension for the other children does both: it replaces the
   * list of children, and they have ended. The records must be appended at once.
   * @param keptIds  the children that the job still needs
   * @param keepsLocks  whether it stays exclusive, if it was
   */
  restart(rowId: number, keptIds: readonly string[], keepsLocks: boolean): ControlRecord[] {
    const { jobs } = this.#context
    const { wait } = jobs.get(rowId)!
    const [own, foreign] = [wait!.after, wait!.borrowed].map((some) => new Set(some?.map((child) => jobs.idOf(child))))
    const after = [...new Set(keptIds)].filter((id) => own!.has(id) && jobs.withId(id) !== undefined)
    const borrowed = after.flatMap((id, i) => (foreign!.has(id) ? i : []))
    const locks = keepsLocks ? jobs.stored.suspensions.exclusions.get(rowId) : undefined
    return this.#suspend(rowId, { after, borrowed, onChildFailure: null, checkpoint: null }, new Map(), locks)
  }

  /** Keeps the run that ends now for the job's history, if disk and memory have capacity. */
  #noteRun(job: JobRow): void {
    const { jobs, reserve, delivery } = this.#context
    const { rowId } = job
    const run = jobs.runs.of(rowId)
    const isKept = !jobs.stored.suspensions.has(rowId) || jobs.stored.linesOf(rowId).length < JOB_SUSPENDED_RUNS_MAX
    if (run !== undefined && isKept && reserve.diskFullError === undefined && jobs.watcher.admitHistory(job, 1))
      jobs.results.addSuspendedRun(job, run, delivery.nowMs)
  }

  /** Undefined: the job has neither an ordering key nor a `unique` name. */
  #locksOf(rowId: number): Locks | undefined {
    const { attributes, offset, name } = this.#context.jobs.get(rowId)!
    const orderName = this.#parts.groups.of(attributes.group).orderNameOf(offset)
    return (orderName ?? name) === undefined ? undefined : { orderName }
  }

  /** Undefined: none. A job with a key must state `exclusive`, unless an earlier suspension has kept them. */
  #locksToKeep(rowId: number, { exclusive, group }: SuspendedMessage): Locks | undefined {
    const locks = exclusive === false ? undefined : this.#locksOf(rowId)
    if (locks?.orderName === undefined || exclusive || this.#context.jobs.exclusive.has(rowId)) return locks
    // A key that is the job's name, as `replace` makes it, is kept like the name.
    const { name } = this.#context.jobs.get(rowId)!
    if (name !== undefined && this.#parts.groups.orderNameOfKey(name) === locks.orderName) return locks
    // Neither value is a safe default: one breaks the order of a key, and the other can deadlock a flow.
    return refuse(
      `a job of the queue ${shown(queueOf(group))} has a key, so it needs the option exclusive to suspend; nothing is stored. Pass true to make other jobs with that key wait until it has finished, or false to let them run meanwhile`,
    )
  }

  #checkedJobOf({ group, offset, checkpoint }: SuspendedMessage): JobRow {
    const { jobs, state, reserve: disk } = this.#context
    if (!jobRulesOf(group).ownsMessages) refuse('only the job of a queue can be suspended; add a job with after')
    const job = jobs.ofMessage(group, offset)
    if (job === undefined || state.isErased(job)) throw noLongerKept()
    // A running job has the stage 'queued' too. New children would outlive a flow that is being cancelled.
    if (job.stage !== 'queued' || isLeaving(jobs, job.rowId))
      throw new GomqError('JOB_CANCELLED', 'the job was cancelled; nothing is stored')
    if (checkpoint !== null) checkCheckpointSize(checkpoint)
    if (checkpoint !== null && disk.diskFullError !== undefined) throw disk.diskFullError
    return job
  }

  /** Refuses a request after which a job would wait for itself. @param keepers  the jobs that keep their locks */
  #checkCycles(byRowId: ReadonlyMap<number, SuspensionTerms>, added: CheckedJobs, keepers: readonly number[]): void {
    const { jobs } = this.#context
    const children = new Map<JobRef, JobRef[]>()
    const resolved = (after: readonly string[]) => after.map((id) => this.#resolve(id, added))
    for (const [rowId, { after }] of byRowId) children.set(rowId, resolved(after))
    for (const job of added.values()) if (job.earlier === undefined) children.set(job, resolved(job.after))
    const graph = new WaitGraph(jobs, { children, keepers, keyHashOf: (job) => this.#keyHashOf(job) })
    for (const rowId of byRowId.keys()) {
      const ids = graph.cycleThrough(rowId)?.map((job) => (typeof job === 'number' ? jobs.idOf(job) : job.id))
      if (ids === undefined) continue
      if (ids.length > NAMED_MAX) ids.splice(NAMED_MAX - 1, ids.length - NAMED_MAX, '...')
      refuse(
        `the job would wait for itself, in the cycle ${ids.join(' -> ')}; nothing is stored. Each next job is a child, or an exclusive job that keeps a needed key or unique name. A child that is a duplicate by unique or dedupeId stands for the earlier job. If a key or name closes the cycle, retry this job when the others have finished`,
      )
    }
  }

  /** Without a stored hash, the job's group still knows the key once it has read the message. */
  #keyHashOf(job: JobRef): number | undefined {
    if (typeof job === 'object') return this.#parts.enqueuer.keyHashOf(job)
    const stored = this.#context.jobs.keyHashOf(job)
    const orderName = stored === undefined ? this.#locksOf(job)?.orderName : undefined
    return orderName === undefined ? stored : hashOfMessageKey(orderName)
  }

  /** The job with this id. For a duplicate by `unique` or `dedupeId`, it is the earlier job that it duplicates. */
  #resolve(id: string, added: CheckedJobs): JobRef {
    let job: JobRef = added.get(id) ?? this.#context.jobs.withId(id)!.rowId
    while (typeof job === 'object' && job.earlier !== undefined) job = job.earlier
    return job
  }

  /** Reserves what the new list of children needs beyond the former list. Throws if the table of jobs is full. */
  #reserveMemory(rowId: number, terms: SuspensionTerms): void {
    const childCount = keptChildrenOf(this.#context, rowId, terms).length + terms.after.length
    const { attributes, wait, offset } = this.#context.jobs.get(rowId)!
    const extraBytes = extraBytesOfJob(null, childCount) - extraBytesOfJob(null, wait?.after.length ?? 0)
    const byGroup = new Map([[attributes.group, { count: 0, extraBytes }]])
    const addedBy = { group: attributes.group, offsets: [offset] }
    if (extraBytes > 0) this.#parts.capacity.book({ user: attributes.user, isFollowUp: true, addedBy, byGroup })
  }

  /** Changes the leader's table of jobs, and returns the records that make the same change on every broker. */
  #suspend(rowId: number, terms: SuspensionTerms, added: CheckedJobs, keptLocks?: Locks | Exclusion): ControlRecord[] {
    const { jobs, queue, delivery } = this.#context
    const job = jobs.get(rowId)!
    const { offset, attributes } = job
    const own = this.#waitOf(terms, added)
    const wait = withSteps(this.#context, rowId, terms, own)
    const steps = recordsOfSteps(this.#context, terms, own.after)
    if (steps.length > 0) jobs.outputs.append(job, NO_WRITER, steps, true)
    const hasChildren = wait.after.length > 0
    jobs.step(job, { type: 'suspend', wait })
    // The children of an earlier suspension need not be kept for this job any more.
    this.#parts.sweep.release(rowId)
    if (hasChildren) jobs.parents.register(rowId, wait, attributes.group)
    else jobs.step(jobs.get(rowId)!, { type: 'unblock' })
    const exclusion = this.#keepLocks(job, keptLocks, wait.suspendedAt)
    const polls = this.#waitsOnlyForTime(wait.after) ? (jobs.stored.suspensions.polls.get(rowId) ?? 0) + 1 : 0
    const resumesAt =
      wait.dueMs === 0 && polls < POLLS_TO_BACK && jobs.parents.waits(jobs.get(rowId)!) ? offset : undefined
    // The checkpoint is not among the records below. It joins the results, which the log stores together with them.
    if (terms.checkpoint !== null)
      jobs.results.add(job, { offset, value: terms.checkpoint, code: null, error: null }, 'checkpoint')
    // Tells the log which of the job's messages it must keep.
    const updated = {
      kind: 'jobUpdated',
      rowId,
      topic: attributes.topic,
      copies: this.#copiesOf(job),
      placedAt: queue.logEndOffset,
      dueMs: wait.dueMs,
    } as const
    return [
      // The job waits as a delayed message: until its children release it, or only for its sleep.
      { kind: 'delays', due: [rowId, rowId + 1, hasChildren ? BLOCKED_DUE_MS : Math.max(delivery.nowMs, wait.dueMs)] },
      updated,
      { kind: 'jobSuspended', rowId, wait, last: { resumesAt, exclusion } },
      // Only this kind of record stores the time of a wait.
      ...(wait.dueMs > 0 ? [updated] : []),
      ...(polls > 0 ? [{ kind: 'jobPolled', rowId, count: polls } as const] : []),
    ]
  }

  /** Whether some children are unfinished, and all of these wait for their own delay. */
  #waitsOnlyForTime(children: readonly number[]): boolean {
    const open = children.map((rowId) => this.#context.jobs.get(rowId)).filter(isOpen)
    return open.length > 0 && open.every((child) => child!.stage === 'delayed' && child!.state === 'delayed')
  }

  /**
   * What the job waits for. `after` has the row ids of all its children. `borrowed` has those of them that the job has
   * not created: it added a duplicate, and so waits for the earlier job. Such a child does not end with this job's
   * flow.
   */
  #waitOf({ after, borrowed, onChildFailure }: SuspensionTerms, added: CheckedJobs) {
    const { jobs, queue } = this.#context
    const rowIdOf = (id: string) => {
      const child = this.#resolve(id, added)
      return typeof child === 'number' ? child : jobs.withId(child.id)!.rowId
    }
    return {
      after: after.map(rowIdOf),
      dueMs: 0,
      suspendedAt: queue.logEndOffset,
      onChildFailure: onChildFailure ?? undefined,
      borrowed: this.#parts.enqueuer.borrowedAmong(after, new Set(borrowed), rowIdOf),
    }
  }

  /** Replaces the locks that the job has kept so far. @returns the new ones as the log stores them; undefined: none */
  #keepLocks(job: JobRow, locks: Locks | Exclusion | undefined, suspendedAt: number) {
    const { exclusive } = this.#context.jobs
    exclusive.delete(job.rowId)
    const isStored = locks !== undefined && 'since' in locks
    if (isStored) exclusive.add(job, locks)
    const exclusion = isStored ? locks : locks && exclusive.keep(job, suspendedAt, locks.orderName)
    exclusive.handleSuspended(job.rowId)
    return exclusion
  }

  /**
   * The offsets that the log must keep for the job besides its first message: its current message, and the record with
   * its current payload, which an update may have replaced. The messages between may go. An erasure still finds them,
   * because each names the job's first message as its origin.
   */
  #copiesOf({ rowId, offset }: JobRow): number[] {
    const { jobs } = this.#context
    const payloadOffset = jobs.savedValues.get(rowId) ?? jobs.stored.updates.sourceOf(offset)
    return [...new Set([offset, payloadOffset])].filter((copy) => copy !== rowId)
  }
}
