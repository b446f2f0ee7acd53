import {
  BatchBuilder,
  type Crc32,
  type DecodedRecord,
  decodeMsgpack,
  encodeMsgpack,
  GomqError,
  JOB_CHECKPOINT_BYTES_MAX,
  type JobResult,
  type LoggedLine,
  NO_PRODUCER,
  RESULTS_PREFIX,
} from '@gomq/protocol'
import { decodeControlBatch } from '../state/control-record.js'
import {
  type FailedAttempt,
  type FailedDelivery,
  fromStoredDeliveries,
  type StoredDeliveries,
  storedDeliveries,
} from '../state/groups/failed-attempts.js'
import type { JobRun } from '../state/jobs/job.js'
import { type Job, resultOffsetOf } from '../state/jobs/job.js'
import { partOfChange } from '../state/jobs/job-outputs.js'
import type { KeptLocation } from '../state/jobs/job-records.js'
import type { JobEvent } from '../state/jobs/job-transition.js'
import type { TakenChanges } from './job-port.js'

/** Bytes that a result needs in its batch besides its value and its error. */
export const RESULT_OVERHEAD_BYTES = 1_024

/** Results expire at once, so that no reader gets them and the cleaner keeps only those that are pinned. */
export const RESULT_TTL_MS = 1

interface PendingResult {
  readonly rowId: number
  readonly result: JobResult
  readonly is: 'result' | 'failure' | 'line' | 'checkpoint'
}

/** The results, failed attempts, lines and checkpoints that are in no batch yet. */
export class JobResults {
  /** Upper bound for their size in the log. */
  bytes = 0
  readonly #byGroup = new Map<string, PendingResult[]>()

  add({ rowId, attributes }: Job, result: JobResult, is: PendingResult['is'] = 'result'): void {
    const noted = { rowId, result, is }
    if (!this.#byGroup.get(attributes.group)?.push(noted)) this.#byGroup.set(attributes.group, [noted])
    this.bytes += bytesOfResult(result)
  }

  addFailure(job: Job, failed: FailedDelivery, run: JobRun | undefined): void {
    const [texts, numbers, details = []] = storedDeliveries([failed])
    const start = run === undefined ? [] : [Math.floor(run.startedMs), run.process ?? null]
    const value = encodeMsgpack([texts, numbers, details, [], ...start]).slice()
    this.add(job, { offset: job.offset, value, code: null, error: null }, 'failure')
  }

  addLines(job: Job, { attempt, lines }: Extract<JobEvent, { type: 'log' }>, nowMs: number): void {
    for (const text of lines) {
      const value = encodeMsgpack([attempt, Math.floor(nowMs), text]).slice()
      this.add(job, { offset: job.offset, value, code: null, error: null }, 'line')
    }
  }

  /** Notes a run that ends with a suspension. It is kept among the lines of the job's log, and under their limits. */
  addSuspendedRun(job: Job, { attempt, startedMs, worker, process }: JobRun, nowMs: number): void {
    const line: StoredLine = [attempt, Math.floor(nowMs), 'suspended', Math.floor(startedMs), worker, process ?? null]
    this.add(job, { offset: job.offset, value: encodeMsgpack(line).slice(), code: null, error: null }, 'line')
  }

  /** Takes one batch for each group. @param place  gets each record, in their order */
  take(nowMs: number, crc32: Crc32, place: (noted: PendingResult) => void): TakenChanges['batches'] {
    const batches = [...this.#byGroup].map(([group, noted]) => {
      const builder = new BatchBuilder(RESULTS_PREFIX + group, 1, RESULT_TTL_MS)
      for (const each of noted) {
        const { result } = each
        const headers = result.value === null ? { code: result.code ?? '', error: result.error ?? '' } : null
        builder.append({ timestampDeltaMs: 0, key: null, value: result.value ?? '', headers })
        place(each)
      }
      return { topic: builder.topic, batch: builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32) }
    })
    this.#byGroup.clear()
    this.bytes = 0
    return batches
  }
}

