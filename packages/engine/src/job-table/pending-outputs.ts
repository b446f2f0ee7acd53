import {
  BatchBuilder,
  CHUNK_OVERHEAD_BYTES,
  type Crc32,
  countedBytesOf,
  type JobHolder,
  NO_PRODUCER,
  OUTPUT_START,
  RESULTS_PREFIX,
} from '@gomq/protocol'
import { AwaitedRecord } from '../log/awaited-record.js'
import type { Job } from '../state/jobs/job.js'
import { NO_WRITER, type OutputChange, type OutputWriter } from '../state/jobs/job-outputs.js'
import type { Jobs } from '../state/jobs/jobs.js'
import type { TakenChanges } from './job-port.js'
import { RESULT_OVERHEAD_BYTES, RESULT_TTL_MS } from './job-results.js'
import { RecentChunks } from './recent-chunks.js'

/** An output with its pending changes. */
interface LatestOutput {
  readonly writer: OutputWriter
  /** What it counts against the limit. A rewind lowers that only when it has committed. */
  readonly bytes: number
  /** The same for its named steps, with the number of their records. */
  readonly steps?: { readonly count: number; readonly bytes: number } | undefined
  /** The record of its last change; undefined: that has committed. */
  readonly record?: AwaitedRecord
}

interface PendingChange extends LatestOutput {
  readonly job: Job
  readonly chunks: readonly Uint8Array[]
  /** For a rewind: the first offset to discard. */
  readonly from: number | undefined
  readonly isSteps: true | undefined
}

/** The changes of outputs that have not committed. Those of all jobs share the next record of the groups. */
export class PendingOutputs {
  readonly recent: RecentChunks = new RecentChunks()
  /** Upper bound for the size in the log of the changes that are in no record yet. */
  unwrittenBytes = 0
  readonly #stored: Jobs
  readonly #crc32: Crc32
  readonly #nowMs: () => number
  /** By row id. */
  readonly #latest = new Map<number, PendingChange>()
  /** By group. */
  #unwritten = new Map<string, PendingChange[]>()
  #nextRecord = new AwaitedRecord()
  /** By row id: the offset of the last named step, or of a cut, while that has not committed. */
  readonly #lastSteps = new Map<number, number>()

  constructor(stored: Jobs, crc32: Crc32, nowMs: () => number) {
    this.#stored = stored
    this.#crc32 = crc32
    this.#nowMs = nowMs
  }

  /** Whether any job has written. */
  get isUsed(): boolean {
    return this.#latest.size + this.#stored.outputs.count > 0
  }

  get hasChanges(): boolean {
    return this.#unwritten.size > 0
  }

  /** Undefined: the job has never written. */
  of(rowId: number): LatestOutput | undefined {
    return this.#latest.get(rowId) ?? this.#stored.outputs.of(rowId)
  }

  /** Whether the job's output belongs to another delivery than this one. */
  isOfAnother(rowId: number, { member, dispatchId }: JobHolder): boolean {
    const writer = this.of(rowId)?.writer
    return writer !== undefined && (writer.member !== member || writer.dispatchId !== dispatchId)
  }

  /** Whether its last attempt has written, and none since the log lost its end and went on at `lossEnd`. */
  mayLackChunks(rowId: number, lossEnd: number): boolean {
    const { last = -1, writer } = this.#stored.outputs.of(rowId) ?? {}
    return Boolean(writer?.sequence) && last >= 0 && last < lossEnd && !this.#latest.has(rowId)
  }

  /** Whether a worker has had more writes confirmed than the output has. @param written  its next sequence */
  lacks(rowId: number, written: number): boolean {
    return written > (this.of(rowId)?.writer.sequence ?? 0)
  }

  /** @param writer  as it is after the write */
  append(job: Job, writer: OutputWriter, chunks: readonly Uint8Array[], isSteps?: true): AwaitedRecord {
    return this.#add(job, writer, chunks, undefined, isSteps)
  }

