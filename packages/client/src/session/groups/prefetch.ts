import {
  type DeliveredRecords,
  type DispatchPacket,
  type GroupSettings,
  type OffsetRanges,
  OUTCOMES,
} from '@gomq/protocol'
import { GROUP_AHEAD_MS, GROUP_QUEUED_MS_MAX, GROUP_SIGN_MS, GROUP_WAIT_MS_MAX, PROMOTED_EXACT_MS } from '../limits.js'
import { type Arrived, type Inbox, PlainInbox } from './inbox.js'
import type { MembershipRequest } from './membership-request.js'
import type { NumberedDispatch, Settlements } from './settlements.js'
import { TenantShares } from './tenant-shares.js'
import { WorkSpeed } from './work-speed.js'

/**
 * Beyond so many messages, a worker with tenants fetches half as far ahead. Such a speed is mostly that of a burst, and
 * the messages would wait for so long that they must go back.
 */
const STEADY_AHEAD_MAX = 500

/** What fetching reads of its `Membership`. */
interface Member {
  readonly request: MembershipRequest
  readonly settings: GroupSettings | undefined
  readonly isOver: boolean
  readonly knownMs: number
}

/**
 * The messages of a member that the program has not taken: the credit for those that may come, and the inbox of those
 * that have. Messages should not wait here while another consumer is free to work on them. So the client asks for only
 * as many as the program finishes within {@link GROUP_AHEAD_MS}, and releases those that wait for longer than
 * {@link GROUP_WAIT_MS_MAX}. `H` describes the packet of a message.
 */
export class Prefetch<H extends NumberedDispatch & { readonly arrivedMs: number }> {
  /** Number of loops that wait for a message. */
  waitingLoops = 0
  readonly #member: Member
  /** The messages that the program has. */
  readonly #held: { readonly count: number }
  readonly #settlements: Settlements
  readonly #markDirty: () => void

  readonly #plainInbox = new PlainInbox<H>()
  readonly #tenantShares = new TenantShares<H>(() => this.#stopFetchingAhead())
  /** The one of these two that is in use. */
  #inbox: Inbox<H> = this.#plainInbox
  #lastTickMs: number | undefined
  /** Since when a message has been waiting here without a loop that wants it. */
  #waitingSinceMs: number | undefined
  /** See {@link handleHeldUp}. */
  #heldUpMs = Number.NEGATIVE_INFINITY

  /** Messages and bytes that the broker may still send. */
  #grantedMessages = 0
  #grantedBytes = 0
  /** Nothing is fetched ahead before this time. */
  #onDemandUntilMs = Number.NEGATIVE_INFINITY
  /** Set while the credit is being taken back. */
  #creditReset: { isSent: boolean; readonly waiting: (() => void)[] } | undefined
  /** Whether the messages that arrive until then go back, because they would pass earlier ones that have. */
  #returnsArrivals = false
  readonly #speed = new WorkSpeed()
  /** The result of the last {@link reviewSlots}. */
  #slots = 0

  constructor(member: Member, held: { readonly count: number }, settlements: Settlements, markDirty: () => void) {
    this.#member = member
    this.#held = held
    this.#settlements = settlements
    this.#markDirty = markDirty
  }

  /** The message that {@link take} has last returned. */
  get current(): Arrived<H> {
    return this.#inbox.current
  }

  /** The message that {@link take} would return. Always undefined for a worker with tenants. */
  get next(): Arrived<H> | undefined {
    return this.#plainInbox.next
  }

  // What the member needs

