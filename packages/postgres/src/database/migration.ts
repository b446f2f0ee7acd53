import { type Database, transactorOf } from './libraries.js'
import { literalOf, type Name, nameOf, type Run, type Statement, sql } from './statement.js'
import { CANCELLED, type Tables } from './tables.js'
import { pause } from './waiting.js'

/**
 * The setting of a transaction with the job id and the name of its next row, and `timed` if the relay needs the time
 * of the commit. The columns take them from there, so that one `insert` works with the tables of every release.
 */
export const ROW_SETTING = 'gomq.row'

/** How long an upgrade may hold up the application's writers at a time, in ms, and how often it tries. */
const LOCK_MS_MAX = 500
const TRIES_MAX = 10

/** The statements that create the schema and the tables, or upgrade them. They can be run twice. */
export function definitionsOf(tables: Tables): Statement[] {
  const schema = sql`create schema if not exists ${nameOf(tables.schema)}`
  return [schema, ...firstTables(tables), ...upgrade(tables), ...logTables(tables)]
}

/** Creates or upgrades the tables. If the user may not upgrade them, or they stay locked, they remain as they are. */
export async function migrate(pool: Database, tables: Tables): Promise<void> {
  const transact = transactorOf(pool)
  for (let tries = 1; tries <= TRIES_MAX; tries++) {
    if (await transact((run) => tryMigration(run, tables))) return
    await pause(LOCK_MS_MAX)
  }
}

/**
 * It checks first, because even `if not exists` needs the permission to create. @returns false if the tables are in use
 */
async function tryMigration(run: Run, tables: Tables): Promise<boolean> {
  await run(sql`select pg_advisory_xact_lock(${-tables.relayLock}::bigint)::text`)
  const found = await run<Record<'name' | 'may', string | null>>(sql`select relname::text as name,
      (pg_has_role(relowner, 'usage') and has_schema_privilege(n.oid, 'create'))::text as may
    from pg_namespace n left join pg_class on relnamespace = n.oid
      and relname in ('gomq_outbox', 'gomq_handled', 'gomq_relay', 'gomq_log')
    where nspname = ${tables.schema}`)
  if (found.length === 4) return true
  if (found.length >= 2 && found.some(({ may }) => may !== 'true')) return true
  // Adding only the newest tables takes no lock that writers would wait for.
  const lacksOnlyLog = found.length === 3 && !found.some(({ name }) => name === 'gomq_log')
  if (found.length >= 2 && !lacksOnlyLog && !(await tryLock(run, tables))) return false
  // postgres.js would print a notice for each thing that exists.
  await run(sql`set local client_min_messages = warning`)
  const statements = lacksOnlyLog ? logTables(tables) : definitionsOf(tables).slice(found.length === 0 ? 0 : 1)
  for (const statement of statements) await run(statement)
  return true
}

/** A relay of release 0.4.0 keeps the table in use while its broker hangs. All writers would queue behind the lock. */
async function tryLock(run: Run, { outbox, handled }: Tables): Promise<boolean> {
  await run(sql`select set_config('lock_timeout', ${LOCK_MS_MAX >> 1}, true)`)
  const body = `begin lock table ${handled.quoted}, ${outbox.quoted};
    exception when lock_not_available or deadlock_detected then perform set_config('gomq.is_locked', 'no', true); end`
  await run(sql`do ${literalOf(body)}`)
  const [lock] = await run<{ held: string }>(sql`select current_setting('gomq.is_locked', true) as held`)
  return lock!.held !== 'no'
}

function firstTables({ outbox, handled }: Tables): Statement[] {
  return [
    sql`create table if not exists ${outbox} (
  seq bigint generated always as identity primary key,
  created_at timestamptz not null default clock_timestamp(),
  target text not null,
  entry bytea not null,
  cancels text,
  error text
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000, vacuum_truncate = false)`,
    sql`create index if not exists gomq_outbox_cancels on ${outbox} (cancels) where cancels is not null`,
    sql`create table if not exists ${handled} (
  consumer text not null,
  message text not null,
  handled_at timestamptz not null default now(),
  primary key (consumer, message)
)`,
    sql`create index if not exists gomq_handled_at on ${handled} (handled_at)`,
  ]
}

