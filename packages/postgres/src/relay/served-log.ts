import { randomUUID } from 'node:crypto'
import type { GomqClient } from '@gomq/client'
import { type BrokerView, isClosedKey, logViewOf } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import { type Run, sql, textsOf } from '../database/statement.js'
import type { Tables } from '../database/tables.js'
import { SILENCE_MS_MAX } from '../database/waiting.js'
import { sentRuns } from './sent-rows.js'
import type { Store } from './store.js'
import { mayReplace, returnWithheld, unrelatedRuns } from './withheld-rows.js'

/** How often a relay renews its lease, and how long a lease lasts, in ms. */
const RENEW_MS = 5000
const LEASE_MS = 3 * RENEW_MS

/** What the tables note about the log that they serve. */
interface LogNote {
  /** The ids of its newest runs, oldest first. */
  readonly runs: readonly string[]
  /** The runs of unrelated logs. Only `outbox.resend` sends their rows again. */
  readonly withheld: readonly string[]
  /** The id of the origin of each run's log, as far as it is known. */
  readonly origins: Readonly<Record<string, string>>
}

const NO_NOTE: LogNote = { runs: [], withheld: [], origins: {} }

/** The lease of another relay that is running. */
type Lease = Record<'relay' | 'address' | 'connected' | 'renewed', string>

/**
 * Decides whether a relay may serve its client's log, and which sent rows that log must not get (docs/decisions/0054).
 * Each relay of the served log holds a lease. The tables change to another log only when these leases have ended.
 */
export class ServedLog {
  readonly #id = randomUUID()
  readonly #tables: Tables
  readonly #mq: GomqClient
  /** As last read or written. For tables that cannot store the note, this is the only copy. */
  #note = NO_NOTE
  /** The view with which the relay was admitted. */
  #admitted: BrokerView | undefined
  #lease: { readonly renewAtMs: number; readonly isConnected: boolean } | undefined
  /** The leases that were in the way at the last try. */
  #rivals: readonly Lease[] = []
  /** The broker of a relay that was seen working for an unrelated log. A deployment of that relay is not its end. */
  #barredBy: string | undefined

  constructor(tables: Tables, mq: GomqClient) {
    this.#tables = tables
    this.#mq = mq
  }

  get withheldRuns(): readonly string[] {
    return this.#note.withheld
  }

  get hasLease(): boolean {
    return this.#lease !== undefined
  }