  /**
   * Discards the chunks behind the job's last checkpoint, suspension or named step, or all if it has none. All are in
   * one log, so offsets are the marks. Only a step may not have committed, so {@link take} looks for that.
   */
  rewind(job: Job, writer: OutputWriter): AwaitedRecord {
    const checkpointAt = this.#stored.checkpoints.byRowId.get(job.rowId) ?? OUTPUT_START
    return this.#add(job, writer, [], Math.max(checkpointAt, job.wait?.suspendedAt ?? OUTPUT_START))
  }

  /** Discards the named steps and the chunks from this offset on. No worker may have the job. */
  cut(job: Job, from: number): void {
    this.#add(job, NO_WRITER, [], from, true)
    this.#add(job, NO_WRITER, [], from)
  }

  /** Takes the changes, with one batch for each group that has new chunks. @param first  where the first will be */
  take(first: number): TakenChanges {
    const [byGroup, record] = [this.#unwritten, this.#nextRecord]
    this.#unwritten = new Map()
    this.#nextRecord = new AwaitedRecord()
    this.unwrittenBytes = 0
    const changes: OutputChange[] = []
    const batches: TakenChanges['batches'][number][] = []
    let next = first
    for (const [group, pending] of byGroup) {
      const builder = new BatchBuilder(RESULTS_PREFIX + group, 1, RESULT_TTL_MS)
      for (const { job, writer, chunks, from: mark, isSteps } of pending) {
        const [{ rowId, offset }, { member, dispatchId, sequence }] = [job, writer]
        const from = mark === undefined ? next : isSteps ? mark : Math.max(mark, this.#lastStepOf(rowId))
        changes.push({ rowId, offset, member, dispatchId, sequence, from, sizes: chunks.map(sizeOf), isSteps })
        if (isSteps) this.#lastSteps.set(rowId, from)
        for (const value of chunks) {
          builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
          this.recent.add(next++, value)
        }
      }
      if (builder.recordCount === 0) continue
      const batch = builder.finish({ baseTimestampMs: this.#nowMs(), ...NO_PRODUCER }, this.#crc32)
      batches.push({ topic: builder.topic, batch })
    }
    const handleCommitted = () => {
      for (const { rowId } of changes) {
        if (this.#latest.get(rowId)?.record !== record) continue
        this.#latest.delete(rowId)
        this.#lastSteps.delete(rowId)
      }
      record.handleStored(this.#nowMs())
    }
    return { batches, records: [{ kind: 'jobsOutput', changes }], handleCommitted }
  }

  #lastStepOf(rowId: number): number {
    return this.#lastSteps.get(rowId) ?? this.#stored.outputs.of(rowId)?.steps?.last ?? OUTPUT_START
  }

  #add(
    job: Job,
    writer: OutputWriter,
    chunks: readonly Uint8Array[],
    from: number | undefined,
    isSteps?: true,
  ): AwaitedRecord {
    let { bytes = 0, steps } = this.of(job.rowId) ?? {}
    if (!isSteps) bytes += countedBytesOf(chunks)
    else steps = { count: (steps?.count ?? 0) + chunks.length, bytes: (steps?.bytes ?? 0) + countedBytesOf(chunks) }
    const change = { job, writer, chunks, from, isSteps, bytes, steps, record: this.#nextRecord }
    this.#latest.set(job.rowId, change)
    if (!this.#unwritten.get(job.attributes.group)?.push(change)) this.#unwritten.set(job.attributes.group, [change])
    this.unwrittenBytes += loggedBytesOf(chunks)
    return change.record
  }
}

/** Upper bound for the bytes that these chunks need in the log. */
export function loggedBytesOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, chunk) => sum + RESULT_OVERHEAD_BYTES + chunk.byteLength, 0)
}

function sizeOf(chunk: Uint8Array): number {
  return CHUNK_OVERHEAD_BYTES + chunk.byteLength
}
