import type { GomqError, Random } from '@gomq/protocol'
import { DISK_FULL_RETRY_MS_MAX, DISK_FULL_RETRY_MS_MIN } from '../limits.js'

/**
 * Decides when a producer tries again after its broker has refused a batch because the disk is full, and keeps that
 * error for the publishes that time out meanwhile. The producer tries with one batch, and sends the others when that
 * one is stored.
 */
export class DiskFullWait {
  readonly #random: Random
  #refusal: GomqError | undefined
  #intervalMs = 0
  #retryAtMs: number | undefined

  constructor(random: Random) {
    this.#random = random
  }

  /** The last refusal; undefined if the broker has space, as far as the client knows. */
  get refusal(): GomqError | undefined {
    return this.#refusal
  }

  /** When to try again; undefined if the producer need not wait. */
  get retryAtMs(): number | undefined {
    return this.#retryAtMs
  }

  handleRefused(refusal: GomqError, nowMs: number): void {
    this.#refusal = refusal
    // Several refusals of one attempt count as one.
    if (this.#retryAtMs !== undefined) return
    this.#intervalMs = Math.min(DISK_FULL_RETRY_MS_MAX, Math.max(DISK_FULL_RETRY_MS_MIN, 2 * this.#intervalMs))
    this.#retryAtMs = nowMs + this.#intervalMs * (0.5 + this.#random.next() / 2)
  }

  /** Called when the broker has stored a batch. Ends the wait and resets the backoff. */
  handleStored(): void {
    this.#refusal = undefined
    this.#intervalMs = 0
    this.#retryAtMs = undefined
  }

  /** Returns whether it is time to try again, and if so ends the wait. */
  handleTick(nowMs: number): boolean {
    if (this.#retryAtMs === undefined || nowMs < this.#retryAtMs) return false
    this.#retryAtMs = undefined
    return true
  }
}
