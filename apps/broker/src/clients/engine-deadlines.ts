import type { Scheduler, Timer } from '../scheduler.js'
import type { EngineHost } from './engine-host.js'

/** How late the engine may notice a deadline. */
const DEADLINE_INTERVAL_MS = 100

/** The wait of `Outbox.wakeLater`. A caller that adds one job after the other is back within it over a network. */
const LATER_MS = 16

/** Wakes the engine when one of its deadlines is due, or when it asks for another turn of the event loop. */
export class EngineDeadlines {
  readonly #host: EngineHost
  readonly #scheduler: Scheduler
  #tick: Timer | undefined
  #tickAtMs = Number.POSITIVE_INFINITY
  #askedMs = Number.NEGATIVE_INFINITY
  #wakeTimer: Timer | undefined
  #laterTimer: Timer | undefined

  constructor(host: EngineHost, scheduler: Scheduler) {
    this.#host = host
    this.#scheduler = scheduler
  }

  /**
   * Called after a step, which may have changed the deadlines. Finding the next deadline is slow with many connections,
   * so the engine is asked at most once per {@link DEADLINE_INTERVAL_MS}.
   */
  handleStepOver(): void {
    const nowMs = this.#host.nowMs()
    const askAtMs = this.#askedMs + DEADLINE_INTERVAL_MS
    if (nowMs < askAtMs) {
      if (askAtMs < this.#tickAtMs) this.#schedule(askAtMs, nowMs)
      return
    }
    this.#askedMs = nowMs
    const deadlineMs = this.#host.engine.nextDeadlineMs()
    if (deadlineMs !== undefined && deadlineMs < this.#tickAtMs) this.#schedule(deadlineMs, nowMs)
  }

  /** Calls `handleWake` in the next turn of the event loop. */
  wake(): void {
    const { engine } = this.#host
    this.#wakeTimer = this.#scheduler.schedule(0, () => this.#host.step(() => engine.handleWake(this.#host.nowMs())))
  }

  /** Calls `handleLater` after {@link LATER_MS}. */
  wakeLater(): void {
    const host = this.#host
    this.#laterTimer = this.#scheduler.schedule(LATER_MS, () => host.step(() => host.engine.handleLater(host.nowMs())))
  }

  stop(): void {
    this.#laterTimer?.cancel()
    this.#tick?.cancel()
    this.#wakeTimer?.cancel()
  }

  #schedule(atMs: number, nowMs: number): void {
    this.#tick?.cancel()
    this.#tickAtMs = atMs
    this.#tick = this.#scheduler.schedule(Math.max(0, atMs - nowMs), () => {
      this.#tickAtMs = Number.POSITIVE_INFINITY
      this.#host.step(() => this.#host.engine.handleTick(this.#host.nowMs()))
    })
  }
}
