import { GomqError } from '@gomq/protocol'
import { BLOCKED_DUE_MS, queueOf, refuse, type SuspensionTerms, shown } from '@gomq/protocol/internal'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { PreparedSuspension } from '../../groups/job-port.js'
import type { ControlRecord } from '../../state/control-record.js'
import { SUSPENSIONS_LEVEL } from '../../state/jobs/job-records.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { EXCLUSIVE_JOBS_LEVEL } from '../../state/jobs/job-suspensions.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { extraBytesOfJob } from '../../state/jobs/job-usage.js'
import { hashOfMessageKey } from '../../state/jobs/message-keys.js'
import type { NewJob } from '../adding/job-duplicates.js'
import type { CheckedJobs, JobEnqueuer } from '../adding/job-enqueuer.js'
import type { JobCapacity } from '../job-capacity.js'
import { checkCheckpointSize } from '../job-results.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import { noLongerKept } from '../operating/job-refusals.js'
import { cycleThrough } from './cycles.js'
import { isLeaving } from './flow-ending.js'

/** Most jobs of a cycle that its error names. */
const NAMED_MAX = 8

/** Asks to suspend the job of a message that the caller holds. */
export interface SuspendedMessage extends SuspensionTerms {
  readonly group: string
  readonly offset: number
}

/** The key of a stored job, or a job that the same transaction adds. */
type JobRef = number | NewJob

/** A job's key and `unique` name. Its row has the name. */
interface Locks {
  /** Undefined: it has no key. */
  readonly orderName: string | undefined
}

interface JobSuspenderParts {
  readonly groups: GroupPort
  readonly enqueuer: JobEnqueuer
  readonly room: JobCapacity
  readonly sweep: JobSweeper
}

/**
 * Makes running jobs blocked parents, for packets and for HTTP. The group is done with the job's message, which frees
 * its slot and lease, and unless the job is `exclusive` its key. When the children have ended, the job goes on with
 * that message: see `resumeInPlace`. A job with nothing to wait for gets a new message at once.
 *
 *     [children 960, 961][962 in $results][812 waits for 960, 961][the group is done with 812][812 is blocked]
 */
export class JobSuspender {
  readonly #context: EngineContext
  readonly #parts: JobSuspenderParts

