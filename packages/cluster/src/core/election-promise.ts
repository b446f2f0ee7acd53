import type { RecordKeeper } from './record-keeper.js'

/**
 * A follower's promise to its leader not to stand for election (R29). The replica record says how long a promise lasts,
 * so a restarted process keeps it, and renewing it needs no write.
 */
export class ElectionPromise {
  readonly #records: RecordKeeper
  /** Undefined until the time is known after a start. */
  #untilMs: number | undefined
  #isSaved = false

  constructor(records: RecordKeeper) {
    this.#records = records
  }

  /** Promises for `forMs` from now. @returns whether the leader may be notified, which needs the promise on disk */
  give(forMs: number, nowMs: number): boolean {
    const records = this.#records
    this.#untilMs = Math.max(this.#endMs(nowMs), nowMs + forMs)
    records.update({ promiseMs: Math.max(forMs, records.current.promiseMs ?? 0) })
    this.#isSaved ||= records.isSettled
    return this.#isSaved
  }

  /** Whether this broker must not stand for election at `nowMs`. */
  binds(nowMs: number): boolean {
    return nowMs < this.#endMs(nowMs)
  }

  handleTick(nowMs: number): void {
    if (!this.binds(nowMs)) this.end()
  }

  /** Ends the promise, because its time is over or its leader no longer leads. */
  end(): void {
    this.#untilMs = Number.NEGATIVE_INFINITY
    this.#isSaved = false
    this.#records.update({ promiseMs: undefined })
  }

  #endMs(nowMs: number): number {
    this.#untilMs ??= nowMs + (this.#records.current.promiseMs ?? 0)
    return this.#untilMs
  }
}
