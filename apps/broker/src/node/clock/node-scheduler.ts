import { performance } from 'node:perf_hooks'
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from '@gomq/protocol/node'
import type { Scheduler, Timer } from '../../scheduler.js'
import { SteadyClock } from './steady-clock.js'

/** The scheduler with the real clock and timers. */
export class NodeScheduler implements Scheduler {
  readonly isMoved: boolean = false
  /** @internal */
  readonly mayStall: boolean = true
  readonly #clock: SteadyClock

  constructor(clock: SteadyClock = new SteadyClock()) {
    this.#clock = clock
  }

  nowMs(): number {
    return this.#clock.nowMs()
  }

  notBefore(timeMs: number): void {
    this.#clock.notBefore(timeMs)
  }

  slowUntilMs(): number {
    return this.#clock.slowUntilMs
  }

  monotonicMs(): number {
    return performance.now()
  }

  /** See {@link SteadyClock.elapsedMs}. */
  elapsedMs(): number {
    return this.#clock.elapsedMs()
  }

  schedule(delayMs: number, run: () => void): Timer {
    if (delayMs <= 0) return nextTurn(run)
    // setTimeout accepts at most 2^31 - 1 ms. A timer that fires too early does no harm.
    const timeout = setTimeout(run, Math.min(delayMs, 0x7fff_ffff))
    return { cancel: () => clearTimeout(timeout) }
  }
}

/** Calls `run` in the next turn of the event loop. A timer would take at least a millisecond. */
export function nextTurn(run: () => void): Timer {
  const immediate = setImmediate(run)
  return { cancel: () => clearImmediate(immediate) }
}
