import type { Database } from '../database/libraries.js'
import { RelayDatabase } from '../database/relay-database.js'
import { type Statement, sql } from '../database/statement.js'
import type { Tables } from '../database/tables.js'

/** Identifies the database of an outbox, by whatever pool or address it is reached. */
export interface DatabaseIdentity {
  /** No other database has it. It changes with each restart or failover. */
  readonly instance: string
  /** It survives a restart or failover, but another server may have it too. */
  readonly lineage: string
}

/** The columns of a {@link DatabaseIdentity}. */
export function identityColumns({ outbox }: Tables): Statement {
  return sql`extract(epoch from pg_postmaster_start_time())::text || ' ' || current_database() as instance,
    concat(to_regclass(${outbox.quoted})::oid, ' ', current_database()) as lineage`
}

/** Asks the database of another relay, which may be waiting for its broker. @returns undefined if it gives no answer */
export async function identify(
  pool: Database,
  tables: Tables,
  signal: AbortSignal,
): Promise<DatabaseIdentity | undefined> {
  const database = new RelayDatabase(pool, { channel: tables.channel, wake() {} })
  const close = () => database.close()
  signal.addEventListener('abort', close)
  const [identity] = await database
    .transact((run) => run<Record<keyof DatabaseIdentity, string>>(sql`select ${identityColumns(tables)}`))
    .catch(() => [])
  signal.removeEventListener('abort', close)
  close()
  return identity
}
