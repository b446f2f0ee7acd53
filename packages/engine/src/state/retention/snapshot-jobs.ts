import { isOfQueue } from '@gomq/protocol'
import { resultOffsetOf } from '../jobs/job.js'
import { JOB_CHECKPOINT_TYPE } from '../jobs/job-checkpoints.js'
import { JOB_OUTPUT_TYPE, JOB_STEPS_KIND, readOutputPart } from '../jobs/job-outputs.js'
import { JOB_FAILURES_TYPE, JOB_LINES_TYPE } from '../jobs/job-records.js'
import { JOB_UPDATES_TYPE, readUpdated } from '../jobs/job-updates.js'
import { MESSAGE_KEYS_TYPE } from '../jobs/message-keys.js'
import { JOB_ROWS_KIND, readJobRow } from '../jobs/snapshot-job-row.js'
import type { StateRows } from '../state-rows.js'
import { rowsOf } from './snapshot-rows.js'

/** A job in a snapshot, with the offsets of all that it refers to. */
export interface SnapshotJob {
  readonly rowId: number
  readonly offset: number
  readonly topic: string
  readonly resultOffset: number | undefined
  /** Of its failed attempts, its lines, its checkpoint, output and steps, and the copies that updates have left. */
  readonly extraOffsets: readonly number[]
  /** Whether the key of its message has one of the wanted hashes. */
  readonly hasKey: boolean
  /** Whether only its message tells its key, and that message may be gone. */
  readonly lacksHash: boolean
}

/** The jobs of a snapshot that is not loaded. It yields a list, perhaps an empty one, for each piece of work. */
export function* jobsInSnapshot(entries: readonly Uint8Array[], hashes: readonly number[]): Generator<SnapshotJob[]> {
  const hasKeyByJob = new Map<number, boolean>()
  const extras = new Map<number, (readonly number[])[]>()
  const add = (rowId: number, offsets: readonly number[]) =>
    extras.get(rowId)?.unshift(offsets) ?? extras.set(rowId, [offsets])
  for (const entry of entries) {
    for (const type of [JOB_FAILURES_TYPE, JOB_LINES_TYPE])
      for (const rows of rowsOf(entry, type)) add(rows.number(), rows.numbers())
    for (const rows of rowsOf(entry, JOB_CHECKPOINT_TYPE)) add(rows.number(), [rows.number()])
    for (const kind of [JOB_OUTPUT_TYPE, JOB_STEPS_KIND])
      for (const { rowId, offsets } of Array.from(rowsOf(entry, kind), readOutputPart)) add(rowId, offsets)
    for (const [rowId, { copies }] of Array.from(rowsOf(entry, JOB_UPDATES_TYPE), readUpdated)) add(rowId, copies)
    for (const rows of hashes.length === 0 ? [] : rowsOf(entry, MESSAGE_KEYS_TYPE))
      hasKeyByJob.set(rows.number(), hashes.includes(rows.number()))
    yield []
  }
  for (const entry of entries)
    yield Array.from(rowsOf(entry, JOB_ROWS_KIND), (rows) => jobOf(rows, hasKeyByJob, extras))
}

function jobOf(
  rows: StateRows,
  hasKeyByJob: ReadonlyMap<number, boolean>,
  extras: ReadonlyMap<number, (readonly number[])[]>,
): SnapshotJob {
  const [, job] = readJobRow(rows)
  const { rowId, offset, attributes } = job
  const hasKey = hasKeyByJob.get(rowId)
  const lacksHash = hasKey === undefined && !isOfQueue(attributes.group)
  return {
    rowId,
    offset,
    topic: attributes.topic,
    resultOffset: resultOffsetOf(job),
    extraOffsets: extras.get(rowId)?.flat() ?? [],
    hasKey: hasKey === true,
    lacksHash,
  }
}
