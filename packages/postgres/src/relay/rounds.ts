import type { GomqClient } from '@gomq/client'
import { type BrokerView, fenceOf } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import { unreadableRows } from '../database/libraries.js'
import type { RelayDatabase } from '../database/relay-database.js'
import { type Run, sql } from '../database/statement.js'
import type { Tables } from '../database/tables.js'
import { endsWithin, SILENCE_MS_MAX } from '../database/waiting.js'
import { markCancelled } from './cancelled-rows.js'
import { type Block, isCancelling } from './flow-rows.js'
import { withWindows } from './id-windows.js'
import { markReplaced, withTtlLeft } from './late-rows.js'
import { nextRound } from './next-round.js'
import { sendRows } from './sending/send-rows.js'
import type { Outcomes } from './sending/sender.js'
import { earlierJobsOf } from './sent-jobs.js'
import { checkWritable, forgetSent, noteSent, returnLost, stillWaiting } from './sent-rows.js'
import { ServedLog } from './served-log.js'
import {
  checkSomeAllowed,
  deniedChildren,
  deniedTopics,
  type RefusedMessage,
  returnAllowed,
  setAside,
  topicsOf,
} from './set-aside.js'
import type { Store } from './store.js'
import { countWithheld } from './withheld-rows.js'

/** How long a transaction of the database waits for the broker, in ms. Then another relay may take over. */
const BROKER_MS_MAX = 5000

/** How often a relay compares the sent rows with the broker's log although it has seen no fault, in ms. */
const COMPARE_MS = 60_000

/** How often a relay removes old sent rows while there are few, in ms. */
const FORGET_MS = 5000

/** The settings of {@link Rounds}. */
export interface RoundOptions {
  readonly dedupeMs: number
  readonly keepSentMs: number
  onRefused(refused: RefusedMessage): void
  warn(message: string): void
}

/** How a round has ended. */
interface Ended {
  readonly hasMore: boolean
  readonly refused?: readonly RefusedMessage[]
  /** Why later rows wait. */
  readonly obstacle?: Error | undefined
}

/**
 * The work of one relay. Each round is one transaction of the database: it takes the lock, fences the relay before it,
 * sends the oldest rows, and notes them.
 */
export class Rounds {
  readonly #database: RelayDatabase
  readonly #tables: Tables
  readonly #mq: GomqClient
  readonly #options: RoundOptions
  readonly #served: ServedLog
  /** The withheld runs that this relay has reported. */
  #reported: readonly string[] = []
  /** The rows that the broker has and that are not noted yet. No row is sent while there are any. */
  readonly #unnoted: Outcomes['sent'] = new Map()
  /** The last call of the broker, which may outlast its round. */
  #calling: Promise<unknown> = Promise.resolve()
  /** The broker's log that lacked no sent row. */
  #compared: { readonly view: BrokerView; readonly untilMs: number } | undefined
  #forgetAtMs = 0
  /** See `Round.nextScale`. */
  #scale = 1
  readonly #warned = new Set<string>()

  constructor(database: RelayDatabase, tables: Tables, mq: GomqClient, options: RoundOptions) {
    this.#database = database
    this.#tables = tables
    this.#mq = mq
    this.#options = options
    this.#served = new ServedLog(tables, mq)
  }

