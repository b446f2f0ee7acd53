import type { Row, StateRows } from '../state-rows.js'
import { type Job, STAGES } from './job.js'

/** The kind of the snapshot's part with a row for each job. */
export const JOB_ROWS_KIND = 62

/** The row of a job in a snapshot. Its form is released, and never changes. */
export function rowOfJob(
  id: string,
  { rowId, attributes, stage, offset, atMs, attempt, detail, name, wait }: Job,
): Row {
  const { group, topic, user, keepMs, ttlMs } = attributes
  const [users, names] = [user === null ? [] : [user], name === undefined ? [] : [name]]
  const [number, after, dueMs] = [STAGES.indexOf(stage), wait?.after ?? [], wait?.dueMs ?? 0]
  return [id, rowId, group, topic, users, keepMs, ttlMs, number, offset, atMs, attempt, detail, names, after, dueMs]
}

/** Reads the next row that {@link rowOfJob} has made. */
export function readJobRow(rows: StateRows): [id: string, job: Job] {
  const [id, rowId, group, topic, [user = null]] = [rows.text(), rows.number(), rows.text(), rows.text(), rows.texts()]
  const attributes = { group, topic, user, keepMs: rows.number(), ttlMs: rows.number() }
  const stage = STAGES[rows.number()]!
  const [offset, atMs, attempt, detail] = [rows.number(), rows.number(), rows.number(), rows.number()]
  const [[name], after, dueMs] = [rows.texts(), rows.numbers(), rows.number()]
  const wait = after.length === 0 ? undefined : { after, dueMs }
  return [id, { rowId, attributes, stage, offset, atMs, attempt, detail, name, wait }]
}
