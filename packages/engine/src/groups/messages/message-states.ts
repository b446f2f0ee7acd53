import { baseOffsetOf, type GroupSettings, isExpired, OffsetRanges } from '@gomq/protocol'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import type { EngineContext } from '../../engine-context.js'
import { countOf, offsetsOf, pairsOf } from '../../flat-ranges.js'
import { GROUP_ERRORS_MAX, KEYS_READ_BYTES_MAX } from '../../limits.js'
import type { GroupProgress } from '../../state/groups/group-records.js'
import {
  deleteOffsets,
  GIVEN_BACK_DUE,
  type Group,
  NEVER_DUE,
  SENT_BACK_DUE,
  waitingOf,
} from '../../state/groups/groups.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import { DueTimes } from '../failures/due-times.js'
import { FailedDeliveries, type Failure } from '../failures/failed-deliveries.js'
import { Failures } from '../failures/failures.js'
import { PendingDeadLetters } from '../failures/pending-dead-letters.js'
import { retryDelayMs } from '../failures/retry-delay.js'
import type { GroupReads } from '../group-reads.js'
import type { BatchSlice } from './batch-slice.js'
import { KeyOrder } from './key-order.js'
import { Leases } from './leases.js'
import { PriorityLevel } from './priority-level.js'
import { ProgressNotes } from './progress-notes.js'
import { ReadyQueue } from './ready-queue.js'
import { recover } from './recovery.js'
import type { Redeliveries } from './redeliveries.js'
import { UnclaimedKeys } from './unclaimed-keys.js'

/** Most characters of an error text that the log keeps for a failed delivery. A dead letter has the whole text. */
const ERROR_LENGTH_MAX = 256

const LOST = 'the consumer was lost, and did not come back in time'
const EXPIRED = 'its time to live ended before the next attempt'
const NOT_READABLE = 'the group has other topics now, and its consumers may not read this one'

/** What {@link MessageStates} needs from the group. */
export interface MessageStatesPort {
  readonly context: EngineContext
  readonly readable: ReadableBatches | undefined
  readonly reads: GroupReads
  /** Most messages whose state changes in one turn of the event loop, or in one record. */
  readonly perTurn: number
  settings(): GroupSettings
  /** The level of a topic; -1: it is not for the group. */
  levelOf(topic: string): number
  /** Whether every member may read the topic, which is one of the group's current or former topics. */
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
 * The messages of a group that no member holds. Created from the committed group. Created again when the group moves to
 * another position, when `orderBy` changes, or when a change brings all priorities to the same position.
 *
 *     ready --> a member --> done
 *       ^          |
 *       |          v
 *     due times <- failed -> dying
 */
export class MessageStates {
  readonly ready: ReadyQueue
  /** Messages that were given up and are to become dead letters. */
  readonly dying: PendingDeadLetters
  readonly #port: MessageStatesPort
  readonly #group: Group
  /** When this leader loaded the group, in ms. */
  readonly #beganMs: number
  readonly #dueTimes = new DueTimes()
  readonly #failures: Failures
  readonly #failed = new FailedDeliveries()
  readonly #notes = new ProgressNotes()
  readonly #leases: Leases
  /**
   * Messages that a member gave back without a failure, but that the log lists as waiting for a retry, because they had
   * a lease. The values are not used.
   */
  readonly #givenBack = new OffsetNumbers()
  /** Undefined: the group does not keep the order of keys. */
  readonly #keyOrder: KeyOrder | undefined
  readonly #unclaimed: UnclaimedKeys
  /**
   * Loads the group's unfinished messages, for example those that an earlier leader has left. Undefined when all are
   * loaded.
   */
  #loading: Generator<void> | undefined
  /** Whether more is to be done in {@link handleTurn}, because it did not fit into this turn. */
  #hasMore = false

