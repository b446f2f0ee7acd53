import type { BrokerView, LogPosition } from '@gomq/client/internal'
import { distinct, msOf, sql } from '../database/statement.js'
import { CANCELLED } from '../database/tables.js'
import { SILENCE_MS_MAX } from '../database/waiting.js'
import { type JobCancellation, packEntry, type Row } from '../entry.js'
import { cancelSetAside } from './cancelled-rows.js'
import { isCancelling, jobOf } from './flow-rows.js'
import type { Store } from './store.js'

/** The most rows that one round puts back into the outbox, or forgets. */
const ROWS_MAX = 5000

/** What the broker has made of a row. */
export interface Sent {
  /** A log that has this position has the row. Undefined: it is never sent again. */
  readonly position: LogPosition | undefined
  /** For a job that was a duplicate: the id of the earlier job, or empty text if the earlier message is no job. */
  readonly duplicateOf?: string | undefined
  /** Whether the row's `holdsUntilMs` counts, because the row was no duplicate. */
  readonly holdsId?: boolean
  /** For a cancellation: the id of the job that it has ended. The kept row cancels this job, and no other. */
  readonly endedJob?: string | undefined
}

/** Fails as {@link noteSent} would on a standby, or without the permissions. */
export async function checkWritable({ run, tables, isUpgraded }: Store): Promise<void> {
  const { outbox, sent } = tables
  const kept = sql`, kept as (insert into ${sent} select * from ${sent} where false)`
  await run(sql`with gone as (delete from ${outbox} where false) ${isUpgraded ? kept : sql``}
    update ${outbox} set error = null where false`)
}

/** Moves rows from the outbox to the sent ones. */
export async function noteSent(store: Store, outcomes: ReadonlyMap<Row, Sent>): Promise<void> {
  if (outcomes.size === 0) return
  const { run, tables, isUpgraded } = store
  const rows = [...outcomes.keys()]
  await cancelSetAside(store, rows.filter(isCancelling))
  const facts = [...outcomes].map(([row, { position, duplicateOf, holdsId, endedJob }]) => ({
    seq: row.seq,
    job_id: jobOf(row)?.job?.id,
    name: row.name,
    log_run: position?.run,
    log_offset: position?.offset,
    duplicate_of: duplicateOf,
    holds_ms: holdsId ? row.holdsUntilMs : undefined,
    ended: endedJob,
    exact: endedJob && packEntry({ kind: 'cancelJob', group: (row.entry as JobCancellation).group, id: endedJob }),
  }))
  const kept = sql`, kept as (insert into ${tables.sent} (seq, created_at, committed_at, target, entry, cancels,
      job_id, name, log_run, log_offset, duplicate_of, holds_until)
    select seq, created_at, coalesce(committed_at, created_at), target,
      coalesce(decode(exact, 'base64'), entry), coalesce(ended, cancels), fact.job_id,
      coalesce(fact.name, gone.name), log_run, log_offset, duplicate_of, to_timestamp(holds_ms / 1000)
    from gone join json_to_recordset(${JSON.stringify(facts)}::json) fact (seq bigint, ended text, exact text,
      job_id text, name text, log_run text, log_offset bigint, duplicate_of text, holds_ms float8) using (seq)
    on conflict do nothing)`
  const [gone] = await run<{ count: string }>(sql`
    with gone as (delete from ${tables.outbox} where seq = any(${`{${rows.map(({ seq }) => seq)}}`}::bigint[]) returning *)
    ${isUpgraded ? kept : sql``} select count(*)::text from gone`)
  if (Number(gone!.count) < rows.length) throw new Error('a trigger or policy keeps sent rows in the outbox')
}

