import { BatchBuilder, type Crc32 } from '@gomq/protocol'
import { type JobResult, NO_PRODUCER, RESULTS_PREFIX } from '@gomq/protocol/internal'
import type { TakenChanges } from '../groups/job-port.js'
import { decodeControlBatch } from '../state/control-record.js'
import { type Job, resultOffsetOf } from '../state/jobs/job.js'

/** Bytes that a result needs in its batch besides its value and its error. */
const RESULT_OVERHEAD_BYTES = 1_024

/** Results expire at once, so that no reader gets them and the cleaner keeps only those that are pinned. */
const RESULT_TTL_MS = 1

/** The results that are in no batch yet. */
export class JobResults {
  /** Upper bound for their size in the log. */
  bytes = 0
  readonly #byGroup = new Map<string, { readonly key: number; readonly result: JobResult }[]>()

  add({ key, kind }: Job, result: JobResult): void {
    if (!this.#byGroup.get(kind.group)?.push({ key, result })) this.#byGroup.set(kind.group, [{ key, result }])
    this.bytes += bytesOfResult(result)
  }

  /** Takes one batch for each group. @param place  gets the job of each record, in their order */
  take(nowMs: number, crc32: Crc32, place: (key: number) => void): TakenChanges['batches'] {
    const batches = [...this.#byGroup].map(([group, noted]) => {
      const builder = new BatchBuilder(RESULTS_PREFIX + group, 1, RESULT_TTL_MS)
      for (const { key, result } of noted) {
        const headers = result.value === null ? { code: result.code ?? '', error: result.error ?? '' } : null
        builder.append({ timestampDeltaMs: 0, key: null, value: result.value ?? '', headers })
        place(key)
      }
      return { topic: builder.topic, batch: builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32) }
    })
    this.#byGroup.clear()
    this.bytes = 0
    return batches
  }
}

/**
 * The offsets of the results that a control batch records for some jobs.
 * @param isMeant  gets the offset at which a job was added, and the one at which it ran
 */
export function resultsIn(batch: Uint8Array, isMeant: (offset: number) => boolean): number[] {
  return decodeControlBatch(batch)
    .flatMap((record) => (record.kind === 'jobsChanged' ? record.changes : []))
    .flatMap((change) => (isMeant(change.key) || isMeant(change.offset) ? (resultOffsetOf(change) ?? []) : []))
}

/** Upper bound for the bytes that a result needs in the log. */
export function bytesOfResult({ value, code, error }: JobResult): number {
  return RESULT_OVERHEAD_BYTES + (value?.byteLength ?? 3 * ((code?.length ?? 0) + (error?.length ?? 0)))
}
