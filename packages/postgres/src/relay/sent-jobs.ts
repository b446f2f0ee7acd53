import { sql } from '../database/statement.js'
import { handlesOf, type Row, type SentJob } from '../entry.js'
import { type Block, childrenOf } from './flow-rows.js'
import type { Store } from './store.js'

/** Names a job by its id, or as the newest with a name before a `seq`. `key` is that of the answer. */
type Lookup = { readonly key: string } & ({ readonly id: string } | { readonly named: string; readonly place: string })

/**
 * Finds the sent jobs that these rows cancel. A name stands for the newest job of the outbox that has it: the broker
 * may have given the name to another job, if the relay is late or has sent jobs again.
 */
export async function withCancelledJobs(store: Store, blocks: readonly Block[]): Promise<readonly Block[]> {
  const asked = blocks.flat().flatMap(({ seq, entry }): Lookup[] => {
    if (entry instanceof Error || entry.kind === 'send' || entry.kind === 'cancelDelayed') return []
    if (entry.kind === 'cancelJob') return [{ key: seq, id: entry.id }]
    return [{ key: seq, named: `unique:${handlesOf(entry)[0]}`, place: seq }]
  })
  const jobs = await sentJobs(store, asked)
  if (jobs.size === 0) return blocks
  return blocks.map((block) => block.map((row) => ({ ...row, cancelledJob: jobs.get(row.seq) })))
}

/** For the sent jobs that these rows wait for: their ids at the broker. */
export async function earlierJobsOf(store: Store, rows: readonly Row[]): Promise<Map<string, string>> {
  const asked = rows.flatMap(childrenOf).map((id) => ({ key: id, id }))
  return new Map([...(await sentJobs(store, asked))].map(([own, { id }]) => [own, id]))
}

async function sentJobs({ run, tables, isUpgraded }: Store, asked: readonly Lookup[]): Promise<Map<string, SentJob>> {
  if (!isUpgraded || asked.length === 0) return new Map()
  const { sent } = tables
  const found = await run<Omit<SentJob, 'standIn'> & { key: string; own: string | null }>(sql`
    select key, coalesce(duplicate_of, job_id) as id, target as topic, name,
      case when duplicate_of <> '' and (select seq from ${sent} where job_id = own.duplicate_of limit 1) is null
        then job_id end as own
    from json_to_recordset(${JSON.stringify(asked)}::json) asked (key text, id text, named text, place bigint), lateral (
      select * from ${sent} where job_id = asked.id
      union all (select * from ${sent} where name = named and seq < place order by seq desc limit 1)) own`)
  return new Map(found.map(({ key, own, ...job }) => [key, { ...job, standIn: own }]))
}
