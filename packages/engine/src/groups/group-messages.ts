import { baseOffsetOf, type GroupSettings, isExpired, OffsetRanges } from '@gomq/protocol'
import type { ReadableBatches } from '../delivery/readable-batches.js'
import type { EngineContext } from '../engine-context.js'
import { countOf, offsetsOf, pairsOf } from '../flat-ranges.js'
import { GROUP_ERRORS_MAX, GROUP_MESSAGES_PER_TURN, KEYS_READ_BYTES_MAX } from '../limits.js'
import type { GroupProgress } from '../state/group-records.js'
import { deleteOffsets, GIVEN_BACK_DUE, type Group, NEVER_DUE, SENT_BACK_DUE, waitingOf } from '../state/groups.js'
import { OffsetNumbers } from '../state/offset-numbers.js'
import { DoomedMessages } from './doomed-messages.js'
import { DueTimes } from './due-times.js'
import { FailedDeliveries, type Failure } from './failed-deliveries.js'
import { Failures } from './failures.js'
import type { GroupReads } from './group-reads.js'
import { KeyOrder } from './key-order.js'
import { Lane } from './lane.js'
import type { Portion } from './portion.js'
import { ProgressNotes } from './progress-notes.js'
import type { Redeliveries } from './redeliveries.js'
import { retryDelayMs } from './retry-delay.js'
import { Stock } from './stock.js'
import { takeUp } from './taking-up.js'
import { UnclaimedKeys } from './unclaimed-keys.js'

/** Characters of an error that the log keeps of each failed delivery. A dead letter has the whole error. */
const ERROR_LENGTH_MAX = 256

const LOST = 'the consumer was lost, and did not come back in time'
const EXPIRED = 'its time to live ended before the next attempt'
const NOT_READABLE = 'the group has other topics now, and its consumers may not read this one'

/** What {@link GroupMessages} needs from the group. */
export interface GroupMessagesPort {
  readonly context: EngineContext
  readonly readable: ReadableBatches | undefined
  readonly reads: GroupReads
  /** The current settings. */
  settings(): GroupSettings
  /** The lane of a topic; -1: it is not for the group. */
  laneOf(topic: string): number
  /** Whether every member may read the topic, which the group has or had before. */
  mayRead(topic: string): boolean
  /** Whether new messages have to wait. */
  isWindowFull(): boolean
  /** Bytes of new messages that are worth reading ahead. */
  bufferBytes(): number
  /** Must be called when there is something to record soon. */
  handleProgress(): void
  /**
   * Asks for a call of `handleTurn` in another turn of the event loop, because there is more to do than fits into this
   * one.
   */
  wake(): void
}

/**
 * The messages of a group that no member has. Created from the committed group, and created again when the group moves
 * to another position.
 *
 *     stock --> a member --> done
 *       ^          |
 *       |          v
 *     due times <- failed -> doomed
 */
export class GroupMessages {
  /** Messages that can be handed out. */
  readonly stock: Stock
  /** Messages that were given up and are to become dead letters. */
  readonly doomed: DoomedMessages
  readonly #port: GroupMessagesPort
  readonly #group: Group
  /** When this leader began with the group, in ms. */
  readonly #beganMs: number
  readonly #dueTimes = new DueTimes()
  readonly #failures: Failures
  readonly #failed = new FailedDeliveries()
  readonly #notes = new ProgressNotes()
  /**
   * Messages that a member has although the log says that they have failed; see {@link lease}. The value is 1 if {@link
   * Failures.endsInLetter} was true before, otherwise 0.
   */
  readonly #leased: OffsetNumbers
  /**
   * Messages that are free again, but whose lease has not ended yet. The lease must end before anything else happens to
   * such a message.
   */
  readonly #released = new OffsetRanges()
  /** Number of leases in the next record. */
  #leasesNoted = 0
  /** Messages that were given back although the log says that they have failed. The values are not used. */
  readonly #givenBack = new OffsetNumbers()
  /** Undefined: the group does not keep the order of keys. */
  readonly #keyOrder: KeyOrder | undefined
  readonly #unclaimed: UnclaimedKeys
  /** Takes up what an earlier leader has left unfinished; undefined: finished. */
  #beginning: Generator<void> | undefined
  /** Whether more is to be done in {@link handleTurn}, because it did not fit into this turn. */
  #hasMore = false

