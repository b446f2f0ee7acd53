import { DISK_STALL_MS, DISK_WAITS_KEPT, DISK_WAITS_KEPT_MS } from '../limits.js'

/** Measures how long writes, or reads, wait for the disk. It samples their progress, and so costs them nothing. */
export class DiskWaits {
  #done: number | undefined
  #sinceMs: number | undefined
  #ended: { readonly waitMs: number; readonly atMs: number }[] = []
  /** For how long work has waited without any progress. */
  currentMs = 0
  /**
   * The longest of the current wait and the last few. A single hang that is over counts as {@link DISK_STALL_MS},
   * because it does not show that the disk is slow.
   */
  longestMs = 0

  /** Takes a sample. Work waits while `done` is below `asked`. */
  check({ asked, done }: { readonly asked: number; readonly done: number }, nowMs: number): void {
    if (done !== this.#done) this.#ended.push({ waitMs: this.currentMs, atMs: nowMs })
    if (done !== this.#done || done >= asked) this.#sinceMs = undefined
    if (done < asked) this.#sinceMs ??= nowMs
    this.#done = done
    this.#ended = this.#ended.slice(-DISK_WAITS_KEPT).filter(({ atMs }) => nowMs - atMs < DISK_WAITS_KEPT_MS)
    this.currentMs = nowMs - (this.#sinceMs ?? nowMs)
    const [firstMs = 0, secondMs = 0] = this.#ended.map(({ waitMs }) => waitMs).sort((a, b) => b - a)
    this.longestMs = Math.max(this.currentMs, secondMs, Math.min(firstMs, DISK_STALL_MS))
  }
}