  /** Does one round. @returns whether the next one has work */
  async next(): Promise<boolean> {
    let isLeading = false
    const ended = await this.#transact(async (run): Promise<Ended> => {
      const store = await this.#lock(run)
      isLeading = store !== undefined
      return store === undefined ? { hasMore: false } : this.#work(store)
    })
    if (isLeading) this.#unnoted.clear()
    for (const refused of ended.refused ?? []) this.#options.onRefused(refused)
    if (ended.obstacle !== undefined) throw ended.obstacle
    return ended.hasMore
  }

  /** Waits for a broker that hangs. Its late answer is noted by the next round, so no row is sent twice. */
  async whenAnswered(signal: AbortSignal): Promise<void> {
    await endsWithin(this.#calling, 2 ** 31 - 1, signal)
  }

  /** Renews the relay's lease if that is due. Call it between rounds, at least once a second. */
  async renew(): Promise<void> {
    if (this.#served.mustRenew) await this.#transact((run) => this.#served.renew(run))
  }

  /** Ends the relay's lease, after its last round. */
  async leave(): Promise<void> {
    if (this.#served.hasLease) await this.#transact((run) => this.#served.leave(run))
  }

  #transact<T>(work: (run: Run) => Promise<T>): Promise<T> {
    return this.#database.transact(work).catch((error: Error) => {
      // The database may be a promoted standby now, which lacks the last commits.
      this.#compared = undefined
      this.#served.handleFailure()
      throw this.#unnoted.size === 0 ? error : cannotNote(error)
    })
  }

  /** @returns undefined if another relay works */
  async #lock(run: Run): Promise<Store | undefined> {
    const tables = this.#tables
    // The timeouts free the lock of a relay that is frozen or cut off.
    const [lock] = await run<Record<'held' | 'upgraded' | 'notes', string>>(sql`
      select pg_try_advisory_xact_lock(${tables.relayLock}::bigint)::text as held, ${tables.isUpgraded} as upgraded,
        ${tables.notesLog} as notes,
        set_config('idle_in_transaction_session_timeout', ${SILENCE_MS_MAX}, true) as idle,
        set_config('statement_timeout', ${SILENCE_MS_MAX}, true) as statement`)
    if (typeof lock?.held !== 'string') throw unreadableRows()
    const [isUpgraded, notesLog] = [lock.upgraded === 'true', lock.notes === 'true']
    if (!isUpgraded || !notesLog)
      this.#warnOnce(
        `the tables of the outbox are those of ${isUpgraded ? 'an earlier release, so they cannot keep out a relay to another cluster' : 'release 0.4.0, so a restored broker cannot get its rows again'}; run outbox.migrate or outbox.sql as their owner`,
      )
    return lock.held === 'true' ? { run, tables, isUpgraded, notesLog } : undefined
  }

  async #work(store: Store): Promise<Ended> {
    if (this.#unnoted.size > 0) {
      this.#compared = undefined
      await noteSent(store, await stillWaiting(store, this.#unnoted))
      return { hasMore: true }
    }
    if (!this.#served.isAdmitted(store)) return this.#join(store)
    const round = await nextRound(store, this.#scale)
    this.#scale = round.nextScale
    const denied = await deniedTopics(store)
    const isIdle = round.blocks.length === 0 && !round.hasMore
    if (isIdle && denied.length === 0 && this.#isCompared()) return { hasMore: await this.#forget(store) }

    const fence = fenceOf(this.#mq, await fenceName(store))
    const topics = [...new Set([...topicsOf(round.blocks), ...denied])]
    const view = await this.#call(fence.take(topics))
    // Also proves that this relay held the lock when it fenced the others.
    await checkWritable(store).catch((error: Error) => Promise.reject(cannotNote(error)))
    if (!(await this.#served.confirm(store, view))) return { hasMore: true }
    if (await this.#compare(store, view)) return { hasMore: true }
    const allowed = denied.length === 0 ? [] : topics.filter((topic) => !view.denied.has(topic))
    if (await returnAllowed(store, allowed)) return { hasMore: true }
    if (isIdle) return { hasMore: await this.#forget(store) }
    const obstacle = await checkSomeAllowed(store, round.blocks, view, (some) => this.#call(fence.look(some)))
    if (obstacle !== undefined) return { hasMore: false, obstacle }

    const blocks = await this.#prepare(store, round.blocks)
    const earlierJobs = await earlierJobsOf(store, blocks.flat())
    const deniedJobs = denied.length === 0 ? new Map() : await deniedChildren(store, blocks.flat())
    const outcomes: Outcomes = { sent: this.#unnoted, refused: new Map(round.refused), earlierJobs, deniedJobs }
    const stop = await this.#call(
      sendRows({ mq: this.#mq, fence, view, outcomes, dedupeMs: this.#options.dedupeMs }, blocks),
    )
    const refused = await setAside(store, outcomes.refused)
    await noteSent(store, outcomes.sent)
    const hasOld = await this.#forget(store)
    const isPartial = outcomes.sent.size + outcomes.refused.size < blocks.flat().length
    // A cancellation may have let a row go on that was set aside.
    const hasCancelled = blocks.some(([row]) => isCancelling(row!))
    return { hasMore: round.hasMore || isPartial || hasOld || hasCancelled, refused, obstacle: stop }
  }

  /** Asks the tables to serve this relay's log. The lease must be committed before any row is sent. */
  async #join(store: Store): Promise<Ended> {
    const view = await this.#call(fenceOf(this.#mq, '').look())
    await checkWritable(store).catch((error: Error) => Promise.reject(cannotNote(error)))
    this.#compared = undefined
    const obstacle = await this.#served.join(store, view)
    if (obstacle !== undefined) return { hasMore: false, obstacle }
    const runs = this.#served.withheldRuns
    const count = runs.every((id) => this.#reported.includes(id))
      ? 0
      : await countWithheld(store.run, store.tables, runs)
    this.#reported = runs
    if (count > 0)
      this.#options.warn(
        `${count} rows of the outbox were sent to another broker, and this one does not get them. If it replaces a broker whose data is lost, call outbox.resend(pool, mq); finished jobs then run again`,
      )
    return { hasMore: true }
  }

  /** Applies to the rows what has happened since their commits. */
  async #prepare(store: Store, read: readonly Block[]): Promise<Block[]> {
    const marked = await markReplaced(store, await markCancelled(store, read))
    const living = marked.map((block) => block.map(withTtlLeft))
    return withWindows(store, living, this.#options.dedupeMs)
  }

  #isCompared(): boolean {
    const compared = this.#compared
    return compared !== undefined && performance.now() < compared.untilMs && compared.view.isCurrent()
  }

  /** Puts sent rows that the broker's log lacks back into the outbox. @returns whether there were any */
  async #compare(store: Store, view: BrokerView): Promise<boolean> {
    if (this.#isCompared()) return false
    const count = await returnLost(store, view, this.#served.withheldRuns)
    if (count > 0)
      this.#options.warn(`the broker was restored, and lacks ${count} rows of the outbox; they are sent again`)
    else this.#compared = { view, untilMs: performance.now() + COMPARE_MS }
    return count > 0
  }

  /** @returns whether more old rows are left */
  async #forget(store: Store): Promise<boolean> {
    if (performance.now() < this.#forgetAtMs) return false
    const hasMore = await forgetSent(store, this.#options.keepSentMs)
    if (!hasMore) this.#forgetAtMs = performance.now() + Math.min(FORGET_MS, this.#options.keepSentMs)
    return hasMore
  }

  /** @throws GomqError TIMEOUT */
  async #call<T>(call: Promise<T>): Promise<T> {
    this.#calling = call
    if (await endsWithin(call, BROKER_MS_MAX)) return call
    throw new GomqError('TIMEOUT', `the broker gave no answer within ${BROKER_MS_MAX} ms; the rows wait in the outbox`)
  }

  #warnOnce(message: string): void {
    if (!this.#warned.has(message)) this.#options.warn(message)
    this.#warned.add(message)
  }
}

/** The name that all relays of the outbox share. Without its row another outbox may have it too, which slows both. */
async function fenceName({ run, tables, isUpgraded }: Store): Promise<string> {
  const stored = isUpgraded ? sql`(select min(name) from ${tables.relay})` : sql`null`
  const [row] = await run<{ name: string }>(sql`select coalesce(${stored},
    md5(current_database() || ${tables.schema} || to_regclass(${tables.outbox.quoted})::oid)) as name`)
  return row!.name
}

function cannotNote(cause: Error): GomqError {
  if (cause instanceof GomqError) return cause
  const why = (cause.cause as Error | undefined)?.message ?? cause.message
  return new GomqError(
    'STORAGE_FAILED',
    `the relay cannot note what it sends, so it sends nothing: ${why}; it needs the primary, and the rights to change the tables of the outbox`,
    { cause },
  )
}
