import { type Run, sql, textsOf } from '../database/statement.js'
import { CANCELLED, type Tables } from '../database/tables.js'
import { asCancelled, handlesOf, idHandleOf, packEntry, type Row, type Sending } from '../entry.js'
import { type Block, jobOf } from './flow-rows.js'
import { readRows } from './read-rows.js'
import type { Store } from './store.js'

/**
 * Marks the rows that a later row cancels in time: a job at any time, a message before it is due. The times are those
 * of the calls, so it makes no difference how late the relay is.
 *
 * @param areSetAside  such messages are never due
 */
export async function markCancelled(
  { run, tables }: Store,
  blocks: readonly Block[],
  areSetAside = false,
): Promise<Block[]> {
  const { outbox } = tables
  const rows = blocks.flat()
  const handles = rows.map(({ entry }) => {
    if (entry instanceof Error || entry.kind !== 'send') return []
    return areSetAside && entry.job === null ? [idHandleOf(entry)] : handlesOf(entry)
  })
  const pairs = rows.flatMap(({ seq }, i) => handles[i]!.map((handle) => ({ seq, handle })))
  if (pairs.length === 0) return [...blocks]
  const [seqs, texts] = [`{${pairs.map(({ seq }) => seq)}}`, `{${pairs.map(({ handle }) => handle)}}`]
  const found = await run<Record<'id' | 'handle' | 'target' | 'later', string>>(sql`
    select sent.seq::text as id, handle, c.target, extract(epoch from min(c.created_at) - sent.created_at)::text as later
    from unnest(${seqs}::bigint[], ${texts}::text[]) asked (seq, handle)
      join ${outbox} c on c.cancels = handle and c.seq > asked.seq
      join ${outbox} sent on sent.seq = asked.seq
    group by sent.seq, sent.created_at, handle, c.target`)
  const entries = new Map(rows.map(({ seq, entry }) => [seq, entry as Sending]))
  const inTime = found.filter(({ id, handle, target, later }) => {
    const entry = entries.get(id)!
    const { delayMs, deliverAt, timestamp } = entry.options
    if (handle === entry.job?.id) return target === entry.job.group
    if (areSetAside || handle !== idHandleOf(entry)) return true
    return Number(later) * 1000 < (delayMs ?? Number(deliverAt) - Number(timestamp))
  })
  const cancelled = new Set(inTime.map(({ id }) => id))
  return blocks.map((block) => block.map((row) => ({ ...row, isCancelled: cancelled.has(row.seq) })))
}

/** Applies cancellations to the rows that are set aside. */
export async function cancelSetAside(store: Store, cancellations: readonly Row[]): Promise<void> {
  if (cancellations.length === 0) return
  const { tables, isUpgraded } = store
  const handles = cancellations.flatMap(({ entry }) => (entry instanceof Error ? [] : handlesOf(entry)))
  const names = textsOf(handles.flatMap((handle) => [`id:${handle}`, `unique:${handle}`]))
  // Rows of release 0.4.0 have neither of the two columns.
  const likely = sql`and (job_id = any(${textsOf(handles)}) or name = any(${names}) or cancels is null)`
  // The rows before a cancellation are sent or set aside, so this range leaves the backlog out.
  const before = sql`seq < (select max(seq) from unnest(${`{${cancellations.map(({ seq }) => seq)}}`}::bigint[]) seq)`
  for (let [after, hasMore] = ['0', true]; hasMore;) {
    const source = sql`${tables.outbox} where error is not null and seq > ${after}::bigint and ${before} ${isUpgraded ? likely : sql``}`
    const found = await readRows(store, source, 8)
    for (const row of (await markCancelled(store, [found.rows], true)).flat())
      if (row.isCancelled) await clear(store, row)
    hasMore = found.hasMore
    after = found.rows.at(-1)?.seq ?? after
  }
}

/** Clears the row with this `seq` if it is set aside, in a transaction of the application. */
export async function cancelRefused(run: Run, tables: Tables, seq: string): Promise<void> {
  const own = sql`${tables.outbox} where seq = ${seq}::bigint and error is not null`
  const [found] = await run<{ upgraded: string }>(sql`select ${tables.isUpgraded} as upgraded from ${own} for update`)
  if (found === undefined) return
  const store = { run, tables, isUpgraded: found.upgraded === 'true' }
  for (const row of (await readRows(store, own, 1)).rows) await clear(store, row)
}

/**
 * Ends the refusal of a row. The broker gets a job as cancelled, at once or when the relay has the permission. All
 * other rows are deleted.
 */
async function clear({ run, tables, isUpgraded }: Store, row: Row): Promise<void> {
  const job = jobOf(row)
  const own = sql`where seq = ${row.seq}::bigint`
  if (job === undefined) return void (await run(sql`delete from ${tables.outbox} ${own}`))
  const error = isUpgraded ? sql`case when denied_topic is not null then ${CANCELLED} end` : sql`null`
  await run(sql`update ${tables.outbox}
    set entry = decode(${packEntry(asCancelled(job))}, 'base64'), error = ${error} ${own}`)
}
