import { BatchBuilder, type Crc32 } from '@gomq/protocol'
import { isJobEnd, type JobResult, NO_PRODUCER, RESULTS_PREFIX } from '@gomq/protocol/internal'
import { offsetsOf } from './flat-ranges.js'
import { JobRunNotes, type RunEvent } from './job-run-notes.js'
import type { Outbox } from './outbox.js'
import type { ControlRecord } from './state/control-record.js'
import {
  afterStep,
  type CancelReason,
  detailOfReason,
  type Job,
  type JobRun,
  type JobStep,
  KEYLESS_FINISHER,
  NO_DETAIL,
} from './state/jobs/job.js'
import type { DropperRecord } from './state/jobs/job-droppers.js'
import type { JobChange, JobsAddedRecord } from './state/jobs/job-records.js'
import type { Jobs } from './state/jobs/jobs.js'

/** Bytes that a result needs in its batch besides its value and its error. */
const RESULT_OVERHEAD_BYTES = 1_024

/** Results expire at once, so that no reader gets them and the cleaner keeps only those that are pinned. */
const RESULT_TTL_MS = 1

/** What is to be appended for the noted changes, in the atomic unit of the groups' progress. */
export interface TakenChanges {
  readonly batches: readonly { readonly batch: Uint8Array; readonly topic: string }[]
  readonly records: readonly ControlRecord[]
  handleCommitted(): void
}

/** A job as it will be when its pending records have committed; undefined: it will be forgotten. */
interface Coming {
  readonly job: Job | undefined
  /** Only for a job whose adding has not committed. */
  readonly id: string | undefined
  /** For a job that will be forgotten: its last change, if no record has that yet. */
  readonly last: Job | undefined
  /** The offset of its result, when {@link JobChanges.take} has placed that. */
  resultOffset: number
}

/**
 * The jobs as the leader sees them: with the changes that are noted or pending. Every end of a job passes through here,
 * and is refused if the job has ended. So a job has one end, and the first in the log counts.
 */
export class JobChanges {
  readonly runs: JobRunNotes
  readonly #jobs: Jobs
  readonly #crc32: Crc32
  readonly #nowMs: () => number
  readonly #outbox: Pick<Outbox, 'jobsMeasured'>
  readonly #coming = new Map<number, Coming>()
  /** The keys of pending new jobs, by id and by group and name. */
  readonly #comingIds = new Map<string, number>()
  readonly #comingNames = new Map<string, number>()
  /** The last change of each job that is in no record yet. */
  #noted = new Map<number, Coming>()
  #results: { readonly group: string; readonly key: number; readonly result: JobResult }[] = []
  #resultBytes = 0
  #isUrgent = false
  /** By the key of an open job, the functions to call at its end. */
  readonly #endListeners = new Map<number, (() => void)[]>()

  constructor(jobs: Jobs, crc32: Crc32, nowMs: () => number, outbox: Pick<Outbox, 'jobsMeasured'>) {
    this.runs = new JobRunNotes(jobs.runs, nowMs, outbox)
    this.#outbox = outbox
    this.#jobs = jobs
    this.#crc32 = crc32
    this.#nowMs = nowMs
  }

  /** Whether changes wait for {@link take}. */
  get hasNotes(): boolean {
    return this.#noted.size > 0 || this.runs.isFull
  }

  /** Whether such changes were noted since {@link putOff}. */
  get hasUrgentNotes(): boolean {
    return this.#isUrgent || this.runs.isFull
  }

  /** Upper bound for the size of the noted results. */
  get resultBytes(): number {
    return this.#resultBytes
  }

  /** Number of pending new jobs. */
  get addedCount(): number {
    return this.#comingIds.size
  }

  /** Lets the changes that are noted so far wait for a later record. */
  putOff(): void {
    this.#isUrgent = false
  }

  get(key: number): Job | undefined {
    const coming = this.#coming.get(key)
    return coming === undefined ? this.#jobs.get(key) : coming.job
  }

  idOf(key: number): string | undefined {
    return this.#coming.get(key)?.id ?? this.#jobs.idOf(key)
  }

