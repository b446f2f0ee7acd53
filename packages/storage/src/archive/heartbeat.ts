import { logPrefix } from './archive-keys.js'
import { type ArchivedLog, putRecord } from './archive-record.js'

/** The last sign of life of the broker that writes a log to the archive. */
export interface SignOfLife {
  readonly brokerId: string
  /** Ms since 1970. */
  readonly atMs: number
}

/** Replaces the sign of life. */
export function putSignOfLife(log: ArchivedLog, { brokerId, atMs }: SignOfLife): Promise<void> {
  return putRecord(log, `${logPrefix(log.logId)}alive`, [brokerId, atMs])
}
