import { type GomqClient, GomqError, type Subscription } from '@gomq/client'
import type { ReadPlan } from './bench-plan.js'
import { Meter } from './meter.js'
import type { BenchContext } from './run-load.js'
import { settlesWithin } from './within.js'

/** Timeout for closing a subscription at the end, in ms. */
const CLOSE_TIMEOUT_MS = 2000

/** The result of a benchmark that only reads. */
export interface ReadOutcome {
  readonly readers: readonly Reader[]
  readonly broker: GomqClient['broker']
  readonly isInterrupted: boolean
  /** Why the benchmark ended early; undefined if it did not. */
  readonly failure: GomqError | undefined
}

/**
 * Reads messages as fast as they arrive, until the plan is fulfilled or a signal arrives.
 * @throws GomqError  a connection or subscription could not be opened
 */
export async function runRead(plan: ReadPlan, context: BenchContext): Promise<ReadOutcome> {
  const { clients, interruption, now } = context
  const isLive = plan.from === 'new'
  const opened = await Promise.all(
    Array.from({ length: plan.consumers }, async () => {
      const mq = await clients.open()
      const startMs = now()
      const subscription = await mq.subscribe(plan.filters, {
        qos: plan.qos,
        from: plan.from,
        retained: false,
        untilEnd: !isLive,
      })
      return { mq, subscription, reader: new Reader(plan, startMs, now) }
    }),
  )
  const readers = opened.map(({ reader }) => reader)
  const close = () => opened.map(({ subscription }) => settlesWithin(subscription.close(), CLOSE_TIMEOUT_MS))
  void interruption.signalled.then(close)
  const startMs = now()
  const timer = plan.durationMs === undefined ? undefined : setTimeout(close, plan.durationMs)
  let failure: GomqError | undefined
  {
    const total = plan.messages === undefined ? plan.durationMs : plan.messages * plan.consumers
    using _monitor = context.watch(() => {
      const received = readers.reduce((sum, each) => sum + each.messages, 0)
      const isTimed = plan.messages === undefined && plan.durationMs !== undefined
      return { done: isTimed ? now() - startMs : received, total, counts: { received } }
    })
    try {
      await Promise.all(opened.map(({ reader, subscription }) => reader.read(subscription)))
    } catch (error) {
      failure = GomqError.from(error)
    }
  }
  clearTimeout(timer)
  await Promise.all(close())
  return {
    readers,
    broker: opened[0]?.mq.broker,
    isInterrupted: interruption.exitCode !== undefined,
    failure,
  }
}

/**
 * Counts the messages of one subscription. For stored messages, the measured time begins with the subscription. For new
 * messages, it begins with the first message, which is not counted. With a warm-up, it begins with the last message of
 * the warm-up.
 */
export class Reader {
  /** Messages after the warm-up. */
  readonly received: Meter = new Meter()
  /** All messages, including those of the warm-up. */
  messages = 0
  readonly #messagesMax: number
  readonly #warmupMessages: number
  readonly #warmupEndMs: number
  readonly #now: () => number
  /** Start of the measured time, as far as it is known. */
  #clockMs: number

  constructor(
    plan: Pick<ReadPlan, 'from' | 'messages' | 'durationMs' | 'warmupShare'>,
    startMs: number,
    now: () => number,
  ) {
    const { from, messages, durationMs, warmupShare } = plan
    this.#now = now
    this.#messagesMax = messages ?? Number.POSITIVE_INFINITY
    this.#warmupMessages = Math.max(from === 'new' ? 1 : 0, Math.floor((messages ?? 0) * warmupShare))
    this.#warmupEndMs = startMs + (messages === undefined ? (durationMs ?? 0) * warmupShare : 0)
    this.#clockMs = this.#warmupEndMs
  }

  /**
   * Reads a subscription until it ends or enough messages have arrived.
   * @throws GomqError  the reason why the subscription ended
   */
  async read(subscription: Pick<Subscription, 'next'>): Promise<void> {
    while (this.messages < this.#messagesMax) {
      const { done, value } = await subscription.next()
      if (done === true) return
      this.handle(value.bytes.byteLength)
    }
  }

  handle(bytes: number): void {
    const nowMs = this.#now()
    this.messages++
    if (this.messages <= this.#warmupMessages || nowMs < this.#warmupEndMs) {
      this.#clockMs = Math.max(this.#clockMs, nowMs)
      return
    }
    this.received.begin(this.#clockMs)
    this.received.count(bytes, nowMs)
  }
}
