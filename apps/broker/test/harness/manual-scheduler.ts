import type { Scheduler, Timer } from '../../src/scheduler.js'

/** A clock and timers that only the test advances. */
export class ManualScheduler implements Scheduler {
  #nowMs = 1_700_000_000_000
  #leaptMs = 0
  #calls: { atMs: number; run: () => void }[] = []

  nowMs(): number {
    return this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs - this.#leaptMs
  }

  /** Simulates a suspended machine: the time of day advances, but no timer fires. */
  sleep(ms: number): void {
    this.#nowMs += ms
    this.#leaptMs += ms
    for (const call of this.#calls) call.atMs += ms
  }

  /** Simulates a stopped process: both clocks advance, and timers fire late. */
  stall(ms: number): void {
    this.#nowMs += ms
  }

  schedule(delayMs: number, run: () => void): Timer {
    const call = { atMs: this.#nowMs + delayMs, run }
    this.#calls.push(call)
    return {
      cancel: () => {
        this.#calls = this.#calls.filter((other) => other !== call)
      },
    }
  }

  /** Advances the time and runs the timers that become due, in order. */
  advance(ms: number): void {
    const endMs = this.#nowMs + ms
    for (;;) {
      const due = this.#calls.filter((call) => call.atMs <= endMs).sort((a, b) => a.atMs - b.atMs)[0]
      if (due === undefined) break
      this.#calls = this.#calls.filter((call) => call !== due)
      this.#nowMs = Math.max(this.#nowMs, due.atMs)
      due.run()
    }
    this.#nowMs = endMs
  }
}
