import type { Broker, Scheduler, Wire, WireHandler } from '@gomq/broker'
import type { Clock, ScheduledCall } from '@gomq/cluster'
import type { VirtualClock } from '@gomq/cluster/testing'

/**
 * The clock of one process. The process can be paused while the simulation continues. Its monotonic clock may stop too,
 * as on a suspended machine. Events that arrive during a pause are queued in order. All timers end with the process.
 */
export class ProcessClock implements Scheduler, Clock {
  readonly #world: VirtualClock
  readonly #wallOffsetMs: number
  #lostMs = 0
  /** When the monotonic clock of this process was stopped; undefined if it runs. */
  #stoppedAtMs: number | undefined
  #waiting: (() => void)[] = []
  #isPaused = false
  #isOver = false
  /** Whether the monotonic clock was ever stopped. A lease may then have expired without the process noticing. */
  hasLostTime = false
  /** Whether the process was paused while its monotonic clock ran, so that it can notice the pause. */
  hasSlept = false

  /** @param wallOffsetMs  error of the machine's wall clock at the start of the process */
  constructor(world: VirtualClock, wallOffsetMs: number) {
    this.#world = world
    this.#wallOffsetMs = wallOffsetMs
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  monotonicMs(): number {
    return (this.#stoppedAtMs ?? this.#world.nowMs()) - this.#lostMs
  }

  nowMs(): number {
    return (this.#stoppedAtMs ?? this.#world.nowMs()) + this.#wallOffsetMs
  }

  /** Rounds to whole milliseconds, because timestamps are integers. */
  schedule(delayMs: number, run: () => void): ScheduledCall {
    const wholeMs = Math.max(0, Math.round(delayMs))
    const dueMs = this.monotonicMs() + wholeMs
    let timer: ScheduledCall | undefined
    let isCancelled = false
    const call = () => {
      if (isCancelled) return
      const restMs = dueMs - this.monotonicMs()
      if (restMs > 0) timer = this.#world.schedule(restMs, fire)
      else run()
    }
    const fire = () => this.deliver(call)
    timer = this.#world.schedule(wholeMs, fire)
    return {
      cancel: () => {
        isCancelled = true
        timer?.cancel()
      },
    }
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.schedule(delayMs, resolve))
  }

  /** Delivers an event to the process: at once, or after a pause, in order. */
  deliver(call: () => void): void {
    if (this.#isOver) return
    if (this.#isPaused || this.#waiting.length > 0) this.#waiting.push(call)
    else call()
  }

  /** Accepts a connection. Its events wait while the process is paused. */
  accept(broker: Broker, wire: Wire): WireHandler {
    let handler: WireHandler | undefined
    this.deliver(() => {
      handler = broker.accept(wire)
    })
    return {
      handleBytes: (chunk) => this.deliver(() => handler?.handleBytes(chunk)),
      handleProgress: () => this.deliver(() => handler?.handleProgress()),
      handleClosed: () => this.deliver(() => handler?.handleClosed()),
    }
  }

  /** Pauses the process until {@link resume}. @param stopsTime  whether its monotonic clock stops as well */
  pause(stopsTime: boolean): void {
    this.#isPaused = true
    if (!stopsTime) this.hasSlept = true
    else if (this.#stoppedAtMs === undefined) {
      this.#stoppedAtMs = this.#world.nowMs()
      this.hasLostTime = true
    }
  }

  /** Ends the pause. Runs the queued events in order, each as a separate event of the simulation. */
  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    if (this.#stoppedAtMs !== undefined) this.#lostMs += this.#world.nowMs() - this.#stoppedAtMs
    this.#stoppedAtMs = undefined
    this.#drain()
  }

  /** Drops all queued and future events, because the process has ended. */
  end(): void {
    this.#isOver = true
    this.#waiting = []
  }

  #drain(): void {
    if (this.#waiting.length === 0) return
    this.#world.schedule(0, () => {
      if (this.#isPaused || this.#isOver) return
      this.#waiting.shift()?.()
      this.#drain()
    })
  }
}
