import type { BrokerView } from '@gomq/client/internal'
import { offsetCeilingAt } from '@gomq/protocol'
import { msOf, type Run, sql, textsOf } from '../database/statement.js'
import type { Tables } from '../database/tables.js'
import { returnRows } from './sent-rows.js'
import type { Store } from './store.js'

/** How long the original log may stay in use after a restore was made of it, in ms. */
const SWITCH_MS_MAX = 86_400_000

/** What a log tells about its past. */
export type LogHistory = Pick<BrokerView, 'runs' | 'skipped' | 'origin'>

/** The newest row that was sent to a run. */
export interface LastRow {
  readonly run: string
  readonly offset: number
  readonly sentMs: number
  /** The id of the origin of the run's log; undefined: it is not known. */
  readonly origin: string | undefined
}

/**
 * Whether a log may be the one that got the row, or a restore of it. A log forgets its runs in a restore and after many
 * starts, so then its offsets decide.
 */
export function mayContinue(log: LogHistory, row: LastRow): boolean {
  if (log.runs.some(({ id }) => id === row.run)) return true
  const skip = log.skipped.find(([, to]) => to > row.offset)
  return skip === undefined ? (log.runs[0]?.startOffset ?? 0) > row.offset : mayReplace(log, skip, row)
}

/** Whether the restore that skipped these offsets may replace a log of that origin, which was in use at `sentMs`. */
export function mayReplace(
  { origin: own }: LogHistory,
  [, to]: LogHistory['skipped'][number],
  { origin, sentMs }: Pick<LastRow, 'origin' | 'sentMs'>,
): boolean {
  // An origin from after the restore says nothing about the backup.
  const isForeign = own !== undefined && own.startOffset < to && origin !== undefined && origin !== own.id
  return !isForeign && to > offsetCeilingAt(sentMs - SWITCH_MS_MAX)
}

/** Those of the runs whose sent rows went to a log that is unrelated to this one. @param origins  by run */
export async function unrelatedRuns(
  { run, tables }: Store,
  runs: string[],
  origins: Readonly<Record<string, string>>,
  log: LogHistory,
): Promise<string[]> {
  const found = await run<Record<'id' | 'position' | 'sent', string>>(sql`
    select id, log_offset::text as position, ${msOf(sql`sent_at`)} as sent from unnest(${textsOf(runs)}) id, lateral (
      select log_offset, sent_at from ${tables.sent} where log_run = id order by log_offset desc limit 1) newest`)
  return found
    .filter(
      ({ id, position, sent }) =>
        !mayContinue(log, { run: id, offset: Number(position), sentMs: Number(sent), origin: origins[id] }),
    )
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
