import type { ReadableBatches } from '../../delivery/readable-batches.js'
import type { Loss } from '../failures/shared-losses.js'
import type { JobCosts } from '../job-costs.js'
import type { Pauses } from '../tenants/pauses.js'
import type { MessageExpiryPort } from './message-expiry.js'
import type { MessageLocksPort } from './message-locks.js'
import type { ReadyQueuePort } from './ready-queue.js'

/** What the group gives the `ReadyQueue` through `MessageStates`. */
type ForReading = 'reads' | 'buffers' | 'readBytesMax' | 'bufferBytes' | 'backlogsFill'
type ForChoosing = 'settings' | 'topics' | 'rates' | 'isChanging' | 'isWindowFull'

/** What `MessageStates` needs from the group. */
export interface MessageStatesPort
  extends Pick<ReadyQueuePort, ForReading | ForChoosing>,
    Pick<MessageLocksPort, 'inheritedEnd' | 'isCrowded'>,
    MessageExpiryPort {
  readonly readable: ReadableBatches | undefined
  readonly pauses: Pauses
  readonly costs: JobCosts
  /** See `InheritedMembers`. */
  readonly inheritedMembers: {
    readonly aheadMax: number
    isUnsure(nowMs: number): boolean
    areAwaited(nowMs: number): boolean
    runningAmong(count: number): number
  }
  /** See `SharedLosses.ofInherited`. */
  inheritedLoss(): Loss
  /** Most messages whose state changes in one turn of the event loop, or in one record. */
  readonly perTurn: number
  /** Whether a record, committed or pending, cancels a message in [from, to) for good. */
  hasCancelled(from: number, to: number): boolean
  /** Pauses a tenant, or with null the whole group. */
  pause(tenant: string | null, untilMs: number): void
  /** Must be called when there is something to record soon. */
  handleProgress(): void
  /**
   * Asks for a call of `handleTurn` in another turn of the event loop, because there is more to do than fits into this
   * one.
   */
  wake(): void
  /** Dispatches at the end of this step of the engine. */
  dispatchLater(): void
}