  /** Chooses the inbox for the group's settings. @param mayFetchAhead  see `JoinedPacket.mayFetchAhead` */
  handleSettings(settings: GroupSettings, mayFetchAhead: boolean): void {
    const inbox = settings.tenants && this.#member.request.consumer === 'worker' ? this.#tenantShares : this.#plainInbox
    if (inbox !== this.#inbox) this.release()
    this.#inbox = inbox
    this.#tenantShares.isAllowed = mayFetchAhead && this.#member.request.consumer === 'worker'
    if (!this.#tenantShares.isAllowed && this.#tenantShares.isAhead) this.#stopFetchingAhead()
  }

  /** Called when the program gets a message (1), or no longer has it (-1). */
  countHeld(message: { readonly tenant?: string | undefined; readonly isSettled: boolean }, change: 1 | -1): void {
    if (message.tenant !== undefined) this.#tenantShares.countRunning(message, change)
  }

  handleFinished(): void {
    this.#speed.handleFinished()
  }

  /** See `Membership.handlePromoted`. */
  handlePromoted(nowMs: number): void {
    if (!this.#isOnDemand) this.#stopFetchingAhead()
    this.#onDemandUntilMs = nowMs + PROMOTED_EXACT_MS
  }

  /** Called before a dispatch that was held up. What a rate has spaced out meanwhile must not start all at once. */
  handleOverdue(): void {
    if (this.#isOnDemand) this.#stopFetchingAhead()
  }

  /** See `Membership.reviewSlots`. */
  reviewSlots(): number | undefined {
    const slots = this.#member.request.slots?.()
    if (slots === undefined) return undefined
    const fetched = this.#grantedMessages + this.#inbox.messages
    const mayExceed = slots > this.#slots && fetched > 0 && fetched + this.#held.count > this.#slots
    this.#slots = slots
    if (mayExceed) this.#stopFetchingAhead()
    return slots
  }

  // Granting credit

  get wantsCredit(): boolean {
    // A large message may use up the credit for bytes while credit for messages is left. Then the broker sends nothing.
    const isShort = this.#grantedMessages > 0 && this.#grantedBytes <= 0 && this.#inbox.messages === 0
    return !this.#member.isOver && (isShort || this.#wantedMessages() > 0)
  }

  /** The credit to send. Call it only if {@link wantsCredit}. */
  grantCredit(): { readonly messages: number; readonly bytes: number } {
    const messages = Math.max(0, this.#wantedMessages())
    const bytes = Math.max(0, this.#member.request.bytesMax - this.#grantedBytes - this.#inbox.bytes)
    this.#grantedMessages += messages
    this.#grantedBytes += bytes
    this.#tenantShares.isAhead ||= this.#member.settings?.tenants != null && !this.#isOnDemand
    return { messages, bytes }
  }

  useCredit(records: DeliveredRecords): void {
    this.#grantedMessages = Math.max(0, this.#grantedMessages - records.count)
    // May fall below 0 after a message larger than the credit. The broker counts in the same way.
    this.#grantedBytes -= records.bytes
  }

  /**
   * How many messages to ask for: one for each waiting loop, and as many more as the program finishes while the new
   * messages are on their way.
   */
  #wantedMessages(): number {
    if (this.#member.isOver || this.#member.settings === undefined || this.#creditReset !== undefined) return 0
    const isOnDemand = this.#isOnDemand
    const soon = this.#speed.finishedWithin(GROUP_AHEAD_MS)
    const sure = this.#tenantShares.isAhead ? Math.min(soon, Math.max(STEADY_AHEAD_MAX, soon >> 1)) : soon
    const ahead = Math.max(sure, this.#speed.afterBurst(this.#member.knownMs))
    const target = this.waitingLoops + (isOnDemand ? 0 : ahead)
    const here = this.#grantedMessages + this.#inbox.messages
    const wanted = Math.min(target - here, this.#member.request.heldMax - here - this.#held.count)
    // Avoids small requests: while messages are granted or queued, asks only for at least a quarter of the target.
    return here > 0 && 4 * wanted < target && !isOnDemand ? 0 : wanted
  }

  /**
   * Whether no message is fetched ahead. With limits for tenants or a `rate`, a message that waited here would hold a
   * place of its tenant, or begin at another time than the rate says.
   */
  get #isOnDemand(): boolean {
    if (this.#member.settings?.rate != null || this.#member.knownMs < this.#onDemandUntilMs) return true
    return this.#member.settings?.tenants != null && !this.#tenantShares.mayFetchAhead(this.#member.knownMs)
  }

  // The inbox

  /** Queues messages that have arrived. @returns false if they have gone back instead */
  add(dispatch: H, records: DeliveredRecords, turns: DispatchPacket['turns']): boolean {
    let isInTurn = true
    if (this.#inbox === this.#plainInbox) this.#plainInbox.push(dispatch, records)
    else isInTurn = this.#tenantShares.push(dispatch, records, this.#member.settings!, turns)
    if (!isInTurn || this.#member.isOver || this.#returnsArrivals) {
      this.release()
      return false
    }
    this.#waitingSinceMs ??= dispatch.arrivedMs
    return true
  }

  /** Moves to the next message. The result is valid until the inbox changes; undefined if none waits. */
  take(nowMs: number): Arrived<H> | undefined {
    this.reviewSlots()
    // Also checked here: after a handler has blocked the event loop, `take` runs before the next `handleTick`.
    if (this.#wasFrozen(nowMs) || (this.#tenantShares.isAhead && this.#mayHoldUpUrgent(nowMs))) this.release()
    if (this.#member.isOver || !this.#inbox.advance(nowMs)) return undefined
    this.#waitingSinceMs = this.#inbox.messages > 0 ? nowMs : undefined
    this.#speed.measure(nowMs)
    return this.#inbox.current
  }

  /** @returns whether this process was frozen since the last tick, so that the waiting messages must go back */
  handleTick(nowMs: number): boolean {
    this.#speed.measure(nowMs)
    const wasFrozen = this.#wasFrozen(nowMs)
    this.#lastTickMs = nowMs
    return wasFrozen
  }

  /**
   * Called while no message may start before the broker has answered. The messages then wait for the broker and not for
   * the program, so their wait begins anew. Dispatching them again would only make a busy broker busier.
   */
  handleHeldUp(nowMs: number): void {
    this.#heldUpMs = nowMs
    if (this.#waitingSinceMs !== undefined) this.#waitingSinceMs = nowMs
  }

  hasWaitedTooLong(nowMs: number): boolean {
    const hasWaited = this.#waitingSinceMs !== undefined && nowMs - this.#waitingSinceMs >= GROUP_WAIT_MS_MAX
    return hasWaited || this.#mayHoldUpUrgent(nowMs)
  }

  /**
   * Releases the messages that the program has not taken.
   * @param cancelled  these messages are done instead
   * @param followsOthers  whether earlier messages have just gone back
   */
  release(cancelled?: OffsetRanges, followsOthers = false): void {
    const mayBePassed = (followsOthers || this.#inbox.messages > 0) && this.#grantedMessages > 0 && !this.#member.isOver
    if (mayBePassed) this.#resetCredit()
    this.#waitingSinceMs = undefined
    this.#inbox.drain((dispatch, offset) =>
      cancelled?.has(offset)
        ? this.#settlements.add(dispatch, offset, OUTCOMES.done)
        : this.#settlements.add(dispatch, offset, OUTCOMES.unstarted),
    )
    this.#markDirty()
  }

  /** Whether messages have waited here for so long that the group may have a more urgent one by now. */
  #mayHoldUpUrgent(nowMs: number): boolean {
    const { oldest } = this.#inbox
    const waitedMs = oldest === undefined ? 0 : nowMs - oldest.arrivedMs
    if (this.#tenantShares.isAhead) return waitedMs >= GROUP_WAIT_MS_MAX
    const queuedMs = Math.min(waitedMs, nowMs - this.#heldUpMs)
    return queuedMs >= GROUP_QUEUED_MS_MAX && new Set(this.#member.settings?.priorities).size > 1
  }

  /** Whether this process was stopped for so long that the group may have given the waiting messages to others. */
  #wasFrozen(nowMs: number): boolean {
    if (this.#lastTickMs === undefined || this.#member.settings === undefined) return false
    // The broker's timeout starts at this client's last packet, which may be `GROUP_SIGN_MS` before the last tick.
    return nowMs - this.#lastTickMs >= Math.max(this.#member.settings.ackTimeoutMs - GROUP_SIGN_MS, GROUP_SIGN_MS)
  }

  // Taking credit back

  /** See `Membership.recallCredit`. */
  resetUnusedCredit(then: () => void): void {
    if (!this.#isOnDemand || this.#grantedMessages === 0) return then()
    this.#creditReset ??= { isSent: false, waiting: [] }
    this.#creditReset.waiting.push(then)
    this.#markDirty()
  }

  /** Whether to send a reset now. */
  takeReset(): boolean {
    if (this.#creditReset === undefined || this.#creditReset.isSent) return false
    this.#creditReset.isSent = true
    return true
  }

  /** Called when the broker has reset the credit. No message is on its way now. */
  handleReset(): void {
    const waiting = this.#creditReset?.waiting ?? []
    this.#creditReset = undefined
    this.#returnsArrivals = false
    this.#grantedMessages = 0
    if (this.#tenantShares.isAhead) this.release()
    this.#tenantShares.isAhead = false
    for (const then of waiting) then()
    this.#markDirty()
  }

  /** Credit ends with its connection. */
  handleClosed(): void {
    this.#grantedBytes = 0
    this.handleReset()
  }

  #stopFetchingAhead(): void {
    this.release()
    this.#resetCredit()
  }

  /** Takes the credit back, and returns the messages that are on their way. */
  #resetCredit(): void {
    this.#creditReset ??= { isSent: false, waiting: [] }
    this.#returnsArrivals = true
  }
}
