import { setTimeout as delay } from 'node:timers/promises'
import { type Compression, connect, type GomqClient, GomqError } from '@gomq/client'
import type { SeededRandom } from '@gomq/protocol/testing'
import { Deliveries } from '../audits/deliveries.js'
import { Ledger } from '../audits/ledger.js'
import { readAll } from '../clients/read-all.js'
import type { BrokerProcess } from '../processes/broker-process.js'

/** How many publishes of one producer may wait for their ack, by default. */
const WINDOW = 400
/** Fast enough that a client finds a broker that is up for only 100 ms. */
export const RECONNECT = { minMs: 10, maxMs: 100 }
/**
 * Errors of a first connection to a broker that is failing, starting or stopping. The client itself only retries later
 * connections.
 */
const CONNECT_AGAIN: ReadonlySet<string> = new Set([
  'UNAVAILABLE',
  'SHUTTING_DOWN',
  'STORAGE_FAILED',
  'NO_LEADER',
  'NOT_LEADER',
])
/** A consumer that has received nothing for this long counts as stalled. */
const STALLED_MS = 60_000

/** Pauses publishers while it is closed. */
export class Gate {
  isClosed = false

  /** Waits until the gate is open or `stop` is aborted. */
  async pass(stop: AbortSignal): Promise<void> {
    while (this.isClosed && !stop.aborted) await delay(20)
  }
}

/**
 * Padding in the messages of producers that compress, so that every batch is worth compressing, even with one message.
 */
const COMPRESSIBLE = { padding: ' '.repeat(1100) }

/**
 * Publishes `name:0`, `name:1`, ... to `load/<name>` until it is stopped, and records in the ledger how each publish
 * settled.
 */
export async function produce(
  url: string | readonly string[],
  name: string,
  qos: 1 | 2,
  ledger: Ledger,
  stop: AbortSignal,
  options: {
    readonly compression?: Compression
    readonly gate?: Gate
    /** How many publishes may wait for their ack. With 1, each is awaited. */
    readonly window?: number
    /** How many messages follow each other without a pause. */
    readonly burst?: number
    /** Pause after each burst. */
    readonly restMs?: number
    /** Timeout of one publish. */
    readonly timeoutMs?: number
    /** Called with the reason when a publish is rejected. */
    readonly onRejected?: (error: unknown) => void
  } = {},
): Promise<void> {
  const {
    compression = 'none',
    gate = new Gate(),
    window = WINDOW,
    burst = 64,
    restMs = 0,
    timeoutMs = 60_000,
    onRejected,
  } = options
  await using mq = await connectAtLast(url, name, compression, stop)
  if (mq === null) return
  const headers = compression === 'none' ? undefined : COMPRESSIBLE
  const waiting = new Set<Promise<void>>()
  for (let sequence = 0; !stop.aborted; sequence++) {
    const settled = mq
      .publish(`load/${name}`, `${name}:${sequence}`, { qos, timeoutMs, ...(headers && { headers }) })
      .then(() => ledger.settle(name, sequence, 'acked'))
      .catch((error: unknown) => {
        ledger.settle(name, sequence, outcomeOf(error))
        onRejected?.(error)
      })
      .finally(() => waiting.delete(settled))
    waiting.add(settled)
    if (waiting.size >= window) await Promise.race(waiting)
    else if (sequence % burst === 0) await delay(restMs)
    if (gate.isClosed) await gate.pass(stop)
  }
  await Promise.all(waiting)
}

/** Connects to a broker that may be failing or starting. Retries until it succeeds. Returns null if stopped first. */
async function connectAtLast(
  url: string | readonly string[],
  clientId: string,
  compression: Compression,
  stop: AbortSignal,
): Promise<GomqClient | null> {
  while (!stop.aborted) {
    try {
      return await connect(url, { clientId, reconnect: RECONNECT, compression, signal: stop })
    } catch (error) {
      if (stop.aborted) return null
      if (!(error instanceof GomqError) || !CONNECT_AGAIN.has(error.code)) throw error
      await delay(RECONNECT.maxMs)
    }
  }
  return null
}

/** A durable subscriber that is running. */
export interface DurableConsumer {
  /** Resolves when the broker has the subscription. */
  readonly ready: Promise<void>
  /**
   * Ends the subscriber when `isComplete` returns true, or when nothing more arrives.
   * @returns how often the broker reported missed messages
   */
  finish(isComplete: () => boolean): Promise<{ missedEvents: number }>
}

/** Starts a durable subscriber to `load/#` that acknowledges what it gets. */
export function consumeDurably(
  url: string | readonly string[],
  qos: 1 | 2,
  deliveries: Deliveries,
  clientId: string = 'auditor',
): DurableConsumer {
  let lastMs = Date.now()
  let missedEvents = 0
  const subscribed = (async () => {
    const mq = await connect(url, { clientId, reconnect: RECONNECT })
    mq.on('missed', () => missedEvents++)
    return { mq, subscription: await mq.subscribe(['load/#'], { qos, name: 'audit', from: 'earliest' }) }
  })()
  const reading = subscribed.then(async ({ subscription }) => {
    for await (const message of subscription) {
      deliveries.note(message.text)
      message.ack().catch(() => {})
      lastMs = Date.now()
    }
  })
  const finish = async (isComplete: () => boolean) => {
    lastMs = Date.now()
    while (!isComplete() && Date.now() - lastMs < STALLED_MS) await delay(20)
    const { mq } = await subscribed
    await mq.close()
    await reading
    return { missedEvents }
  }
  return { ready: subscribed.then(() => undefined), finish }
}

/** The results of {@link killUnderLoad}. */
export interface KilledRun {
  readonly ledger: Ledger
  readonly deliveries: Deliveries
  /** All messages in the log, in the order of offsets. */
  readonly stored: readonly string[]
}

/**
 * Publishes with one producer for each of `compressions` to a durable consumer. Meanwhile kills the broker `rounds`
 * times with SIGKILL, each time 50 to 400 ms after it was ready.
 */
export async function killUnderLoad(
  broker: BrokerProcess,
  options: {
    readonly qos: 1 | 2
    readonly rounds: number
    readonly compressions: readonly Compression[]
    readonly random: SeededRandom
  },
): Promise<KilledRun> {
  const { qos, rounds, compressions, random } = options
  const { url } = broker
  const ledger = new Ledger()
  const deliveries = new Deliveries()
  const stop = new AbortController()
  const producers = compressions.map((compression, i) =>
    produce(url, `p${i}`, qos, ledger, stop.signal, { compression }),
  )
  const consumer = consumeDurably(url, qos, deliveries)
  await consumer.ready
  for (let round = 0; round < rounds; round++) {
    await delay(50 + random.below(350))
    await broker.kill()
    await broker.restart()
  }
  await delay(500)
  stop.abort()
  await Promise.all(producers)
  const stored = await readAll(url, 'load/#')
  await consumer.finish(() => deliveries.count >= stored.length)
  return { ledger, deliveries, stored }
}

/** The outcome of a message whose publish was rejected: either it is certainly not stored, or that is unknown. */
export function outcomeOf(error: unknown): 'refused' | 'unknown' {
  return error instanceof GomqError && ['TIMEOUT', 'CONNECTION_LOST', 'OUTCOME_UNKNOWN', 'CLOSED'].includes(error.code)
    ? 'unknown'
    : 'refused'
}
