import { createHash } from 'node:crypto'
import { GomqError } from '@gomq/protocol'
import { type Name, nameOf, type Run, type Statement, sql } from './statement.js'

/**
 * The tables of one outbox.
 *
 * The indexed column `cancels` has the handle of what a row cancels. In all other rows it has a mark with the id of the
 * transaction: `parent 812` for a job with `after`, and else `row 812`. So the relay finds the end of a flow.
 */
export class Tables {
  readonly outbox: Name
  readonly handled: Name
  /** The channel on which a commit wakes the relays. */
  readonly channel: string
  /** Keys of advisory locks. */
  readonly relayLock: number
  readonly #migrationLock: number
  readonly #schema: string

  constructor(schema: string) {
    if (typeof schema !== 'string' || !/^[^\0]+$/.test(schema) || Buffer.byteLength(schema) > 63)
      throw new GomqError('INVALID_ARGUMENT', 'schema must be the name of a schema, of 1 to 63 bytes')
    this.#schema = schema
    this.outbox = nameOf(schema, 'gomq_outbox')
    this.handled = nameOf(schema, 'gomq_handled')
    this.relayLock = createHash('sha256').update(`gomq ${schema}`).digest().readUIntBE(0, 6)
    this.#migrationLock = -this.relayLock
    this.channel = `gomq_${this.relayLock}`
  }

  /** The statements that create the schema, and then the tables. */
  get definitions(): Statement[] {
    return [
      sql`create schema if not exists ${nameOf(this.#schema)}`,
      sql`create table if not exists ${this.outbox} (
  seq bigint generated always as identity primary key,
  created_at timestamptz not null default clock_timestamp(),
  target text not null,
  entry bytea not null,
  cancels text,
  error text
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000, vacuum_truncate = false)`,
      sql`create index if not exists gomq_outbox_cancels on ${this.outbox} (cancels) where cancels is not null`,
      sql`create table if not exists ${this.handled} (
  consumer text not null,
  message text not null,
  handled_at timestamptz not null default now(),
  primary key (consumer, message)
)`,
      sql`create index if not exists gomq_handled_at on ${this.handled} (handled_at)`,
    ]
  }

  /** Creates what is missing. It looks first, because even `if not exists` needs the right to create. */
  async migrate(run: Run): Promise<void> {
    await run(sql`select pg_advisory_xact_lock(${this.#migrationLock}::bigint)::text`)
    const found = await run(sql`select relname::text from pg_namespace n
      left join pg_class on relnamespace = n.oid and relname in ('gomq_outbox', 'gomq_handled')
      where nspname = ${this.#schema}`)
    if (found.length === 2) return
    for (const statement of this.definitions.slice(found.length === 0 ? 0 : 1)) await run(statement)
  }
}
