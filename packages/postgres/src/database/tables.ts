import { createHash } from 'node:crypto'
import { GomqError } from '@gomq/protocol'
import { type Name, nameOf, type Statement, sql, textsOf } from './statement.js'

/**
 * The `error` of a cancelled job that the broker does not take. It does not count as refused. It stays as long as a
 * sent row, for those who await the job.
 */
export const CANCELLED: Name = { quoted: "'JOB_CANCELLED'" }

/**
 * The tables of one outbox. Those of release 0.4.0 are only `outbox`, with its first six columns, and `handled`.
 * Those up to release 0.13.0 lack `log` and `leases`. Programs and relays work with all of them.
 *
 * The indexed column `cancels` has the handle of what a row cancels. In all other rows it has a mark with the id of the
 * transaction: `parent 812` for a job with `after`, and else `row 812`. So the relay finds the end of a flow.
 */
export class Tables {
  readonly schema: string
  /** The rows that wait, or were set aside. */
  readonly outbox: Name
  /** The rows that the broker has. */
  readonly sent: Name
  /** The notes of `once`. */
  readonly handled: Name
  /** One row, with the random name by which the broker knows the relays of this outbox. */
  readonly relay: Name
  /** One row, with the runs of the log that the tables serve, and those of earlier, unrelated logs. */
  readonly log: Name
  /** A row for each running relay of that log. */
  readonly leases: Name
  /** The channel on which a commit wakes the relays. */
  readonly channel: string
  /** Key of the advisory lock that the working relay holds. */
  readonly relayLock: number

  constructor(schema: string) {
    if (typeof schema !== 'string' || !/^[^\0]+$/.test(schema) || Buffer.byteLength(schema) > 63)
      throw new GomqError('INVALID_ARGUMENT', 'schema must be the name of a schema, of 1 to 63 bytes')
    this.schema = schema
    this.outbox = nameOf(schema, 'gomq_outbox')
    this.sent = nameOf(schema, 'gomq_sent')
    this.handled = nameOf(schema, 'gomq_handled')
    this.relay = nameOf(schema, 'gomq_relay')
    this.log = nameOf(schema, 'gomq_log')
    this.leases = nameOf(schema, 'gomq_leases')
    this.relayLock = createHash('sha256').update(`gomq ${schema}`).digest().readUIntBE(0, 6)
    this.channel = `gomq_${this.relayLock}`
  }

  /** An expression that is the text `true` if the tables are newer than those of release 0.4.0. */
  get isUpgraded(): Statement {
    return sql`coalesce(has_table_privilege(to_regclass(${this.relay.quoted}), 'select'), false)::text`
  }

  /** An expression that is the text `true` if the tables `log` and `leases` exist, and a relay may use them. */
  get notesLog(): Statement {
    return this.allows([this.log, this.leases], ['select', 'insert', 'update', 'delete'])
  }

  /** An expression that is the text `true` if all these tables exist, and the user has all these privileges. */
  allows(tables: readonly Name[], privileges: readonly string[]): Statement {
    return sql`(select bool_and(coalesce(has_table_privilege(to_regclass(name), privilege), false))::text
      from unnest(${textsOf(tables.map(({ quoted }) => quoted))}) name, unnest(${textsOf(privileges)}) privilege)`
  }
}
