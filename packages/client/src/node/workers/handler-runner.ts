import { jobTraitsOf } from '@gomq/protocol'
import { followUps } from '../jobs/follow-ups.js'
import type { TrackedJob } from '../jobs/tracked-job.js'
import type { EventLoopTurns } from './event-loop-turns.js'
import { HandlerCalls, type Work } from './handler-calls.js'

/** What the runner needs from its worker. */
interface RunnerParts {
  readonly group: string
  readonly isQueue: boolean
  /** The worker's time limit; infinite if it has none. */
  readonly timeoutMs: number
  readonly hasThreads: boolean
  readonly turns: EventLoopTurns
  ackTimeoutMs(): number
  hasLeft(): boolean
  /** See `TrackedJob`. */
  handlePromoted(): void
}

/** Prepares each call of a worker's handler: finds its time limit, and tracks its follow-up jobs. */
export class HandlerRunner<T> {
  /** Enforces the time limits, and finds handlers that hang. */
  readonly calls: HandlerCalls<T>
  readonly #parts: RunnerParts

  constructor(handle: (work: Work<T>) => unknown, parts: RunnerParts) {
    this.#parts = parts
    this.calls = new HandlerCalls(handle, parts.ackTimeoutMs, parts.hasThreads, parts.hasLeft)
  }

  /** Calls the handler. @returns what it returns, perhaps as a promise */
  run(work: Work<T>): unknown {
    try {
      const limitMs = this.timeoutMsOf(work)
      if (followUps.isTracking) return followUps.track(this.#trackedOf(work), () => this.calls.run(work, limitMs))
      return this.calls.run(work, limitMs)
    } finally {
      this.#parts.turns.yieldIfDue()
    }
  }

  /** A job's own limit replaces the worker's. A batch has the longest limit of its jobs. */
  readonly timeoutMsOf = (work: Work<T>): number => {
    const { isQueue, timeoutMs } = this.#parts
    if (!isQueue) return timeoutMs
    if ('topic' in work) return jobTraitsOf(work.topic).attemptTimeoutMs ?? timeoutMs
    return Math.max(...work.map(this.timeoutMsOf))
  }

  #trackedOf(work: Work<T>): TrackedJob {
    const messages = 'topic' in work ? [work] : work
    return {
      group: this.#parts.group,
      priority: Math.max(...messages.map(({ topic }) => jobTraitsOf(topic).priority ?? 0)),
      // The handler of a batch may have settled some of its messages.
      get offsets() {
        const open = messages.findLast(({ isSettled }) => !isSettled)
        return open === undefined ? [] : [open.offset]
      },
      handlePromoted: this.#parts.handlePromoted,
    }
  }
}