  /**
   * @param before  the messages before a change of the order of keys, and those that members keep. Other messages need
   *   not wait for the latter, whatever their keys are
   */
  constructor(
    port: GroupMessagesPort,
    group: Group,
    before?: { readonly messages: GroupMessages; readonly held: OffsetRanges },
  ) {
    const { context, readable, reads } = port
    const { delivery } = context
    this.#port = port
    this.#group = group
    this.#beganMs = before ? before.messages.#beganMs : delivery.nowMs
    this.#failures = before ? before.messages.#failures : new Failures(group)
    this.#leased = before ? before.messages.#leased : new OffsetNumbers()
    this.#keyOrder = port.settings().orderBy === 'key' ? new KeyOrder() : undefined
    this.#unclaimed = new UnclaimedKeys(readable)
    this.doomed = new DoomedMessages(readable)
    this.stock = new Stock(
      {
        reads,
        get highWatermark() {
          return delivery.highWatermark
        },
        laneOf: (topic) => port.laneOf(topic),
        failuresOf: (offset) => this.#failures.of(offset),
        isKnown: (offset) => this.#failures.has(offset),
        isGone: ({ batch, topic }, nowMs) => isExpired(batch, nowMs) || context.isRemoved(topic, batch),
        endIfGone: (portion, nowMs) => this.#endIfGone(portion, nowMs),
        handleGone: (ranges) => this.finish(ranges),
        isWindowFull: () => port.isWindowFull(),
        bufferBytes: () => port.bufferBytes(),
      },
      group.positions,
    )
    const places = {
      redeliveries: this.stock.redeliveries,
      dueTimes: this.#dueTimes,
      doomed: this.doomed,
      unclaimed: this.#keyOrder && this.#unclaimed,
    }
    this.#beginning = takeUp(group, places, before?.held ?? new OffsetRanges(), this.#perTurn)
    this.#goOnBeginning()
  }

  /**
   * Whether the group is still taking up what an earlier leader has left unfinished. Nothing is handed out before that
   * is finished.
   */
  get isBeginning(): boolean {
    return this.#beginning !== undefined
  }

  /** Whether messages wait for earlier ones with their key. Then batches are never handed out as a whole. */
  get isOrdered(): boolean {
    return this.#keyOrder !== undefined
  }

  /** When {@link takeDue} has something to do; undefined: nothing at the moment. */
  get nextDueMs(): number | undefined {
    return this.#hasMore ? undefined : this.#dueTimes.nextMs
  }

  /** Number of separate ranges of messages that were handed out since the last record and are not done. */
  get openRanges(): number {
    return this.#notes.openRanges
  }

  /** Number of messages that were only given back although the log says that they have failed. */
  get givenBack(): number {
    return this.#givenBack.size
  }

  /** Number of messages in {@link openRanges}. */
  get openMessages(): number {
    return this.#notes.openMessages
  }

