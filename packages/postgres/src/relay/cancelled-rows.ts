import { sql, textsOf } from '../database/statement.js'
import { handlesOf, idHandleOf, packEntry, type Row, type Sending } from '../entry.js'
import { type Block, jobOf } from './flow-rows.js'
import { readRows } from './next-round.js'
import type { Store } from './store.js'

/**
 * Marks the rows that a later row cancels in time: a job at any time, a message before it is due. The times are those
 * of the calls, so it makes no difference how late the relay is.
 */
export async function markCancelled({ run, tables }: Store, blocks: readonly Block[]): Promise<Block[]> {
  const { outbox } = tables
  const rows = blocks.flat()
  const handles = rows.map(({ entry }) => (entry instanceof Error || entry.kind !== 'send' ? [] : handlesOf(entry)))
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
    return handle !== idHandleOf(entry) || Number(later) * 1000 < (delayMs ?? Number(deliverAt) - Number(timestamp))
  })
  const cancelled = new Set(inTime.map(({ id }) => id))
  return blocks.map((block) => block.map((row) => ({ ...row, isCancelled: cancelled.has(row.seq) })))
}

/**
 * Finds the sent jobs that these rows cancel. A name stands for the newest job of the outbox that has it: the broker
 * may have given the name to another job, if the relay is late or has sent jobs again.
 */
export async function withCancelledJobs(
  { run, tables, isUpgraded }: Store,
  blocks: readonly Block[],
): Promise<Block[]> {
  const asked = blocks.flat().flatMap(({ seq, entry }) => {
    if (entry instanceof Error || entry.kind === 'send' || entry.kind === 'cancelDelayed') return []
    return entry.kind === 'cancelJob'
      ? { place: seq, id: entry.id }
      : { place: seq, named: `unique:${handlesOf(entry)[0]}` }
  })
  if (!isUpgraded || asked.length === 0) return [...blocks]
  const found = await run<Record<'place' | 'id' | 'topic', string>>(sql`
    select place::text, coalesce(nullif(duplicate_of, ''), job_id) as id, target as topic
    from json_to_recordset(${JSON.stringify(asked)}::json) asked (place bigint, id text, named text), lateral (
      select * from ${tables.sent} where job_id = asked.id
      union all (select * from ${tables.sent} where name = named and seq < place order by seq desc limit 1)) own`)
  const jobs = new Map(found.map(({ place, id, topic }) => [place, { id, topic }]))
  return blocks.map((block) => block.map((row) => ({ ...row, cancelledJob: jobs.get(row.seq) })))
}

/**
 * Applies cancellations to the rows that are set aside, so that they hold if these rows are sent later. A message is
 * deleted. A job stays for those who await it, without the name or id that a later job may have by then.
 */
export async function cancelSetAside(store: Store, cancellations: readonly Row[]): Promise<void> {
  if (cancellations.length === 0) return
  const { run, tables, isUpgraded } = store
  const handles = cancellations.flatMap(({ entry }) => (entry instanceof Error ? [] : handlesOf(entry)))
  const names = textsOf(handles.flatMap((handle) => [`id:${handle}`, `unique:${handle}`]))
  // Rows of release 0.4.0 have neither of the two columns.
  const likely = sql`and (job_id = any(${textsOf(handles)}) or name = any(${names}) or cancels is null)`
  // The rows before a cancellation are sent or set aside, so this range leaves the backlog out.
  const before = sql`seq < (select max(seq) from unnest(${`{${cancellations.map(({ seq }) => seq)}}`}::bigint[]) seq)`
  for (let [after, hasMore] = ['0', true]; hasMore; ) {
    const source = sql`${tables.outbox} where error is not null and seq > ${after}::bigint and ${before} ${isUpgraded ? likely : sql``}`
    const found = await readRows(store, source, 8)
    const cancelled = (await markCancelled(store, [found.rows])).flat().filter(({ isCancelled }) => isCancelled)
    for (const row of cancelled) {
      const job = jobOf(row)
      const own = sql`where seq = ${row.seq}::bigint`
      if (job === undefined) await run(sql`delete from ${tables.outbox} ${own}`)
      else await run(sql`update ${tables.outbox} set entry = decode(${packEntry(asCancelled(job))}, 'base64') ${own}`)
    }
    hasMore = found.hasMore
    after = found.rows.at(-1)?.seq ?? after
  }
}

function asCancelled(job: Sending): Sending {
  const { unique, uniqueWhile, dedupeId, dedupeMs, replace, maxWaitMs, ...options } = job.options
  return { ...job, options, isCancelled: true }
}
