import { GomqError } from '@gomq/client'
import type { BenchProducer } from './bench-producer.js'

/**
 * How long before the next message a precise load begins to poll the clock, in ms. A Node timer may be late by this
 * much.
 */
const WATCH_MS = 2

/** Runs the producers of a benchmark in one event loop until all of them have finished. */
export class Load {
  /** Settles when all messages are published and have settled. */
  readonly finished: Promise<void>
  readonly #producers: readonly BenchProducer[]
  readonly #now: () => number
  readonly #watchMs: number
  #resolve!: () => void
  #timer: NodeJS.Timeout | undefined
  #immediate: NodeJS.Immediate | undefined

  /**
   * @param isPrecise  whether to send each message exactly when it is due, which uses a whole core. Otherwise a timer
   *   is used, which may be a few ms late
   */
  constructor(producers: readonly BenchProducer[], now: () => number, isPrecise: boolean) {
    this.#producers = producers
    this.#now = now
    this.#watchMs = isPrecise ? WATCH_MS : 0
    this.finished = new Promise((resolve) => (this.#resolve = resolve))
    for (const producer of producers) producer.onReleased(() => this.#soon())
  }

  start(): void {
    this.#soon()
  }

  /** Stops publishing. {@link finished} still waits for the published messages. */
  stop(): void {
    for (const producer of this.#producers) producer.stop()
    this.#soon()
  }

  /** Schedules one call of `#turn`, even if many acknowledgements arrive in this turn of the event loop. */
  #soon(): void {
    this.#immediate ??= setImmediate(() => {
      this.#immediate = undefined
      this.#turn()
    })
  }

  #turn(): void {
    clearTimeout(this.#timer)
    if (this.#producers.some(({ failure }) => failure !== undefined)) for (const each of this.#producers) each.stop()
    const nowMs = this.#now()
    let nextMs = Number.POSITIVE_INFINITY
    let isFinished = true
    for (const producer of this.#producers) {
      nextMs = Math.min(nextMs, producer.publishDue(nowMs))
      if (!producer.isDone || producer.unacked > 0) isFinished = false
    }
    if (isFinished) this.#resolve()
    else if (nextMs - nowMs <= this.#watchMs) this.#soon()
    else if (nextMs < Number.POSITIVE_INFINITY)
      this.#timer = setTimeout(() => this.#turn(), nextMs - nowMs - this.#watchMs)
  }
}

/** Until it is disposed, keeps the process from ending when a publish is rejected before its `AckLane` awaits it. */
export class RefusedOutOfTurn implements Disposable {
  readonly #process: NodeJS.Process

  constructor(process: NodeJS.Process) {
    this.#process = process
    process.on('unhandledRejection', this.#handle)
  }

  [Symbol.dispose](): void {
    this.#process.removeListener('unhandledRejection', this.#handle)
  }

  readonly #handle = (reason: unknown): void => {
    if (!(reason instanceof GomqError)) throw reason
  }
}
