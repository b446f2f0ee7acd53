import { FEATURE_LEVEL_KIND } from '../committed-state.js'
import { resultOffsetOf } from '../jobs/job.js'
import { MESSAGE_KEYS_TYPE } from '../jobs/message-keys.js'
import { JOB_ROWS_KIND, readJobRow } from '../jobs/snapshot-job-row.js'
import { elementsOf, StateRows } from '../state-rows.js'

/** A job in a snapshot, with the offsets of all that it refers to. */
export interface SnapshotJob {
  readonly key: number
  readonly offset: number
  readonly topic: string
  readonly resultOffset: number | undefined
  /** Whether the key of its message has one of the wanted hashes. */
  readonly hasKey: boolean
}

/** The jobs of a snapshot that is not loaded. It yields a list, perhaps an empty one, for each piece of work. */
export function* jobsInSnapshot(entries: readonly Uint8Array[], hashes: readonly number[]): Generator<SnapshotJob[]> {
  const withKey = new Set<number>()
  for (const entry of hashes.length === 0 ? [] : entries) {
    for (const rows of rowsOf(entry, MESSAGE_KEYS_TYPE)) {
      const key = rows.number()
      if (hashes.includes(rows.number())) withKey.add(key)
    }
    yield []
  }
  for (const entry of entries) yield Array.from(rowsOf(entry, JOB_ROWS_KIND), (rows) => jobOf(rows, withKey))
}

/** Yields the reader once for each row, if the entry has this kind. */
function* rowsOf(entry: Uint8Array, wanted: number): Generator<StateRows> {
  const elements = elementsOf(entry)
  const [kind, , , wrapped] = elements
  if (kind === FEATURE_LEVEL_KIND && wrapped !== undefined) yield* rowsOf(wrapped as Uint8Array, wanted)
  if (kind !== wanted) return
  const rows = new StateRows(elements)
  for (let i = 0; i < rows.count; i++) yield rows
}

function jobOf(rows: StateRows, withKey: ReadonlySet<number>): SnapshotJob {
  const [, job] = readJobRow(rows)
  const { key, offset, kind } = job
  return { key, offset, topic: kind.topic, resultOffset: resultOffsetOf(job), hasKey: withKey.has(key) }
}