  constructor(context: EngineContext, parts: JobSuspenderParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Checks the suspensions of one request, and raises the feature level for them.
   * @param added  the jobs that the request adds
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_JOB, NOT_AUTHORIZED, JOB_CANCELLED, MESSAGE_TOO_LARGE, LIMIT_EXCEEDED,
   *   DISK_FULL, UNSUPPORTED_FEATURE
   */
  prepare(principal: Principal, all: readonly SuspendedMessage[], added: CheckedJobs = new Map()): PreparedSuspension {
    const { delivery, needFeatureLevel } = this.#context
    const byKey = new Map(all.map((each) => [this.#checkedJobOf(each).key, each]))
    for (const { after } of all) this.#parts.enqueuer.checkChildren(principal, after, added)
    this.#checkCycles(byKey, added)
    const kept = new Map([...byKey].map(([key, terms]) => [key, this.#keptBy(key, terms)]))
    if ([...kept.values()].some(Boolean))
      needFeatureLevel(EXCLUSIVE_JOBS_LEVEL, 'an exclusive suspension', delivery.nowMs)
    needFeatureLevel(SUSPENSIONS_LEVEL, 'suspending a job', delivery.nowMs)
    // New children have just shown that the table has room.
    if (added.size === 0) for (const [key, { after }] of byKey) this.#book(key, after.length)
    const unsaid = [...byKey].find(([key, { exclusive }]) => exclusive == null && !kept.get(key) && this.#locksOf(key))
    return {
      warning: unsaid && warningOf(unsaid[1].group),
      suspend: () => [...byKey].flatMap(([key, terms]) => this.#suspend(key, terms, added, kept.get(key))),
    }
  }

  /** Lets a dead job run again without the children of its last suspension. Its records must be appended at once. */
  restart(key: number): ControlRecord[] {
    return this.#suspend(key, { after: [], borrowed: [], onChildFailure: null, checkpoint: null }, new Map())
  }

  /** Undefined: the running job has neither a key nor a name. */
  #locksOf(key: number): Locks | undefined {
    const { kind, offset, name } = this.#context.jobs.get(key)!
    const orderName = this.#parts.groups.of(kind.group).orderNameOf(offset)
    return (orderName ?? name) === undefined ? undefined : { orderName }
  }

  /** Without the option, a job keeps what an earlier suspension has let it keep. */
  #keptBy(key: number, { exclusive }: SuspensionTerms): Locks | undefined {
    return (exclusive ?? this.#context.jobs.exclusive.has(key)) ? this.#locksOf(key) : undefined
  }

  #checkedJobOf({ group, offset, checkpoint }: SuspendedMessage): JobRow {
    const { jobs, state, reserve } = this.#context
    if (!jobRulesOf(group).ownsMessages) refuse('only the job of a queue can be suspended; add a job with after')
    const job = jobs.ofMessage(group, offset)
    if (job === undefined || state.isErased(job)) throw noLongerKept()
    // New children would outlive a flow that is being cancelled.
    if (job.stage !== 'queued' || isLeaving(jobs, job.key))
      throw new GomqError('JOB_CANCELLED', 'the job was cancelled; nothing is stored')
    if (checkpoint !== null) checkCheckpointSize(checkpoint)
    if (checkpoint !== null && reserve.noRoom !== undefined) throw reserve.noRoom
    return job
  }

  /** Goes by the flows as they will be after the request. */
  #checkCycles(byKey: ReadonlyMap<number, SuspensionTerms>, added: CheckedJobs): void {
    const { jobs } = this.#context
    const newParents = new Map<JobRef, JobRef[]>()
    const link = (parent: JobRef, after: readonly string[]) => {
      for (const child of after.map((id) => this.#resolve(id, added)))
        if (!newParents.get(child)?.push(parent)) newParents.set(child, [parent])
    }
    for (const [key, { after }] of byKey) link(key, after)
    for (const job of added.values()) if (job.earlier === undefined) link(job, job.after)
    // Only a stored job can lead back.
    if (![...newParents.keys()].some((child) => typeof child === 'number')) return
    const parentsOf = (child: JobRef) => {
      const stored = typeof child === 'number' ? [...jobs.parents.parentsOf(child)] : []
      return [...stored.filter((key) => !byKey.has(key)), ...(newParents.get(child) ?? [])]
    }
    for (const key of byKey.keys()) {
      const ids = cycleThrough<JobRef>(key, parentsOf)?.map((job) =>
        typeof job === 'number' ? jobs.idOf(job) : job.id,
      )
      if (ids === undefined) continue
      if (ids.length > NAMED_MAX) ids.splice(NAMED_MAX - 1, ids.length - NAMED_MAX, '...')
      refuse(
        `the job would wait for itself, in the cycle ${ids.join(' -> ')}; nothing is stored. A child that is a duplicate by unique or dedupeId stands for the earlier job`,
      )
    }
  }

  /** The job that an id stands for, which for a duplicate is the earlier one. */
  #resolve(id: string, added: CheckedJobs): JobRef {
    let job: JobRef = added.get(id) ?? this.#context.jobs.withId(id)!.key
    while (typeof job === 'object' && job.earlier !== undefined) job = job.earlier
    return job
  }

  #book(key: number, childCount: number): void {
    const { kind, wait, offset } = this.#context.jobs.get(key)!
    const extraBytes = extraBytesOfJob(null, childCount) - extraBytesOfJob(null, wait?.after.length ?? 0)
    const byGroup = new Map([[kind.group, { count: 0, extraBytes }]])
    const addedBy = { group: kind.group, offsets: [offset] }
    if (extraBytes > 0) this.#parts.room.book({ user: kind.user, isFollowUp: true, addedBy, byGroup })
  }

  #suspend(key: number, terms: SuspensionTerms, added: CheckedJobs, kept?: Locks): ControlRecord[] {
    const { jobs, queue, delivery } = this.#context
    const { enqueuer, sweep } = this.#parts
    const job = jobs.get(key)!
    const { offset, kind } = job
    const keyOf = (id: string) => {
      const child = this.#resolve(id, added)
      return typeof child === 'number' ? child : jobs.withId(child.id)!.key
    }
    const wait = {
      after: terms.after.map(keyOf),
      dueMs: 0,
      suspendedAt: queue.logEndOffset,
      onChildFailure: terms.onChildFailure ?? undefined,
      borrowed: enqueuer.borrowedAmong(terms.after, new Set(terms.borrowed), keyOf),
    }
    const isParent = wait.after.length > 0
    jobs.step(job, { type: 'suspend', wait })
    sweep.release(key)
    if (isParent) jobs.parents.register(key, wait)
    else jobs.step(jobs.get(key)!, { type: 'unblock' })
    const keyHash = kept?.orderName === undefined ? undefined : hashOfMessageKey(kept.orderName)
    const exclusion = kept && { since: wait.suspendedAt, keyHash }
    jobs.exclusive.delete(key)
    if (exclusion !== undefined) jobs.exclusive.add(job, exclusion, kept!.orderName)
    jobs.exclusive.handleSuspended(key)
    const last = { resumesAt: jobs.parents.waits(jobs.get(key)!) ? offset : undefined, exclusion }
    if (terms.checkpoint !== null)
      jobs.results.add(job, { offset, value: terms.checkpoint, code: null, error: null }, 'checkpoint')
    // Only the newest message and payload stay pinned. An erasure finds the earlier messages by their origin.
    const source = jobs.savedValues.get(key) ?? jobs.stored.updates.sourceOf(offset)
    const copies = [...new Set([offset, source])].filter((copy) => copy !== key)
    return [
      { kind: 'delays', due: [key, key + 1, isParent ? BLOCKED_DUE_MS : delivery.nowMs] },
      { kind: 'jobUpdated', key, topic: kind.topic, copies, placedAt: queue.logEndOffset, dueMs: 0 },
      { kind: 'jobSuspended', key, wait, last },
    ]
  }
}

function warningOf(group: string): string {
  return `a job of the queue ${shown(queueOf(group))} has a key or a unique name, and suspends without the option exclusive, so other jobs with that key or name can run before it has finished; pass exclusive: true to make them wait, or false to allow it`
}
