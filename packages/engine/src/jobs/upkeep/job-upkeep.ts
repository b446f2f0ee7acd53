import { isJobEnd } from '@gomq/protocol/internal'
import type { DelayedMessages } from '../../delays/delayed-messages.js'
import type { EngineContext } from '../../engine-context.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import { messageState } from '../../groups/operating/message-state.js'
import { GROUP_MESSAGES_PER_TURN, JOB_LOOK_MS } from '../../limits.js'
import type { ControlRecord } from '../../state/control-record.js'
import { DueOffsets } from '../../state/delays/due-offsets.js'
import { type CancelReason, cancelReasonOf, type Job, needsChildren } from '../../state/jobs/job.js'
import type { JobsAddedRecord } from '../../state/jobs/job-records.js'
import type { Timed } from '../../timed.js'
import type { JobParents } from '../flows/job-parents.js'
import type { JobCancelling } from '../job-cancelling.js'
import type { JobLists } from '../job-lists.js'
import { JobsToReview } from '../jobs-to-review.js'
import type { JobReports, Phase } from '../operating/job-reports.js'
import { fateOf, nextFateMs } from './job-fate.js'
import { KeptJobs } from './kept-jobs.js'

/** The reasons that end a job although a worker has it, or may have it from an earlier leader. */
const OPERATORS_REASONS: readonly CancelReason[] = ['erased', 'topicDeleted', 'groupDeleted', 'skipped']

/** The parts with which {@link JobUpkeep} works. */
export interface JobUpkeepParts {
  readonly groups: ConsumerGroups
  readonly delayed: DelayedMessages
  readonly cancelling: JobCancelling
  readonly parents: JobParents
  readonly lists: JobLists
  readonly reports: JobReports
  /** Called when a change of the job has committed. */
  handleChanged(key: number): void
}

/**
 * Looks at each job that a committed record or the time may have affected, in portions, and takes the one step that it
 * needs: ends it, hands it to its group, unblocks it, or forgets it. It also files the job in the lists. It stores
 * nothing of its own, so a new leader simply looks at all jobs.
 */
export class JobUpkeep implements Timed {
  readonly #context: EngineContext
  readonly #parts: JobUpkeepParts
  readonly #toReview: JobsToReview
  readonly #kept: KeptJobs
  /** By row: when to look at a job again. */
  readonly #looks = new DueOffsets()
  /** The setting `keep` of each group that has one, as text. */
  readonly #keeps = new Map<string, string>()
  /** Overlooked jobs that this leader has handed to their group. If the group passes one again, its message is gone. */
  readonly #handed = new Set<number>()
  /** Jobs that an operator has dropped, and that could not be cancelled yet. */
  readonly #overdue = new Set<number>()
  /** By blocked job, the position of the last seek for which its children were checked. */
  readonly #checkedSeeks = new Map<number, number>()
  /** The callers of {@link whenReviewed}. */
  readonly #waiting: (() => void)[] = []
  #isLeading = false
  #ledSinceMs = 0
  #hasUnblocked = false
  #hasFiledAll = false

  constructor(context: EngineContext, parts: JobUpkeepParts) {
    this.#context = context
    this.#parts = parts
    this.#toReview = new JobsToReview(context.state.jobs)
    this.#kept = new KeptJobs(context.state, context.budget.keptJobs)
  }

  get nextDeadlineMs(): number | undefined {
    const nextMs = Math.min(
      this.#kept.nextMs ?? Number.POSITIVE_INFINITY,
      this.#looks.firstMs ?? Number.POSITIVE_INFINITY,
    )
    return Number.isFinite(nextMs) ? nextMs : undefined
  }

  /** Whether this leader has filed all jobs that it has found at its start. */
  get hasFiledAll(): boolean {
    return this.#hasFiledAll
  }

  /** Whether the open job is looked at again at a certain time. */
  hasDeadline({ key }: Job): boolean {
    return this.#looks.dueMsOf(this.#context.state.jobs.rows.rowOfKey(key)) !== undefined
  }

