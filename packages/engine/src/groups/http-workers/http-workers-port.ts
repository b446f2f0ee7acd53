import type { Charge, GroupSettings } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { Member } from '../members/member.js'
import type { MemberSet } from '../members/member-set.js'
import type { MessageStates } from '../messages/message-states.js'
import type { OutcomeHandler } from '../outcome-handler.js'

/** What the requests and leases of HTTP workers need from their group. */
export interface HttpWorkersPort {
  readonly context: EngineContext
  readonly name: string
  readonly memberSet: MemberSet
  readonly outcomeHandler: OutcomeHandler
  readonly counts: { failed: number }
  settings(): GroupSettings
  messages(): MessageStates
  /** Whether a free message is known to break neither the order of keys nor a limit if it is in work again. */
  hasSlotFor(offset: number): boolean
  /** See `DispatchLimits.mayPrefetchOverHttp`. */
  mayPrefetch(): boolean
  /** See `GroupCoordinator.charge`. */
  charge(member: Member, offset: number, charge: Charge): void
  wants(topic: string): boolean
  /** Whether a change of the group is pending. Nothing is recorded meanwhile. */
  isChanging(): boolean
  /** Whether the group cannot tell yet which messages are free: it loads, reads, or waits for earlier members. */
  isSearching(nowMs: number): boolean
  /** Must be called when there is something to record, or someone waits for the next record. */
  handleProgress(): void
  /** Must be called when a request or a lease has ended. */
  handleLeft(httpWorker: Member, nowMs: number): void
  /** Asks for another turn, in which the group dispatches messages, sets its deadline and records its progress. */
  wake(): void
  /** Keeps the message from other members until the end of its lease is stored. */
  recordFirst(offset: number): void
}
