import type { Offset } from '@gomq/protocol'

/** Callers that wait until the log is synced up to an offset. `LeaderRole` uses it to wait for commits. */
export class SyncWaiters {
  #waiters: { offset: Offset; resolve: () => void; reject: (error: Error) => void }[] = []

  /** Settles when everything below `offset` is synced, or rejects on {@link fail}. `offset` must not be reached yet. */
  wait(offset: Offset): Promise<void> {
    return new Promise((resolve, reject) => this.#waiters.push({ offset, resolve, reject }))
  }

  /** Resolves the callers that wait for offsets up to `syncedOffset`. */
  handleSynced(syncedOffset: Offset): void {
    const reached = this.#waiters.filter((waiter) => waiter.offset <= syncedOffset)
    this.#waiters = this.#waiters.filter((waiter) => waiter.offset > syncedOffset)
    for (const { resolve } of reached) resolve()
  }

  fail(error: Error): void {
    for (const { reject } of this.#waiters) reject(error)
    this.#waiters = []
  }
}
