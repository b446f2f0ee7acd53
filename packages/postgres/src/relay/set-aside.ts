import type { BrokerView } from '@gomq/client/internal'
import { GomqError, shown } from '@gomq/protocol'
import { distinct, sql, textsOf } from '../database/statement.js'
import { CANCELLED } from '../database/tables.js'
import { idHandleOf, type Row } from '../entry.js'
import { type Block, childrenOf, jobOf } from './flow-rows.js'
import type { Store } from './store.js'

/** A row that the broker has refused. It stays in the table, with its error. */
export interface RefusedMessage {
  /** The row's column `seq`. */
  readonly seq: string
  /** The topic. For a job of a queue, and for the cancellation of a job, it is the group. */
  readonly target: string
  readonly error: Error & { readonly code: string }
}

/** The refusal of a topic. Its rows go on by themselves when the relay's user gets the permission. */
export class DeniedTopic extends GomqError {
  readonly topic: string

  constructor(topic: string) {
    super(
      'NOT_AUTHORIZED',
      `the user of the relay may not publish to ${shown(topic)}; the rows go on when it has the right`,
    )
    this.topic = topic
  }
}

/** The most topics about which one round asks for rows outside of it, and the most rows that it lets go on. */
const TOPICS_MAX = 1000
const ROWS_MAX = 5000

/** The topic to which the relay must be allowed to publish for this row; undefined if there is none. */
export function topicOf({ entry, target, cancelledJob }: Row): string | undefined {
  return entry instanceof Error || entry.kind === 'cancelJob' || entry.kind === 'cancelNamed'
    ? cancelledJob?.topic
    : target
}

/** The results of {@link topicOf}. */
export function topicsOf(blocks: readonly Block[]): string[] {
  return blocks.flat().flatMap((row) => topicOf(row) ?? [])
}

/** Gives the rows their errors, so that later rows pass them. */
export async function setAside(
  { run, tables, isUpgraded }: Store,
  errors: ReadonlyMap<Row, GomqError>,
): Promise<RefusedMessage[]> {
  const facts = [...errors].map(([row, error]) => ({
    id: row.seq,
    // PostgreSQL takes neither NUL nor half of a surrogate pair.
    reason: jobOf(row)?.isCancelled
      ? null
      : Buffer.from(`${error.code}: ${error.message}`.replaceAll('\0', '')).toString(),
    topic: error instanceof DeniedTopic ? error.topic : undefined,
    // From now on a message can be cancelled also without a delay.
    named: row.entry instanceof Error || row.entry.kind !== 'send' ? undefined : `id:${idHandleOf(row.entry)}`,
  }))
  const newer = isUpgraded ? sql`, denied_topic = topic, name = coalesce(name, named)` : sql``
  if (facts.length > 0)
    await run(sql`update ${tables.outbox} set error = coalesce(reason, ${CANCELLED}) ${newer}
      from json_to_recordset(${JSON.stringify(facts)}::json) fact (id bigint, reason text, topic text, named text)
      where seq = id`)
  return [...errors].flatMap(([row, error]) =>
    jobOf(row)?.isCancelled ? [] : { seq: row.seq, target: row.target, error },
  )
}

/** The topics for whose permission rows were set aside. */
export async function deniedTopics({ run, tables, isUpgraded }: Store): Promise<string[]> {
  return isUpgraded ? distinct(run, tables.outbox, sql`denied_topic`, TOPICS_MAX) : []
}

/** For the children of these rows that wait for a permission: the topic of that permission. */
export async function deniedChildren({ run, tables }: Store, rows: readonly Row[]): Promise<Map<string, string>> {
  const found = await run<Record<'id' | 'topic', string>>(sql`select job_id as id, denied_topic as topic
    from ${tables.outbox} where job_id = any(${textsOf(rows.flatMap(childrenOf))}) and denied_topic is not null`)
  return new Map(found.map(({ id, topic }) => [id, topic]))
}

/** Lets some of the rows that wait for the permission to these topics go on. @returns whether there were any */
export async function returnAllowed({ run, tables }: Store, topics: readonly string[]): Promise<boolean> {
  if (topics.length === 0) return false
  const changed = await run(sql`update ${tables.outbox} set error = null, denied_topic = null where seq = any(array(
    select seq from ${tables.outbox} where denied_topic = any(${textsOf(topics)}) limit ${ROWS_MAX}::int)) returning target`)
  return changed.length > 0
}

/**
 * A refusal of all waiting rows is about the broker, so none of them is set aside.
 * @returns the refusal in that case
 */
export async function checkSomeAllowed(
  { run, tables }: Store,
  blocks: readonly Block[],
  view: BrokerView,
  look: (topics: string[]) => Promise<BrokerView>,
): Promise<GomqError | undefined> {
  const rows = blocks.flat()
  if (rows.length === 0 || !rows.every((row) => view.denied.has(topicOf(row) ?? ''))) return undefined
  const found = await run<{ target: string }>(sql`select distinct target from ${tables.outbox}
    where error is null and (cancels is null or cancels like '% %') limit ${TOPICS_MAX + 1}::int`)
  const topics = found.map(({ target }) => target)
  const isAll = topics.length <= TOPICS_MAX && (await look(topics))?.denied.size === topics.length
  return isAll ? new DeniedTopic(topicOf(rows[0]!)!) : undefined
}
