import { Ranking } from './ranking.js'

/**
 * A set of values with deadlines. Each value has one deadline, the one that was set last. Values are only returned at
 * or after their deadline.
 */
export class Deadlines<T> {
  readonly #byTime = new Ranking<T>()
  /** A deadline is its rank plus this time. */
  #postponedMs = 0

  get count(): number {
    return this.#byTime.count
  }

  get nextMs(): number | undefined {
    const { lowest } = this.#byTime
    return lowest === undefined ? undefined : lowest + this.#postponedMs
  }

  /** Sets or replaces the deadline of a value. */
  set(value: T, atMs: number): void {
    this.#byTime.set(value, atMs - this.#postponedMs)
  }

  /** Moves all current deadlines `ms` later, in constant time. @internal */
  postponeAll(ms: number): void {
    this.#postponedMs += ms
  }

  /** Removes a value. Does nothing if it has no deadline. */
  delete(value: T): void {
    this.#byTime.delete(value)
  }

  /**
   * Removes and returns the value with the earliest deadline, if that is at or before `nowMs`; otherwise returns
   * undefined.
   */
  takeDue(nowMs: number): T | undefined {
    const { nextMs } = this
    if (nextMs === undefined || nextMs > nowMs) return undefined
    const first = this.#byTime.first!
    this.#byTime.delete(first)
    return first
  }
}