  /**
   * @param before  passed if the group is set up again at the same position, for example after a change of `orderBy`.
   *   `messages` is the previous instance. `held` has the messages that members keep; other messages do not wait for
   *   these, even if they have the same key
   */
  constructor(
    port: MessageStatesPort,
    group: Group,
    before?: { readonly messages: MessageStates; readonly held: OffsetRanges },
  ) {
    const { context, readable, reads } = port
    const { delivery } = context
    this.#port = port
    this.#group = group
    this.#beganMs = before ? before.messages.#beganMs : delivery.nowMs
    this.#failures = before ? before.messages.#failures : new Failures(group)
    this.#leases = new Leases(
      {
        failures: this.#failures,
        notes: this.#notes,
        perRecord: port.perTurn,
        handleGivenBack: (offset) => void this.#givenBack.set(offset, 0),
        handleProgress: () => port.handleProgress(),
      },
      before ? before.messages.#leases : undefined,
    )
    this.#keyOrder = port.settings().orderBy === 'key' ? new KeyOrder() : undefined
    this.#unclaimed = new UnclaimedKeys(readable)
    this.dying = new PendingDeadLetters(readable)
    this.ready = new ReadyQueue(
      {
        reads,
        get highWatermark() {
          return delivery.highWatermark
        },
        levelOf: (topic) => port.levelOf(topic),
        failuresOf: (offset) => this.#failures.of(offset),
        isKnown: (offset) => this.#failures.has(offset),
        isGone: ({ batch, topic }, nowMs) => isExpired(batch, nowMs) || context.isRemoved(topic, batch),
        endIfGone: (slice, nowMs) => this.#endIfGone(slice, nowMs),
        handleGone: (ranges) => this.finish(ranges),
        isWindowFull: () => port.isWindowFull(),
        bufferBytes: () => port.bufferBytes(),
      },
      group.positions,
    )
    const places = {
      redeliveries: this.ready.redeliveries,
      dueTimes: this.#dueTimes,
      dying: this.dying,
      unclaimed: this.#keyOrder && this.#unclaimed,
    }
    this.#loading = recover(group, places, before?.held ?? new OffsetRanges(), port.perTurn)
    this.#loadMore()
  }

