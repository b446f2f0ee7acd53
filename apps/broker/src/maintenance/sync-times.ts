import type { FileSystem } from '@gomq/storage'
import { SYNC_PROBED_MS_MIN, SYNC_STEP_MS, SYNC_TIMES_KEPT } from '../limits.js'
import type { Scheduler, Timer } from '../scheduler.js'

/** Dependencies of {@link SyncTimes}. */
export interface SyncTimesOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly scheduler: Scheduler
  /** The log waits for the disk while `done` is below `asked`. */
  progress(): { readonly asked: number; readonly done: number }
}

/**
 * Measures how long syncs take. It counts the timers that fire during a sync, and reads no clock. A process that is
 * busy, paused or short of CPU time misses timers, so that time is not blamed on its disk.
 */
export class SyncTimes {
  readonly #options: SyncTimesOptions
  #lastMs: readonly number[] = []
  #syncMs: number | undefined
  #timer: Timer | undefined
  readonly #probes = { asked: 0, done: 0 }
  #isProbing = false
  #isIdle = true
  #isStopped = false

  constructor(options: SyncTimesOptions) {
    this.#options = options
  }

  /** The second longest of the last syncs, because one long sync does not show a slow disk. */
  get syncMs(): number | undefined {
    return this.#syncMs
  }

  /** Called when a sync begins. */
  handleSyncing(): void {
    if (this.#timer === undefined && !this.#isStopped) this.#count(this.#progress.done, 0)
  }

  /** Tests a disk that was slow, if nothing was synced since the last call. */
  check(): void {
    if (this.#isIdle && !this.#isProbing && (this.syncMs ?? 0) >= SYNC_PROBED_MS_MIN) {
      this.#isProbing = true
      // The log's own writes report a disk that is full or broken.
      void this.#probe()
        .catch(() => undefined)
        .then(() => (this.#isProbing = false))
    }
    this.#isIdle = true
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  get #progress(): { readonly isWaiting: boolean; readonly done: number } {
    const { asked, done } = this.#options.progress()
    return { isWaiting: done < asked || this.#probes.done < this.#probes.asked, done: done + this.#probes.done }
  }

  #count(doneBefore: number, waitedMs: number): void {
    this.#isIdle = false
    this.#timer = this.#options.scheduler.schedule(SYNC_STEP_MS, () => {
      this.#timer = undefined
      const { isWaiting, done } = this.#progress
      if (isWaiting && done === doneBefore) return this.#count(done, waitedMs + SYNC_STEP_MS)
      this.#lastMs = [...this.#lastMs, waitedMs].slice(-SYNC_TIMES_KEPT)
      this.#syncMs = this.#lastMs.toSorted((a, b) => b - a)[1]
      if (isWaiting) this.#count(done, 0)
    })
  }

  async #probe(): Promise<void> {
    const { fs, directory } = this.#options
    const path = `${directory}/sync-probe.tmp`
    const file = await fs.open(path, 'create')
    try {
      await file.writev([new Uint8Array(1)], 0)
      this.#probes.asked++
      this.handleSyncing()
      await file.sync()
    } finally {
      this.#probes.done = this.#probes.asked
      await file.close()
      await fs.remove(path)
    }
  }
}
