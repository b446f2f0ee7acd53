import { setTimeout } from '@gomq/protocol/node'

/** The pause between two attempts grows with the outage, within these milliseconds. */
const PAUSE_MS_MIN = 20
const PAUSE_MS_MAX = 250

/**
 * Holds requests while the leader changes. Their bodies stay unread, so each costs only its connection. Once an outage
 * has lasted for the longest wait, no request is held, so that clients can turn to another broker at once.
 */
export class LeaderWait {
  readonly #waitMsMax: number
  #size = 0
  /** When the first and the last request of the current outage found no leader. */
  #outage: { readonly firstMs: number; lastMs: number } | undefined

  constructor(waitMsMax: number) {
    this.#waitMsMax = waitMsMax
  }

  /** The number of requests that are held. */
  get size(): number {
    return this.#size
  }

  /** A request has reached a leader. */
  handleReached(): void {
    this.#outage = undefined
  }

  /** Calls `retry` after a pause. @returns false if the time is up */
  hold(arrivedMs: number, nowMs: number, retry: () => void): boolean {
    // An outage may have ended while no request came.
    if (this.#outage === undefined || nowMs - this.#outage.lastMs > this.#waitMsMax)
      this.#outage = { firstMs: nowMs, lastMs: nowMs }
    this.#outage.lastMs = nowMs
    const waitedMs = nowMs - Math.min(arrivedMs, this.#outage.firstMs)
    if (waitedMs >= this.#waitMsMax) return false
    this.#size++
    const release = () => {
      this.#size--
      retry()
    }
    setTimeout(release, Math.min(PAUSE_MS_MIN + waitedMs / 8, PAUSE_MS_MAX))
    return true
  }
}
