import { decodeMsgpack } from '@gomq/protocol'
import { decodeControlBatch } from '../control-record.js'
import { type FailedDelivery, fromStoredDeliveries, type StoredDeliveries } from '../groups/failed-attempts.js'
import { OWN_ELEMENTS_MAX, type StateRows } from '../state-rows.js'
import { rowsOf } from './snapshot-rows.js'

/** The kind of the snapshot's part with the errors of groups. */
export const ERROR_ROWS_KIND = 46

/** Some of the errors that a group has recorded. */
export interface RecordedErrors {
  readonly group: string
  readonly failed: readonly FailedDelivery[]
}

/** Reads the next row of that part. */
export function readErrorRow(rows: StateRows): RecordedErrors {
  const group = rows.text()
  return {
    group,
    failed: fromStoredDeliveries(decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as StoredDeliveries),
  }
}

/** The errors in one entry of a snapshot that is not loaded. */
export function errorsInEntry(entry: Uint8Array): RecordedErrors[] {
  return Array.from(rowsOf(entry, ERROR_ROWS_KIND), readErrorRow)
}

/** The errors in a control batch. */
export function errorsInBatch(batch: Uint8Array): RecordedErrors[] {
  return decodeControlBatch(batch).flatMap((record) =>
    record.kind === 'groupProgress' && record.failed !== undefined ? { group: record.name, failed: record.failed } : [],
  )
}
