import { handlesOf, type Sending } from './entry.js'
import type { Block } from './flow-rows.js'
import { type Run, sql } from './statement.js'
import type { Tables } from './tables.js'

/**
 * Marks the rows that a later row cancels in time: a job at any time, a message before it is due. The times are those
 * of the calls, so it makes no difference how late the relay is.
 */
export async function markCancelled(run: Run, { outbox }: Tables, blocks: readonly Block[]): Promise<Block[]> {
  const rows = blocks.flat()
  const handles = rows.map(({ entry }) => (entry instanceof Error || entry.kind !== 'send' ? [] : handlesOf(entry)))
  const pairs = rows.flatMap(({ seq }, i) => handles[i]!.map((handle) => ({ seq, handle })))
  if (pairs.length === 0) return [...blocks]
  const [seqs, texts] = [`{${pairs.map(({ seq }) => seq)}}`, `{${pairs.map(({ handle }) => handle)}}`]
  const found = await run<Record<'id' | 'handle' | 'later', string>>(sql`
    select sent.seq::text as id, handle, extract(epoch from min(c.created_at) - sent.created_at)::text as later
    from unnest(${seqs}::bigint[], ${texts}::text[]) asked (seq, handle)
      join ${outbox} c on c.cancels = handle and c.seq > asked.seq and c.error is null
      join ${outbox} sent on sent.seq = asked.seq
    group by sent.seq, sent.created_at, handle`)
  const entries = new Map(rows.map(({ seq, entry }) => [seq, entry as Sending]))
  const inTime = found.filter(({ id, handle, later }) => {
    const { job, options } = entries.get(id)!
    return (
      handle === job?.id ||
      Number(later) * 1000 < (options.delayMs ?? Number(options.deliverAt) - Number(options.timestamp))
    )
  })
  const cancelled = new Set(inTime.map(({ id }) => id))
  return blocks.map((block) => block.map((row) => ({ ...row, isCancelled: cancelled.has(row.seq) })))
}