  /** Calls `then` when the jobs that committed records have dropped are cancelled, and that has committed too. */
  whenReviewed(then: () => void): void {
    this.#waiting.push(then)
    this.#tellReviewed()
  }

  /** Called when this broker becomes the leader. */
  start(): void {
    const { jobs } = this.#context.state
    this.#isLeading = true
    this.#ledSinceMs = this.#context.delivery.nowMs
    for (const { name } of this.#context.state.groups.values()) this.#hasNewKeep(name)
    // First, so that no child is forgotten before its parent is looked at.
    for (const key of jobs.parents)
      if (needsChildren(jobs.get(key)!)) this.#parts.parents.hold(key, jobs.get(key)!.wait!.after)
    if (jobs.count > 0) this.#toReview.addAll()
    this.#hasFiledAll = jobs.count === 0
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    this.#isLeading = false
    this.#waiting.length = 0
  }

  handleTick(nowMs: number): void {
    const { jobs } = this.#context.state
    for (let left = this.#perTurn; left > 0 && (this.#looks.firstMs ?? Number.POSITIVE_INFINITY) <= nowMs; left--) {
      const row = this.#looks.first!
      this.#looks.delete(row)
      this.#toReview.add(jobs.rows.keyAt(row))
    }
    this.work(nowMs)
  }

  /** Takes the next portion. Must be called after each commit, and in each turn that the engine has asked for. */
  work(nowMs: number): void {
    const { state, turns } = this.#context
    if (!this.#isLeading || (this.#toReview.isEmpty && this.#kept.isEmpty)) return
    const records: ControlRecord[] = []
    for (const key of this.#toReview.take(this.#perTurn)) this.#look(key, records, nowMs)
    let left = this.#perTurn
    for (const row of this.#kept.takeDue(nowMs)) {
      this.#expire(state.jobs.rows.keyAt(row))
      if (--left === 0) break
    }
    this.#parts.cancelling.flush(records, nowMs)
    if (this.#hasUnblocked) this.#parts.delayed.handleTick(nowMs)
    this.#hasUnblocked = false
    if (this.#toReview.isEmpty) this.#hasFiledAll = true
    else turns.wake()
    this.#tellReviewed()
  }

  #tellReviewed(): void {
    if (this.#waiting.length === 0 || !this.#toReview.isEmpty || this.#overdue.size > 0) return
    for (const then of this.#waiting.splice(0)) this.#context.queue.whenCommitted(then)
  }

  get #perTurn(): number {
    return this.#context.options.limits.groupMessagesPerTurn ?? GROUP_MESSAGES_PER_TURN
  }

  /** Called with each committed record. */
  handleRecord(record: ControlRecord): void {
    if (record.kind === 'jobsForgotten') this.#kept.handleForgotten(record.keys)
    const hasNewKeep = (record.kind === 'group' || record.kind === 'forgetGroup') && this.#hasNewKeep(record.name)
    const { jobs } = this.#context.state
    if (jobs.count === 0 || (record.kind === 'jobsAdded' && this.#filesAtOnce(record))) return
    this.#toReview.handleRecord(record)
    if (record.kind === 'jobsChanged') for (const { key } of record.changes) this.#parts.handleChanged(key)
    // These records may remove dead letters without naming them.
    const isMoved = record.kind === 'seekGroup' || record.kind === 'forgetGroup'
    if ((isMoved || hasNewKeep) && jobs.ofGroup(record.name) !== undefined) this.#toReview.addAll()
  }

  /** Forgets a job that has ended, or whose end is noted. */
  forget(job: Job): void {
    const { state, jobs } = this.#context
    const { key } = job
    const row = state.jobs.rows.rowOfKey(key)
    this.#kept.delete(job, row)
    this.#looks.delete(row)
    this.#parts.lists.set(key, job.kind, undefined)
    this.#handed.delete(key)
    this.#checkedSeeks.delete(key)
    this.#overdue.delete(key)
    jobs.forget(key)
    this.#kept.handleLeaving(job)
    this.release(key)
  }

  /** Ends the hold on its children of a parent that no longer needs them. */
  release(parent: number): void {
    for (const child of this.#parts.parents.release(parent)) this.#toReview.add(child)
  }

  /** Files new jobs that only wait for a worker. They are alike, so a look at the first tells that of all. */
  #filesAtOnce({ stage, offset, ids }: JobsAddedRecord): boolean {
    const { state, delivery } = this.#context
    const first = state.jobs.get(offset)
    if (stage !== 'queued' || first === undefined) return false
    const isOpen = fateOf(state, first, this.#ledSinceMs, delivery.nowMs) === 'open'
    if (!isOpen || Number.isFinite(nextFateMs(state, first, this.#ledSinceMs, delivery.nowMs))) return false
    for (let i = 0; i < ids.length; i++) this.#parts.lists.set(offset + i, first.kind, 'queued')
    return true
  }

  /** Notes the setting `keep` of a group. @returns whether it has changed */
  #hasNewKeep(name: string): boolean {
    const [known, keep] = [this.#keeps.get(name), this.#context.state.groups.get(name)?.settings.keep]
    if (keep === undefined) this.#keeps.delete(name)
    else this.#keeps.set(name, JSON.stringify(keep))
    return known !== this.#keeps.get(name)
  }

  #look(key: number, records: ControlRecord[], nowMs: number): void {
    const { state, jobs } = this.#context
    this.#overdue.delete(key)
    const job = state.jobs.get(key)
    const isPending = jobs.isPending(key)
    if (job === undefined || (isPending && jobs.get(key) === undefined)) return
    const phase = this.#parts.reports.phaseOf(job, null)
    this.#parts.lists.set(key, job.kind, phase.state)
    // A job with a pending change is looked at again when that has committed.
    if (isPending) return
    const row = state.jobs.rows.rowOfKey(key)
    this.#kept.delete(job, row)
    this.#looks.delete(row)
    if (isJobEnd(job.stage)) return this.#lookAtEnded(job, row, nowMs)
    const fate = fateOf(state, job, this.#ledSinceMs, nowMs)
    if (fate === 'open' && job.stage === 'queued') return this.#lookAgain(job, row, phase, nowMs)
    // A parent whose children have ended is due now, and the next tick may come only a tenth of a second later.
    if (fate === 'open' && job.stage === 'delayed') return void (this.#hasUnblocked ||= job.wait !== undefined)
    const isDone = fate === 'open' ? this.#unblock(job, records, nowMs) : this.#settle(job, fate, records, nowMs)
    if (isDone) return
    this.#looks.set(row, nowMs + JOB_LOOK_MS)
    if (OPERATORS_REASONS.some((reason) => reason === fate)) this.#overdue.add(key)
  }

  #lookAtEnded(job: Job, row: number, nowMs: number): void {
    const { key, offset, kind } = job
    const { erasures, groups } = this.#context.state
    const { parents } = this.#parts
    this.#handed.delete(key)
    this.#checkedSeeks.delete(key)
    for (const parent of parents.takeWatchers(key)) this.#toReview.add(parent)
    if (!needsChildren(job)) this.release(key)
    // The name and the result may quote the message.
    if (erasures.has(offset) || erasures.has(key)) return this.forget(job)
    if (parents.isHeld(key)) return
    // The next leader finds the name of a cancelled job whose handler still runs only in its row.
    const group = groups.get(kind.group)
    if (job.name !== undefined && job.stage === 'cancelled' && group !== undefined) {
      const now = { state: this.#context.state, group, work: this.#parts.groups.workOf(kind.group), nowMs }
      if (messageState(now, offset)?.state === 'inWork') return this.#looks.set(row, nowMs + 10 * JOB_LOOK_MS)
    }
    this.#kept.add(job, row)
  }

  #lookAgain(job: Job, row: number, { state, atMs }: Phase, nowMs: number): void {
    // A postponed job is queued again when it is due, also if no worker is free.
    const dueMs = state === 'delayed' ? atMs! : Number.POSITIVE_INFINITY
    const nextMs = Math.min(dueMs, nextFateMs(this.#context.state, job, this.#ledSinceMs, nowMs))
    if (Number.isFinite(nextMs)) this.#looks.set(row, nextMs)
  }

  /** Lets a blocked job be published if all its children have ended. @returns false if that must be tried again */
  #unblock(job: Job, records: ControlRecord[], nowMs: number): boolean {
    const { state, jobs } = this.#context
    const { key, wait } = job
    const waits = this.#parts.parents.watch(key, (child) => !isJobEnd(state.jobs.get(child)?.stage ?? 'done'))
    const isSkipped = this.#hasSkippedChild(job, waits, nowMs)
    if (waits && !isSkipped) return true
    if (this.#parts.delayed.isLeaving(key)) return false
    if (isSkipped) return this.#settle(job, 'skipped', records, nowMs)
    jobs.unblock(job)
    records.push({ kind: 'delays', due: [key, key + 1, Math.max(nowMs, wait!.dueMs)] })
    return true
  }

  /**
   * Whether a seek has passed both the blocked job and one of its children in the same group.
   * @param waits  whether a child is open. Then the children are checked once for each seek, as there may be thousands
   */
  #hasSkippedChild({ key, kind, wait }: Job, waits: boolean, nowMs: number): boolean {
    const { state, jobs } = this.#context
    const { skippedBefore } = state.jobs.ofGroup(kind.group)!
    if (key >= skippedBefore || (waits && this.#checkedSeeks.get(key) === skippedBefore)) return false
    this.#checkedSeeks.set(key, skippedBefore)
    return wait!.after.some((childKey) => {
      const child = jobs.get(childKey)
      if (child?.kind.group !== kind.group) return false
      if (child.stage === 'cancelled') return cancelReasonOf(child) === 'skipped'
      return child.stage === 'queued' && fateOf(state, child, this.#ledSinceMs, nowMs) === 'skipped'
    })
  }

  /** Ends a job that cannot run any more, or hands it to its group. @returns false if that must be tried again */
  #settle(
    job: Job,
    fate: Exclude<ReturnType<typeof fateOf>, 'open'>,
    records: ControlRecord[],
    nowMs: number,
  ): boolean {
    const { groups, cancelling } = this.#parts
    const { key, offset, kind } = job
    const reason = fate === 'overlooked' ? 'gone' : fate
    const by = this.#context.state.droppers.of(kind, reason)
    if (job.stage !== 'queued') {
      cancelling.cancelUnpublished(job, reason, records, nowMs, by)
      return true
    }
    const ready = groups.ifReady(kind.group, nowMs)
    if (ready === undefined) return false
    const { work } = ready
    // The group has handed the message out since its last record.
    if (work?.messages.isUnrecorded(offset) && (fate === 'expired' || fate === 'overlooked')) return false
    if (fate === 'overlooked' && !this.#handed.has(key)) {
      this.#handed.add(key)
      work!.messages.revive([offset])
      groups.handOutLater(work!)
      return true
    }
    const isInWork = work !== undefined && (work.holderOf(offset) !== undefined || work.away.mayClaim(offset, nowMs))
    if (isInWork && !OPERATORS_REASONS.includes(reason)) return false
    // For the other reasons the group has passed the message, or will.
    const isInGroup =
      ['erased', 'topicDeleted', 'topicLeft'].includes(reason) || (reason === 'skipped' && offset !== key)
    if (isInGroup) cancelling.cancelQueued(job, work, reason, by)
    else this.#context.jobs.cancel(job, reason, by)
    return true
  }

  /** Forgets an ended job whose time is over, unless it was redriven or has got a parent meanwhile. */
  #expire(key: number): void {
    const { jobs } = this.#context
    const job = jobs.isPending(key) ? undefined : jobs.get(key)
    if (job !== undefined && isJobEnd(job.stage) && !this.#parts.parents.isHeld(key)) this.forget(job)
  }
}
