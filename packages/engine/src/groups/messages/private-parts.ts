import type { Group } from '../../state/groups/groups.js'
import type { Retries } from '../failures/retries.js'
import type { BackOfQueue } from './back-of-queue.js'
import type { DeliveryChecks } from './delivery-checks.js'
import type { PendingProgress } from './pending-progress.js'

/** What `MessageStates` shares with the classes that make its transitions, and hides from the rest of the group. */
export interface PrivateParts {
  /** The committed state. */
  readonly group: Group
  readonly pending: PendingProgress
  readonly retries: Retries
  readonly back: BackOfQueue
  readonly checks: DeliveryChecks
  /** Takes a message out of its state, unless it is new, in work, dying or finished. @returns whether it did */
  takeOut(offset: number): boolean
  /** Like {@link takeOut}, but only for a message that is waiting, at the back or inherited. */
  unschedule(offset: number): boolean
  /** Begins work that must end before anything is dispatched. Each step takes one message. */
  loadNow(work: readonly Generator<void>[]): void
}
