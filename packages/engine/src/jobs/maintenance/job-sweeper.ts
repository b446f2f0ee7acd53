import { FEATURE_LEVEL_DROPPED_CHILDREN, isJobEnd, JOB_KEEP_MS_MIN, retentionOf } from '@gomq/protocol'
import { offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import { allowsFeatureLevel, needFeatureLevel } from '../../context/feature-gate.js'
import type { IdFilter } from '../../dedupe/id-filter.js'
import type { DelayedMessages } from '../../delays/delayed-messages.js'
import type { GroupPort, MessagesOfGroup } from '../../groups/group-port.js'
import type { JobParents } from '../../job-table/job-parents.js'
import type { TableWatcher } from '../../job-table/job-table.js'
import { GROUP_MESSAGES_PER_TURN, JOB_CHECK_MS, JOBS_SWEPT_PER_TURN, SWEEP_REST_MS } from '../../limits.js'
import type { ControlRecord } from '../../state/control-record.js'
import { DueOffsets } from '../../state/delays/due-offsets.js'
import { topicsOf } from '../../state/groups/group-topics.js'
import { isStated } from '../../state/groups/setting-authors.js'
import { cancelReasonOf, DOOMED, DROPPED_CHILDREN, isOpen, type Job, needsChildren } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import type { JobRow, PassingEvent } from '../../state/jobs/job-transition.js'
import type { Jobs } from '../../state/jobs/jobs.js'
import { NO_ROW } from '../../state/producers/row-index.js'
import type { Timed } from '../../time/timed.js'
import type { JobCapacity } from '../capacity/job-capacity.js'
import { oldPlaceOf, resumeInPlace } from '../flows/resume-in-place.js'
import type { JobCancelling } from '../job-cancelling.js'
import { FinishedJobRetention } from './finished-job-retention.js'
import { diagnosisOf, isAhead, type JobDiagnosis, nextDiagnosisMs, retentionEndMs } from './job-diagnosis.js'

/** The name of a new leader's sweep of all jobs. */
const FIRST_SWEEP = Symbol('first sweep')

/** The reasons that end a job although a worker has it, or may have it from an earlier leader. */
const OPERATORS_REASONS: readonly JobDiagnosis[] = ['erased', 'topicDeleted', 'groupDeleted', 'skipped', 'withParent']

/** Up to this length, looking up each page of a range is faster than sorting the pages of the index. */
const SHORT_RANGE = 4_096

/** Milliseconds after which a child is offered again that could not be dropped at the log's feature level. */
const LEVEL_CHECK_MS = 60_000

/** The parts with which {@link JobSweeper} works. */
export interface JobSweepParts {
  readonly groups: GroupPort
  readonly delayed: DelayedMessages
  readonly cancelling: JobCancelling
  readonly parents: JobParents
}

/**
 * Takes the steps that no worker reports, in portions: for jobs that their group has passed or an operator has dropped,
 * and for those whose time or children have ended. It stores nothing of its own, so a new leader sweeps all jobs.
 */
export class JobSweeper implements Timed, TableWatcher {
  /** Whether this leader has filed all jobs that it has found at its start. */
  hasFiledAll = false
  /** Number of ended jobs that this leader has forgotten before their time, for lack of capacity. */
  droppedEarly = 0
  readonly #context: EngineContext
  readonly #parts: JobSweepParts & { readonly ids: IdFilter }
  readonly #capacity: JobCapacity
  readonly #kept: FinishedJobRetention
  /** The row ids to sweep. A sweep replaces an earlier one of the same group, or of all jobs. */
  readonly #sweeps = new Map<unknown, Iterator<number>>()
  /** By row id: when to look at a single job. */
  readonly #checks = new DueOffsets()
  /** The setting `keep` of each group that has one, with its retention period, as text. */
  readonly #keeps = new Map<string, string>()
  /** Overlooked and doomed jobs that this leader has handed to their group. If that passes one again, it is gone. */
  readonly #handed = new Set<number>()
  /** Jobs that an operator has dropped, and that could not be cancelled yet. */
  readonly #overdue = new Set<number>()
  /** By blocked job, the position of the last seek for which its children were checked. */
  readonly #checkedSeeks = new Map<number, number>()
  /** The jobs of removed flows that this portion has forgotten, with their ids. */
  readonly #removed = new Map<JobRow, string>()
  /** The groups for which jobs of ended flows wait. */
  readonly #awaitedGroups = new Set<string>()
  /** The callers of {@link whenSwept}. */
  readonly #waiting: (() => void)[] = []
  /** What must be done when the jobs that this portion has resumed have committed. */
  readonly #resumed: (() => void)[] = []
  /** The parents that this portion has unblocked, and that are due at once. */
  readonly #unblocked: number[] = []
  /** The parents of the jobs that this step of the engine has made done. */
  readonly #parentsOfDone = new Set<number>()
  #isLeading = false
  #ledSinceMs = 0
  /** The last turn whose portion was used up. */
  #spentTurn = -1
  /** When a new leader's sweep of all jobs last took a portion. */
  #sweptMs = 0
  /** Whether that sweep has left its portion to a replay. */
  #isResting = false
  /** The job of the last check, if that has found nothing to do. */
  #onlyWaiting: number | undefined

  constructor(context: EngineContext, parts: JobSweepParts & { readonly ids: IdFilter }, capacity: JobCapacity) {
    this.#capacity = capacity
    this.#context = context
    this.#parts = parts
    this.#kept = new FinishedJobRetention(context.state, context.budget.keptJobs, capacity)
  }

  get nextDeadlineMs(): number | undefined {
    const never = Number.POSITIVE_INFINITY
    const nextMs = Math.min(
      this.#kept.nextMs ?? never,
      this.#checks.firstMs ?? never,
      this.#isResting ? this.#sweptMs + SWEEP_REST_MS : never,
      this.#capacity.spared.nextMs ?? never,
    )
    return nextMs === never ? undefined : nextMs
  }

  /** Whether the open job is looked at again at a certain time. */
  hasDeadline({ rowId }: Job): boolean {
    return this.#checks.dueMsOf(rowId) !== undefined
  }

  /** Calls `then` when all changes so far have committed, and so have the steps that follow from them here. */
  whenSwept(then: () => void): void {
    const { queue, delivery } = this.#context
    this.#parts.groups.flush()
    queue.whenCommitted(() => {
      this.#waiting.push(then)
      this.handleTick(delivery.nowMs)
    })
  }

  /** Called when this broker becomes the leader. */
  start(): void {
    const { jobs, groups } = this.#context.state
    this.#isLeading = true
    this.#ledSinceMs = this.#context.delivery.nowMs
    for (const { name } of groups.values()) this.#hasNewKeep(name)
    for (const [rowId, exclusion] of jobs.suspensions.exclusions)
      this.#context.jobs.exclusive.restore(jobs.get(rowId)!, exclusion)
    this.hasFiledAll = jobs.count === 0
    if (jobs.count > 0) this.#sweeps.set(FIRST_SWEEP, allRowIds(jobs))
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    this.#isLeading = false
    this.#isResting = false
  }

  /** Takes the next portion. Must also be called after each commit, and in each turn that the engine has asked for. */
  handleTick(nowMs: number): void {
    const { state, options, turns, queue, budget } = this.#context
    const freed = this.#capacity.spared.review(nowMs)
    if (freed !== undefined) this.#sweeps.set(freed, freed)
    if (!this.#isLeading || state.jobs.count + this.#waiting.length + this.#sweeps.size + this.#checks.count === 0)
      return
    const perTurn = options.limits.groupMessagesPerTurn ?? GROUP_MESSAGES_PER_TURN
    const records: ControlRecord[] = []
    const isCheckDue = () => (this.#checks.firstMs ?? Number.POSITIVE_INFINITY) <= nowMs
    for (let left = perTurn; left > 0 && isCheckDue(); left--) this.#check(this.#checks.first!, records, nowMs)
    // One turn may have many commits and commands, and each calls this.
    const portion = this.#spentTurn === turns.count ? 0 : Math.min(perTurn, JOBS_SWEPT_PER_TURN)
    let left = portion
    this.#isResting = this.#yieldsToReplay(nowMs)
    for (const [name, rowIds] of this.#sweeps)
      while (left > 0 && this.#sweeps.has(name) && !(name === FIRST_SWEEP && this.#isResting)) {
        if (name === FIRST_SWEEP) this.#sweptMs = nowMs
        const { done, value } = rowIds.next()
        if (done) this.#sweeps.delete(name)
        else this.#check(value, records, nowMs)
        // Each turn waits for a timer, and a job that only waits for a worker takes a tenth of the time of others.
        left -= !done && value === this.#onlyWaiting ? portion / perTurn : 1
      }
    if (this.#removed.size > 0) records.push(...this.clearAway(this.#removed, nowMs))
    this.#removed.clear()
    // Adds may wait for the capacity.
    const expireMax = budget.keptJobs.isFull ? perTurn : portion
    if ((expireMax > 0 && this.#expire(expireMax, records, nowMs) === 0) || left <= 0) {
      this.#spentTurn = turns.count
      turns.wake()
    }
    const [resumed, unblocked] = [this.#resumed.splice(0), this.#unblocked.splice(0)]
    this.#parts.cancelling.flush(records, () => {
      this.#parts.delayed.forgetUnblocked(unblocked)
      for (const handleCommitted of resumed) handleCommitted()
      // A parent whose children have ended is due now, and the next tick may come only a tenth of a second later.
      if (records.length > 0) this.#parts.delayed.handleTick(this.#context.delivery.nowMs)
    })
    this.#parts.delayed.handleUnblocked(unblocked)
    if (this.#sweeps.size > Number(this.#isResting) || isCheckDue()) return turns.wake()
    if (this.#isResting) return
    this.hasFiledAll = true
    if (this.#overdue.size === 0) for (const then of this.#waiting.splice(0)) queue.whenCommitted(then)
  }

  /** Lets the parents go on whose last child this step has made done, so that one sync stores both. */
  endStep(nowMs: number): void {
    if (this.#parentsOfDone.size === 0) return
    const free = [...this.#parentsOfDone].filter((rowId) => {
      const job = this.#context.jobs.get(rowId)
      return job?.stage === 'blocked' && !this.#waits(job)
    })
    this.#parentsOfDone.clear()
    for (const rowId of free) this.checkJob(rowId, 0)
    if (free.length > 0) this.handleTick(nowMs)
  }

  handleChildDone(rowId: number): void {
    for (const parent of this.#parts.parents.parentsOf(rowId)) this.#parentsOfDone.add(parent)
  }

  /** A child that is done counts before its commit: it stays done, and its record precedes that of its parent. */
  #waits(job: Job): boolean {
    const { jobs } = this.#context
    return this.#parts.parents.waits(job, (child) => jobs.hasEnded(child) || jobs.get(child)?.state === 'done')
  }

  /** A reader waits for its replay, but usually nobody waits for a new leader's sweep of all jobs. */
  #yieldsToReplay(nowMs: number): boolean {
    const { budget, delivery } = this.#context
    if (!this.#sweeps.has(FIRST_SWEEP)) return false
    if (this.#waiting.length > 0 || budget.keptJobs.isFull) return false
    return nowMs < Math.min(this.#sweptMs, delivery.replayedMs) + SWEEP_REST_MS
  }

  /** Called with each committed record. */
  handleRecord(record: ControlRecord): void {
    const { state, jobs } = this.#context
    switch (record.kind) {
      case 'jobsAdded':
        if (record.wait) this.#handleHeld(record.wait.after)
        for (let rowId = record.offset; rowId < record.offset + record.ids.length; rowId++) this.#handleAdded(rowId)
        return
      case 'jobSuspended':
        return this.#handleHeld(record.wait.after)
      case 'jobsChanged':
        for (const { rowId } of record.changes) this.#handleChanged(jobs.committed(rowId))
        if (!jobs.exclusive.isEmpty)
          for (const { rowId, stage } of record.changes) if (isJobEnd(stage)) jobs.exclusive.handleStopped(rowId)
        if (jobs.parents.heldCount > 0) for (const { rowId } of record.changes) this.#checkParents(rowId)
        if (state.jobs.checkpoints.byRowId.size > 0)
          for (const { rowId } of record.changes) this.#rereadForCheckpoint(rowId)
        return
      case 'jobCheckpoint':
        return this.#rereadForCheckpoint(record.rowId)
      case 'flowEnded':
        for (const rowId of record.rowIds) jobs.parents.soonEnding.delete(rowId)
        return void this.#sweeps.set(record, record.rowIds.values())
      case 'jobUpdated':
        // It may have a new kind.
        jobs.states.unlist(state.jobs.get(record.rowId)!)
        return void jobs.addToList(jobs.committed(record.rowId)!)
      case 'jobsForgotten':
        if (jobs.parents.heldCount > 0) for (const rowId of record.rowIds) this.#checkParents(rowId)
        if (!jobs.exclusive.isEmpty) for (const rowId of record.rowIds) jobs.exclusive.handleStopped(rowId)
        return this.#kept.handleForgotten(record.rowIds)
      case 'delays':
        for (let i = 0; i < record.due.length; i += 3)
          if (record.due[i + 2] === 0) this.#checkSoon(offsetsOf(record.due.slice(i, i + 2)))
        return
      case 'erasure':
        return this.#checkSoon(offsetsOf(record.ranges))
      case 'groupProgress':
        return this.#checkSoon(offsetsOf(record.cancelled ?? []))
      case 'missed':
        return record.unreported === null ? undefined : this.handlePassed(record.name, record.unreported)
      case 'group':
      case 'seekGroup':
      case 'forgetGroup':
        // A seek and a deletion may remove dead letters without naming them.
        if ((this.#hasNewKeep(record.name) || record.kind !== 'group') && state.jobs.ofGroup(record.name)) {
          // This sweep does the work of the first one too, and does not rest.
          this.#sweeps.delete(FIRST_SWEEP)
          this.#sweeps.set(state.jobs, allRowIds(state.jobs))
        }
        // Of the settings only the topics change a job's diagnosis, and those of a queue are fixed.
        return record.kind === 'group' && jobRulesOf(record.name).ownsMessages
          ? undefined
          : this.#sweepGroup(record.name)
      case 'retentionTick':
        if (record.isDeletion) for (const name of state.jobs.groupNames) this.#sweepGroup(name)
    }
  }

  /** Children that have ended no longer count for `keep`. */
  #handleHeld(children: readonly number[]): void {
    const { jobs } = this.#context
    for (const child of children) if (jobs.hasEnded(child)) this.#handleChanged(jobs.committed(child))
  }

  /** A group buffers the message of a requeued or imported job as it commits, but only a read adds the checkpoint. */
  #rereadForCheckpoint(rowId: number): void {
    const { jobs } = this.#context.state
    const job = jobs.checkpoints.byRowId.has(rowId) ? jobs.get(rowId) : undefined
    if (job?.stage === 'queued' && job.offset !== jobs.suspensions.resumesAt(rowId))
      this.#parts.groups.of(job.attributes.group).handleUpdated(job.offset, { priority: false, value: true })
  }

  restore({ rowId, stage, offset, attributes }: Job, member?: null): PassingEvent {
    const { state } = this.#context
    if (stage === 'delayed') return { type: 'wait', failures: 0, dueMs: state.delays.dueMsOf(rowId) ?? 0 }
    const now = this.#parts.groups.of(attributes.group).stateOf(offset, member)
    if (now?.state === 'inWork' && now.isStarted) return { type: 'begin', attempt: now.attempt }
    return { type: 'wait', failures: now?.failures ?? 0, dueMs: now?.state === 'waiting' ? now.dueMs : 0 }
  }

  hasRetention(group: string): boolean {
    return retentionOf(group, this.#context.state.groups.get(group)?.settings.labels) !== undefined
  }

  isOutlived(job: Job): boolean {
    return this.#context.delivery.nowMs >= retentionEndMs(this.#context.state, job)
  }

  admitHistory({ attributes }: Job, count: number): boolean {
    return this.#capacity.admitHistory(attributes, count)
  }

  reviewKey(group: string, orderName: string, offsets: readonly number[]): void {
    this.#parts.groups.of(group).reviewKey(orderName, offsets)
  }

  checkJob(rowId: number, atMs: number): void {
    this.#checks.set(rowId, Math.min(atMs, this.#checks.dueMsOf(rowId) ?? atMs))
  }

  handlePassed(group: string, ranges: readonly number[], level?: number): void {
    const open = this.#context.state.jobs.ofGroup(group)?.open
    // Mostly the jobs have ended, and need no sweep.
    for (let i = 0; open !== undefined && i < ranges.length; i += 2)
      if (ranges[i + 1]! - ranges[i]! > SHORT_RANGE || open.countIn(ranges[i]!, ranges[i + 1]!) > 0)
        return void this.#sweeps.set(ranges, this.#openRowIds(group, ranges, level))
  }

  /** Forgets a job that has ended, or whose end is noted. */
  forget(job: Job): void {
    const { state, jobs } = this.#context
    this.#kept.delete(job, state.jobs.rows.rowOf(job.rowId))
    this.#drop(job.rowId)
    this.#capacity.spared.forget(job)
    jobs.forget(job)
    this.#kept.handleLeaving(job)
    this.release(job.rowId)
  }

  /**
   * Discards the dead letters of removed jobs, whose groups must be ready.
   * @param removed  each job as it was before, with its id
   * @returns the records that free their `dedupeId`s
   */
  clearAway(removed: Map<JobRow, string>, nowMs: number): readonly ControlRecord[] {
    for (const { state, attributes, offset } of removed.keys())
      if (state === 'dead' && this.#context.state.groups.get(attributes.group)?.dead.has(offset))
        this.#parts.groups.of(attributes.group).discard([offset])
    return this.#parts.ids.removing(removed, nowMs)
  }

  /** Ends the hold on its children of a parent that no longer needs them. */
  release(parent: number): void {
    const children = this.#parts.parents.release(parent)
    // One portion may release many wide parents, so their children get portions of their own.
    if (children.length > 0) this.#sweeps.set(children, children.values())
  }

  /** A job that only waits for its time or for a worker needs no check. */
  #handleAdded(rowId: number): void {
    const { state, jobs } = this.#context
    const job = state.jobs.get(rowId)!
    jobs.handleAdded(job)
    const mayExpire = job.attributes.ttlMs > 0 || this.hasRetention(job.attributes.group)
    const waitsForWorker = job.stage === 'queued' && !mayExpire && isAhead(state, job)
    const waitsForTime = job.stage === 'delayed' && state.delays.has(rowId)
    if (!waitsForWorker && !waitsForTime) this.checkJob(rowId, 0)
  }

  #handleChanged(job: JobRow | undefined): void {
    if (job === undefined || !this.#context.jobs.addToList(job)) return
    if (isJobEnd(job.state)) this.#handleEnded(job, this.#context.delivery.nowMs)
    // Its done children may give way from now on.
    if (job.state === 'dead' && job.wait) this.#sweeps.set(job.wait.after, job.wait.after.values())
    if (isOpen(job) || this.#context.state.jobs.ending.of(job.rowId)) this.checkJob(job.rowId, 0)
  }

  #checkParents(child: number): void {
    for (const rowId of this.#parts.parents.handleChanged(child))
      if (isOpen(this.#context.state.jobs.get(rowId))) this.checkJob(rowId, 0)
  }

  /** @param offsets  of messages, or row ids */
  #checkSoon(offsets: Iterable<number>): void {
    const { jobs } = this.#context.state
    if (jobs.count === 0) return
    for (const offset of offsets)
      if (jobs.rows.rowOf(jobs.rowIdAt(offset)) !== NO_ROW) this.#checks.set(jobs.rowIdAt(offset), 0)
  }

  #sweepGroup(name: string): void {
    if (this.#context.state.jobs.ofGroup(name))
      this.#sweeps.set(name, this.#openRowIds(name, [0, Number.POSITIVE_INFINITY]))
  }

  /** The open jobs of a group in the order of their messages. They may change meanwhile. */
  *#openRowIds(name: string, ranges: readonly number[], level?: number): Generator<number> {
    const { jobs, groups } = this.#context.state
    for (let [from, to] of pairsOf(ranges))
      while (from < to) {
        const open = jobs.ofGroup(name)?.open
        const group = groups.get(name)
        if (to - from > SHORT_RANGE) from = open?.ascendingFrom(from).next().value?.[0] ?? to
        const offsets = open?.keysIn(from, Math.min(to, from + SHORT_RANGE)) ?? []
        from += SHORT_RANGE
        for (const offset of offsets) {
          const rowId = open!.get(offset)
          if (rowId === undefined) continue
          const { topic } = jobs.rows.attributesAt(jobs.rows.rowOf(rowId))
          if (level === undefined || group === undefined || topicsOf(group).levelOf(topic) === level) yield rowId
        }
      }
  }

  /** Notes `keep` and the retention period of a group. @returns whether either has changed */
  #hasNewKeep(name: string): boolean {
    const known = this.#keeps.get(name)
    const group = this.#context.state.groups.get(name)
    const { keep, labels } = group?.settings ?? {}
    if (keep === undefined) this.#keeps.delete(name)
    else this.#keeps.set(name, JSON.stringify([keep, isStated(group!, 'keep.done.ms'), retentionOf(name, labels)]))
    return known !== this.#keeps.get(name)
  }

  /** Drops what only an open job needs. */
  #drop(rowId: number): void {
    if (this.#checks.count > 0) this.#checks.delete(rowId)
    for (const set of [this.#handed, this.#checkedSeeks, this.#overdue]) if (set.size > 0) set.delete(rowId)
  }

  #check(rowId: number, records: ControlRecord[], nowMs: number): void {
    const { state, jobs } = this.#context
    this.#onlyWaiting = undefined
    this.#overdue.delete(rowId)
    this.#checks.delete(rowId)
    const job = jobs.committed(rowId)
    if (job === undefined || !jobs.addToList(job)) return
    const ending = state.jobs.ending.of(rowId)
    // A job with a pending change is handled when that has committed.
    if (jobs.isPending(rowId)) return void (ending && this.#overdue.add(rowId))
    if (ending && !this.#isReadyToEnd(job.attributes.group)) return void this.#overdue.add(rowId)
    if (ending?.isRemoval && !this.#parts.parents.isHeld(rowId) && this.#remove(job)) return
    if (isJobEnd(job.state)) return this.#handleEnded(job, nowMs)
    this.#kept.delete(job, state.jobs.rows.rowOf(rowId))
    this.#capacity.spared.release(job)
    if (job.wait !== undefined) for (const parent of this.#parts.parents.review(job)) this.checkJob(parent, 0)
    const diagnosis = diagnosisOf(state, this.#parts.groups, job, this.#ledSinceMs, nowMs)
    const mustDie = job.stage === 'queued' && job.detail === DOOMED && !this.#handed.has(rowId)
    if (mustDie && !OPERATORS_REASONS.includes(diagnosis)) return this.#failByChild(job, nowMs)
    if (diagnosis === 'open' && job.stage !== 'blocked') return this.#keepOpen(job, nowMs)
    const isHandled = diagnosis === 'open' ? this.#unblock(job, records, nowMs) : this.#settle(job, diagnosis)
    if (isHandled) return
    this.#checks.set(rowId, nowMs + JOB_CHECK_MS)
    if (OPERATORS_REASONS.includes(diagnosis)) this.#overdue.add(rowId)
  }

  /** Whether the group is ready. If not, the jobs of ended flows are swept again as soon as it is. */
  #isReadyToEnd(group: string): boolean {
    const messages = this.#parts.groups.of(group)
    if (messages.prepare()) return true
    if (this.#awaitedGroups.has(group)) return false
    this.#awaitedGroups.add(group)
    messages.whenReady(() => {
      const { ending } = this.#context.state.jobs
      this.#awaitedGroups.delete(group)
      this.#sweeps.set(ending, ending.byRowId.keys())
      this.#context.turns.wake()
    })
    return false
  }

  /** Removes a job with its flow. @returns false if a worker has it, so that for now it can only be cancelled */
  #remove(job: JobRow): boolean {
    if ((isOpen(job) || job.state === 'cancelled') && this.#mayStillRun(job)) return false
    if (isOpen(job)) this.#settle(job, 'withParent')
    this.#removed.set(job, this.#context.jobs.idOf(job.rowId)!)
    this.forget(job)
    return true
  }

  /** The job's group, if it can take the job's message now. Otherwise the job is looked at again. */
  #readyGroupOf({ rowId, attributes }: Job, nowMs: number): MessagesOfGroup | undefined {
    const messages = this.#parts.groups.of(attributes.group)
    const again = () => {
      this.checkJob(rowId, 0)
      this.#context.turns.wake()
    }
    if (this.#parts.groups.isErasing) this.checkJob(rowId, nowMs + JOB_CHECK_MS)
    else if (messages.prepare()) return messages
    else messages.whenReady(again)
    return undefined
  }

  #failByChild(job: Job, nowMs: number): void {
    const messages = this.#readyGroupOf(job, nowMs)
    if (messages === undefined) return
    this.#handed.add(job.rowId)
    messages.failByChild(job.offset)
  }

  #resume(job: JobRow, offset: number, records: ControlRecord[], nowMs: number): void {
    const messages = this.#readyGroupOf(job, nowMs)
    if (messages === undefined) return
    const resumed = resumeInPlace(this.#context, messages, job, offset)
    records.push(...resumed.records)
    this.#resumed.push(this.#parts.delayed.takeOut(job.rowId), resumed.handleCommitted)
  }

  #keepOpen(job: JobRow, nowMs: number): void {
    const { state, jobs } = this.#context
    const nextMs =
      job.stage === 'queued' ? nextDiagnosisMs(state, job, this.#ledSinceMs, nowMs) : Number.POSITIVE_INFINITY
    if (Number.isFinite(nextMs)) this.checkJob(job.rowId, nextMs)
    const mayChange = job.state !== 'queued' || (job.wait !== undefined && job.stage === 'queued')
    if (!mayChange) this.#onlyWaiting = job.rowId
    if (!mayChange || this.#parts.groups.of(job.attributes.group).notesOf(job.offset).isDying) return
    // Its time may have come, a child may have changed, or a seek may have taken its retries and its worker.
    jobs.step(job, this.restore(job, job.state === 'inWork' ? undefined : null))
  }

  #handleEnded(job: JobRow, nowMs: number): void {
    const { rowId } = job
    const { state, jobs } = this.#context
    const { parents } = this.#parts
    const row = state.jobs.rows.rowOf(rowId)
    this.#kept.delete(job, row)
    this.#capacity.spared.release(job)
    this.#drop(rowId)
    if (!needsChildren(job) || state.jobs.isOfDeletedQueue(job)) this.release(rowId)
    // The name and the result may quote the message.
    if (state.isErased(job)) return jobs.hasEnded(rowId) ? this.forget(job) : undefined
    if (job.state === 'dead') this.#parts.groups.deadLimits.review(job.attributes.group, job.offset)
    if (parents.isHeld(rowId)) return job.state === 'done' ? this.#kept.addAsLastResort(job, row) : undefined
    // An erasure cancels a retry before its own record. That job must not push another out of `keep`.
    if (job.state === 'cancelled' && this.#parts.groups.isErasing) return this.checkJob(rowId, nowMs + JOB_CHECK_MS)
    // The next leader finds the name of a cancelled job whose handler still runs only in its row.
    if (job.state === 'cancelled' && this.#mayStillRun(job)) this.#checks.set(rowId, nowMs + JOB_CHECK_MS)
    else this.#kept.add(job, row)
  }

  #mayStillRun({ attributes, offset }: Job): boolean {
    const messages = this.#parts.groups.of(attributes.group)
    const { isLoading, isNoted } = messages.notesOf(offset)
    return isLoading ? isNoted : messages.holderOf(offset).isInWork
  }

  /** Lets a blocked job go on unless it waits for a child. @returns false if that must be tried again */
  #unblock(job: JobRow, records: ControlRecord[], nowMs: number): boolean {
    const { jobs } = this.#context
    const { rowId, wait } = job
    const waits = this.#waits(job)
    const isSkipped = this.#hasSkippedChild(job, waits, nowMs)
    if (waits && !isSkipped) return true
    if (this.#parts.delayed.isLeaving(rowId)) return false
    // The child may be a retry that the erasure has cancelled before its own record.
    if (this.#parts.groups.isErasing && this.#parts.parents.failedChildOf(rowId) !== undefined) return false
    if (isSkipped) return this.#settle(job, 'skipped')
    // Any other group than a queue dead-letters the parent when it comes to its message.
    const isDoomed = this.#parts.parents.willFail(job) && jobRulesOf(job.attributes.group).ownsMessages
    const oldPlace = isDoomed ? undefined : oldPlaceOf(jobs.stored, job)
    if (oldPlace !== undefined) this.#resume(job, oldPlace, records, nowMs)
    else {
      jobs.step(job, { type: 'unblock', isDoomed })
      records.push({ kind: 'delays', due: [rowId, rowId + 1, isDoomed ? nowMs : Math.max(nowMs, wait!.dueMs)] })
      if (!isDoomed && wait!.dueMs <= nowMs) this.#unblocked.push(rowId)
    }
    return true
  }

  /**
   * Whether a seek has passed both the blocked job and one of its children in the same group.
   * @param waits  whether a child is open. Then the children are checked once for each seek, as there may be thousands
   */
  #hasSkippedChild({ rowId, attributes, wait }: Job, waits: boolean, nowMs: number): boolean {
    const { state, jobs } = this.#context
    const { skippedBefore } = state.jobs.ofGroup(attributes.group)!
    const placedAt = state.jobs.updates.placeOf(rowId)
    if (placedAt >= skippedBefore || (waits && this.#checkedSeeks.get(rowId) === skippedBefore)) return false
    this.#checkedSeeks.set(rowId, skippedBefore)
    return wait!.after.some((childRowId) => {
      const child = jobs.get(childRowId)
      if (child?.attributes.group !== attributes.group) return false
      if (child.stage === 'cancelled') return cancelReasonOf(child) === 'skipped'
      return (
        child.stage === 'queued' && diagnosisOf(state, this.#parts.groups, child, this.#ledSinceMs, nowMs) === 'skipped'
      )
    })
  }

  /** Ends a job that cannot run any more, or hands it to its group. @returns false if that must be tried again */
  #settle(job: JobRow, diagnosis: Exclude<JobDiagnosis, 'open'>): boolean {
    const { groups, cancelling } = this.#parts
    const { rowId, offset, attributes } = job
    const reason = diagnosis === 'overlooked' ? 'gone' : diagnosis === 'outlived' ? 'expired' : diagnosis
    const { jobs, droppers } = this.#context.state
    const by = jobs.ending.of(rowId)?.by || droppers.of(attributes, reason)
    if (job.stage !== 'queued') {
      cancelling.cancel(job, reason, by)
      return true
    }
    const messages = groups.of(attributes.group)
    if (!messages.prepare()) return false
    const { isUnrecorded, isNoted } = messages.notesOf(offset)
    // The group has dispatched the message since its last record.
    if (isUnrecorded && (diagnosis === 'expired' || diagnosis === 'overlooked')) return false
    if (diagnosis === 'expired' && this.#context.jobs.runs.hasPendingHandOver(rowId)) return false
    if (diagnosis === 'overlooked' && !this.#handed.has(rowId)) {
      this.#handed.add(rowId)
      messages.revive([offset])
      return true
    }
    if (messages.holderOf(offset).mayBeInWork && !OPERATORS_REASONS.includes(reason)) return false
    // Otherwise the group has passed the message, or will. One that it has read would keep its key until its turn.
    const isInGroup =
      diagnosis === 'outlived' ||
      (reason === 'expired' && isNoted) ||
      ['erased', 'topicDeleted', 'topicLeft', 'withParent'].includes(reason) ||
      (reason === 'skipped' && offset !== rowId)
    if (isInGroup) cancelling.cancel(job, reason, by)
    else this.#context.jobs.step(job, { type: 'cancel', reason, by })
    return true
  }

  /**
   * Forgets ended jobs whose time is over or whose capacity is needed, unless they are retried or still needed.
   * @returns what is left of `countMax`
   */
  #expire(countMax: number, records: ControlRecord[], nowMs: number): number {
    const { state, jobs } = this.#context
    let early: Map<string, number> | undefined
    let left = countMax
    for (const { row, untilMs } of this.#kept.takeDue(nowMs)) {
      const rowId = state.jobs.rows.rowIdAt(row)
      const job = jobs.isPending(rowId) ? undefined : jobs.get(rowId)
      if (job?.stage === 'done' && this.#context.budget.keptJobs.isFull)
        this.#takeFromDeadParents(rowId, records, nowMs)
      if (
        job !== undefined &&
        isJobEnd(job.stage) &&
        !this.#parts.parents.isHeld(rowId) &&
        !this.#spares(job, untilMs, nowMs)
      ) {
        this.forget(job)
        // A job that `keep` no longer wants stays for a moment, too.
        if (untilMs > Math.max(nowMs, job.atMs + JOB_KEEP_MS_MIN + JOB_CHECK_MS)) {
          this.droppedEarly++
          early ??= new Map()
          early.set(job.attributes.group, Math.max(untilMs, early.get(job.attributes.group) ?? 0))
        }
      }
      if (--left === 0) break
    }
    for (const [group, untilMs] of early ?? []) records.push({ kind: 'jobsDroppedEarly', group, untilMs })
    return left
  }

  /** If all parents of a done job are dead, each gives up all its done children, since it cannot run again. */
  #takeFromDeadParents(child: number, records: ControlRecord[], nowMs: number): void {
    const { jobs } = this.#context
    const { parents } = this.#parts
    if (!parents.isHeld(child)) return
    for (const rowId of parents.parentsOf(child)) if (jobs.isPending(rowId) || jobs.get(rowId)?.stage !== 'dead') return
    if (!allowsFeatureLevel(this.#context, FEATURE_LEVEL_DROPPED_CHILDREN))
      return this.checkJob(child, nowMs + LEVEL_CHECK_MS)
    needFeatureLevel(this.#context, FEATURE_LEVEL_DROPPED_CHILDREN, "dropping a dead job's children", nowMs)
    for (const rowId of [...parents.parentsOf(child)]) {
      const { wait, attributes } = jobs.get(rowId)!
      const after = [...wait!.after.filter((each) => (jobs.get(each)?.stage ?? 'done') !== 'done'), DROPPED_CHILDREN]
      this.release(rowId)
      parents.register(rowId, { ...wait!, after }, attributes.group)
      records.push({ kind: 'childrenDropped', rowId, after })
    }
  }

  /** Whether a job that should be kept until `untilMs` stays, although its capacity is needed. */
  #spares(job: Job, untilMs: number, nowMs: number): boolean {
    const checkMs = untilMs > nowMs ? this.#capacity.spared.spare(job, nowMs) : undefined
    if (checkMs !== undefined)
      this.checkJob(job.rowId, Math.min(JOB_CHECK_MS * Math.ceil(checkMs / JOB_CHECK_MS), untilMs))
    return checkMs !== undefined
  }
}

function* allRowIds({ rows }: Jobs): Generator<number> {
  for (const row of rows.rows()) yield rows.rowIdAt(row)
}