  /** Whether a change of the job has not committed. */
  isPending(key: number): boolean {
    return this.#coming.has(key)
  }

  withId(id: string): Job | undefined {
    return this.get(this.#comingIds.get(id) ?? this.#jobs.keyOfId(id) ?? -1)
  }

  /** The jobs with a name: the newest open one or else the newest, then the other open ones and an ended one. */
  withName(group: string, name: string): Job[] {
    const { byName, namesakes, outlasted } = this.#jobs.ofGroup(group) ?? {}
    const keys = new Set([
      this.#comingNames.get(nameIn(group, name)),
      byName?.get(name),
      ...(namesakes?.get(name) ?? []),
      outlasted?.get(name),
    ])
    return [...keys].flatMap((key) => this.get(key ?? -1) ?? [])
  }

  /** The job whose message is, or was, at this committed offset. */
  at(offset: number): Job | undefined {
    return this.#jobs.count === 0 ? undefined : this.get(this.#jobs.keyAt(offset))
  }

  /** The job of the group whose message is at this committed offset. */
  ofMessage(group: string, offset: number): Job | undefined {
    const job = this.at(offset)
    return job?.kind.group === group && job.offset === offset ? job : undefined
  }

  /** A child of the group's job at this offset that is open, or whose end has not committed. */
  openChildOf(group: string, offset: number): number | undefined {
    const isOpen = (job: Job | undefined) => job !== undefined && !isJobEnd(job.stage)
    // Children mostly end in their order, so few of them are waited for.
    return this.ofMessage(group, offset)?.wait?.after.findLast(
      (key) => isOpen(this.get(key)) || isOpen(this.#jobs.get(key)),
    )
  }

  /** Calls `then` when the end of the open job with this key has committed. */
  whenEnded(key: number, then: () => void): void {
    if (!this.#endListeners.get(key)?.push(then)) this.#endListeners.set(key, [then])
  }

  /** Whether a job, committed or pending, may name the group. */
  mayName(group: string): boolean {
    return this.#comingIds.size > 0 || this.#jobs.ofGroup(group) !== undefined
  }

  /** Must be called with a record that is about to be appended. @returns a function to call at its commit */
  expect({ jobKind: kind, offset: first, stage, atMs, ids, names, wait }: JobsAddedRecord): () => void {
    this.#outbox.jobsMeasured?.(kind.group, 'added', ids.length)
    const added = ids.map((id, i) => {
      const key = first + i
      const name = names?.[i] ?? undefined
      const step = { stage, offset: key, atMs, attempt: 0, detail: NO_DETAIL }
      const coming = comingOf(afterStep({ key, kind, name, wait }, step), id)
      this.#coming.set(key, coming)
      this.#comingIds.set(id, key)
      if (name !== undefined) this.#comingNames.set(nameIn(kind.group, name), key)
      return coming
    })
    return () => {
      for (const coming of added) {
        const { key, name } = coming.job!
        this.#settle(key, coming)
        this.#comingIds.delete(coming.id!)
        if (name !== undefined && this.#comingNames.get(nameIn(kind.group, name)) === key)
          this.#comingNames.delete(nameIn(kind.group, name))
      }
    }
  }

  /**
   * Called when a worker has begun the messages in these half-open ranges, or has ended its attempts of them.
   * @param begunMs  for an end: when the worker got them
   */
  handleRun(
    event: RunEvent,
    group: string,
    ranges: readonly number[],
    { worker, begunMs }: Omit<JobRun, 'attempt'>,
    attemptOf: (offset: number) => number,
  ): void {
    for (const offset of offsetsOf(ranges)) {
      const job = this.ofMessage(group, offset)
      if (job !== undefined) this.runs[event](job, { begunMs, worker, attempt: attemptOf(offset) })
    }
  }

  /** Called when a member has finished the messages in these half-open ranges. */
  handleDone(
    group: string,
    memberKey: number | undefined,
    ranges: readonly number[],
    attemptOf: (offset: number) => number,
    results: ReadonlyMap<number, JobResult> | undefined,
  ): void {
    if (this.#jobs.ofGroup(group) === undefined) return
    for (const offset of offsetsOf(ranges)) {
      const job = this.#openAt(group, offset)
      if (job === undefined) continue
      this.#note(job, { stage: 'done', attempt: attemptOf(offset), finisher: memberKey ?? KEYLESS_FINISHER })
      const result = results?.get(offset)
      if (result === undefined) continue
      this.#results.push({ group, key: job.key, result })
      this.#resultBytes += bytesOfResult(result)
    }
  }

  handleDead(group: string, offset: number, attempt: number, letterOffset: number): void {
    const job = this.#openAt(group, offset)
    if (job !== undefined) this.#note(job, { stage: 'dead', attempt, detail: letterOffset })
  }

  /** Called when a dead message is redriven. Its job runs again under the same id. */
  handleRevived(group: string, offset: number): void {
    const job = this.at(offset)
    if (job?.kind.group === group && job.stage === 'dead') this.#note(job, { stage: 'queued' })
  }

  /** Called when a message of the group is cancelled. */
  handleCancelled(group: string, offset: number, attempt: number, by: string | undefined): void {
    const job = this.#openAt(group, offset)
    if (job !== undefined) this.cancel(job, 'asked', by, attempt)
  }

  /** Ends an open job. The caller must see to it that its message does not run. @param by  who has asked for it */
  cancel(job: Job, reason: CancelReason, by: string | undefined, attempt = 0): void {
    this.runs.keepProgress(job.key)
    this.#note(job, { stage: 'cancelled', attempt, detail: detailOfReason(reason), cancelledBy: by })
  }

  /** Called when the children of a blocked job have ended. */
  unblock(job: Job): void {
    this.#note(job, { stage: 'delayed' })
  }

  /**
   * Called when delayed messages are about to be published, in this order, from `offset` on.
   * @returns what their atomic unit needs, so that the jobs among them keep their ids
   */
  release(delayedOffsets: readonly number[], offset: number): Omit<TakenChanges, 'batches'> {
    return this.#beside(
      delayedOffsets.flatMap((key, i) => {
        const job = this.at(key)
        return job === undefined
          ? []
          : [afterStep(job, { ...job, stage: 'queued', offset: offset + i, atMs: this.#nowMs() })]
      }),
    )
  }

  /** Called when delayed messages are about to be cancelled. @returns the record that ends their jobs */
  withdraw(delayedOffsets: readonly number[], cancelledBy: string | undefined): Omit<TakenChanges, 'batches'> {
    const end = {
      stage: 'cancelled',
      atMs: this.#nowMs(),
      detail: detailOfReason('notPublished'),
      cancelledBy,
    } as const
    return this.#beside(
      delayedOffsets.flatMap((key) => {
        const job = this.at(key)
        return job === undefined || isJobEnd(job.stage) ? [] : [{ ...job, ...end }]
      }),
    )
  }

  /** The record that says who drops the jobs of a group or a topic; none if there are no jobs. */
  droppedBy(scope: DropperRecord['scope'], name: string, by: string | undefined): DropperRecord[] {
    const hasJobs = scope === 'group' ? this.mayName(name) : this.#jobs.count + this.addedCount > 0
    return hasJobs ? [{ kind: 'jobsDroppedBy', scope, name, by: by ?? null }] : []
  }

  forget(key: number): void {
    this.#put(key, comingOf(undefined, undefined, this.#noted.get(key)?.job))
  }

  /** Takes the noted changes. @param offset  where the first of the returned batches will be */
  take(offset: number): TakenChanges {
    const noted = this.#noted
    const batches = this.#resultBatches(offset)
    this.#isUrgent = false
    this.#noted = new Map()
    this.#results = []
    this.#resultBytes = 0
    const changes: JobChange[] = []
    const keys: number[] = []
    noted.forEach(({ job, last = job, resultOffset: detail }, key) => {
      if (job === undefined) keys.push(key)
      if (last === undefined) return
      const { stage, offset, atMs, attempt, finisher } = last
      changes.push(detail === NO_DETAIL ? last : afterStep(last, { stage, offset, atMs, attempt, detail, finisher }))
    })
    const runs = this.runs.hasNotes ? this.runs.take() : undefined
    const records: ControlRecord[] = runs === undefined ? [] : [runs.record]
    if (changes.length > 0) records.push({ kind: 'jobsChanged', changes })
    if (keys.length > 0) records.push({ kind: 'jobsForgotten', keys })
    const handleCommitted = () => {
      runs?.handleCommitted()
      noted.forEach((coming, key) => void this.#settle(key, coming))
      if (this.#endListeners.size > 0)
        for (const [key, { job }] of noted) if (isJobEnd(job?.stage ?? 'done')) this.#tellEnded(key)
    }
    return { batches, records, handleCommitted }
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    for (const map of [this.#coming, this.#comingIds, this.#comingNames, this.#noted, this.#endListeners]) map.clear()
    this.#results = []
    this.#isUrgent = false
  }

  /** Changes that the caller stores, in place of {@link take}. */
  #beside(changes: readonly Job[]): Omit<TakenChanges, 'batches'> {
    for (const job of changes) this.#countEnd(job)
    const coming = changes.map((job) => comingOf(job))
    for (const each of coming) this.#coming.set(each.job!.key, each)
    const handleCommitted = () => {
      for (const each of coming) this.#settle(each.job!.key, each)
      for (const { key, stage } of changes) if (isJobEnd(stage)) this.#tellEnded(key)
    }
    return { records: changes.length === 0 ? [] : [{ kind: 'jobsChanged', changes }], handleCommitted }
  }

  #openAt(group: string, offset: number): Job | undefined {
    const job = this.ofMessage(group, offset)
    return job !== undefined && !isJobEnd(job.stage) ? job : undefined
  }

  #note(job: Job, step: Pick<JobStep, 'stage'> & Partial<JobStep>): void {
    const { stage, attempt = 0, detail = NO_DETAIL, finisher = job.finisher, cancelledBy = job.cancelledBy } = step
    const next = { stage, offset: job.offset, atMs: this.#nowMs(), attempt, detail, finisher, cancelledBy }
    const changed = afterStep(job, next)
    this.#put(job.key, comingOf(changed, this.#coming.get(job.key)?.id))
    this.#countEnd(changed)
  }

  #countEnd({ kind, stage }: Job): void {
    if (isJobEnd(stage)) this.#outbox.jobsMeasured?.(kind.group, stage, 1)
  }

  #put(key: number, coming: Coming): void {
    this.#coming.set(key, coming)
    this.#noted.set(key, coming)
    this.#isUrgent = true
  }

  #tellEnded(key: number): void {
    const listeners = this.#endListeners.get(key) ?? []
    this.#endListeners.delete(key)
    for (const then of listeners) then()
  }

  #settle(key: number, coming: Coming): void {
    if (this.#coming.get(key) === coming) this.#coming.delete(key)
  }

  /** One batch for each group. Tells each noted job where its result is. @param first  the offset of the first batch */
  #resultBatches(first: number): TakenChanges['batches'] {
    let offset = first
    const groups = new Set(this.#results.map(({ group }) => group))
    return [...groups].map((group) => {
      const topic = RESULTS_PREFIX + group
      const builder = new BatchBuilder(topic, 1, RESULT_TTL_MS)
      for (const each of this.#results) {
        if (each.group !== group) continue
        const { value, code, error } = each.result
        const headers = value === null ? { code: code ?? '', error: error ?? '' } : null
        builder.append({ timestampDeltaMs: 0, key: null, value: value ?? '', headers })
        this.#noted.get(each.key)!.resultOffset = offset++
      }
      return { topic, batch: builder.finish({ baseTimestampMs: this.#nowMs(), ...NO_PRODUCER }, this.#crc32) }
    })
  }
}

function comingOf(job: Job | undefined, id?: string, last?: Job): Coming {
  return { job, id, last, resultOffset: NO_DETAIL }
}

/** Upper bound for the bytes that a result needs in the log. */
export function bytesOfResult({ value, code, error }: JobResult): number {
  return RESULT_OVERHEAD_BYTES + (value?.byteLength ?? 3 * ((code?.length ?? 0) + (error?.length ?? 0)))
}

/** Unique, since names of groups do not contain NUL. */
export function nameIn(group: string, name: string): string {
  return `${group}\0${name}`
}
