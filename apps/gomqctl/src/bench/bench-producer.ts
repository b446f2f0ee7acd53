import { type GomqClient, GomqError, type PublishAck, type PublishOptions } from '@gomq/client'
import { AckLane } from './ack-lane.js'
import { Histogram } from './histogram.js'
import { Meter } from './meter.js'
import type { OpenLoop } from './open-loop.js'
import { END_SEQUENCE, STAMP_BYTES, Stamp } from './stamp.js'

/**
 * Maximum number of messages published at once, before the event loop may handle acknowledgements, deliveries and other
 * producers.
 */
const TURN_MESSAGES_MAX = 1000
/** Stands in for the start time of a message that is not measured. */
const NOT_MEASURED = -1

/** The task of one producer. */
export interface ProducerTask {
  readonly run: number
  /** Number of this producer, from 0. */
  readonly producer: number
  /** Used in turn. Each producer begins with a different topic. */
  readonly topics: readonly string[]
  readonly qos: 0 | 1 | 2
  /** The payload of all messages. With `isStamped`, a {@link Stamp} overwrites its first bytes. */
  readonly payload: Uint8Array
  readonly isStamped: boolean
  /** How many messages may be unacknowledged. */
  readonly window: number
  /** Number of messages to publish; Infinity: until the producer is stopped. */
  readonly messagesMax: number
  /** When to send each message; undefined: as soon as the window has space. */
  readonly schedule: OpenLoop | undefined
  /** Number of messages at the start that are not measured. */
  readonly warmupMessages: number
  /** Messages sent before this time are not measured either. */
  readonly warmupEndMs: number
}

/** Publishes the messages of one producer and measures their acknowledgements. */
export class BenchProducer {
  /** Time from the planned or actual publish to the acknowledgement. */
  readonly latency: Histogram = new Histogram()
  /** How late messages were passed to the client, compared with the schedule. */
  readonly lateness: Histogram = new Histogram()
  /** Acknowledged messages after the warm-up. */
  readonly acked: Meter = new Meter()
  /** Sequence numbers of failed publishes. These messages may be stored anyway. */
  readonly failed: Set<number> = new Set()
  failure: GomqError | undefined
  readonly durabilities: Set<PublishAck['durability']> = new Set()
  readonly #mq: GomqClient
  readonly #task: ProducerTask
  readonly #now: () => number
  readonly #options: PublishOptions
  readonly #lanes = new Map<string, AckLane>()
  readonly #stamp = new Stamp()
  #published = 0
  #ackedCount = 0
  #isPaused = false
  #isStopped = false
  #isWaitingForDrain = false
  #onReleased = () => {}

  /** @param now  returns ms from a clock that never goes back */
  constructor(mq: GomqClient, task: ProducerTask, now: () => number) {
    this.#mq = mq
    this.#task = task
    this.#now = now
    this.#options = { qos: task.qos }
  }

  /** Number of messages that were passed to the client; also the next sequence number. */
  get published(): number {
    return this.#published
  }

  /** Number of acknowledged messages, including those of the warm-up. */
  get ackedCount(): number {
    return this.#ackedCount
  }

  /** Number of messages that are neither acknowledged nor failed. */
  get unacked(): number {
    return this.#published - this.#ackedCount - this.failed.size
  }

  get isDone(): boolean {
    return this.#isStopped || this.#published >= this.#task.messagesMax
  }

  /** Sets a function to call when acknowledgements have freed space, and when all published messages have settled. */
  onReleased(listener: () => void): void {
    this.#onReleased = listener
  }

  stop(): void {
    this.#isStopped = true
  }

  /**
   * Publishes messages that are due, as long as there is space.
   * @returns when to call this again; Infinity: when the listener of {@link onReleased} is called, or never
   */
  publishDue(nowMs: number): number {
    const { schedule } = this.#task
    for (let turn = 0; turn < TURN_MESSAGES_MAX; turn++) {
      if (this.isDone) return Number.POSITIVE_INFINITY
      const intendedMs = schedule?.intendedMs(this.#published)
      if (intendedMs !== undefined && intendedMs > nowMs) return intendedMs
      if (!this.#hasCapacity()) return Number.POSITIVE_INFINITY
      this.#publish(intendedMs)
    }
    return nowMs
  }

  /**
   * Publishes the end message, which tells consumers that no more messages follow.
   * @throws the errors of `publish`
   */
  async publishEnd(timeoutMs: number): Promise<void> {
    const { run, producer, topics, qos } = this.#task
    const payload = new Uint8Array(STAMP_BYTES)
    this.#stamp.write(payload, run, producer, END_SEQUENCE, NOT_MEASURED)
    await this.#mq.publish(topics[0]!, payload, { qos, timeoutMs })
  }

  #publish(intendedMs: number | undefined): void {
    const { payload, isStamped, topics, producer, run, warmupMessages, warmupEndMs } = this.#task
    const sequence = this.#published++
    const sentMs = this.#now()
    const isMeasured = sequence >= warmupMessages && sentMs >= warmupEndMs
    const fromMs = isMeasured ? (intendedMs ?? sentMs) : NOT_MEASURED
    if (isMeasured) {
      this.acked.begin(fromMs)
      if (intendedMs !== undefined) this.lateness.record(sentMs - intendedMs)
    }
    let bytes = payload
    if (isStamped) {
      bytes = payload.slice()
      this.#stamp.write(bytes, run, producer, sequence, fromMs)
    }
    const topic = topics[(producer + sequence) % topics.length]!
    this.#laneOf(topic).add(this.#mq.publish(topic, bytes, this.#options), fromMs, sequence)
  }

  #laneOf(topic: string): AckLane {
    let lane = this.#lanes.get(topic)
    if (lane === undefined) this.#lanes.set(topic, (lane = new AckLane(this)))
    return lane
  }

  /** Whether the window and the client's buffer have space for another message. */
  #hasCapacity(): boolean {
    if (this.unacked >= this.#task.window) {
      this.#isPaused = true
      return false
    }
    const drained = this.#mq.writable()
    if (drained === undefined) return true
    this.#isPaused = true
    if (!this.#isWaitingForDrain) {
      this.#isWaitingForDrain = true
      const release = () => {
        this.#isWaitingForDrain = false
        this.#release()
      }
      // If the client has closed, the pending publishes report that error.
      drained.then(release, release)
    }
    return false
  }

  /** Called by its lanes. @internal */
  handleAck(fromMs: number, ack: PublishAck): void {
    this.#ackedCount++
    this.durabilities.add(ack.durability)
    if (fromMs !== NOT_MEASURED) {
      const nowMs = this.#now()
      this.acked.count(this.#task.payload.byteLength, nowMs)
      this.latency.record(nowMs - fromMs)
    }
    this.#release()
  }

  /** Called by its lanes. @internal */
  handleFailure(sequence: number, error: unknown): void {
    this.failed.add(sequence)
    this.failure ??= GomqError.from(error)
    this.stop()
    this.#release()
  }

  #release(): void {
    if (!this.#isPaused && !(this.isDone && this.unacked === 0)) return
    this.#isPaused = false
    this.#onReleased()
  }
}
