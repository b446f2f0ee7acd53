import {
  ATOMIC_UNIT_BYTES_MAX,
  Attribute,
  BatchBuilder,
  baseOffsetOf,
  baseTimestampMsOf,
  COPY_HEADERS,
  type DecodedRecord,
  GomqError,
  groupOfQueue,
  isExpired,
  JOB_HEADER,
  jobTopicOf,
  jobTraitsOf,
  laneOf,
  NO_PRODUCER,
  RECORD_HEADERS_MAX,
  recordsBytesOf,
  redrivePolicyOf,
  retentionOf,
  topicOf,
} from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { JobPort, TakenChanges } from '../../job-table/job-port.js'
import { checkpointBatch } from '../../job-table/job-results.js'
import { COPIED_STEPS_BYTES_MAX } from '../../limits.js'
import { headerOf, storedRecord } from '../../records/stored-record.js'
import { isOpen, type Job } from '../../state/jobs/job.js'
import { NO_WRITER } from '../../state/jobs/job-outputs.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { JobEnqueuer } from '../adding/job-enqueuer.js'
import { newJobId } from '../adding/job-id.js'
import type { JobCapacity } from '../capacity/job-capacity.js'
import type { JobCancelling } from '../job-cancelling.js'
import type { RecordReads } from '../operating/record-reads.js'
import type { OutputReads } from '../output/output-reads.js'
import { findUnlinkedCopies } from './unlinked-copies.js'

const QOS = 1

const RETRY = 'a retry of the original'

/** A new job with the content, the checkpoint and the named steps of another. */
export interface Copy {
  /** Undefined: a random one. */
  readonly id?: string
  readonly topic: string
  readonly record: DecodedRecord
  readonly timestampMs: number
  readonly steps?: readonly Uint8Array[] | undefined
}

/** Copies jobs to other queues, in one atomic unit with the end of the originals. */
export class JobCopies {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #enqueuer: JobEnqueuer
  readonly #capacity: JobCapacity
  readonly #reads: RecordReads
  readonly #cancelling: JobCancelling
  readonly #outputReads: OutputReads

  constructor(
    context: EngineContext,
    groups: GroupPort,
    enqueuer: JobEnqueuer,
    capacity: JobCapacity,
    reads: RecordReads,
    cancelling: JobCancelling,
    outputReads: OutputReads,
  ) {
    this.#outputReads = outputReads
    this.#reads = reads
    this.#cancelling = cancelling
    this.#context = context
    this.#groups = groups
    this.#enqueuer = enqueuer
    this.#capacity = capacity
  }

