import { decodeControlBatch } from '../state/control-record.js'
import { resultOffsetOf } from '../state/jobs/job.js'

/**
 * The offsets of the results that a control batch records for some jobs.
 * @param isMeant  gets the offset at which a job was added, and the one at which it ran
 */
export function resultsIn(batch: Uint8Array, isMeant: (offset: number) => boolean): number[] {
  return decodeControlBatch(batch)
    .flatMap((record) => (record.kind === 'jobsChanged' ? record.changes : []))
    .flatMap((change) => (isMeant(change.key) || isMeant(change.offset) ? (resultOffsetOf(change) ?? []) : []))
}