function upgrade(tables: Tables): Statement[] {
  const { schema, outbox, sent, handled, relay } = tables
  const stamp = nameOf(schema, 'gomq_note_commit')
  const part = (n: number) => ({ quoted: `nullif(split_part(current_setting('${ROW_SETTING}', true), ' ', ${n}), '')` })
  const stamping = `begin
  update ${outbox.quoted} set committed_at = clock_timestamp() where seq = new.seq;
  return null;
end`
  return [
    sql`alter table ${outbox}
  add if not exists job_id text default ${part(1)},
  add if not exists name text default ${part(2)},
  add if not exists committed_at timestamptz,
  add if not exists denied_topic text,
  add if not exists was_stored boolean`,
    sql`create index if not exists gomq_outbox_job on ${outbox} (job_id) where job_id is not null`,
    sql`create index if not exists gomq_outbox_name on ${outbox} (name, seq) where name is not null`,
    sql`create index if not exists gomq_outbox_cancelled on ${outbox} (created_at) where error = ${CANCELLED}`,
    sql`create index if not exists gomq_outbox_denied on ${outbox} (denied_topic, seq) where denied_topic is not null`,
    sql`create or replace function ${stamp}() returns trigger
language plpgsql security definer set search_path = pg_catalog as ${literalOf(stamping)}`,
    sql`revoke all on function ${stamp}() from public`,
    sql`drop trigger if exists gomq_note_commit on ${outbox}`,
    sql`create constraint trigger gomq_note_commit after insert on ${outbox} initially deferred
for each row when (${part(3)} is not null and new.committed_at is null) execute function ${stamp}()`,
    sql`create index if not exists gomq_handled_group on ${handled} (consumer, handled_at)`,
    sql`create table if not exists ${sent} (
  seq bigint primary key,
  created_at timestamptz not null,
  committed_at timestamptz not null,
  sent_at timestamptz not null default now(),
  target text not null,
  entry bytea not null,
  cancels text,
  job_id text,
  name text,
  log_run text,
  log_offset bigint,
  duplicate_of text,
  holds_until timestamptz
)`,
    sql`create index if not exists gomq_sent_at on ${sent} (sent_at)`,
    sql`create index if not exists gomq_sent_log on ${sent} (log_run, log_offset)`,
    sql`create index if not exists gomq_sent_job on ${sent} (job_id) where job_id is not null`,
    sql`create index if not exists gomq_sent_name on ${sent} (name, seq) where name is not null`,
    sql`create table if not exists ${relay} as select md5(random()::text || clock_timestamp()::text) as name`,
    sql`do ${literalOf(copyOfGrants(outbox, [sent, relay]))}`,
  ]
}

function logTables({ outbox, log, leases }: Tables): Statement[] {
  return [
    sql`create table if not exists ${leases} (
  relay text primary key,
  address text not null,
  is_connected boolean not null default true,
  backend_pid integer not null default pg_backend_pid(),
  renewed_at timestamptz not null default clock_timestamp()
)`,
    sql`create table if not exists ${log} (
  id boolean primary key default true check (id),
  runs text[] not null,
  withheld_runs text[] not null,
  origins json not null
)`,
    sql`do ${literalOf(copyOfGrants(outbox, [log, leases]))}`,
  ]
}

/** Gives the new tables to the users that may use the outbox, so that an upgrade needs no further grants. */
function copyOfGrants(outbox: Name, added: readonly Name[]): string {
  return `declare granted record;
begin
  for granted in select grantee, privilege_type from pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
    where oid = ${literalOf(outbox.quoted).quoted}::regclass and privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
  loop
    execute format('grant %s on %s to %s', granted.privilege_type, ${literalOf(added.map(({ quoted }) => quoted).join(', ')).quoted},
      case granted.grantee when 0 then 'public' else granted.grantee::regrole::text end);
  end loop;
end`
}
