import { TURN_MS } from '../limits.js'
import { monotonicMsOf, type Scheduler, type Timer } from '../scheduler.js'

/** Number of times that {@link TimeSlicer.mayRunUntimed} returns true before the next turn must begin. */
const UNTIMED_MAX = 64

/**
 * Spreads work of one kind over several turns of the event loop, so that other clients are served in between. Two kinds
 * of work can come in large amounts. The first is reading batches from memory: it never waits for IO if a subscriber
 * gives new credit after each delivery. The second is socket events: when a network fails, all clients disconnect at
 * once, and when it works again, they all connect and subscribe at once.
 */
export class TimeSlicer {
  readonly #scheduler: Pick<Scheduler, 'nowMs' | 'monotonicMs' | 'schedule'>
  /** Work that waits for another turn, in order. */
  readonly #waiting: (() => void)[] = []
  /** Milliseconds spent in this turn. */
  #spentMs = 0
  /** When the last timed work ended. */
  #endedMs = 0
  #untimedCount = 0
  /** The timer that begins the next turn; undefined if no time was spent in this one. */
  #next: Timer | undefined

  constructor(scheduler: Pick<Scheduler, 'nowMs' | 'monotonicMs' | 'schedule'>) {
    this.#scheduler = scheduler
  }

  /** Runs `work` now, or in a later turn if this one has taken long. */
  run(work: () => void): void {
    if (this.#isBusy) this.#waiting.push(work)
    else this.#spend(work)
  }

  /**
   * Whether the caller may do a small piece of work at once, instead of passing it to {@link run}. Such work is not
   * timed, so a broker with few clients seldom has to read the clock or start a timer.
   */
  mayRunUntimed(): boolean {
    return !this.#isBusy && ++this.#untimedCount <= UNTIMED_MAX
  }

  /** Adds time to this turn, for work that Node.js will do after the caller has returned, such as closing a socket. */
  charge(ms: number): void {
    this.#spentMs += ms
  }

  /** Forgets the work that waits. */
  stop(): void {
    this.#next?.cancel()
    this.#waiting.length = 0
  }

  get #isBusy(): boolean {
    return this.#waiting.length > 0 || this.#spentMs >= TURN_MS
  }

  #spend(work: () => void): void {
    const beganMs = monotonicMsOf(this.#scheduler)
    work()
    this.#endedMs = monotonicMsOf(this.#scheduler)
    this.#spentMs += this.#endedMs - beganMs
    if (this.#spentMs > 0) this.#next ??= this.#scheduler.schedule(0, () => this.#begin())
  }

  #begin(): void {
    this.#next = undefined
    this.#spentMs = this.#untimedCount = 0
    // If other work makes the turns long, the waiting work still gets a fifth of the time.
    const budgetMs = Math.max(TURN_MS, (monotonicMsOf(this.#scheduler) - this.#endedMs) / 4)
    while (this.#waiting.length > 0 && this.#spentMs < budgetMs) this.#spend(this.#waiting.shift()!)
  }
}
