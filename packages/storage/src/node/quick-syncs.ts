import {
  BUSY_SHARE_MAX,
  FULL_ROUND_BATCHES,
  LONELY_BUSY_SHARE_MAX,
  QUICK_SYNC_MS_MAX,
  QUICK_SYNC_SAMPLES,
  QUICK_SYNCS_PER_CHECK,
  SLOW_SYNC_MS_MIN,
  SLOW_SYNCS_MS_MAX,
} from '../limits.js'

/**
 * Decides whether small syncs are done synchronously on the event loop or in the thread pool. On a quick disk, handing
 * a sync to another thread and back takes as long as the sync itself.
 *
 *     in the pool   8 syncs, the shortest of them under 0.5 ms, and an idle enough event loop   -> on the loop
 *     on the loop   among 64 syncs, those of more than 2 ms take 10 ms together; or the syncs   -> in the pool
 *                   have few batches each while the loop has much other work
 *
 * The shortest of the 8 syncs counts, because a busy machine makes syncs seem slower than the disk is. For the same
 * reason one sync of a few milliseconds changes nothing. Syncs with many batches each may stay on a busy loop, because
 * few such syncs are needed.
 *
 * The loop reads no socket while it syncs, so a slow disk must use the pool. A disk that hangs blocks the loop once.
 */
export class QuickSyncs {
  #isQuick = false
  #count = 0
  #batches = 0
  #shortestMs = Number.POSITIVE_INFINITY
  #slowMs = 0

  /** Whether the next small sync should be done on the event loop. False at first. */
  get isQuick(): boolean {
    return this.#isQuick
  }

  /**
   * Called after a small sync that took `tookMs`, measured on the event loop.
   * @param batches    number of batches that were synced
   * @param busyShare  returns the share of time (0 to 1) since its last call in which the event loop was busy with
   *   other work than syncs; called only when it is needed
   */
  handleSynced(tookMs: number, batches: number, busyShare: () => number): void {
    this.#count++
    this.#batches += batches
    this.#shortestMs = Math.min(this.#shortestMs, tookMs)
    if (this.#isQuick) {
      if (tookMs > SLOW_SYNC_MS_MIN) this.#slowMs += tookMs
      if (this.#slowMs > SLOW_SYNCS_MS_MAX) this.#decide(false)
      else if (this.#count === QUICK_SYNCS_PER_CHECK) {
        const areLonely = this.#batches < FULL_ROUND_BATCHES * QUICK_SYNCS_PER_CHECK
        this.#decide(busyShare() <= LONELY_BUSY_SHARE_MAX || !areLonely)
      }
    } else if (this.#count === QUICK_SYNC_SAMPLES)
      this.#decide(this.#shortestMs <= QUICK_SYNC_MS_MAX && busyShare() <= BUSY_SHARE_MAX)
  }

  #decide(isQuick: boolean): void {
    this.#isQuick = isQuick
    this.#count = 0
    this.#batches = 0
    this.#slowMs = 0
    this.#shortestMs = Number.POSITIVE_INFINITY
  }
}
