import { LEASE_MARGIN_MS, ROUND_OVERDUE_MS } from '../limits.js'

/**
 * How long this broker may act as the leader, on its own monotonic clock (R17). The coordinator counts the lease from
 * the renewal. The broker counts from the moment at which it sent the request, and subtracts a margin, so the lease
 * always ends on the broker first.
 *
 *     sent at 10,000, granted 5,000 ms, margin 1,000 -> valid below 14,000
 */
export class LeaderLease {
  #leaseUntilMs = Number.NEGATIVE_INFINITY
  #validUntilMs = Number.NEGATIVE_INFINITY
  #roundMs = Number.NEGATIVE_INFINITY

  /** When leadership ends if the lease is not renewed, in monotonic ms. */
  get validUntilMs(): number {
    return this.#validUntilMs
  }

  /**
   * Records that a request sent at `sentMs` has renewed the lease for `grantedMs`. The leader may rely on the renewal
   * only after {@link handleKeySeen}.
   */
  handleRenewed(sentMs: number, grantedMs: number): void {
    this.#leaseUntilMs = sentMs + grantedMs - LEASE_MARGIN_MS
  }

  /** Called when the view from the election, or from the round of the last renewal, shows the leader's key. */
  handleKeySeen(): void {
    this.#validUntilMs = this.#leaseUntilMs
  }

  /** Called on every broker when a round has both renewed the lease and read the view. */
  handleRound(nowMs: number): void {
    this.#roundMs = nowMs
  }

  /** Whether this broker seems to have lost the coordinator. */
  isOverdue(nowMs: number): boolean {
    return nowMs - this.#roundMs > ROUND_OVERDUE_MS
  }

  /** Called when the lease or the leader's key no longer exists. */
  handleLost(): void {
    this.#leaseUntilMs = Number.NEGATIVE_INFINITY
    this.#validUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Whether this broker may act as the leader at `nowMs`. */
  isValid(nowMs: number): boolean {
    return nowMs < this.#validUntilMs
  }
}
