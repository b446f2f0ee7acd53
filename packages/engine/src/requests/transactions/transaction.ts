import type { SuspensionTerms, TransactedPacket, TransactPacket } from '@gomq/protocol'
import type { Principal } from '../../access/principal.js'
import type { Connection } from '../../connections/connection.js'
import type { Subscription } from '../../delivery/subscription.js'
import type { GroupCoordinator } from '../../groups/group-coordinator.js'
import type { SuspendedMessage } from '../../jobs/flows/job-suspender.js'

/** What is stored as a whole or not at all, in the same form for the native protocol and for HTTP. */
export interface Transaction {
  readonly principal: Principal
  /** Undefined: it has come over HTTP. */
  readonly connection: Connection | undefined
  readonly content: TransactionContent
  readonly acks: Acks
}

/** The new messages and jobs, and what else takes space in the log. */
export interface TransactionContent extends Omit<TransactPacket, 'type' | 'requestId' | 'acks' | 'suspensions'> {
  readonly suspensions?: readonly SuspensionTerms[] | null | undefined
}

/** The messages that a transaction acknowledges, and those whose jobs it suspends. Each protocol names them its way. */
export interface Acks {
  /** Whether it acknowledges nothing. It may still suspend jobs. */
  readonly acknowledgesNothing: boolean
  /** Whether it acknowledges this message. */
  acknowledges(group: string, offset: number): boolean
  /** Whether it acknowledges or suspends a message of this group, as a member that has joined the group. */
  settlesIn(group: string): boolean
  /**
   * Checks that the sender still holds all these messages.
   * @throws GomqError MESSAGE_REASSIGNED, JOB_CANCELLED, NO_SUCH_SUBSCRIPTION, INVALID_ARGUMENT, LIMIT_EXCEEDED
   */
  resolve(): ResolvedAcks
}

/** {@link Acks} that can no longer be refused in this step of the engine. */
export interface ResolvedAcks {
  /** The messages of groups, both acknowledged and suspended. */
  readonly held: readonly HeldMessages[]
  readonly suspended: readonly SuspendedMessage[]
  /** The acknowledged offsets of the sender's durable subscriptions, as half-open ranges. */
  readonly ofSubscriptions: Iterable<readonly [Subscription, readonly number[]]>
}

/** Messages of one group that the sender holds. */
export interface HeldMessages {
  readonly coordinator: GroupCoordinator
  /** Half-open ranges of offsets. */
  readonly ranges: readonly number[]
  /** Ends their attempts. The group's next record has the outcome. */
  settle(nowMs: number): void
}

/** Where the messages of a transaction are stored. */
export type Stored = Pick<TransactedPacket, 'baseOffsets' | 'duplicates' | 'knownJobs'>