  get mustRenew(): boolean {
    const lease = this.#lease
    return lease !== undefined && (performance.now() >= lease.renewAtMs || lease.isConnected !== this.#mq.isConnected)
  }

  /** False until {@link join} has succeeded on the client's present connection, and again when the lease is lost. */
  isAdmitted({ notesLog }: Store): boolean {
    return this.#admitted?.isCurrent() === true && (this.hasLease || !notesLog)
  }

  /** The transaction may have been rolled back, and the lease names a connection that is closed now. */
  handleFailure(): void {
    this.#admitted = undefined
    this.#lease &&= { ...this.#lease, renewAtMs: 0 }
  }

  /** Makes the tables serve the log of `view`, and takes a lease. @returns why the relay must wait, if it must */
  async join(store: Store, view: BrokerView): Promise<GomqError | undefined> {
    const { run, tables } = store
    const refusal = await this.#claim(store, view)
    if (store.notesLog) await this.leave(run)
    if (refusal !== undefined) return refusal
    if (store.notesLog) {
      await run(sql`insert into ${tables.leases} (relay, address) values (${this.#id}, ${this.#address})`)
      this.#lease = { renewAtMs: performance.now() + RENEW_MS, isConnected: true }
    }
    this.#admitted = view
    return undefined
  }

  /** Whether the tables still serve the log of `view`. If not, the relay must {@link join} again. */
  async confirm(store: Store, view: BrokerView): Promise<boolean> {
    await this.#read(store)
    if (!this.#isNoted(view)) this.#admitted = undefined
    return this.isAdmitted(store)
  }

  /** Renews the lease, also while the broker is away. A relay whose client is closed ends the lease. */
  async renew(run: Run): Promise<void> {
    if (Object(this.#mq)[isClosedKey]) return this.leave(run)
    const { isConnected } = this.#mq
    this.#lease = undefined
    const renewed = await run(sql`update ${this.#tables.leases}
      set renewed_at = default, backend_pid = default, is_connected = ${String(isConnected)}::boolean
      where relay = ${this.#id} returning set_config('idle_in_transaction_session_timeout', ${SILENCE_MS_MAX}, true)`)
    if (renewed.length > 0) this.#lease = { renewAtMs: performance.now() + RENEW_MS, isConnected }
  }

  /** Ends the lease. */
  async leave(run: Run): Promise<void> {
    this.#lease = undefined
    await run(sql`delete from ${this.#tables.leases} where relay = ${this.#id}`)
  }

  /**
   * Puts the withheld rows back into the outbox, for the log of `view`.
   *
   * @returns their number
   * @throws GomqError INVALID_ARGUMENT  a relay serves another log, and would send the rows there
   */
  async resend(store: Store, view: BrokerView): Promise<number> {
    const refusal = await this.#claim(store, view)
    if (refusal !== undefined) throw refusal
    const count = await returnWithheld(store, this.#note.withheld)
    await this.#write(store, { ...this.#note, withheld: [] })
    return count
  }

  /** Notes the log of `view` as the served one. @returns the refusal if another log is being served */
  async #claim(store: Store, view: BrokerView): Promise<GomqError | undefined> {
    const noted = await this.#read(store)
    const runs = view.runs.map(({ id }) => id)
    const isSame = noted.runs.length === 0 || runs.includes(noted.runs.at(-1)!)
    const sharesRun = noted.runs.some((id) => runs.includes(id))
    if (store.notesLog) {
      const served = { origin: noted.origins[noted.runs.at(-1) ?? ''], sentMs: Date.now() }
      const isRestore = sharesRun || view.skipped.some((skip) => mayReplace(view, skip, served))
      const rival = isSame ? undefined : this.#rivalAmong(await this.#otherLeases(store), isRestore)
      if (rival !== undefined) return this.#refusal(rival)
      await store.run(sql`delete from ${store.tables.leases} where relay in (select relay from ${store.tables.leases}
        where ${isSame ? hasExpired() : sql`true`} for update skip locked)`)
    }
    this.#barredBy = undefined
    if (store.notesLog && this.#isNoted(view)) return undefined
    const others = (await sentRuns(store)).filter((id) => !runs.includes(id))
    // A disk that was rolled back shares only older runs, and must get the rows of the later ones. A note in memory
    // vouches only for its own runs, because the database may have been replaced by a copy.
    const isKnown = (id: string) => sharesRun && (store.notesLog || noted.runs.includes(id))
    const unknown = others.filter((id) => noted.withheld.includes(id) || !isKnown(id))
    const unrelated = unknown.length === 0 ? [] : await unrelatedRuns(store, unknown, noted.origins, view)
    // A restore gets the rows of its log, even if an empty broker has run in between.
    const isOwn = (id: string) => view.origin !== undefined && noted.origins[id] === view.origin.id
    const withheld = others.filter((id) => unrelated.includes(id) || (noted.withheld.includes(id) && !isOwn(id)))
    const origins = [...others.map((id) => [id, noted.origins[id]]), ...runs.map((id) => [id, view.origin?.id])]
    await this.#write(store, { runs, withheld, origins: Object.fromEntries(origins) })
    return undefined
  }

  /** @returns the address of the broker that keeps the tables, if any. A restore replaces a broker that is away */
  #rivalAmong(leases: readonly Lease[], isRestore: boolean): string | undefined {
    const connected = leases.filter((lease) => lease.connected === 'true')
    // Only a renewal proves that a relay runs: behind a pooler, its connection outlives it.
    const hasRenewed = ({ relay, renewed }: Lease) =>
      this.#rivals.some((old) => old.relay === relay && old.renewed !== renewed)
    this.#barredBy ??= connected.find(hasRenewed)?.address
    this.#rivals = leases
    return (isRestore ? connected : leases)[0]?.address ?? this.#barredBy
  }

  /** A lease ends early with its connection, so that a killed process or a copy of the database holds up no relay. */
  #otherLeases({ run, tables }: Store): Promise<Lease[]> {
    return run<Lease>(sql`select relay, address, is_connected::text as connected, renewed_at::text as renewed
      from ${tables.leases} where relay <> ${this.#id} and not ${hasExpired()}
        and backend_pid in (select pid from pg_stat_activity where datname = current_database())`)
  }

  #refusal(rival: string): GomqError {
    return new GomqError(
      'INVALID_ARGUMENT',
      `nothing is sent to ${this.#address}, because the schema '${this.#tables.schema}' serves another cluster, through a relay to ${rival}; check the address, or give each cluster its own schema with createOutbox({ schema }). To replace that cluster, stop that relay and then restart this one`,
    )
  }

  get #address(): string {
    return logViewOf(this.#mq).addresses[0] ?? 'an unknown address'
  }

  #isNoted({ end, origin }: BrokerView): boolean {
    const { runs, origins } = this.#note
    return (runs.at(-1) ?? '') === end.run && origins[end.run] === origin?.id
  }

  async #read({ run, tables, notesLog }: Store): Promise<LogNote> {
    if (!notesLog) return this.#note
    const [row] = await run<{ note: string }>(sql`
      select json_build_object('runs', runs, 'withheld', withheld_runs, 'origins', origins)::text as note
      from ${tables.log}`)
    return (this.#note = row === undefined ? NO_NOTE : JSON.parse(row.note))
  }

  async #write({ run, tables, notesLog }: Store, note: LogNote): Promise<void> {
    if (notesLog)
      await run(sql`insert into ${tables.log} (runs, withheld_runs, origins)
        values (${textsOf(note.runs)}, ${textsOf(note.withheld)}, ${JSON.stringify(note.origins)}::json)
        on conflict (id) do update
        set runs = excluded.runs, withheld_runs = excluded.withheld_runs, origins = excluded.origins`)
    this.#note = note
  }
}

function hasExpired() {
  return sql`(renewed_at < clock_timestamp() - ${LEASE_MS}::float8 * interval '1 millisecond')`
}
