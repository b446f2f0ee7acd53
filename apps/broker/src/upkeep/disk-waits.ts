import { DISK_WAITS_KEPT, DISK_WAITS_KEPT_MS } from '../limits.js'

/** Measures how long writes, or reads, wait for the disk. It samples their progress, and so costs them nothing. */
export class DiskWaits {
  #done: number | undefined
  #sinceMs: number | undefined
  #ended: { readonly waitMs: number; readonly atMs: number }[] = []
  /** For how long work has waited without any progress. */
  currentMs = 0
  /** The longest of the current wait and the last few. */
  longestMs = 0

  /** Takes a sample. Work waits while `done` is below `asked`. */
  look({ asked, done }: { readonly asked: number; readonly done: number }, nowMs: number): void {
    if (done !== this.#done) this.#ended.push({ waitMs: this.currentMs, atMs: nowMs })
    if (done !== this.#done || done >= asked) this.#sinceMs = undefined
    if (done < asked) this.#sinceMs ??= nowMs
    this.#done = done
    this.#ended = this.#ended.slice(-DISK_WAITS_KEPT).filter(({ atMs }) => nowMs - atMs < DISK_WAITS_KEPT_MS)
    this.currentMs = nowMs - (this.#sinceMs ?? nowMs)
    this.longestMs = Math.max(this.currentMs, ...this.#ended.map(({ waitMs }) => waitMs))
  }
}
