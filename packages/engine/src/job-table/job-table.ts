import {
  BLOCKED_DUE_MS,
  BoundedMap,
  type Crc32,
  hasJobDefaults,
  invariant,
  isJobEnd,
  isOfQueue,
  type JobHolder,
  type JobResult,
} from '@gomq/protocol'
import { GROUPS_MAX, JOB_COPIES_MAX, PENDING_RESULTS_BYTES_MAX } from '../limits.js'
import type { Outbox } from '../outbox.js'
import type { CommittedState } from '../state/committed-state.js'
import type { ControlRecord } from '../state/control-record.js'
import { topicInForce } from '../state/groups/job-defaults.js'
import type { EarlyDrops } from '../state/jobs/early-drops.js'
import type { JobAttributes } from '../state/jobs/job.js'
import { afterStep, isOpen, type Job, NO_DETAIL } from '../state/jobs/job.js'
import type { DropperRecord } from '../state/jobs/job-droppers.js'
import type { KeptLocation } from '../state/jobs/job-records.js'
import { attributesOf, type JobChange, type JobsAddedRecord } from '../state/jobs/job-records.js'
import {
  allows,
  type JobEvent,
  type JobRow,
  type PassingEvent,
  rowOf,
  transition,
} from '../state/jobs/job-transition.js'
import type { Jobs } from '../state/jobs/jobs.js'
import { NO_ROW } from '../state/producers/row-index.js'
import { ExclusiveJobs } from './exclusive-jobs.js'
import { JobParents } from './job-parents.js'
import type { TakenChanges } from './job-port.js'
import { bytesOfResult, JobResults } from './job-results.js'
import { JobStates } from './job-states.js'
import { PendingJobRuns } from './pending-job-runs.js'
import { PendingOutputs } from './pending-outputs.js'
import type { QueueEvents } from './queue-events.js'

/** What the table needs from the rest of the leader. */
export interface TableWatcher {
  /**
   * The state that delays and leases give a job which is delayed or queued in the log.
   * @param member  null: no member has started it
   */
  restore(job: Job, member?: null): PassingEvent
  /** Asks for a look at a job at this time, or earlier. */
  checkJob(rowId: number, atMs: number): void
  /** Called when a job that a parent keeps is done, before that has committed. */
  handleChildDone(rowId: number): void
  /** Whether the group is a queue with a retention period. */
  hasRetention(group: string): boolean
  /** Whether a queued job is older than that period. */
  isOutlived(job: Job): boolean
  /** Whether there is memory for more failed attempts of the job, and lines of its log. */
  admitHistory(job: Job, count: number): boolean
  /** @internal See `MessagesOfGroup.reviewKey`. */
  reviewKey(group: string, orderName: string, offsets: readonly number[]): void
  /** See {@link JobsOfGroup.handlePassed}. */
  handlePassed(group: string, ranges: readonly number[], level: number | undefined): void
}

/** A job as it will be when its pending records have committed; undefined: it will be forgotten. */
interface PendingJob {
  readonly job: Job | undefined
  /** Only for a job whose adding has not committed. */
  readonly id: string | undefined
  /** For a job that will be forgotten: its last change, if no record has that yet. */
  readonly last: Job | undefined
  /** The offset of its result, when {@link JobTable.takeChanges} has placed that. */
  resultOffset: number
}

/**
 * The jobs as the leader has them. Each changes by {@link transition}, and its list with it. Decisions go by
 * {@link get}, which includes the pending steps. Callers learn of a stored step only when it has {@link committed}.
 */
export class JobTable {
  readonly stored: Jobs
  readonly #groups: CommittedState['groups']
  readonly states: JobStates
  readonly runs: PendingJobRuns
  /** @internal */
  readonly outputs: PendingOutputs
  readonly events: QueueEvents
  readonly parents: JobParents
  /** @internal */
  readonly exclusive: ExclusiveJobs
  readonly results: JobResults = new JobResults()
  /** By row id, the jobs that no worker gets: the number of removals and updates that wait, and what to call then. */
  readonly withheld: Map<number, { count: number; readonly waiting: (() => void)[] }> = new Map()
  /** By id, the jobs that a client of 0.13.0 holds. See `JobHolds`. */
  readonly holds: Map<string, { readonly holder: JobHolder; readonly connectionId: number; release(): void }> =
    new Map()
  /** @internal By row id: the offset of a value that the job's worker has saved, until that has committed. */
  readonly savedValues: Map<number, number> = new Map()
  /** By queue: when this leader has last cancelled a job because it had expired. */
  readonly expiredMs: Map<string, number> = new BoundedMap(GROUPS_MAX)
  /** Set before the first input. */
  watcher!: TableWatcher
  readonly #earlyDrops: EarlyDrops
  readonly #crc32: Crc32
  readonly #nowMs: () => number
  readonly #outbox: Pick<Outbox, 'jobsMeasured'>
  readonly #pending = new Map<number, PendingJob>()
  /** The row ids of pending new jobs by id, and those of new and retried ones by group and name. */
  readonly #pendingIds = new Map<string, number>()
  readonly #pendingNames = new Map<string, number>()
  /** The hashes of the keys of pending new jobs. */
  readonly #pendingKeyHashes = new Map<number, number>()
  /** The last change of each job that is in no record yet. */
  #unwritten = new Map<number, PendingJob>()
  /** Those for which {@link blockAgain} was called, as they were before. */
  readonly #blockedAgain: Job[] = []
  #isUrgent = false
  /** Whether a parent needs one of the {@link #unwritten} jobs. */
  #hasChild = false

