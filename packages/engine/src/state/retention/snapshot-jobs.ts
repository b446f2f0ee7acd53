import { isOfQueue } from '@gomq/protocol/internal'
import { resultOffsetOf } from '../jobs/job.js'
import { JOB_FAILURES_TYPE } from '../jobs/job-records.js'
import { MESSAGE_KEYS_TYPE } from '../jobs/message-keys.js'
import { JOB_ROWS_KIND, readJobRow } from '../jobs/snapshot-job-row.js'
import type { StateRows } from '../state-rows.js'
import { rowsOf } from './snapshot-rows.js'

/** A job in a snapshot, with the offsets of all that it refers to. */
export interface SnapshotJob {
  readonly key: number
  readonly offset: number
  readonly topic: string
  readonly resultOffset: number | undefined
  readonly failureOffsets: readonly number[]
  /** Whether the key of its message has one of the wanted hashes. */
  readonly hasKey: boolean
  /** Whether only its message tells its key, and that message may be gone. */
  readonly lacksHash: boolean
}

/** The jobs of a snapshot that is not loaded. It yields a list, perhaps an empty one, for each piece of work. */
export function* jobsInSnapshot(entries: readonly Uint8Array[], hashes: readonly number[]): Generator<SnapshotJob[]> {
  const hasKeyByJob = new Map<number, boolean>()
  const failures = new Map<number, readonly number[]>()
  for (const entry of entries) {
    for (const rows of rowsOf(entry, JOB_FAILURES_TYPE)) failures.set(rows.number(), rows.numbers())
    for (const rows of hashes.length === 0 ? [] : rowsOf(entry, MESSAGE_KEYS_TYPE))
      hasKeyByJob.set(rows.number(), hashes.includes(rows.number()))
    yield []
  }
  for (const entry of entries)
    yield Array.from(rowsOf(entry, JOB_ROWS_KIND), (rows) => jobOf(rows, hasKeyByJob, failures))
}

function jobOf(
  rows: StateRows,
  hasKeyByJob: ReadonlyMap<number, boolean>,
  failures: ReadonlyMap<number, readonly number[]>,
): SnapshotJob {
  const [, job] = readJobRow(rows)
  const { key, offset, kind } = job
  const hasKey = hasKeyByJob.get(key)
  const lacksHash = hasKey === undefined && !isOfQueue(kind.group)
  return {
    key,
    offset,
    topic: kind.topic,
    resultOffset: resultOffsetOf(job),
    failureOffsets: failures.get(key) ?? [],
    hasKey: hasKey === true,
    lacksHash,
  }
}