  get #perTurn(): number {
    return this.#port.context.options.limits.groupMessagesPerTurn ?? GROUP_MESSAGES_PER_TURN
  }

  /** Continues what did not fit into an earlier turn. */
  handleTurn(nowMs: number): void {
    this.#hasMore = false
    if (this.#beginning !== undefined) return this.#goOnBeginning()
    this.takeDue(nowMs)
    if (!this.#failed.isEmpty) this.#noteFailed()
    this.#endSomeLeases(nowMs)
  }

  /** Makes retries that are due available again. */
  takeDue(nowMs: number): void {
    const due = this.#dueTimes.takeDue(nowMs, this.#perTurn)
    const { maxAttempts } = this.#port.settings()
    for (const offset of due) {
      // Its consumer was lost together with an earlier leader.
      if (this.#failures.of(offset) >= maxAttempts) this.#doom(offset, LOST)
      else this.stock.redeliveries.add(offset, offset + 1)
      if (this.#failures.dueMsOf(offset) === GIVEN_BACK_DUE) this.#givenBack.set(offset, 0)
    }
    if (due.length === this.#perTurn) this.#goOnLater()
  }

  /**
   * Finds out whose turn it is among the messages that were unfinished when this leader began.
   * @returns whether this is known
   */
  claimKeys(): boolean {
    const keyOrder = this.#keyOrder
    if (keyOrder === undefined || this.#unclaimed.unread.min === undefined) return true
    const port = this.#port
    const own = {
      wants: (topic: string) => port.laneOf(topic) >= 0,
      isKnown: (offset: number) => this.#failures.has(offset),
    }
    port.reads.readAgain(this.#unclaimed, KEYS_READ_BYTES_MAX, own, (batches, from, nextOffset) => {
      const { parked, free } = this.#unclaimed.take(batches, from, nextOffset, keyOrder)
      // A parked message continues when its turn comes, also if it is due earlier.
      for (const [at, to] of pairsOf(parked)) this.stock.redeliveries.remove(at, to)
      for (const offset of free) {
        const packed = this.#group.waiting.get(offset)
        if (packed !== undefined) this.#dueTimes.add(offset, waitingOf(packed).dueMs)
      }
    })
    return false
  }

  /**
   * Takes out messages that a member is to get.
   * @param source  where they come from
   * @param taken   half-open ranges of record positions in the batch
   * @returns those that the member gets, also as ranges; the others wait for an earlier one with their key
   */
  handleTaken(source: Lane | Redeliveries, batch: Uint8Array, taken: number[]): number[] {
    const base = baseOffsetOf(batch)
    source.handleTaken(countOf(taken))
    for (const [from, to] of pairsOf(taken)) {
      this.#endLeases(base + from, base + to, this.#port.context.delivery.nowMs)
      deleteOffsets(this.#givenBack, base + from, base + to)
    }
    if (source instanceof Lane) for (const [from, to] of pairsOf(taken)) this.#notes.open(base + from, base + to)
    return this.#keyOrder?.admit(batch, taken) ?? taken
  }

  /**
   * Takes out the first messages of `source`, because no member can take them now.
   * @returns half-open ranges of offsets, for {@link giveBack}
   */
  setAside(source: Lane | Redeliveries): number[] {
    const portion = source.portions[0]!
    if (this.isOrdered && this.#port.readable !== undefined) portion.open(this.#port.readable)
    const { batch } = portion
    const taken = portion.take(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)
    return this.handleTaken(source, batch, taken).map((position) => baseOffsetOf(batch) + position)
  }

  /** Marks messages as done, whether they were handed out or not. */
  finish(ranges: readonly number[]): void {
    for (const [from, to] of pairsOf(ranges)) {
      this.#notes.finish(from, to)
      this.#failures.finish(from, to)
      deleteOffsets(this.#leased, from, to)
      deleteOffsets(this.#givenBack, from, to)
    }
    if (this.#keyOrder !== undefined) for (const offset of offsetsOf(ranges)) this.#releaseKey(offset)
    this.#port.handleProgress()
  }

  /**
   * Takes back messages that no consumer has processed. They are handed out again, and this does not count as a
   * failure.
   */
  giveBack(ranges: readonly number[], nowMs: number): void {
    this.#release(ranges)
    for (const [from, to] of pairsOf(ranges)) this.#endLeases(from, to, nowMs)
  }

  /**
   * Like {@link giveBack}, for a lost member, which waits for no answer. Its messages are free at once. It may have had
   * a million, so their leases end in several turns.
   */
  takeBack(ranges: readonly number[], nowMs: number): void {
    this.#release(ranges)
    this.#endSomeLeases(nowMs)
  }

  /** Ends all leases that {@link takeBack} has left. Must be called before the group changes or the broker stops. */
  endAllLeases(nowMs: number): void {
    this.#endLeases(0, Number.POSITIVE_INFINITY, nowMs)
  }

  /**
   * Records messages that a member has processed for a while. The log says from now on that they have failed once more
   * and are due at `untilMs`. So if this broker is lost, the next leader hands them out then, unless their member comes
   * back before. Records only as many as one record may name.
   */
  lease(ranges: readonly number[], untilMs: number): void {
    for (const offset of offsetsOf(ranges)) {
      if (this.#leasesNoted === this.#perTurn) break
      this.#leasesNoted++
      this.#leased.set(offset, this.#leased.get(offset) ?? Number(this.#failures.endsInLetter(offset)))
      // With a higher count than the member's attempt, the next leader would refuse its claim.
      this.#notes.retry(offset, this.#failures.attemptOf(offset), untilMs)
      this.#failures.set(offset, this.#failures.of(offset))
    }
    this.#port.handleProgress()
  }

  /**
   * Gives a message back to a member that got it from an earlier leader, or that was away for so long that the message
   * was taken back.
   * @param attempt  the attempt that the member processes
   * @returns `held`: the member has the message again. `done`: the message is done. `lost`: another member has it or
   *   will get it
   */
  claim(offset: number, attempt: number): 'held' | 'done' | 'lost' {
    const { redeliveries, positions } = this.stock
    this.#endLeases(offset, offset + 1, this.#port.context.delivery.nowMs)
    // Messages that were read for other members, but not handed to them, can still be claimed.
    if (redeliveries.count > 0) redeliveries.release()
    const failures = this.#failures.of(offset)
    // The log may count fewer failures than the member, or one more where it keeps the message for the member.
    const isFree =
      attempt > 0 &&
      failures <= attempt &&
      (redeliveries.unread.has(offset) || this.#unschedule(offset) || this.#keyOrder?.claim(offset))
    if (isFree) {
      redeliveries.remove(offset, offset + 1)
      this.#givenBack.delete(offset)
      const isOvertaken = failures === attempt && this.hasRecordedFailure(offset, attempt)
      this.#failures.setOvertaken(offset, isOvertaken)
      if (failures !== attempt - 1 && !isOvertaken) this.#failures.set(offset, attempt - 1)
      this.#leased.set(offset, 1)
      return 'held'
    }
    const { open, dead } = this.#group
    // Perhaps no record names it yet, because a member has claimed it, or because it has failed since.
    const isRecent = this.#leased.has(offset) || this.#failures.has(offset)
    const isKnown = isRecent || dead.has(offset) || open.has(offset)
    return isKnown || offset >= Math.min(...positions) ? 'lost' : 'done'
  }

  /** Whether the attempt counts as failed or the message is dead. */
  hasCounted(offset: number, attempt: number): boolean {
    return this.#failures.of(offset) >= attempt || this.#group.dead.has(offset)
  }

  /**
   * Whether a member has failed in this attempt since this leader began, and a committed record says so. This may be
   * another member than the one that returns with the attempt.
   */
  hasRecordedFailure(offset: number, attempt: number): boolean {
    if (this.#failures.isPresumed(offset, attempt)) return false
    return this.#group.failed.of(offset).some((each) => each.attempt === attempt && each.atMs >= this.#beganMs)
  }

  /** Whether the log says that the message was handed out and is not done. */
  isNoted(offset: number): boolean {
    return this.#group.open.has(offset) || this.#group.waiting.has(offset)
  }

  /**
   * Handles that another leader has handed out new messages below `to` without a record.
   * @returns as {@link Stock.passOver}
   */
  inherit(to: number): boolean {
    if (to <= Math.min(...this.stock.positions)) return true
    // Also brings the places of the lanes up to date.
    this.stock.forgetRead()
    return this.stock.passOver(to, (from, end) => {
      this.#notes.open(from, end)
      if (this.#keyOrder !== undefined) this.#unclaimed.add(from, end)
    })
  }

  /**
   * Handles failed deliveries.
   * @param onNoted  called when the next record names all of them, or when the group has moved, so that they no longer
   *   matter
   */
  fail(ranges: readonly number[], failure: Failure, onNoted?: () => void): void {
    this.#failed.add(ranges, failure, onNoted)
    this.#noteFailed()
  }

  /** Hands out dead messages again as if they were new. */
  revive(offsets: readonly number[]): void {
    for (const offset of offsets) {
      // This was already asked for, and has not committed yet.
      if (this.#failures.isRecent(offset)) continue
      this.#notes.retry(offset, 0, SENT_BACK_DUE)
      this.#failures.set(offset, 0)
      this.stock.redeliveries.add(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /** Hands out messages that wait for a retry at once. Ignores others. */
  retryNow(offsets: readonly number[], nowMs: number): void {
    for (const offset of offsets)
      if (this.#unschedule(offset)) {
        this.#notes.retry(offset, this.#failures.of(offset), nowMs)
        this.stock.redeliveries.add(offset, offset + 1)
      }
    this.#port.handleProgress()
  }

  /** Marks messages that wait for a retry as done. Ignores others. */
  cancel(offsets: readonly number[], nowMs: number): void {
    const cancelled = offsets.filter((offset) => this.#unschedule(offset))
    for (const offset of cancelled) this.finish([offset, offset + 1])
    this.#noteCancelled(cancelled, nowMs)
  }

  /** Gives up dead messages for good. */
  discard(offsets: readonly number[], nowMs: number): void {
    // A message that is handed out again is no longer dead.
    const discarded = offsets.filter((offset) => !this.#failures.isRecent(offset))
    for (const offset of discarded) this.#notes.finish(offset, offset + 1)
    this.#noteCancelled(discarded, nowMs)
    this.#port.handleProgress()
  }

  /** Number of failed deliveries of the message. */
  failuresOf(offset: number): number {
    return this.#failures.of(offset)
  }

  /** Marks a message as dead. Its dead letter is at `letterOffset`. */
  bury(offset: number, letterOffset: number): void {
    this.#notes.bury(offset, letterOffset)
    this.#failures.finish(offset, offset + 1)
    this.#releaseKey(offset)
    this.#port.handleProgress()
  }

  /** Takes out what has changed since the last record, for the next one. */
  takeNotes(): GroupProgress {
    if (!this.#failed.isEmpty || !this.#released.isEmpty) this.#goOnLater()
    this.#leasesNoted = 0
    return this.#notes.take(this.stock.positions)
  }

  /** Must be called when the record has committed. */
  handleWritten({ retries }: GroupProgress): void {
    this.#failures.handleCommitted(retries, this.#leased)
  }

  /** Drops everything, because the group has moved to another position. */
  close(): void {
    this.#failed.clear()
    this.#port.handleProgress()
  }

  #goOnBeginning(): void {
    if (this.#beginning!.next().done) this.#beginning = undefined
    if (this.isBeginning || !this.#failed.isEmpty || !this.#released.isEmpty) this.#goOnLater()
  }

  #goOnLater(): void {
    this.#hasMore = true
    this.#port.wake()
  }

  /** Notes as many failures as one record may name. The others follow when it was taken. */
  #noteFailed(): void {
    while (this.#notes.retryCount < this.#perTurn) {
      const next = this.#failed.take()
      if (next === undefined) break
      this.#fail(next.offset, next.failure)
    }
    this.#port.handleProgress()
  }

  /** Makes messages available again. Those with a lease are in {@link #released} until it has ended. */
  #release(ranges: readonly number[]): void {
    for (const [from, to] of pairsOf(ranges)) {
      this.stock.redeliveries.add(from, to)
      if (this.#leased.size > 0 && this.#leased.countIn(from, to) > 0) this.#released.add(from, to)
    }
  }

  /** Ends as many leases as the next record may name. The others follow when it was taken. */
  #endSomeLeases(nowMs: number): void {
    let left = this.#perTurn - this.#notes.retryCount
    for (const [from, to] of pairsOf(this.#released.toArray())) {
      if (left <= 0) break
      this.#endLeases(from, Math.min(to, from + left), nowMs)
      left -= to - from
    }
  }

  /** Notes for the released messages in [from, to) that the failure in their lease does not count. */
  #endLeases(from: number, to: number, nowMs: number): void {
    if (this.#released.isEmpty) return
    for (const offset of offsetsOf(this.#released.within(from, to))) {
      const endsInLetter = this.#leased.get(offset)
      if (endsInLetter === undefined) continue
      this.#leased.delete(offset)
      this.#failures.setOvertaken(offset, false)
      const [failures, dueMs] = [this.#failures.of(offset), endsInLetter ? nowMs : GIVEN_BACK_DUE]
      this.#failures.set(offset, failures, dueMs)
      this.#notes.retry(offset, failures, dueMs)
      if (!endsInLetter) this.#givenBack.set(offset, 0)
    }
    this.#released.remove(from, to)
    this.#port.handleProgress()
  }

  /** Notes for people that an operator has given these messages up. More would be forgotten at once. */
  #noteCancelled(offsets: readonly number[], atMs: number): void {
    for (const offset of offsets.slice(-GROUP_ERRORS_MAX))
      this.#notes.fail({ offset, attempt: 0, atMs, clientId: '', error: '', isWithheld: false, isCancelled: true })
  }

  #fail(offset: number, failure: Failure): void {
    const { cause, letterCause, clientId, isPostponed = false, isFinal, delayMs, atMs } = failure
    const { maxAttempts, retry } = this.#port.settings()
    const failures = this.#failures.of(offset) + (isPostponed ? 0 : 1)
    this.#failures.set(offset, failures)
    this.#failures.setOvertaken(offset, false)
    this.#leased.delete(offset)
    if (!isPostponed) this.#failures.setPresumed(offset, failure.isPresumed === true)
    if (!isPostponed) {
      const isWithheld = letterCause !== undefined
      const error = cause.slice(0, ERROR_LENGTH_MAX)
      this.#notes.fail({ offset, attempt: failures, atMs, clientId, error, isWithheld })
    }
    if (isFinal || (failures >= maxAttempts && !isPostponed)) return this.#doom(offset, letterCause ?? cause)
    const waitMs = delayMs ?? retryDelayMs(retry, failures, this.#port.context.options.random)
    this.#failures.set(offset, failures, atMs + waitMs)
    this.#notes.retry(offset, failures, atMs + waitMs)
    if (waitMs <= 0) this.stock.redeliveries.add(offset, offset + 1)
    else this.#dueTimes.add(offset, atMs + waitMs)
  }

  /**
   * Ends messages that can no longer be handed out again, because their topic was deleted, their time to live has
   * ended, or a member may not read them. A message on which a consumer has failed becomes a dead letter if its topic
   * still exists.
   * @returns whether they were ended
   */
  #endIfGone({ batch, topic, offsets }: Portion, nowMs: number): boolean {
    const isDeleted = this.#port.context.state.isDeleted(topic, batch)
    const hasExpired = isExpired(batch, nowMs)
    if (!isDeleted && !hasExpired && this.#port.mayRead(topic)) return false
    for (const [from, to] of pairsOf(offsets)) this.#endLeases(from, to, nowMs)
    for (const offset of offsetsOf(offsets))
      if (isDeleted || (hasExpired && !this.#failures.endsInLetter(offset))) this.finish([offset, offset + 1])
      else this.#doom(offset, hasExpired ? EXPIRED : NOT_READABLE)
    if (this.doomed.unread.min !== undefined) this.#goOnLater()
    return true
  }

  /** Removes a message from those that wait for a retry. @returns whether it was there */
  #unschedule(offset: number): boolean {
    const dueMs = this.#failures.dueMsOf(offset)
    return dueMs !== undefined && this.#dueTimes.delete(offset, dueMs)
  }

  /** Gives up a message after its last attempt. */
  #doom(offset: number, cause: string): void {
    this.#notes.retry(offset, this.#failures.of(offset), NEVER_DUE)
    this.#givenBack.delete(offset)
    this.doomed.add(offset, cause)
    this.#port.handleProgress()
  }

  /** Lets the next message with the same key pass, because this one is done or dead. */
  #releaseKey(offset: number): void {
    const next = this.#keyOrder?.release(offset)
    if (next !== undefined) this.stock.redeliveries.add(next, next + 1)
  }
}
