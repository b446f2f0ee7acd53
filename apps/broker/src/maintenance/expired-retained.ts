import type { CommittedState } from '@gomq/engine'
import { GomqError, type Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import { EXPIRY_MARGIN_MS } from '@gomq/storage'
import type { Scheduler } from '../scheduler.js'
import { gatherPinned } from './pinned-offsets.js'

/** Bytes read at a time. Retained messages are often neighbours. */
const READ_BYTES = 16 * 1024

/** Unpins retained messages that have expired, so that the cleaner removes them. */
export class ExpiredRetained {
  readonly #log: Log
  readonly #scheduler: Scheduler
  readonly #isStopped: () => boolean
  /** The states that know the expiry of all their retained messages. */
  readonly #informed = new WeakSet<CommittedState>()

  constructor(log: Log, scheduler: Scheduler, isStopped: () => boolean) {
    this.#log = log
    this.#scheduler = scheduler
    this.#isStopped = isStopped
  }

  /** The first call for a state reads its retained messages, because a snapshot does not say when they expire. */
  async forget(state: CommittedState | undefined): Promise<void> {
    if (state === undefined) return
    if (!this.#informed.has(state)) await this.#inform(state)
    state.forgetExpired(this.#scheduler.nowMs() - EXPIRY_MARGIN_MS)
  }

  async #inform(state: CommittedState): Promise<void> {
    const log = this.#log
    const retained = { count: state.retained.count, offsets: state.retained.offsets() }
    const offsets = await gatherPinned(retained, log.highWatermark, this.#scheduler, this.#isStopped)
    let readTo: number = log.logStartOffset
    for (const offset of offsets?.sort() ?? []) {
      if (this.#isStopped()) return
      if (offset < readTo) continue
      try {
        const { batches, nextOffset } = await log.read({ from: offset as Offset, bytesMax: READ_BYTES })
        for (const batch of batches) state.learnExpiry(batch)
        readTo = nextOffset
      } catch (error) {
        // The cleaner reports a damaged segment. The scrub must still reach the others.
        if (!(error instanceof GomqError) || error.code !== 'CORRUPT_LOG') throw error
      }
    }
    this.#informed.add(state)
  }
}
