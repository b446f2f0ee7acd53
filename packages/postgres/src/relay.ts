import type { GomqClient } from '@gomq/client'
import { DEDUPE_MS_MAX, GomqError } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node/internal'
import { markCancelled } from './cancelled-rows.js'
import type { Block } from './flow-rows.js'
import { type Database, type Foreign, isPgPool, TRANSACTION_MS_MAX, transactorOf } from './libraries.js'
import { Listener } from './listener.js'
import { nextRound } from './next-round.js'
import { positive } from './positive.js'
import { sendRows } from './sender.js'
import { type Run, sql } from './statement.js'
import type { Tables } from './tables.js'
import { watched } from './watchdog.js'

/** Options of `outbox.relay`. */
export interface RelayOptions {
  /** Milliseconds between two looks at the table when no notification comes; 250 by default. */
  readonly pollMs?: number | undefined
  /** Milliseconds for which the broker recognises a row that is sent again after a crash; an hour by default. */
  readonly dedupeMs?: number | undefined
  /** Called for each row that is set aside. By default the process emits a warning. */
  readonly onRefused?: ((refused: RefusedMessage) => void) | undefined
  /** Called when the database or the broker fails; the relay tries again. By default the process emits a warning. */
  readonly onError?: ((error: Error) => void) | undefined
}

/** A row that the broker has refused. It stays in the table, with its error. */
export interface RefusedMessage {
  /** The row's column `seq`. */
  readonly seq: string
  /** The topic. For a job of a queue, and for the cancellation of a job, it is the group. */
  readonly target: string
  readonly error: Error & { readonly code: string }
}

/** Moves rows to the broker until it is closed. */
export interface Relay {
  /** Finishes the rows that are being sent, and stops. Call it before you close the pool and the client. */
  close(): Promise<void>
}

const RETRY_MS = 1000

/** Starts a relay. */
export function startRelay(tables: Tables, pool: Database, mq: GomqClient, options: RelayOptions): Relay {
  const transact = transactorOf(pool)
  if (typeof mq?.transaction !== 'function')
    throw new GomqError('INVALID_ARGUMENT', 'the second argument of relay must be a client; await connect() first')
  const pollMs = positive('pollMs', options.pollMs ?? 250, 2 ** 31 - 1)
  const dedupeMs = positive('dedupeMs', options.dedupeMs ?? 3_600_000, DEDUPE_MS_MAX)
  const { onRefused = warnOfRefusal, onError = warnOfErrors() } = options
  let isClosed = false
  let isWoken = false
  let endPause = () => {}
  const listener = new Listener(pool, tables.channel, () => {
    isWoken = true
    endPause()
  })
  const pause = (ms: number, isOver: () => boolean) =>
    new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms)
      endPause = () => {
        if (!isClosed && !isOver()) return
        clearTimeout(timer)
        resolve()
      }
      endPause()
    })
  const oneRound = () =>
    watched(async (excused) => {
      const send = (blocks: Block[]) => excused(() => sendRows(mq, blocks, dedupeMs))
      // A round that was given up may get its connection after the relay has closed.
      const round = await transact(async (inside) => (isClosed ? IDLE : relayRound(inside, tables, send)))
      for (const refused of round.refused) onRefused(refused)
      return round
    })
  const run = async () => {
    while (!isClosed) {
      isWoken = false
      try {
        // Without a broker, a round would only keep a transaction open.
        const round = mq.isConnected ? await oneRound() : IDLE
        listener.ensure()
        if (!round.hasMore) await pause(pollMs, () => isWoken)
      } catch (error) {
        onError(error as Error)
        await pause(RETRY_MS, () => false)
      }
    }
  }
  // Without a listener, the pool ends the process when the database closes an idle connection.
  const events: Foreign = isPgPool(pool) ? pool : undefined
  events?.on('error', onError)
  const running = run()
  return {
    async close() {
      isClosed = true
      endPause()
      await running
      await watched(() => listener.close()).catch(onError)
      events?.off('error', onError)
    },
  }
}

const IDLE = { hasMore: false, refused: [] as RefusedMessage[] }

/** Sends the oldest rows and deletes them. */
async function relayRound(
  run: Run,
  tables: Tables,
  send: (blocks: Block[]) => ReturnType<typeof sendRows>,
): Promise<typeof IDLE> {
  const { outbox, relayLock } = tables
  // The timeout frees the lock of a relay that hangs.
  const [lock] = await run<{ held: string }>(sql`select pg_try_advisory_xact_lock(${relayLock}::bigint)::text as held,
    set_config('idle_in_transaction_session_timeout', ${TRANSACTION_MS_MAX}, true) as timeout`)
  if (lock!.held !== 'true') return IDLE
  const { blocks, refused: unsent = [], hasMore } = await nextRound(run, tables)
  if (blocks.length === 0 && !hasMore) return IDLE
  const marked = await markCancelled(run, tables, blocks)
  const errors = new Map([...unsent, ...(await send(marked))])
  const refused = [...errors].map(([{ seq, target }, error]) => ({ seq, target, error }))
  for (const error of new Set(errors.values())) {
    const text = `${error.code}: ${error.message}`.replaceAll('\0', '')
    const seqs = refused.filter((each) => each.error === error).map(({ seq }) => seq)
    await run(sql`update ${outbox} set error = ${text} where seq = any(${`{${seqs}}`}::bigint[])`)
  }
  const sent = marked.flatMap((block) => block.filter((row) => !errors.has(row)).map(({ seq }) => seq))
  await run(sql`delete from ${outbox} where seq = any(${`{${sent}}`}::bigint[])`)
  return { hasMore, refused }
}

function warnOfRefusal({ seq, target, error }: RefusedMessage): void {
  process.emitWarning(`the outbox has set row ${seq} for '${target}' aside: ${error.message}`, 'GomqWarning')
}

/** Warns of an error at most once a minute. */
function warnOfErrors(): (error: Error) => void {
  let lastMs = Number.NEGATIVE_INFINITY
  return (error) => {
    if (Date.now() - lastMs < 60_000) return
    lastMs = Date.now()
    process.emitWarning(
      `the relay of the outbox failed, and tries again: ${GomqError.from(error).message}`,
      'GomqWarning',
    )
  }
}
