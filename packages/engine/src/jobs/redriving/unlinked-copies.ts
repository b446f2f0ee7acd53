import type { DecodedRecord } from '@gomq/protocol'
import type { JobTable } from '../../job-table/job-table.js'
import { READ_BYTES_MAX } from '../../limits.js'
import { headerOf } from '../../records/stored-record.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'

/** Most jobs of one state that are looked at for one dead job. One receive copied at most ten. */
const SEARCHED_MAX = 100

/**
 * Finds the open copies that release 0.7.0 has made of dead jobs. It added each with a random id during the job's last
 * attempt, and only a header names the original.
 * @param target  the dead-letter queue
 * @param then  gets the row ids of the copies after each read
 */
export function findUnlinkedCopies(
  jobs: JobTable,
  reads: RecordReads,
  target: string,
  dead: readonly JobRow[],
  then: (rowIds: number[]) => void,
): void {
  const ids = new Set(dead.map(({ rowId }) => jobs.idOf(rowId)))
  const read = (rowIds: readonly number[]): void => {
    const rows = rowIds.flatMap((rowId) => jobs.committed(rowId) ?? [])
    if (rows.length === 0) return
    const offsets = rows.map(({ offset }) => offset)
    reads.read(offsets, READ_BYTES_MAX, (find) => {
      then(rows.flatMap(({ rowId, offset }) => (ids.has(decodedAt(offset, find, originalIdOf)) ? rowId : [])))
      read(rows.flatMap(({ rowId, offset }) => (find(offset) === undefined ? rowId : [])))
    })
  }
  read([...new Set(dead.flatMap((job) => addedDuringLastAttempt(jobs, target, job)))])
}

function addedDuringLastAttempt(jobs: JobTable, target: string, { rowId, detail: letterOffset }: JobRow): number[] {
  const { startedMs = 0 } = jobs.runs.of(rowId) ?? {}
  const isLater = (other: number) => other > rowId && jobs.stored.get(other)!.atMs >= startedMs
  return (['queued', 'delayed', 'retrying', 'inWork'] as const).flatMap(
    (state) => jobs.states.listOf(target, state)?.find(letterOffset, -1, SEARCHED_MAX, isLater).found ?? [],
  )
}

/** The `MessageId` is the id of the job, padded to a UUID. */
function originalIdOf(record: DecodedRecord): string | undefined {
  const [, messageId] = /"MessageId":"([\da-f-]{28})0{8}"/.exec(headerOf(record, 'gomq-sqs') ?? '') ?? []
  return messageId?.replaceAll('-', '')
}
