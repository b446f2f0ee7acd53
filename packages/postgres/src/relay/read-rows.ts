import { GomqError } from '@gomq/protocol'
import { msOf, type Statement, sql } from '../database/statement.js'
import { nameOfEntry, type Row, unpackEntry } from '../entry.js'
import type { Store } from './store.js'

/** The most rows of one read. */
export const ROWS_MAX = 1000

/** The bytes after which a read takes no further row. */
export const BYTES_MAX: number = 512 * 1024

/** By how much a read may grow, for example to reach the end of a flow. It bounds the relay's memory. */
export const SCALE_MAX = 128

/** Reads the first rows of a table or query. @param scale  multiplies the limits of one read */
export async function readRows(
  { run, isUpgraded }: Store,
  source: Statement,
  scale: number,
): Promise<{ rows: Row[]; hasMore: boolean }> {
  const [rowsMax, bytesMax] = [Math.ceil(ROWS_MAX * scale), BYTES_MAX * scale]
  const newer = isUpgraded ? sql`committed_at, was_stored` : sql`null::timestamptz as committed_at, false as was_stored`
  type Column = 'id' | 'target' | 'entry' | 'total' | 'writer' | 'created' | 'committed' | 'read' | 'stored' | 'timed'
  const found = await run<Record<Column, string>>(sql`
    select seq::text as id, target, encode(entry, 'base64') as entry, total::text, writer, was_stored::text as stored,
      ${msOf(sql`created_at`)} as created, ${msOf(sql`coalesce(committed_at, created_at)`)} as committed,
      (select ${msOf(sql`clock_timestamp()`)}) as read, (committed_at is not null)::text as timed
    from (select *, sum(length(entry)) over (order by seq) as total
      from (select seq, created_at, target, entry, ${newer}, coalesce(split_part(cancels, ' ', 2), 'x' || xmin::text) as writer
        from ${source} order by seq limit ${rowsMax}::int) oldest) summed
    where total - length(entry) < ${bytesMax}::int order by seq`)
  const readAt = performance.now()
  const rows = found.map(({ id, target, writer, created, committed, read, stored, ...row }): Row => {
    const entry = tryUnpack(row.entry)
    const name = entry instanceof Error ? undefined : nameOfEntry(entry)
    const times = { createdMs: Number(created), committedMs: Number(committed), readMs: Number(read) }
    const committedAt = row.timed === 'true' ? readAt - (times.readMs - times.committedMs) : undefined
    return { seq: id, target, transaction: writer, entry, name, wasStored: stored === 'true', committedAt, ...times }
  })
  return { rows, hasMore: found.length === rowsMax || Number(found.at(-1)?.total) >= bytesMax }
}

function tryUnpack(base64: string): Row['entry'] {
  try {
    const entry = unpackEntry(base64)
    if (['send', 'cancelJob', 'cancelNamed', 'cancelDelayed'].includes(entry.kind)) return entry
  } catch {
    // Reported below.
  }
  return new GomqError('BAD_RECORD', 'the row was not written by this version of the outbox')
}
