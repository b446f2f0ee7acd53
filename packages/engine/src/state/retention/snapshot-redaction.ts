import { encodeMsgpack } from '@gomq/protocol'
import { FEATURE_LEVEL_KIND } from '../committed-state.js'
import { storedDeliveries } from '../groups/failed-attempts.js'
import { MESSAGE_KEYS_TYPE, NO_KEY_HASH, ORDER_KEYS_TYPE } from '../jobs/message-keys.js'
import { JOB_ROWS_KIND, readJobRow, rowOfJob } from '../jobs/snapshot-job-row.js'
import { elementsOf, packedRows, type Row, StateRows } from '../state-rows.js'
import { ERASURE_TASK_TYPE } from './erasure-tasks.js'
import { ERROR_ROWS_KIND, readErrorRow } from './recorded-errors.js'

/** Reads the next row. Returns it without what it quotes of erased messages, and whether that has changed it. */
type Redaction = (rows: StateRows, isErased: (offset: number) => boolean) => readonly [Row, isChanged: boolean]

const numbers = (rows: StateRows, length: number) => Array.from({ length }, () => rows.number())

const ofId: Redaction = (rows, isErased) => {
  const [text, offset] = [rows.text(), rows.number()]
  const kept = isErased(offset) ? text.slice(0, text.indexOf('\0') + 1) : text
  return [[kept, offset, ...numbers(rows, 3)], kept !== text]
}

const ofErrors: Redaction = (rows, isErased) => {
  const { group, failed: all } = readErrorRow(rows)
  const kept = all.filter(({ offset }) => !isErased(offset))
  return [[group, encodeMsgpack(storedDeliveries(kept))], kept.length < all.length]
}

const ofJob: Redaction = (rows, isErased) => {
  const [id, job] = readJobRow(rows)
  // A delayed job has two offsets, and the message at the first may be gone for good.
  const isChanged = job.name !== undefined && (isErased(job.rowId) || isErased(job.offset))
  return [rowOfJob(id, isChanged ? { ...job, name: undefined } : job), isChanged]
}

const ofRun: Redaction = (rows, isErased) => {
  const [rowId, run, progress] = [rows.number(), [...numbers(rows, 2), rows.text()], rows.bytesOrNull()]
  const isChanged = progress !== null && isErased(rowId)
  return [[rowId, ...run, isChanged ? null : progress], isChanged]
}

const ofMessageKey: Redaction = (rows, isErased) => {
  const [rowId, hash] = [rows.number(), rows.number()]
  const kept = isErased(rowId) ? NO_KEY_HASH : hash
  return [[rowId, kept], kept !== hash]
}

const ofTask: Redaction = (rows) => {
  const [id, isOpen, keyHash, details] = [rows.text(), rows.number(), rows.text(), rows.text()]
  return [[id, isOpen, '', details], keyHash !== '']
}

/** By the kind of their part. The rows of a released kind never change. */
const REDACTIONS: ReadonlyMap<unknown, Redaction> = new Map([
  [45, ofId],
  [ERROR_ROWS_KIND, ofErrors],
  [JOB_ROWS_KIND, ofJob],
  [155, ofRun],
  [ERASURE_TASK_TYPE, ofTask],
  [MESSAGE_KEYS_TYPE, ofMessageKey],
  [ORDER_KEYS_TYPE, ofMessageKey],
])

/**
 * An entry of a snapshot without the ids, errors, names and progress of erased messages.
 * @returns the entry itself if it has none
 */
export function redactedEntry(entry: Uint8Array, isErased: (offset: number) => boolean): Uint8Array {
  const elements = elementsOf(entry)
  const [kind, level, release, wrapped] = elements
  if (kind === FEATURE_LEVEL_KIND && wrapped !== undefined) {
    const redacted = redactedEntry(wrapped as Uint8Array, isErased)
    return redacted === wrapped ? entry : encodeMsgpack([kind, level, release, redacted])
  }
  const redact = REDACTIONS.get(kind)
  if (redact === undefined) return entry
  const stored = new StateRows(elements)
  const rows = Array.from({ length: stored.count }, () => redact(stored, isErased))
  if (!rows.some(([, isChanged]) => isChanged)) return entry
  const [packed] = packedRows(
    kind as number,
    rows.map(([row]) => row),
    rows.length,
  )
  return packed!
}
