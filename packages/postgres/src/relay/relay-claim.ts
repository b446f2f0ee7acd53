import type { GomqClient } from '@gomq/client'
import { areOtherLogs, logViewOf, memberOf, otherLogText, viewerOf, warnOnce } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'

/** On `globalThis`, because a bundler or a development server may load this module twice. */
const CLAIMS = Symbol.for('gomq.relayClaims')

/** The claims of this process, in the order in which their relays were started. */
const claims = ((globalThis as { [CLAIMS]?: Set<RelayClaim> })[CLAIMS] ??= new Set())

/** A relay's claim to the tables of an outbox. Within a process, all relays of these tables must send to one log. */
export class RelayClaim {
  readonly schema: string
  readonly mq: GomqClient
  /** Identifies the database, by whatever pool or address it is reached. Undefined until the claim is granted. */
  database: string | undefined
  /** Whether the relay's first attempt to reach the database has no outcome yet. */
  isStarting = true
  /** Set when the claim is refused. That is final: the relay would otherwise take over during a shutdown. */
  refusal: GomqError | undefined

  constructor(schema: string, mq: GomqClient) {
    this.schema = schema
    this.mq = mq
    claims.add(this)
  }

  /** Whether a relay that was started earlier may be about to claim the same tables for another log. */
  get mustWait(): boolean {
    if (this.database !== undefined) return false
    const all = claimsTo(this.schema)
    return all
      .slice(0, all.indexOf(this))
      .some((other) => other.isStarting && other.mq.isConnected && this.#isRival(other))
  }

  /** Called in each round, before the relay touches a row. @throws GomqError INVALID_ARGUMENT  the {@link refusal} */
  handleDatabase(database: string): void {
    const rival =
      this.database === undefined &&
      claimsTo(this.schema).find((other) => other.database === database && this.#isRival(other))
    if (rival) {
      const [own, other] = [this, rival].map(({ mq }) => logViewOf(mq).addresses[0])
      throw (this.refusal = new GomqError(
        'INVALID_ARGUMENT',
        `the relay to ${own} has stopped and sent nothing: this process already relays the schema '${this.schema}' to another cluster (${other}), and two relays would mix and repeat the jobs; give each cluster its own schema with createOutbox({ schema }), or close the other relay before you start this one`,
      ))
    }
    this.database = database
    this.isStarting = false
  }

  handleFailure(): void {
    this.isStarting = false
  }

  release(): void {
    claims.delete(this)
  }

  #isRival(other: RelayClaim): boolean {
    return areOtherLogs(logViewOf(this.mq), logViewOf(other.mq))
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
  return [...claims].filter((claim) => claim.schema === schema && !memberOf(claim.mq, 'isClosed'))
}