/** Those of the rows that no other relay has noted. A promoted standby may have given their numbers to other rows. */
export async function stillWaiting({ run, tables }: Store, outcomes: ReadonlyMap<Row, Sent>): Promise<Map<Row, Sent>> {
  const seqs = `{${[...outcomes.keys()].map(({ seq }) => seq)}}`
  const found = await run<Record<'id' | 'created', string>>(sql`
    select seq::text as id, ${msOf(sql`created_at`)} as created from ${tables.outbox} where seq = any(${seqs}::bigint[])`)
  const times = new Map(found.map(({ id, created }) => [id, Number(created)]))
  return new Map([...outcomes].filter(([{ seq, createdMs }]) => times.get(seq) === createdMs))
}

/** The runs to which the kept rows were sent. */
export async function sentRuns({ run, tables, isUpgraded }: Store): Promise<string[]> {
  return isUpgraded ? distinct(run, tables.sent, sql`log_run`, 2 ** 31 - 1) : []
}

/** Puts some of the rows that the broker's log has lost back into the outbox. @returns their number */
export async function returnLost(store: Store, view: BrokerView, withheldRuns: readonly string[]): Promise<number> {
  const runs = (await sentRuns(store)).filter((id) => !withheldRuns.includes(id))
  return returnRows(
    store,
    runs.flatMap((id) => view.lostOf(id).map(([first, after]) => ({ id, first, after }))),
  )
}

/**
 * Puts some of the rows in these half-open ranges of runs back into the outbox, at their old places. The duplicate of a
 * job of the outbox stays, because that job may have ended by the time at which the duplicate would arrive.
 *
 * @returns their number
 */
export async function returnRows(
  { run, tables }: Store,
  lost: readonly { readonly id: string; readonly first: number; readonly after: number }[],
): Promise<number> {
  if (lost.length === 0) return 0
  const { outbox, sent } = tables
  const [moved] = await run<{ count: string }>(sql`with lost as (
      select seq from json_to_recordset(${JSON.stringify(lost)}::json) ranges (id text, first bigint, after bigint),
        lateral (select seq from ${sent} own where log_run = id and log_offset >= first and log_offset < after
          and (duplicate_of is null or duplicate_of <> ''
            and not exists (select from ${sent} where job_id = own.duplicate_of)
            and not exists (select from ${outbox} where job_id = own.duplicate_of))
          limit ${ROWS_MAX}::int) found
      limit ${ROWS_MAX}::int
    ), gone as (delete from ${sent} where seq = any(array(select seq from lost)) returning *),
    back as (insert into ${outbox} (seq, created_at, committed_at, target, entry, cancels, job_id, name, was_stored)
      overriding system value
      select seq, created_at, committed_at, target, entry, cancels, job_id, name, duplicate_of is null from gone)
    select count(*)::text from gone`)
  return Number(moved!.count)
}

/**
 * Removes some of the rows that were sent more than `keepMs` ago. Those that were sent while a row waits stay, because
 * that row may cancel one of them by its name.
 *
 * @returns whether more may be left
 */
export async function forgetSent({ run, tables, isUpgraded }: Store, keepMs: number): Promise<boolean> {
  if (!isUpgraded) return false
  const limit = sql`now() - ${keepMs}::float8 * interval '1 millisecond'`
  // `sent_at` is the beginning of a round, so the broker may have stored the row a little later.
  const waiting = sql`(select created_at from ${tables.outbox} where error is null order by seq limit 1)
    - ${SILENCE_MS_MAX}::float8 * interval '1 millisecond'`
  const [gone] = await run<{ count: string }>(sql`with gone as (delete from ${tables.sent} where seq = any(array(
      select seq from ${tables.sent} where sent_at < least(${limit}, ${waiting})
      order by sent_at limit ${ROWS_MAX}::int)) returning 1
    ), cancelled as (delete from ${tables.outbox} where seq = any(array(select seq from ${tables.outbox}
      where error = ${CANCELLED} and created_at < ${limit} limit ${ROWS_MAX}::int for update skip locked)))
    select count(*)::text from gone`)
  return Number(gone!.count) === ROWS_MAX
}
