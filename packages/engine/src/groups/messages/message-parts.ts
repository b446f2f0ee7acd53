import type { JobsOfGroup } from '../../job-table/job-port.js'
import type { Attempts } from '../failures/attempts.js'
import type { CapacityWaits } from '../failures/capacity-waits.js'
import type { PendingDeadLetters } from '../failures/pending-dead-letters.js'
import type { RetryPolicy } from '../failures/retry-policy.js'
import type { Leases } from '../holders/leases.js'
import type { RevokedMessages } from '../holders/revoked-messages.js'
import type { CrashSuspects } from './crash-suspects.js'
import type { MessageLocks } from './message-locks.js'
import type { PausingJobs } from './pausing-jobs.js'
import type { ReadyQueue } from './ready-queue.js'

/** `MessageStates`, as the classes that it consists of see it. */
export interface MessageParts {
  readonly attempts: Attempts
  readonly capacityWaits: CapacityWaits
  readonly dying: PendingDeadLetters
  readonly jobs: JobsOfGroup
  readonly leases: Leases
  readonly locks: MessageLocks
  readonly pausing: PausingJobs
  readonly policy: RetryPolicy
  readonly ready: ReadyQueue
  readonly revoked: RevokedMessages
  readonly suspects: CrashSuspects
  isCancelled(offset: number): boolean
  finish(ranges: readonly number[]): void
  finishIfCancelled(offset: number): boolean
}
