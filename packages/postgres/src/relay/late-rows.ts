import { sql } from '../database/statement.js'
import { asCancelled, dueMsOf, isDelayed, type Row, type Sending } from '../entry.js'
import type { Block } from './flow-rows.js'
import { readRows, SCALE_MAX } from './read-rows.js'
import type { Store } from './store.js'

/** The steps in which a time to live is shortened, in ms. Messages share a batch only if they have the same one. */
const TTL_STEP_MS = 1000

/**
 * Makes `ttlMs` count from the commit, or from the end of the delay. A message that has expired is left out, and a job
 * is sent as cancelled. The time of a job with `after` begins only at the broker, when its children have ended.
 */
export function withTtlLeft(row: Row): Row {
  const { entry, committedMs, readMs } = row
  if (entry instanceof Error || entry.kind !== 'send') return row
  const { ttlMs, after, retain } = entry.options
  if (ttlMs === undefined || after !== undefined) return row
  const lateMs = Math.max(0, readMs - Math.max(committedMs, dueMsOf(row)))
  const leftMs = ttlMs - (lateMs - (lateMs % TTL_STEP_MS))
  // An expired message with `retain` must still end the retained message before it.
  if (leftMs > 0 || retain)
    return { ...row, entry: { ...entry, options: { ...entry.options, ttlMs: Math.max(1, Math.round(leftMs)) } } }
  return entry.job === null ? { ...row, repeats: '' } : { ...row, entry: asCancelled(entry) }
}

/** Marks the delayed messages whose next revision was committed before they were due. It may be in a later round. */
export async function markReplaced(store: Store, blocks: readonly Block[]): Promise<readonly Block[]> {
  const rows = blocks.flat().filter(({ name }) => name?.startsWith('id:'))
  if (!rows.some(({ entry }) => isDelayed(entry as Sending))) return blocks
  const next = new Map((await successorsOf(store, rows)).map((row) => [row.name, row]))
  const replaced = new Set<Row>()
  for (const row of rows.toReversed()) {
    const later = next.get(row.name)
    if (later && isDelayed(row.entry as Sending) && later.committedMs < dueMsOf(row))
      if ((later.entry as Sending).options.replace) replaced.add(row)
    next.set(row.name, row)
  }
  return blocks.map((block) => block.map((row) => (replaced.has(row) ? { ...row, isReplaced: true } : row)))
}

/** For each name, the first waiting row after these. */
async function successorsOf(store: Store, rows: readonly Row[]): Promise<Row[]> {
  if (!store.isUpgraded) return []
  const { outbox } = store.tables
  const lasts = [...new Map(rows.map(({ name, seq }) => [name, { named: name, place: seq }])).values()]
  const source = sql`${outbox} where seq = any(array(
    select (select seq from ${outbox} where name = named and seq > place and error is null order by name, seq limit 1)
    from json_to_recordset(${JSON.stringify(lasts)}::json) lasts (named text, place bigint)))`
  return (await readRows(store, source, SCALE_MAX)).rows
}
