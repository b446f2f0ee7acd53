import type { GomqClient } from '@gomq/client'
import {
  areOtherLogs,
  isClosedKey,
  isSameLog,
  logViewOf,
  otherLogText,
  viewerOf,
  warnOnce,
} from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import type { Database } from '../database/libraries.js'
import type { DatabaseIdentity } from './database-identity.js'

/** On `globalThis`, because a bundler or a development server may load this module twice. */
const CLAIMS = Symbol.for('gomq.relayClaims')

/** The claims of this process, in the order in which their relays were started. */
const claims = ((globalThis as { [CLAIMS]?: Set<RelayClaim> })[CLAIMS] ??= new Set())

/** What a claim needs from its relay. */
export interface ClaimPort {
  /** Asks the database of a pool who it is. @returns undefined if it gives no answer */
  identify(pool: Database): Promise<DatabaseIdentity | undefined>
  /** Reports why the relay waits. */
  onWait(reason: GomqError): void
}

/**
 * A relay's claim to the tables of an outbox. Within a process, the earliest relay of these tables decides to which log
 * they are sent (docs/decisions/0112).
 */
export class RelayClaim {
  readonly schema: string
  readonly pool: Database
  readonly mq: GomqClient
  /** The last answer of the relay's database. */
  database: DatabaseIdentity | undefined
  /** Set when the claim is refused. That is final: the relay would otherwise take over during a shutdown. */
  refusal: GomqError | undefined
  readonly #port: ClaimPort
  /** The relays that were seen to use this one's log. They may hear of its replacement at different times. */
  readonly #allies = new WeakSet<RelayClaim>()
  /** The relays that use another database, each with this one's `instance` at the time when that was found. */
  readonly #apart = new WeakMap<RelayClaim, string>()
  #reported: RelayClaim | undefined

  constructor(schema: string, pool: Database, mq: GomqClient, port: ClaimPort) {
    this.schema = schema
    this.pool = pool
    this.mq = mq
    this.#port = port
    claims.add(this)
  }

  /** Called in each round. @returns whether the relay may touch rows; if not, call {@link settle} after the round */
  handleDatabase(database: DatabaseIdentity): boolean {
    this.database = database
    return this.#rival() === undefined
  }

  /**
   * Finds out whether the earlier relay that is in the way uses the same tables.
   *
   * @returns whether the next round is worth trying at once
   * @throws GomqError INVALID_ARGUMENT  the {@link refusal}
   */
  async settle(): Promise<boolean> {
    const [own, rival] = [this.database, this.#rival()]
    if (own === undefined || rival === undefined) return false
    if (rival.database?.instance !== own.instance) {
      const found = await this.#port.identify(rival.pool)
      rival.database = found ?? rival.database
      if (found === undefined ? rival.database?.lineage !== own.lineage : found.instance !== own.instance) {
        this.#apart.set(rival, own.instance)
        return true
      }
    }
    if (this.#rival() !== rival) return true
    const [here, there] = [logViewOf(this.mq), logViewOf(rival.mq)]
    const advice =
      'two relays would mix and repeat the jobs; give each cluster its own schema with createOutbox({ schema })'
    if (rival.database?.instance === own.instance && areOtherLogs(here, there))
      throw (this.refusal = new GomqError(
        'INVALID_ARGUMENT',
        `the relay to ${here.addresses[0]} has stopped: this process already relays the schema '${this.schema}' to another cluster (${there.addresses[0]}), and ${advice}`,
      ))
    if (this.#reported !== rival)
      this.#port.onWait(
        new GomqError(
          'INVALID_ARGUMENT',
          `the relay to ${here.addresses[0]} waits until an earlier relay of this process for the schema '${this.schema}' reaches its database and its broker (${there.addresses[0]}). If that is another cluster, ${advice}`,
        ),
      )
    this.#reported = rival
    return false
  }

  release(): void {
    claims.delete(this)
  }

  /** The earliest relay that may use the same tables, unless it is known to use the same log. */
  #rival(): RelayClaim | undefined {
    const all = claimsTo(this.schema)
    const earlier = all.slice(0, Math.max(0, all.indexOf(this)))
    if (earlier.filter((other) => !this.#isAlly(other)).length === 0) return undefined
    const instance = this.database?.instance
    const isSame = (other: RelayClaim) => other.database?.instance === instance
    const first = earlier.find((other) => isSame(other) || this.#apart.get(other) !== instance)
    return first !== undefined && isSame(first) && this.#isAlly(first) ? undefined : first
  }

  #isAlly(other: RelayClaim): boolean {
    const own = logViewOf(this.mq)
    if (isSameLog(own, logViewOf(other.mq))) this.#allies.add(other)
    // A broker that reports no runs would never end the wait.
    return this.#allies.has(other) || own.runs.length === 0
  }
}

/** Warns if all relays that this process runs for the schema send to another log than that of the queue. */
export function warnOfOtherLog(schema: string, queue: unknown): void {
  if (viewerOf(queue) === undefined) return
  const texts = claimsTo(schema).map(({ mq }) => otherLogText(queue, () => logViewOf(mq)))
  if (texts.length === 0 || texts.includes(undefined)) return
  const message = `${texts[0]}, so the relay of the schema '${schema}' stores its jobs in the wrong one; add them to an outbox with its own schema and a relay to that cluster`
  warnOnce(message, message)
}

/** A relay whose client is closed sends nothing any more. */
function claimsTo(schema: string): RelayClaim[] {
  return [...claims].filter((claim) => claim.schema === schema && !Object(claim.mq)[isClosedKey])
}