/**
 * The offsets of the results, failed attempts, lines, checkpoints, chunks and copies of some jobs in a control batch.
 * @param isMeant  gets the offset at which a job was added, and the one at which it ran
 * @param updated  collects the row ids of those that were updated, whose later messages count too
 */
export function resultsIn(
  batch: Uint8Array,
  isMeant: (offset: number) => boolean,
  updated: Set<number> = new Set(),
): number[] {
  const isOwn = (rowId: number, offset: number) => isMeant(rowId) || isMeant(offset) || updated.has(rowId)
  const among = (places: readonly KeptLocation[]) =>
    places.flatMap(([rowId, offset, at]) => (isOwn(rowId, offset) ? at : []))
  return decodeControlBatch(batch).flatMap((record) => {
    if (record.kind === 'jobsFailed') return among(record.failures)
    if (record.kind === 'jobsLogged') return among(record.lines)
    if (record.kind === 'jobCheckpoint')
      return record.at !== null && isOwn(record.rowId, record.offset) ? record.at : []
    if (record.kind === 'jobsOutput')
      return record.changes.flatMap((each) => (isOwn(each.rowId, each.offset) ? partOfChange(each).offsets : []))
    if (record.kind === 'jobsChanged')
      return record.changes
        .filter(({ rowId, offset }) => isOwn(rowId, offset))
        .flatMap((step) => resultOffsetOf(step) ?? (updated.has(step.rowId) ? step.offset : []))
    if (record.kind !== 'jobUpdated' || ![record.rowId, ...record.copies].some(isMeant)) return []
    updated.add(record.rowId)
    return [record.rowId, ...record.copies]
  })
}

/** @throws GomqError MESSAGE_TOO_LARGE */
export function checkCheckpointSize({ byteLength }: Uint8Array): void {
  if (byteLength > JOB_CHECKPOINT_BYTES_MAX)
    throw new GomqError(
      'MESSAGE_TOO_LARGE',
      `the checkpoint has ${byteLength} bytes; the limit is ${JOB_CHECKPOINT_BYTES_MAX}`,
    )
}

/** The batch that stores a checkpoint among the results of a group. */
export function checkpointBatch(group: string, value: Uint8Array, nowMs: number, crc32: Crc32): Uint8Array {
  const builder = new BatchBuilder(RESULTS_PREFIX + group, 1, RESULT_TTL_MS)
  builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  return builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32)
}

type StoredLine = [
  attempt: number,
  atMs: number,
  text: string,
  startedMs?: number,
  worker?: string,
  process?: string | null,
]

/** A line of a handler, or with `run` the end of a run that has suspended. */
export interface JobLine extends LoggedLine {
  readonly run?: Pick<JobRun, 'startedMs' | 'worker' | 'process'>
}

/** The line in a record of {@link JobResults.addLines} or {@link JobResults.addSuspendedRun}. */
export function lineIn({ value }: DecodedRecord): JobLine {
  const [attempt, atMs, text, startedMs, worker, process] = decodeMsgpack(value) as StoredLine
  if (startedMs === undefined) return { attempt, atMs, text }
  return { attempt, atMs, text, run: { startedMs, worker: worker!, process: process ?? undefined } }
}

/** One delivery. Records of releases before 0.6.0 lack the last two fields. */
type StoredFailure = readonly [...StoredDeliveries, startedMs?: number, process?: string | null]

/** The failed attempt in a record of {@link JobResults.addFailure}. */
export function failureIn({ value }: DecodedRecord): FailedAttempt {
  const [texts, numbers, details = [], , startedMs, process] = decodeMsgpack(value) as StoredFailure
  const failed = fromStoredDeliveries([texts, numbers, details])[0]!
  return { ...failed, ...(startedMs !== undefined && { startedMs }), ...(process && { process }) }
}

/** Upper bound for the bytes that a result needs in the log. */
export function bytesOfResult({ value, code, error }: JobResult): number {
  return RESULT_OVERHEAD_BYTES + (value?.byteLength ?? 3 * ((code?.length ?? 0) + (error?.length ?? 0)))
}
