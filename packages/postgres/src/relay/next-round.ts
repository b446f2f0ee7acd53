import { GomqError } from '@gomq/protocol'
import { msOf, type Statement, sql } from '../database/statement.js'
import { nameOfEntry, type Row, unpackEntry } from '../entry.js'
import { type Block, blocksOf, flowsOf, isCancelling, jobOf } from './flow-rows.js'
import type { Store } from './store.js'

/** The most rows of one read, and the bytes after which no further row is taken. */
const ROWS_MAX = 1000
const BYTES_MAX = 512 * 1024

/** By how much a read may grow to reach the end of a flow. It bounds the relay's memory. */
const SCALE_MAX = 128

/** What a relay does next. */
export interface Round {
  /** The rows to send: all of them cancellations, or none. */
  readonly blocks: readonly Block[]
  /** Rows to set aside without sending them. */
  readonly refused?: ReadonlyMap<Row, GomqError>
  /** Whether more rows may be waiting. */
  readonly hasMore: boolean
}

/** Chooses the oldest rows, and never a part of a flow. There is no cursor, so a late commit is not missed. */
export async function nextRound(store: Store): Promise<Round> {
  // Each read starts from the beginning. Two reads could see different parts of a transaction that commits in between.
  for (let scale = 1; ; scale *= 2) {
    const { rows, hasMore } = await readRows(store, sql`${store.tables.outbox} where error is null`, scale)
    const later = hasMore ? await laterParents(store, rows) : []
    // Each round reads the later parents again, so it must be large enough to be worth that.
    if (later.length > rows.length && scale < SCALE_MAX) continue
    const blocks = blocksOf(rows, later)
    if (blocks.length > 0 || rows.length === 0) {
      // A cancellation that is sent again must not hit a later message, so the two kinds never share a round.
      const end = blocks.findIndex(([row]) => isCancelling(row!) !== isCancelling(blocks[0]![0]!))
      const next = end === -1 ? blocks : blocks.slice(0, end)
      return { blocks: next, hasMore: hasMore || next.flat().length < rows.length }
    }
    if (scale === SCALE_MAX) return { blocks: [], refused: tooLong(rows, later), hasMore }
  }
}

/** Refuses what was read of the first flow. The broker will refuse the rest, because children are missing. */
function tooLong(rows: readonly Row[], later: readonly Row[]): Map<Row, GomqError> {
  const limit = `${ROWS_MAX * SCALE_MAX} rows or ${(BYTES_MAX * SCALE_MAX) >> 20} MiB`
  const error = new GomqError(
    'LIMIT_EXCEEDED',
    `the flow of this job is spread over more than ${limit} of the outbox, so it cannot be sent as a whole; add smaller flows`,
  )
  const flow = new Set(flowsOf([...rows, ...later]).find(([first]) => first === rows[0]))
  return new Map(rows.filter((row) => flow.has(row)).map((row) => [row, error]))
}

/** The parents that the transactions of the jobs in `rows` have added after these rows, without their values. */
async function laterParents(store: Store, rows: readonly Row[]): Promise<Row[]> {
  const { outbox } = store.tables
  const transactions = [...new Set(rows.filter(jobOf).map(({ transaction }) => transaction))]
  const parents: Row[] = []
  if (transactions.length === 0) return parents
  const marks = `{${transactions.map((each) => `"parent ${each}"`)}}`
  const unmarked = `{${transactions.filter((each) => each.startsWith('x')).map((each) => each.slice(1))}}`
  for (let hasMore = true; hasMore; ) {
    const rest = sql`${outbox} where error is null and seq > ${(parents.at(-1) ?? rows.at(-1)!).seq}::bigint`
    // Rows without a mark have no index. `offset 0` makes the planner use that of the marks, not that of the order.
    const found = await readRows(
      store,
      sql`(select *, xmin from ${rest} and cancels = any(${marks}::text[])
        union all select *, xmin from ${rest} and ${unmarked} <> '{}' and cancels is null
          and xmin::text = any(${unmarked}::text[]) and position('after'::bytea in entry) > 0
        offset 0) parents`,
      SCALE_MAX / 8,
    )
    for (const row of found.rows)
      parents.push({ ...row, entry: jobOf(row) ? { ...jobOf(row)!, value: '' } : row.entry })
    hasMore = found.hasMore
  }
  return parents
}

/** Reads the first rows of a table or query. @param scale  multiplies the limits of one read */
export async function readRows(
  { run, isUpgraded }: Store,
  source: Statement,
  scale: number,
): Promise<{ rows: Row[]; hasMore: boolean }> {
  const [rowsMax, bytesMax] = [ROWS_MAX * scale, BYTES_MAX * scale]
  const newer = isUpgraded ? sql`committed_at, was_stored` : sql`null::timestamptz as committed_at, false as was_stored`
  type Column = 'id' | 'target' | 'entry' | 'total' | 'writer' | 'created' | 'committed' | 'read' | 'stored'
  const found = await run<Record<Column, string>>(sql`
    select seq::text as id, target, encode(entry, 'base64') as entry, total::text, writer, was_stored::text as stored,
      ${msOf(sql`created_at`)} as created, ${msOf(sql`coalesce(committed_at, created_at)`)} as committed,
      (select ${msOf(sql`clock_timestamp()`)}) as read
    from (select *, sum(length(entry)) over (order by seq) as total
      from (select seq, created_at, target, entry, ${newer}, coalesce(split_part(cancels, ' ', 2), 'x' || xmin::text) as writer
        from ${source} order by seq limit ${rowsMax}::int) oldest) summed
    where total - length(entry) < ${bytesMax}::int order by seq`)
  const rows = found.map(({ id, target, writer, created, committed, read, stored, ...row }): Row => {
    const entry = tryUnpack(row.entry)
    const name = entry instanceof Error ? undefined : nameOfEntry(entry)
    const times = { createdMs: Number(created), committedMs: Number(committed), readMs: Number(read) }
    return { seq: id, target, transaction: writer, entry, name, wasStored: stored === 'true', ...times }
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