  /**
   * Whether the group is still loading its unfinished messages, for example those of an earlier leader. Nothing is
   * handed out until all are loaded.
   */
  get isLoading(): boolean {
    return this.#loading !== undefined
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

  /**
   * Number of messages that the log lists as waiting for a retry, but that a member only gave back without a failure.
   */
  get givenBack(): number {
    return this.#givenBack.size
  }

  get openMessages(): number {
    return this.#notes.openMessages
  }

  handleTurn(nowMs: number): void {
    this.#hasMore = false
    if (this.#loading !== undefined) return this.#loadMore()
    this.takeDue(nowMs)
    if (!this.#failed.isEmpty) this.#noteFailed()
    this.#leases.endSome(nowMs)
  }

  /** Makes retries that are due available again. */
  takeDue(nowMs: number): void {
    const due = this.#dueTimes.takeDue(nowMs, this.#port.perTurn)
    const { maxAttempts } = this.#port.settings()
    for (const offset of due) {
      // The message has had its last attempt. The consumer of that attempt was lost together with an earlier leader.
      if (this.#failures.of(offset) >= maxAttempts) this.#giveUp(offset, LOST)
      else this.ready.redeliveries.add(offset, offset + 1)
      if (this.#failures.dueMsOf(offset) === GIVEN_BACK_DUE) this.#givenBack.set(offset, 0)
    }
    if (due.length === this.#port.perTurn) this.#resumeLater()
  }

  /**
   * Reads the keys of the messages that were unfinished when this leader began, to find the first message of each key.
   * @returns whether all these keys are known
   */
  claimKeys(): boolean {
    const keyOrder = this.#keyOrder
    if (keyOrder === undefined || this.#unclaimed.unread.min === undefined) return true
    const port = this.#port
    const own = {
      wants: (topic: string) => port.levelOf(topic) >= 0,
      isKnown: (offset: number) => this.#failures.has(offset),
    }
    port.reads.readAgain(this.#unclaimed, KEYS_READ_BYTES_MAX, own, (batches, from, nextOffset) => {
      const { parked, free } = this.#unclaimed.take(batches, from, nextOffset, keyOrder)
      // A parked message waits for the earlier messages with its key, even if its retry is due sooner.
      for (const [at, to] of pairsOf(parked)) this.ready.redeliveries.remove(at, to)
      for (const offset of free) {
        const packed = this.#group.waiting.get(offset)
        if (packed !== undefined) this.#dueTimes.add(offset, waitingOf(packed).dueMs)
      }
    })
    return false
  }

  /**
   * Removes messages from `source`, to hand them to a member.
   * @param taken  half-open ranges of record positions in the batch
   * @returns the positions that the member gets, also as ranges; the other messages wait for an earlier one with their
   *   key
   */
  handleTaken(source: PriorityLevel | Redeliveries, batch: Uint8Array, taken: number[]): number[] {
    const base = baseOffsetOf(batch)
    source.handleTaken(countOf(taken))
    for (const [from, to] of pairsOf(taken)) {
      this.#leases.end(base + from, base + to, this.#port.context.delivery.nowMs)
      deleteOffsets(this.#givenBack, base + from, base + to)
    }
    if (source instanceof PriorityLevel)
      for (const [from, to] of pairsOf(taken)) this.#notes.open(base + from, base + to)
    return this.#keyOrder?.admit(batch, taken) ?? taken
  }

  /**
   * Takes out the first messages of `source`, because no member can take them now.
   * @returns half-open ranges of offsets, for {@link giveBack}
   */
  setAside(source: PriorityLevel | Redeliveries): number[] {
    const slice = source.slices[0]!
    if (this.isOrdered && this.#port.readable !== undefined) slice.open(this.#port.readable)
    const { batch } = slice
    const taken = slice.take(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)
    return this.handleTaken(source, batch, taken).map((position) => baseOffsetOf(batch) + position)
  }

  /** Marks messages as done, whether they were handed out or not. */
  finish(ranges: readonly number[]): void {
    for (const [from, to] of pairsOf(ranges)) {
      this.#notes.finish(from, to)
      this.#failures.finish(from, to)
      this.#leases.forget(from, to)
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
    for (const [from, to] of pairsOf(ranges)) this.#leases.end(from, to, nowMs)
  }

  /**
   * Like {@link giveBack}, but for a member that has left or is lost. The messages are free at once. The member may
   * have held a million, so their leases end over several turns. No answer waits for these records.
   */
  takeBack(ranges: readonly number[], nowMs: number): void {
    this.#release(ranges)
    this.#leases.endSome(nowMs)
  }

  /**
   * Ends all leases that are still open after {@link takeBack}. Must be called before the group changes or the broker
   * stops.
   */
  endAllLeases(nowMs: number): void {
    this.#leases.end(0, Number.POSITIVE_INFINITY, nowMs)
  }

  /** Records a lease until `untilMs` for messages that a member has held for a while; see {@link Leases}. */
  lease(ranges: readonly number[], untilMs: number): void {
    this.#leases.grant(ranges, untilMs)
  }

  /**
   * Gives a message back to a member that got it from an earlier leader, or that was away for so long that the message
   * was taken back.
   * @param attempt  the attempt that the member processes
   * @returns `held`: the member has the message again. `done`: the message is done. `lost`: another member has it or
   *   will get it
   */
  claim(offset: number, attempt: number): 'held' | 'done' | 'lost' {
    const { redeliveries, positions } = this.ready
    this.#leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    // Messages that were read for other members, but not handed to them, can still be claimed.
    if (redeliveries.count > 0) redeliveries.release()
    const failures = this.#failures.of(offset)
    // The member has seen `attempt - 1` failures. The log may count fewer, or one more if the message has a lease. So a
    // count of up to `attempt` is accepted.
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
      if (failures < attempt - 1) this.#failures.setUnrecorded(offset, attempt - 1)
      this.#leases.handleClaimed(offset)
      return 'held'
    }
    const { open, dead } = this.#group
    // Perhaps no committed record lists the message yet, because a member has just claimed it, or it has just failed.
    const isRecent = this.#leases.has(offset) || this.#failures.has(offset)
    const isKnown = isRecent || dead.has(offset) || open.has(offset)
    return isKnown || offset >= Math.min(...positions) ? 'lost' : 'done'
  }

  /** Whether the attempt counts as failed or the message is dead. */
  hasCounted(offset: number, attempt: number): boolean {
    return this.#failures.of(offset) >= attempt || this.#group.dead.has(offset)
  }

  /** Like {@link hasCounted}, for a message that is done. False if the group no longer remembers its failures. */
  hadCounted(offset: number, attempt: number): boolean {
    if (this.#failures.unrecordedOf(offset) >= attempt) return true
    return this.#group.failed.of(offset).some((each) => each.attempt >= attempt)
  }

  /**
   * Whether a committed record says that this attempt has failed since this leader began. The failure may be that of
   * another member, which got the message with the same attempt number. A failure that counts only because a member was
   * lost is ignored.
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
   * Called when an earlier leader has handed out new messages below `to` without recording it. Treats these messages as
   * redeliveries.
   * @returns whether it is finished; see {@link ReadyQueue.passOver}
   */
  inherit(to: number): boolean {
    if (to <= Math.min(...this.ready.positions)) return true
    // `forgetRead` also updates the `nextOffset` of each level, which `passOver` needs.
    this.ready.forgetRead()
    return this.ready.passOver(to, (from, end) => {
      this.#notes.open(from, end)
      if (this.#keyOrder !== undefined) this.#unclaimed.add(from, end)
    })
  }

  /**
   * Handles failed deliveries.
   * @param onNoted  called when the last of them is noted for the next record, or when {@link close} drops them
   */
  fail(ranges: readonly number[], failure: Failure, onNoted?: () => void): void {
    this.#failed.add(ranges, failure, onNoted)
    this.#noteFailed()
  }

  /** Hands out dead messages again as if they were new. */
  revive(offsets: readonly number[]): void {
    for (const offset of offsets) {
      // An earlier request has redriven this message, and its record has not committed yet.
      if (this.#failures.isRecent(offset)) continue
      this.#notes.retry(offset, 0, SENT_BACK_DUE)
      this.#failures.set(offset, 0)
      this.ready.redeliveries.add(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /** Makes messages that wait for a retry available at once. Ignores other messages. */
  retryNow(offsets: readonly number[], nowMs: number): void {
    for (const offset of offsets)
      if (this.#unschedule(offset)) {
        this.#notes.retry(offset, this.#failures.of(offset), nowMs)
        this.ready.redeliveries.add(offset, offset + 1)
      }
    this.#port.handleProgress()
  }

  /** Marks messages that wait for a retry as done. Ignores others. */
  cancel(offsets: readonly number[], nowMs: number): void {
    const cancelled = offsets.filter((offset) => this.#unschedule(offset))
    for (const offset of cancelled) this.finish([offset, offset + 1])
    this.#noteCancelled(cancelled, nowMs)
  }

  /** Discards dead messages permanently. */
  discard(offsets: readonly number[], nowMs: number): void {
    // A message that is handed out again is no longer dead.
    const discarded = offsets.filter((offset) => !this.#failures.isRecent(offset))
    for (const offset of discarded) this.#notes.finish(offset, offset + 1)
    this.#noteCancelled(discarded, nowMs)
    this.#port.handleProgress()
  }

  failuresOf(offset: number): number {
    return this.#failures.of(offset)
  }

  /** Marks a message as dead. Its dead letter is at `letterOffset`. */
  markDead(offset: number, letterOffset: number): void {
    this.#notes.markDead(offset, letterOffset)
    this.#failures.finish(offset, offset + 1)
    this.#releaseKey(offset)
    this.#port.handleProgress()
  }

  /** Returns the changes since the last progress record, as the content of the next record. */
  takeNotes(): GroupProgress {
    if (!this.#failed.isEmpty || this.#leases.hasReleased) this.#resumeLater()
    this.#leases.handleNotesTaken()
    return this.#notes.take(this.ready.positions)
  }

  /** Must be called when a progress record has committed. */
  handleWritten({ retries }: GroupProgress): void {
    this.#failures.handleCommitted(retries, this.#leases)
  }

  /** Drops the failures that are not noted yet. Called before a new instance replaces this one. */
  close(): void {
    this.#failed.clear()
    this.#port.handleProgress()
  }

  #loadMore(): void {
    if (this.#loading!.next().done) this.#loading = undefined
    if (this.isLoading || !this.#failed.isEmpty || this.#leases.hasReleased) this.#resumeLater()
  }

  #resumeLater(): void {
    this.#hasMore = true
    this.#port.wake()
  }

  /**
   * Notes as many failures as fit into the next record. The rest are noted after {@link takeNotes} has taken that
   * record.
   */
  #noteFailed(): void {
    while (this.#notes.retryCount < this.#port.perTurn) {
      const next = this.#failed.take()
      if (next === undefined) break
      this.#fail(next.offset, next.failure)
    }
    this.#port.handleProgress()
  }

  #release(ranges: readonly number[]): void {
    for (const [from, to] of pairsOf(ranges)) {
      this.ready.redeliveries.add(from, to)
      this.#leases.release(from, to)
    }
  }

  /**
   * Notes in the group's list of errors that an operator has given up these messages. Notes only the last
   * {@link GROUP_ERRORS_MAX}, because the list keeps no more.
   */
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
    this.#leases.forget(offset, offset + 1)
    if (!isPostponed) this.#failures.setPresumed(offset, failure.isPresumed === true)
    if (!isPostponed) {
      const isWithheld = letterCause !== undefined
      const error = cause.slice(0, ERROR_LENGTH_MAX)
      this.#notes.fail({ offset, attempt: failures, atMs, clientId, error, isWithheld })
    }
    if (isFinal || (failures >= maxAttempts && !isPostponed)) return this.#giveUp(offset, letterCause ?? cause)
    const waitMs = delayMs ?? retryDelayMs(retry, failures, this.#port.context.options.random)
    this.#failures.set(offset, failures, atMs + waitMs)
    this.#notes.retry(offset, failures, atMs + waitMs)
    if (waitMs <= 0) this.ready.redeliveries.add(offset, offset + 1)
    else this.#dueTimes.add(offset, atMs + waitMs)
  }

  /**
   * Ends messages that cannot be redelivered, because their topic was deleted, their time to live has ended, or a
   * member may not read them. Messages of a deleted topic count as done. So do expired messages, unless
   * {@link Failures.endsInLetter} is true for them. All others become dead letters.
   * @returns whether they were ended
   */
  #endIfGone({ batch, topic, offsets }: BatchSlice, nowMs: number): boolean {
    const isDeleted = this.#port.context.state.isDeleted(topic, batch)
    const hasExpired = isExpired(batch, nowMs)
    if (!isDeleted && !hasExpired && this.#port.mayRead(topic)) return false
    for (const [from, to] of pairsOf(offsets)) this.#leases.end(from, to, nowMs)
    for (const offset of offsetsOf(offsets))
      if (isDeleted || (hasExpired && !this.#failures.endsInLetter(offset))) this.finish([offset, offset + 1])
      else this.#giveUp(offset, hasExpired ? EXPIRED : NOT_READABLE)
    if (this.dying.unread.min !== undefined) this.#resumeLater()
    return true
  }

  /** Removes a message from those that wait for a retry. @returns whether it was there */
  #unschedule(offset: number): boolean {
    const dueMs = this.#failures.dueMsOf(offset)
    return dueMs !== undefined && this.#dueTimes.delete(offset, dueMs)
  }

  /** Gives up a message after its last attempt. */
  #giveUp(offset: number, cause: string): void {
    this.#notes.retry(offset, this.#failures.of(offset), NEVER_DUE)
    this.#givenBack.delete(offset)
    this.dying.add(offset, cause)
    this.#port.handleProgress()
  }

  /** Lets the next message with the same key pass, because this one is done or dead. */
  #releaseKey(offset: number): void {
    const next = this.#keyOrder?.release(offset)
    if (next !== undefined) this.ready.redeliveries.add(next, next + 1)
  }
}