  constructor(
    state: CommittedState,
    crc32: Crc32,
    nowMs: () => number,
    outbox: Pick<Outbox, 'jobsMeasured'>,
    events: QueueEvents,
  ) {
    const { jobs: stored, delays, earlyDrops } = state
    this.events = events
    this.stored = stored
    this.#groups = state.groups
    this.parents = new JobParents(
      state,
      (rowId) => this.hasEnded(rowId),
      (rowId, isStalled) => (isStalled ? this.exclusive.handleStopped(rowId) : this.exclusive.handleGoingOn(rowId)),
    )
    this.exclusive = new ExclusiveJobs({
      parents: this.parents,
      get: (rowId) => (this.isPending(rowId) ? this.#pending.get(rowId)!.job : stored.get(rowId)),
      hasEnded: (rowId) => this.hasEnded(rowId),
      exclusionOfDead: (rowId) => {
        const exclusion = stored.suspensions.exclusions.get(rowId)
        return exclusion && stored.get(rowId)!.stage === 'dead' && this.get(rowId) ? exclusion : undefined
      },
      rowIdAt: (offset) => stored.rowIdAt(offset),
      keyHashOf: (rowId) => this.keyHashOf(rowId),
      withName: (group, name) => this.withName(group, name),
      reviewKey: (...change) => this.watcher.reviewKey(...change),
    })
    this.states = new JobStates(stored.rows, delays)
    this.runs = new PendingJobRuns(stored.runs, nowMs, outbox)
    this.outputs = new PendingOutputs(stored, crc32, nowMs)
    this.#earlyDrops = earlyDrops
    this.#outbox = outbox
    this.#crc32 = crc32
    this.#nowMs = nowMs
  }

  get(rowId: number): JobRow | undefined {
    const pending = this.#pending.get(rowId)
    if (pending === undefined) return this.committed(rowId)
    if (pending.job === undefined) return undefined
    const isStored = this.stored.rows.rowOf(rowId) !== NO_ROW
    return isStored ? this.#withState(pending.job) : rowOf(pending.job)
  }

  committed(rowId: number): JobRow | undefined {
    const job = this.stored.get(rowId)
    return job && this.#withState(job)
  }

  idOf(rowId: number): string | undefined {
    return this.#pending.get(rowId)?.id ?? this.stored.idOf(rowId)
  }

  /** @internal Whether a handler has ever suspended the job, or is doing so. */
  hasSuspended(rowId: number): boolean {
    return this.stored.hasSuspended(rowId) || this.#pending.get(rowId)?.job?.wait?.suspendedAt !== undefined
  }

  /** @internal The hash of a queue's job in `Jobs.orderKeys`, also before that has committed. */
  keyHashOf(rowId: number): number | undefined {
    return this.#pendingKeyHashes.get(rowId) ?? this.stored.orderKeys.get(rowId)
  }

  /** Whether a change of the job has not committed. */
  isPending(rowId: number): boolean {
    return this.#pending.has(rowId)
  }

  /** Whether the end of the job has committed, and it is not being retried. */
  hasEnded(rowId: number): boolean {
    return !isOpen(this.stored.get(rowId)) && !isOpen(this.#pending.get(rowId)?.job)
  }

  /** Whether a delayed message is that of a job which is cancelled or removed, so that it must not be published. */
  isWithdrawn(offset: number): boolean {
    const job = this.get(offset)
    return job === undefined ? this.isPending(offset) : !allows(job.state, 'publish')
  }

  withId(id: string): JobRow | undefined {
    const rowId = this.#pendingIds.get(id) ?? this.stored.rowIdOf(id)
    return rowId === undefined ? undefined : this.get(rowId)
  }

  /** The open jobs with a name, the newest first, and the newest ended one that is wanted. */
  withName(group: string, name: string, isWanted: (ended: Job) => boolean = () => true): JobRow[] {
    const pending = this.get(this.#pendingNames.get(nameIn(group, name)) ?? -1)
    const found = pending === undefined ? [] : [pending]
    for (const rowId of this.stored.ofGroup(group)?.names.rowIdsOf(name) ?? []) {
      const job = this.get(rowId)
      if (job === undefined || (isJobEnd(job.state) && !isWanted(job))) continue
      found.push(job)
      if (this.hasEnded(rowId)) break
    }
    return found.sort((a, b) => Number(isJobEnd(a.state)) - Number(isJobEnd(b.state)) || b.rowId - a.rowId)
  }

  /** The job whose message is, or was, at this committed offset. */
  at(offset: number): JobRow | undefined {
    return this.stored.count === 0 ? undefined : this.get(this.stored.rowIdAt(offset))
  }

  /** The long topic of a job, with those of its defaults that no worker or operator has overruled. */
  topicInForce({ group, topic }: JobAttributes): string {
    return hasJobDefaults(topic) ? topicInForce(this.#groups.get(group), topic) : topic
  }

  /** The job of the group whose message is at this committed offset. */
  ofMessage(group: string, offset: number): JobRow | undefined {
    const job = this.at(offset)
    // A requeued or suspended job waits under its row id, which may be the offset of the message that it has left.
    if (job === undefined || job.stage === 'delayed' || job.stage === 'blocked') return undefined
    return job.attributes.group === group && job.offset === offset ? job : undefined
  }

  /** See {@link EarlyDrops.has}. */
  hasDroppedEarly(group: string): boolean {
    return this.#earlyDrops.has(group, this.#nowMs())
  }

  /** Whether a job, committed or pending, may name the group. */
  mayName(group: string): boolean {
    return this.#pendingIds.size > 0 || this.stored.ofGroup(group) !== undefined
  }

  /**
   * Must be called with a record that is about to be appended.
   * @param keyHashes  of the record `orderKeys` that follows it
   * @returns a function to call at its commit
   */
  expect(record: JobsAddedRecord, keyHashes?: readonly number[]): () => void {
    const { attributes, offset: first, stage, atMs, ids, names, wait } = record
    const attributesList = attributesOf(record)
    this.#outbox.jobsMeasured?.(attributes.group, 'added', ids.length)
    const added = ids.map((id, i) => {
      const rowId = first + i
      const step = { stage, offset: rowId, atMs, attempt: 0, detail: NO_DETAIL }
      this.#pendingIds.set(id, rowId)
      if (keyHashes?.[i]) this.#pendingKeyHashes.set(rowId, keyHashes[i])
      return this.#expect(
        rowId,
        afterStep({ rowId, attributes: attributesList[i]!, name: names?.[i] ?? undefined, wait }, step),
        id,
      )
    })
    return () => {
      for (const pending of added) {
        this.#settle(pending.job!.rowId, pending)
        this.#pendingIds.delete(pending.id!)
        if (keyHashes) this.#pendingKeyHashes.delete(pending.job!.rowId)
      }
    }
  }

  /** Takes a step of a job as {@link get} has it. After a cancel the caller must keep its message from running. */
  step(job: JobRow, event: JobEvent): void {
    if (event.type === 'begin' || event.type === 'wait') return void this.#pass(job, event)
    if (event.type === 'cancel') this.runs.keepProgress(job.rowId)
    if (event.type === 'cancel' && event.reason === 'expired' && isOfQueue(job.attributes.group))
      this.expiredMs.set(job.attributes.group, this.#nowMs())
    if (event.type === 'log') this.results.addLines(transition(job, event, this.#nowMs()), event, this.#nowMs())
    else this.#unwritten.set(job.rowId, this.#change(job, event))
    this.#isUrgent = true
    if (!this.parents.isHeld(job.rowId)) return
    this.#hasChild = true
    if (event.type === 'finish') this.watcher.handleChildDone(job.rowId)
  }

  /**
   * Retries a parent that has died of a child. Like a requeued job, it waits under its row id and is published again.
   */
  blockAgain(job: JobRow): void {
    this.step(job, { type: 'block', attributes: job.attributes, dueMs: job.wait!.dueMs })
    this.#blockedAgain.push(job)
  }

  /** The job after an event. A published parent is `blocked` in place of `queued` while it waits for a child again. */
  after(job: JobRow, event: JobEvent, nowMs: number = this.#nowMs()): JobRow {
    const next = transition(job, event, nowMs)
    const isBlocked = next.wait && next.state === 'queued' && next.stage === 'queued' && this.parents.waits(next)
    return isBlocked ? rowOf(next, 'blocked') : next
  }

  /** Like {@link step}, for the jobs among delayed messages. The caller stores this with the end of their wait. */
  stepDelayed(offsets: readonly number[], eventOf: (index: number) => JobEvent): TakenChanges {
    const { endCount } = this.events
    const changed = offsets.flatMap((rowId, i) => {
      const job = this.at(rowId)
      return job === undefined || isJobEnd(job.state) ? [] : this.#change(job, eventOf(i))
    })
    const handleCommitted = () => {
      for (const each of changed) this.#settle(each.job!.rowId, each)
    }
    const changes = changed.map(({ job }) => job!)
    const batches = this.events.take(endCount)
    return { batches, records: changes.length === 0 ? [] : [{ kind: 'jobsChanged', changes }], handleCommitted }
  }

  /** Called when the time of a delayed job has come. Ignores any other row id. */
  handleDue(rowId: number): void {
    const job = this.stored.count === 0 ? undefined : this.get(rowId)
    if (job?.state === 'delayed') this.step(job, { type: 'wait', failures: 0, dueMs: 0 })
  }

  /** Gives a job whose adding has just committed its first state. */
  handleAdded(job: Job): void {
    const row = rowOf(job)
    this.states.set(row)
    this.addToList(row)
  }

  /** Puts a {@link committed} job into the list of its state. @returns false if it is being forgotten */
  addToList(job: JobRow): boolean {
    const pending = this.#pending.get(job.rowId)
    if (pending !== undefined && pending.job === undefined) return false
    this.states.file(job, job.state, job.dueMs)
    return true
  }

  /** The record that says who drops the jobs of a group or a topic; none if there are no jobs. */
  droppedBy(scope: DropperRecord['scope'], name: string, by: string | undefined): DropperRecord[] {
    return this.stored.count + this.#pendingIds.size > 0 ? [{ kind: 'jobsDroppedBy', scope, name, by: by ?? null }] : []
  }

  /** Forgets a job that has ended, or whose end is noted. */
  forget(job: Job): void {
    invariant(!isOpen(this.get(job.rowId)), 'a job ends before it is forgotten')
    this.states.file(job, undefined)
    const last = this.#unwritten.get(job.rowId)?.job
    this.#unwritten.set(job.rowId, this.#expect(job.rowId, undefined, undefined, last))
    this.#isUrgent = true
  }

  // `JobPort.changes`.

  get hasChanges(): boolean {
    return this.#unwritten.size + this.results.bytes > 0 || this.runs.isFull || this.outputs.hasChanges
  }

  get hasUrgentChanges(): boolean {
    return this.#isUrgent || this.runs.isFull || this.outputs.hasChanges
  }

  get areAwaited(): boolean {
    return this.#hasChild || this.events.endCount > 0
  }

  get resultBytes(): number {
    return this.results.bytes + this.outputs.unwrittenBytes
  }

  isFullWith(results?: readonly JobResult[] | null): boolean {
    return (
      (results ?? []).reduce((sum, each) => sum + bytesOfResult(each), this.resultBytes) > PENDING_RESULTS_BYTES_MAX
    )
  }

  putOff(): void {
    this.#isUrgent = false
  }

  takeChanges(first: number): TakenChanges | undefined {
    if (!this.hasChanges && !this.runs.hasChanges && !this.events.hasFailures) return undefined
    const noted = this.#unwritten
    const locations: Record<'failure' | 'line' | 'checkpoint', KeptLocation[]> = {
      failure: [],
      line: [],
      checkpoint: [],
    }
    let next = first
    const batches = this.results.take(this.#nowMs(), this.#crc32, ({ rowId, result, is }) => {
      if (is !== 'result') locations[is].push([rowId, result.offset, next++])
      else noted.get(rowId)!.resultOffset = next++
    })
    this.#isUrgent = false
    this.#hasChild = false
    this.#unwritten = new Map()
    const runs = this.runs.hasChanges ? this.runs.take() : undefined
    const records: ControlRecord[] = runs === undefined ? [] : [runs.record]
    const output = this.outputs.hasChanges ? this.outputs.take(next) : undefined
    // A reader must get the last chunks before it hears of the job's end.
    if (output !== undefined) records.push(...output.records)
    if (locations.failure.length > 0) records.push({ kind: 'jobsFailed', failures: locations.failure })
    if (locations.line.length > 0) records.push({ kind: 'jobsLogged', lines: locations.line })
    for (const [rowId, offset, at] of locations.checkpoint) records.push({ kind: 'jobCheckpoint', rowId, offset, at })
    records.push(...this.#takeBlockedAgain(first), ...recordsOfPending(noted))
    const handleCommitted = () => {
      runs?.handleCommitted()
      noted.forEach((pending, rowId) => void this.#settle(rowId, pending))
      output?.handleCommitted()
    }
    return { batches: [...batches, ...(output?.batches ?? []), ...this.events.take()], records, handleCommitted }
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    this.takeChanges(0)
    for (const map of [this.#pending, this.#pendingIds, this.#pendingNames, this.#pendingKeyHashes]) map.clear()
  }

  /** These jobs are placed anew, so that a purge before their retry does not drop them. */
  *#takeBlockedAgain(placedAt: number): Generator<ControlRecord> {
    for (const { rowId, offset } of this.#blockedAgain.splice(0)) {
      const job = this.#pending.get(rowId)?.job
      if (job?.stage !== 'blocked') continue
      const copies = [...this.stored.updates.copiesOf(rowId), offset].sort((a, b) => a - b).slice(-JOB_COPIES_MAX)
      yield { kind: 'delays', due: [rowId, rowId + 1, BLOCKED_DUE_MS] }
      yield { kind: 'jobUpdated', rowId, topic: job.attributes.topic, copies, placedAt, dueMs: job.wait!.dueMs }
    }
  }

  /** A new leader restores the state of a job when it first needs it. */
  #withState(job: Job): JobRow {
    return this.states.rowOf(job) ?? this.#pass(rowOf(job), this.watcher.restore(job, null))
  }

  #pass(job: JobRow, event: PassingEvent): JobRow {
    const next = this.after(job, event)
    this.states.set(next)
    this.addToList(this.isPending(job.rowId) ? this.committed(job.rowId)! : next)
    // A postponed job is queued again when it is due, also if no worker is free.
    if (next.state === 'delayed' && next.stage === 'queued') this.watcher.checkJob(next.rowId, next.dueMs)
    return next
  }

  #change(job: JobRow, event: JobEvent): PendingJob {
    const next = this.after(job, event)
    if (isJobEnd(next.state) && next.state !== job.state) {
      this.#outbox.jobsMeasured?.(job.attributes.group, next.state, 1)
      this.events.handleEnded(next)
    } else this.states.set(next)
    const pending = this.#expect(job.rowId, next, this.#pending.get(job.rowId)?.id)
    if (job.stage === 'dead' && isOpen(next) && this.stored.suspensions.exclusions.size > 0)
      this.exclusive.handleGoingOn(job.rowId)
    return pending
  }

  #expect(rowId: number, job: Job | undefined, id: string | undefined, last?: Job): PendingJob {
    const pending = { job, id, last, resultOffset: NO_DETAIL }
    this.#pending.set(rowId, pending)
    if (job?.name !== undefined && isOpen(job) && !isOpen(this.stored.get(rowId))) {
      this.#pendingNames.set(nameIn(job.attributes.group, job.name), rowId)
      this.exclusive.handleOpened(job)
    }
    return pending
  }

  #settle(rowId: number, pending: PendingJob): void {
    const job = pending.job ?? pending.last
    if (this.#pending.get(rowId) === pending) this.#pending.delete(rowId)
    const name = job?.name && nameIn(job.attributes.group, job.name)
    if (name && this.#pendingNames.get(name) === rowId) this.#pendingNames.delete(name)
  }
}

/** The last step of each job, with the place of its result, and then the jobs to forget. */
function* recordsOfPending(noted: ReadonlyMap<number, PendingJob>): Generator<ControlRecord> {
  const changes: JobChange[] = []
  const rowIds: number[] = []
  noted.forEach((pending, rowId) => {
    if (pending.job === undefined) rowIds.push(rowId)
    const job = pending.job ?? pending.last
    if (job === undefined) return
    const { stage, offset, atMs, attempt, finisher, endedBy } = job
    const detail = pending.resultOffset
    changes.push(
      detail === NO_DETAIL ? job : afterStep(job, { stage, offset, atMs, attempt, detail, finisher, endedBy }),
    )
  })
  if (changes.length > 0) yield { kind: 'jobsChanged', changes }
  if (rowIds.length > 0) yield { kind: 'jobsForgotten', rowIds }
}

/** Unique, since names of groups do not contain NUL. */
export function nameIn(group: string, name: string): string {
  return `${group}\0${name}`
}
