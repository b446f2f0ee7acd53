import { monotonicMsOf, type Scheduler, type Timer } from '../scheduler.js'

/** An idle process reads the clock at this interval. */
const CHECK_INTERVAL_MS = 200

/** A shorter gap between two readings is ordinary load. It is half of the shortest silence that loses a worker. */
const GAP_MS_MIN = 500

/**
 * Notices a _stall_: a time in which this process did not run, because it was stopped, swapped out or blocked. No
 * client could be heard in that time. Reads only the monotonic clock, so a wall clock that is moved is not a stall.
 */
export class StallWatch {
  readonly #scheduler: Scheduler
  readonly #onStall: (lostMs: number) => void
  #isOn: boolean
  #checkedMs: number | undefined
  #timer: Timer | undefined

  constructor(scheduler: Scheduler, onStall: (lostMs: number) => void) {
    this.#scheduler = scheduler
    this.#onStall = onStall
    this.#isOn = scheduler.mayStall === true
  }

  /** Starts the watch, or reports a stall that has just ended. Call it before a deadline is set or checked. */
  check(): void {
    if (!this.#isOn) return
    const nowMs = monotonicMsOf(this.#scheduler)
    const gapMs = nowMs - (this.#checkedMs ?? nowMs)
    this.#checkedMs = nowMs
    this.#timer ??= this.#scheduler.schedule(CHECK_INTERVAL_MS, () => {
      this.#timer = undefined
      this.check()
    })
    // One interval still counts, so deadlines pass even in a process that stalls all the time.
    if (gapMs >= GAP_MS_MIN) this.#onStall(Math.floor(gapMs - CHECK_INTERVAL_MS))
  }

  stop(): void {
    this.#isOn = false
    this.#timer?.cancel()
  }
}
