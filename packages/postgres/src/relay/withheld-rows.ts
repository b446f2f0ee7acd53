import type { BrokerView } from '@gomq/client/internal'
import { offsetCeilingAt } from '@gomq/protocol'
import { msOf, type Run, sql, textsOf } from '../database/statement.js'
import type { Tables } from '../database/tables.js'
import { returnRows } from './sent-rows.js'
import type { Store } from './store.js'

/** How long the original log may stay in use after a restore was made of it, in ms. */
const SWITCH_MS_MAX = 86_400_000

/** What a log tells about its past. */
export type LogHistory = Pick<BrokerView, 'runs' | 'skipped'>

/** The newest row that was sent to a run. */
export interface LastRow {
  readonly run: string
  readonly offset: number
  readonly sentMs: number
}

/**
 * Whether a log may be the one that got the row, or a restore of it. A log forgets its runs in a restore and after many
 * starts, so then its offsets decide.
 */
export function mayContinue({ runs, skipped }: LogHistory, { run, offset, sentMs }: LastRow): boolean {
  if (runs.some(({ id }) => id === run)) return true
  const skip = skipped.find(([, to]) => to > offset)
  return skip === undefined ? (runs[0]?.startOffset ?? 0) > offset : mayReplace(skip, sentMs)
}

/** Whether the restore that skipped these offsets is new enough to replace a log that was in use at `usedMs`. */
export function mayReplace([, to]: LogHistory['skipped'][number], usedMs: number): boolean {
  return to > offsetCeilingAt(usedMs - SWITCH_MS_MAX)
}

/** Those of the runs whose sent rows went to a log that is unrelated to this one. */
export async function unrelatedRuns({ run, tables }: Store, runs: string[], log: LogHistory): Promise<string[]> {
  const found = await run<Record<'id' | 'position' | 'sent', string>>(sql`
    select id, log_offset::text as position, ${msOf(sql`sent_at`)} as sent from unnest(${textsOf(runs)}) id, lateral (
      select log_offset, sent_at from ${tables.sent} where log_run = id order by log_offset desc limit 1) newest`)
  return found
    .filter(({ id, position, sent }) => !mayContinue(log, { run: id, offset: Number(position), sentMs: Number(sent) }))
    .map(({ id }) => id)
}

/** The number of rows that were sent to these runs, or else to those that the tables note as withheld. */
export async function countWithheld(run: Run, { sent, log }: Tables, runs?: readonly string[]): Promise<number> {
  const withheld = runs === undefined ? sql`array(select unnest(withheld_runs) from ${log})` : textsOf(runs)
  const [row] = await run<{ count: string }>(sql`
    select count(*)::text from ${sent} where log_run = any(${withheld}) and duplicate_of is null`)
  return Number(row!.count)
}

/** Puts all rows that were sent to these runs back into the outbox. @returns their number */
export async function returnWithheld(store: Store, runs: readonly string[]): Promise<number> {
  const ranges = runs.map((id) => ({ id, first: 0, after: Number.MAX_SAFE_INTEGER }))
  for (let count = 0; ;) {
    const moved = await returnRows(store, ranges)
    if (moved === 0) return count
    count += moved
  }
}
