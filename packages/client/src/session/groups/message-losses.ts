import {
  GomqError,
  GROUP_NOUNS,
  type GroupSettings,
  type Nouns,
  type Offset,
  OffsetRanges,
  OUTCOMES,
  type ReportedOutcome,
} from '@gomq/protocol'
import type { HeldMessages } from './held-messages.js'
import type { Starting } from './message-starts.js'
import { cancelledError, type Settlement, type Settlements } from './settlements.js'

/** The part of a held message that its loss changes. */
export interface Losable extends Starting {
  readonly offset: Offset
  isSettled: boolean
  /** Why another consumer may have the message, although the program has not settled it. */
  lostBy: GomqError | undefined
  /** Set if the message was cancelled after the program had started on it. It must still be settled. */
  cancelledBy: GomqError | undefined
  /** Called when `lostBy` or `cancelledBy` is set. */
  onLost: ((error: GomqError) => void) | undefined
}

/** What {@link MessageLosses} needs from the membership. */
interface LossesPort<M extends Losable> {
  readonly nouns: Nouns
  /** Whether the consumer is an application that iterates over the messages. */
  readonly isLoop: boolean
  readonly held: HeldMessages<M>
  readonly inTransactions: ReadonlySet<M>
  readonly settlements: Settlements
  settings(): GroupSettings
  /** Releases the messages that the program has not taken. @param cancelled  these are done instead */
  releaseInbox(cancelled?: OffsetRanges): void
  settle(message: M, outcome: ReportedOutcome): void
  /** Tells the session that there is something to send. */
  markDirty(): void
}

/** Takes from the program the messages that are cancelled, revoked or lost. Ranges of offsets are half-open. */
export class MessageLosses<M extends Losable> {
  readonly #port: LossesPort<M>
  readonly #revoked = new Set<M>()

  constructor(port: LossesPort<M>) {
    this.#port = port
  }

  /** Revoked messages on which the program still works. Until it ends, they count against the group's limits. */
  get revoked(): ReadonlySet<M> {
    return this.#revoked
  }

  /**
   * The program never gets the cancelled messages that it has not started.
   * @param asked  outcomes that were sent and not answered
   */
  handleCancelled(cancelled: readonly number[], asked: readonly Settlement[]): void {
    const { held, inTransactions, nouns, settlements } = this.#port
    const offsets = rangesOf(cancelled)
    for (const settlement of [...asked, ...settlements.waiting]) settlement.handleCancelled(offsets, nouns)
    this.#port.releaseInbox(offsets)
    for (const message of [...held.toArray(), ...inTransactions]) {
      if (message.cancelledBy !== undefined || !offsets.has(message.offset)) continue
      if (message.start === 'started') {
        message.cancelledBy = cancelledError(nouns)
        message.onLost?.(message.cancelledBy)
      } else {
        this.#port.settle(message, OUTCOMES.done)
        message.onAnswer?.()
      }
    }
  }

  /** A seek or a purge has taken these messages. Started ones go back only when the program has finished with them. */
  handleRevoked(revoked: readonly number[], nowMs: number): void {
    const { held, isLoop } = this.#port
    const offsets = rangesOf(revoked)
    this.#port.releaseInbox()
    const error = this.#requeuedError()
    for (const message of held.toArray()) {
      if (!offsets.has(message.offset)) continue
      held.settle(message)
      this.#revoked.add(message)
      if (message.start !== 'started') this.releaseRevoked(message)
      // A loop need not settle a message that it has lost.
      else if (isLoop && message.deadlineMs === Number.POSITIVE_INFINITY)
        message.deadlineMs = nowMs + this.#port.settings().ackTimeoutMs
      notifyLost(message, error)
    }
  }

  /** Tells the broker that the work on a revoked message has ended. Does nothing for another message. */
  releaseRevoked(message: M): void {
    if (!this.#revoked.delete(message)) return
    this.#port.settlements.add(message.dispatch, message.offset, OUTCOMES.released)
    this.#port.markDirty()
  }

  /** The group may have given these messages to others. @param isNew  the client has just joined again */
  handleLost(lost: readonly number[], isNew: boolean): void {
    const { held, nouns } = this.#port
    // The messages in the inbox arrived before this packet, so they are lost too.
    this.#port.releaseInbox()
    const error = isNew
      ? reassigned('the connection to the broker was lost for too long', nouns)
      : this.#requeuedError()
    const offsets = rangesOf(lost)
    this.#loseAmong(held.toArray(), offsets, error)
    for (const message of this.#revoked) if (offsets.has(message.offset)) this.#revoked.delete(message)
  }

  /** Of the messages that have asked to start, the group has requeued those in `late`. */
  handleRequeued(asked: readonly M[], late: readonly number[]): void {
    this.#loseAmong(asked, rangesOf(late), this.#requeuedError())
  }

  /** Takes the messages from the program that it has not settled in time. */
  enforceDeadlines(nowMs: number): void {
    const { held, nouns } = this.#port
    for (const message of held.toArray()) {
      if (nowMs < message.deadlineMs) continue
      const lapse = `did not acknowledge it within ${this.#port.settings().ackTimeoutMs} ms`
      // Programs compare the stored reason, which is the same for a queue.
      this.#port.settle(message, { kind: 'retry', delayMs: null, reason: `the consumer ${lapse}` })
      notifyLost(message, reassigned(`the ${nouns.consumer} ${lapse}`, nouns))
    }
    for (const message of this.#revoked) if (nowMs >= message.deadlineMs) this.releaseRevoked(message)
  }

  /** Marks a held message as lost. */
  lose(message: M, why: string): void {
    this.#port.held.settle(message)
    notifyLost(message, reassigned(why, this.#port.nouns))
  }

  /** Marks all held messages as lost, and fails all unsent outcomes. */
  loseAll(why: string): void {
    const { held, nouns, settlements } = this.#port
    const error = reassigned(why, nouns)
    for (const settlement of settlements.take()) settlement.finish(() => error)
    this.#revoked.clear()
    for (const message of held.clear()) notifyLost(message, error)
  }

  #loseAmong(messages: readonly M[], lost: OffsetRanges, error: GomqError): void {
    for (const message of messages) {
      if (message.isSettled || !lost.has(message.offset)) continue
      this.#port.held.settle(message)
      notifyLost(message, error)
    }
  }

  #requeuedError(): GomqError {
    const { nouns } = this.#port
    return reassigned(`the ${nouns.group} has taken it back`, nouns)
  }
}

/** @param flat  two numbers for each half-open range */
export function rangesOf(flat: readonly number[]): OffsetRanges {
  const ranges = new OffsetRanges()
  for (let i = 0; i < flat.length; i += 2) ranges.add(flat[i]!, flat[i + 1]!)
  return ranges
}

/** Tells the program that it no longer has the message. */
function notifyLost(message: Losable, error: GomqError): void {
  message.lostBy = error
  message.onLost?.(message.lostBy)
  message.onAnswer?.()
}

/** The error for a message that another consumer has or will get. */
export function reassigned(why: string, { message, consumer }: Nouns = GROUP_NOUNS): GomqError {
  return new GomqError(
    'MESSAGE_REASSIGNED',
    `the ${message} is not with this ${consumer} any more: ${why}; it may be delivered to another one`,
  )
}
