import { decodeControlBatch } from '../state/control-record.js'
import { type JobStep, NO_DETAIL } from '../state/jobs/job.js'

/** The offset of a job's result; undefined if it has none. */
export function resultOffsetOf({ stage, detail }: JobStep): number | undefined {
  return stage === 'done' && detail !== NO_DETAIL ? detail : undefined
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
