import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, type Message } from '@gomq/client'
import { outcomeOf } from './killed-load.js'

const TICK_MS = 10
/** How many publishes of a producer may wait for their ack. */
const WINDOW = 5_000
/** Timeout of a publish; long enough that no fault makes a publish fail. */
const PUBLISHED_WITHIN_MS = 120_000

/** What went wrong with a load. The result should be {@link AS_PROMISED}. */
export interface SteadyAudit {
  /** Messages that were acknowledged and never delivered. */
  readonly lost: number
  readonly doubled: number
  readonly outOfOrder: number
  /** Messages that were delivered although the producer was told that they were not stored. */
  readonly refusedButStored: number
}

/** The result if nothing was lost, duplicated, reordered or invented. */
export const AS_PROMISED: SteadyAudit = { lost: 0, doubled: 0, outOfOrder: 0, refusedButStored: 0 }

/**
 * The outcomes of one producer's messages, which are numbered from 0. It only remembers what went wrong, so that a test
 * can run for hours.
 */
class Line {
  published = 0
  acked = 0
  /** The number that the consumer should get next. */
  next = 0
  doubled = 0
  outOfOrder = 0
  /** Numbers that the consumer has skipped so far. */
  readonly missing = new Set<number>()
  readonly refused = new Set<number>()
  readonly unknown = new Set<number>()

  handleDelivered(sequence: number): void {
    if (sequence >= this.next) {
      for (let i = this.next; i < sequence; i++) this.missing.add(i)
      this.next = sequence + 1
    } else if (this.missing.delete(sequence)) this.outOfOrder++
    else this.doubled++
  }

  /** Messages that were acknowledged and have not arrived. */
  get lost(): number {
    let lost = 0
    const isAcked = (sequence: number) => !this.refused.has(sequence) && !this.unknown.has(sequence)
    for (const sequence of this.missing) if (isAcked(sequence)) lost++
    for (let sequence = this.next; sequence < this.published; sequence++) if (isAcked(sequence)) lost++
    return lost
  }

  get refusedButStored(): number {
    return [...this.refused].filter((sequence) => sequence < this.next && !this.missing.has(sequence)).length
  }
}

/**
 * Producers that publish at a steady rate, and a durable consumer that acknowledges what it gets. Each message is
 * tracked from `publish` to the consumer. If producers fall behind the rate, they do not catch up later.
 */
export class SteadyLoad {
  readonly #lines: readonly Line[]
  readonly #clients: readonly GomqClient[]
  readonly #consumer: GomqClient
  readonly #stop = new AbortController()
  #running: Promise<unknown> = Promise.resolve()
  /** Messages a second of all producers together. */
  rate = Number.POSITIVE_INFINITY

  private constructor(clients: readonly GomqClient[], consumer: GomqClient) {
    this.#lines = clients.map(() => new Line())
    this.#clients = clients
    this.#consumer = consumer
  }

  /** Starts at full speed, until {@link rate} is set. */
  static async start(urls: readonly string[], producers: number): Promise<SteadyLoad> {
    const clients = await Promise.all(Array.from({ length: producers }, (_, i) => connect(urls, { clientId: `p${i}` })))
    const consumer = await connect(urls, { clientId: 'auditor' })
    const load = new SteadyLoad(clients, consumer)
    const subscription = await consumer.subscribe(['load/#'], { qos: 2, name: 'audit', from: 'earliest' })
    void load.#consume(subscription)
    load.#running = Promise.all(clients.map((client, i) => load.#produce(client, i)))
    return load
  }

  get acked(): number {
    return this.#lines.reduce((sum, { acked }) => sum + acked, 0)
  }

  get delivered(): number {
    return this.#lines.reduce((sum, { next, missing }) => sum + next - missing.size, 0)
  }

  /** Publishes that were not acknowledged. */
  get rejected(): number {
    return this.#lines.reduce((sum, { refused, unknown }) => sum + refused.size + unknown.size, 0)
  }

  /**
   * Waits until, for each producer, a message published after this call has been delivered.
   * @returns the time that this took, in ms
   */
  async passed(withinMs: number): Promise<number> {
    const startMs = performance.now()
    const from = this.#lines.map(({ published }) => published)
    while (!this.#lines.every(({ next }, i) => next > from[i]!)) {
      if (performance.now() - startMs > withinMs) {
        const stuck = this.#lines.map(({ published, next }, i) => `p${i}: published ${published}, delivered ${next}`)
        throw new Error(`stuck for ${withinMs} ms: ${stuck.join('; ')}`)
      }
      await delay(5)
    }
    return performance.now() - startMs
  }

  /**
   * Ends the load when every publish has settled and been delivered, or when nothing more arrives.
   * @returns what went wrong
   */
  async finish(): Promise<SteadyAudit> {
    this.#stop.abort()
    await this.#running
    for (let before = -1; before < this.delivered; await delay(2_000)) {
      before = this.delivered
      if (this.#lines.every(({ lost }) => lost === 0)) break
    }
    await Promise.all([...this.#clients, this.#consumer].map((client) => client.close()))
    const sum = (of: keyof SteadyAudit) => this.#lines.reduce((total, line) => total + line[of], 0)
    return {
      lost: sum('lost'),
      doubled: sum('doubled'),
      outOfOrder: sum('outOfOrder'),
      refusedButStored: sum('refusedButStored'),
    }
  }

  async #produce(client: GomqClient, index: number): Promise<void> {
    const line = this.#lines[index]!
    let waiting = 0
    let lastMs = performance.now()
    let due = 0
    const publish = (sequence: number) => {
      waiting++
      client
        .publish(`load/p${index}`, `${index}:${sequence}`, { qos: 1, timeoutMs: PUBLISHED_WITHIN_MS })
        .then(
          () => void line.acked++,
          (error: unknown) => void (outcomeOf(error) === 'refused' ? line.refused : line.unknown).add(sequence),
        )
        .finally(() => void waiting--)
    }
    while (!this.#stop.signal.aborted) {
      const nowMs = performance.now()
      due = Math.min(WINDOW, due + ((nowMs - lastMs) * this.rate) / this.#lines.length / 1000)
      lastMs = nowMs
      for (; due >= 1 && waiting < WINDOW; due--) publish(line.published++)
      await delay(this.rate === Number.POSITIVE_INFINITY ? 0 : TICK_MS)
    }
    while (waiting > 0) await delay(TICK_MS)
  }

  async #consume(messages: AsyncIterable<Message>): Promise<void> {
    for await (const message of messages) {
      const [producer = '', sequence = ''] = message.text.split(':')
      this.#lines[Number(producer)]!.handleDelivered(Number(sequence))
      message.ack().catch(() => undefined)
    }
  }
}