  /** See {@link JobPort.copyDead}. A death cannot be refused, so in a full table the copy replaces the dead job. */
  ofDead(...[group, dead, offset]: Parameters<JobPort['copyDead']>): TakenChanges | undefined {
    const { jobs, options, delivery } = this.#context
    const target = this.#targetOf(group)
    if (target === undefined || this.#groups.of(target).topics === undefined) return undefined
    const [originals, copies]: [Job[], Copy[]] = [[], []]
    const withSteps: [Job, Copy][] = []
    for (const { batch, index } of dead) {
      const job = jobs.ofMessage(group, baseOffsetOf(batch) + index)
      if (job?.state !== 'dead' || isExpired(batch, delivery.nowMs)) continue
      // Its copy and its dead letter must fit into one atomic unit.
      if (recordsBytesOf(batch, index, index + 1) > ATOMIC_UNIT_BYTES_MAX) {
        options.outbox.jobNotCopied?.(group, jobs.idOf(job.rowId)!)
        continue
      }
      const copy = this.#copyFor(target, job, storedRecord(batch, index), baseTimestampMsOf(batch))
      if (jobs.outputs.of(job.rowId)?.steps?.count) withSteps.push([job, copy])
      else {
        originals.push(job)
        copies.push(copy)
      }
    }
    const hasCapacity = this.#book(target, copies.length)
    const added = this.add(copies, offset)
    const handleCommitted = () => {
      added.handleCommitted()
      this.#copyWithSteps(withSteps.values())
      if (hasCapacity) return
      this.#groups.of(group).whenReady(() => {
        for (const { rowId } of originals) this.discard(rowId)
      })
    }
    return { ...added, handleCommitted }
  }

  /** Reads the records of a job's steps for a copy. @param then  gets LIMIT_EXCEEDED if they are too large for one */
  readSteps(rowId: number, then: (steps: Uint8Array[] | GomqError) => void): void {
    const { jobs } = this.#context
    if ((jobs.outputs.of(rowId)?.steps?.bytes ?? 0) <= COPIED_STEPS_BYTES_MAX)
      return this.#outputReads.collectSteps(rowId, (record) => new Uint8Array(record), then)
    const why = `the steps of the job ${jobs.idOf(rowId)} have more than ${COPIED_STEPS_BYTES_MAX} bytes`
    then(new GomqError('LIMIT_EXCEEDED', `${why}, so it cannot be moved; run it in its queue, or remove it`))
  }

  /** The copy that a job got when it died; undefined: there is none, or it is forgotten. */
  copyOf(dead: Job): JobRow | undefined {
    const found = this.#context.jobs.withId(this.#copyIdOf(dead))
    // A client may have chosen this id. No queue is its own dead-letter queue.
    return found?.attributes.group === dead.attributes.group ? undefined : found
  }

  /** See {@link JobPort.cancelCopies}. A redrive may come when the original is forgotten, and would run it again. */
  cancelOf(group: string, offsets: readonly number[]): void {
    const { jobs } = this.#context
    const [copies, unlinked]: [JobRow[], JobRow[]] = [[], []]
    for (const offset of offsets) {
      const job = jobs.ofMessage(group, offset)
      if (job?.state !== 'dead') continue
      let copy = this.copyOf(job)
      if (copy === undefined) unlinked.push(job)
      // A dead-letter queue may have one of its own.
      for (let last = job; copy?.state === 'dead' && copy.rowId > last.rowId; copy = this.copyOf(last)) {
        const { rowId, attributes } = copy
        this.#groups.of(attributes.group).whenReady(() => this.discard(rowId))
        last = copy
      }
      if (copy !== undefined) copies.push(copy)
    }
    this.#cancel(copies)
    const target = this.#targetOf(group)
    if (target === undefined) return
    findUnlinkedCopies(jobs, this.#reads, target, unlinked, (rowIds) => {
      this.#cancel(rowIds.flatMap((rowId) => jobs.get(rowId) ?? []))
      this.#cancelling.flush([])
    })
  }

  /** Gives up a job that a copy replaces, if it is dead and no parent needs it. Its group must be ready. */
  discard(rowId: number): void {
    const { jobs, state } = this.#context
    const job = jobs.get(rowId)
    if (
      job?.state === 'dead' &&
      !jobs.parents.isHeld(rowId) &&
      state.groups.get(job.attributes.group)?.dead.has(job.offset)
    )
      this.#groups.of(job.attributes.group).discard([job.offset])
  }

  /** The caller must append the result at once. @param offset  where the first copy will be */
  add(copies: readonly Copy[], offset: number): TakenChanges {
    const { jobs, state, options, delivery } = this.#context
    const added = copies.map(({ id: wanted, topic, record, timestampMs }, i) => {
      // Clients choose their ids, and the log must never have two jobs with one id.
      const id = wanted === undefined || jobs.withId(wanted) ? newJobId(options.random) : wanted
      const others = Object.entries(record.headers ?? {}).filter(([name]) => name !== JOB_HEADER)
      const headers = Object.fromEntries([[JOB_HEADER, id], ...others].slice(0, RECORD_HEADERS_MAX))
      const { key, value, isText } = record
      const group = laneOf(topic)
      const ttlMs = retentionOf(group, state.groups.get(group)?.settings.labels)?.ttlMs
      const builder = new BatchBuilder(topic, QOS | (key === null ? 0 : Attribute.KEYED), ttlMs)
      builder.append({ timestampDeltaMs: 0, key, value, isText, headers })
      const batch = builder.finish({ baseTimestampMs: timestampMs, ...NO_PRODUCER }, options.crc32)
      return { batch, topic, ...this.#enqueuer.expectOwn(batch, id, offset + i, delivery.nowMs) }
    })
    const checkpoints = copies
      .flatMap(({ topic, record: { checkpoint } }, i) =>
        checkpoint ? { group: laneOf(topic), rowId: offset + i, checkpoint } : [],
      )
      .map(({ group, rowId, checkpoint }, i) => {
        const batch = checkpointBatch(group, checkpoint, delivery.nowMs, options.crc32)
        const record = { kind: 'jobCheckpoint', rowId, offset: rowId, at: offset + copies.length + i } as const
        // The group buffers the copy as it commits, but only a read adds the checkpoint.
        const handleCommitted = () => this.#groups.of(group).handleUpdated(rowId, { priority: false, value: true })
        return { batch, topic: topicOf(batch), record, handleCommitted }
      })
    for (const [i, { steps }] of copies.entries())
      if (steps?.length) jobs.outputs.append(jobs.get(offset + i)!, NO_WRITER, steps, true)
    const batches = [...added, ...checkpoints]
    const handleCommitted = () => {
      for (const each of batches) each.handleCommitted()
    }
    return { batches, records: batches.map(({ record }) => record), handleCommitted }
  }

  /**
   * Steps must be read first, so these copies follow the deaths, one at a time. A job that gets no copy stays dead in
   * its own queue, with its steps.
   */
  #copyWithSteps(left: Iterator<[Job, Copy]>): void {
    const { jobs, state, queue, reserve, options } = this.#context
    const next = left.next()
    if (next.done) return
    const [{ rowId, detail, attributes }, copy] = next.value
    this.readSteps(rowId, (steps) => {
      const [job, target] = [jobs.get(rowId), laneOf(copy.topic)]
      if (job?.state === 'dead' && job.detail === detail && !state.isErased(job)) {
        const isOpenToCopy = this.#groups.of(target).topics !== undefined && reserve.diskFullError === undefined
        if (steps instanceof GomqError || !isOpenToCopy || !this.#book(target, 1))
          options.outbox.jobNotCopied?.(attributes.group, jobs.idOf(rowId)!)
        else {
          this.#groups.flush()
          const { batches, records, handleCommitted } = this.add([{ ...copy, steps }], queue.logEndOffset)
          this.#groups.write(batches, records, handleCommitted)
        }
      }
      queue.whenCommitted(() => this.#copyWithSteps(left))
    })
  }

  /** The rows end at once. That keeps the messages from running, even if their group learns of it later. */
  #cancel(copies: readonly JobRow[]): void {
    const byGroup = new Map<string, number[]>()
    for (const copy of copies.filter(isOpen)) {
      const { stage, attributes, offset } = copy
      if (stage === 'queued') {
        this.#context.jobs.step(copy, { type: 'cancel', reason: 'asked', by: RETRY })
        if (!byGroup.get(attributes.group)?.push(offset)) byGroup.set(attributes.group, [offset])
      } else this.#cancelling.cancel(copy, 'asked', RETRY)
    }
    for (const [name, offsets] of byGroup) this.#groups.of(name).whenReady(() => this.#groups.of(name).cancel(offsets))
  }

  /** The dead-letter queue of a queue's redrive policy. */
  #targetOf(group: string): string | undefined {
    const policy = redrivePolicyOf(group, this.#context.state.groups.get(group)?.settings.labels)
    return policy && groupOfQueue(policy.target)
  }

  /** Takes capacity for copies that are appended at once. @returns false if the table is full */
  #book(group: string, count: number): boolean {
    try {
      this.#capacity.book({ user: null, byGroup: new Map([[group, { count, extraBytes: 0 }]]) })
      return true
    } catch (error) {
      if (error instanceof GomqError) return false
      throw error
    }
  }

  #copyFor(target: string, job: Job, record: DecodedRecord, baseTimestampMs: number): Copy {
    const id = this.#context.jobs.idOf(job.rowId)!
    const { kind, tenant } = jobTraitsOf(job.attributes.topic)
    const headers = {
      ...record.headers,
      [COPY_HEADERS.topic]: job.attributes.topic,
      [COPY_HEADERS.id]: id,
      [COPY_HEADERS.firstId]: headerOf(record, COPY_HEADERS.firstId) ?? id,
      [COPY_HEADERS.attempts]: String((Number(headerOf(record, COPY_HEADERS.attempts)) || 0) + job.attempt),
    }
    return {
      id: this.#copyIdOf(job),
      topic: jobTopicOf(target, { kind, tenant }),
      record: { ...record, headers },
      timestampMs: baseTimestampMs + record.timestampDeltaMs,
    }
  }

  /** Half of the job's id, and the offset of its dead letter. So each death has its own copy, and its row names it. */
  #copyIdOf({ rowId, detail }: Job): string {
    return this.#context.jobs.idOf(rowId)!.slice(12) + detail.toString(16).padStart(12, '0').slice(-12)
  }
}
