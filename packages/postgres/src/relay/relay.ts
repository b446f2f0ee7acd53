import type { Duration, GomqClient } from '@gomq/client'
import { DEDUPE_MS_MAX, GomqError } from '@gomq/protocol'
import { type Database, type Foreign, isPgPool } from '../database/libraries.js'
import { RelayDatabase } from '../database/relay-database.js'
import type { Tables } from '../database/tables.js'
import { endsWithin, pause } from '../database/waiting.js'
import { positive } from '../positive.js'
import { Rounds } from './rounds.js'
import type { RefusedMessage } from './set-aside.js'

/** Options of `outbox.relay`. */
export interface RelayOptions {
  /** Milliseconds between two polls of the table when no notification comes; 250 by default. */
  readonly pollMs?: Duration | undefined
  /** Milliseconds for which the broker recognises a row that is sent again after a crash; an hour by default. */
  readonly dedupeMs?: Duration | undefined
  /** Milliseconds for which a sent row is kept, so that a restored broker can get it again; two days by default. */
  readonly keepSentMs?: Duration | undefined
  /** Called for each row that is set aside. By default the process emits a warning. */
  readonly onRefused?: ((refused: RefusedMessage) => void) | undefined
  /** Called when the database or the broker fails; the relay tries again. By default the process emits a warning. */
  readonly onError?: ((error: Error) => void) | undefined
}

/** Moves rows to the broker until it is closed. */
export interface Relay {
  /**
   * Gives the rows that are being sent two seconds, and stops. Those that miss it stay in the table. Call it before you
   * close the pool and the client.
   */
  close(): Promise<void>
}

const RETRY_MS = 1000
const CLOSE_MS_MAX = 2000

/** Starts a relay. */
export function startRelay(tables: Tables, pool: Database, mq: GomqClient, options: RelayOptions): Relay {
  const closing = new AbortController()
  let woken = new AbortController()
  const database = new RelayDatabase(pool, { channel: tables.channel, wake: () => woken.abort() })
  if (typeof mq?.transaction !== 'function')
    throw new GomqError('INVALID_ARGUMENT', 'the second argument of relay must be a client; await connect() first')
  const pollMs = positive('pollMs', options.pollMs ?? 250, 2 ** 31 - 1)
  const dedupeMs = positive('dedupeMs', options.dedupeMs ?? 3_600_000, DEDUPE_MS_MAX)
  const keepSentMs = positive('keepSentMs', options.keepSentMs ?? 2 * 86_400_000)
  const onError = harmless(options.onError ?? warnOfErrors(), (error) => warn(`onError has thrown: ${error.message}`))
  const onRefused = harmless(options.onRefused ?? warnOfRefusal, onError)
  const rounds = new Rounds(database, tables, mq, { dedupeMs, keepSentMs, onRefused, warn })
  /** Keeps the relay's lease during a long wait. */
  const renewDuring = async (wait: Promise<void>) => {
    while (!(await endsWithin(wait, RETRY_MS))) await rounds.renew().catch(report)
  }
  const report = (error: unknown) => void (closing.signal.aborted || onError(error as Error))
  const run = async () => {
    while (!closing.signal.aborted) {
      woken = new AbortController()
      try {
        await rounds.renew()
        if (closing.signal.aborted) return
        // Without a broker, a round would only keep a transaction open.
        const hasMore = mq.isConnected && (await rounds.next())
        if (!hasMore) await renewDuring(pause(pollMs, woken.signal))
      } catch (error) {
        report(error)
        await pause(RETRY_MS, closing.signal)
        await renewDuring(rounds.whenAnswered(closing.signal))
      }
    }
  }
  // Without a listener, the pool ends the process when the database closes an idle connection.
  const events: Foreign = isPgPool(pool) ? pool : undefined
  events?.on('error', onError)
  const running = run()
  return {
    async close() {
      closing.abort()
      woken.abort()
      const endMs = performance.now() + CLOSE_MS_MAX
      // A lease that stays ends by itself.
      if (await endsWithin(running, CLOSE_MS_MAX))
        await endsWithin(rounds.leave(), Math.max(1, endMs - performance.now()))
      database.close()
      events?.off('error', onError)
    },
  }
}

/** A listener of the application must not stop the relay, or end the process by an unhandled rejection. */
function harmless<T>(listener: (value: T) => unknown, onThrown: (error: Error) => void): (value: T) => void {
  return (value) =>
    void new Promise((resolve) => resolve(listener(value))).catch((error) => onThrown(GomqError.from(error)))
}

function warn(message: string): void {
  process.emitWarning(message, 'GomqWarning')
}

function warnOfRefusal({ seq, target, error }: RefusedMessage): void {
  warn(`the outbox has set row ${seq} for '${target}' aside: ${error.message}`)
}

/** Warns of an error at most once a minute. */
function warnOfErrors(): (error: Error) => void {
  let lastMs = Number.NEGATIVE_INFINITY
  return (error) => {
    if (Date.now() - lastMs < 60_000) return
    lastMs = Date.now()
    warn(`the relay of the outbox failed, and tries again: ${GomqError.from(error).message}`)
  }
}
