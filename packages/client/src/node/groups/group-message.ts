import { GomqError, type SettleOutcome, validateRetryDelay } from '@gomq/protocol'
import { type HeldMessage, reassigned } from '../../session/groups/membership.js'
import type { SettleDetails } from '../../session/groups/settlements.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { checkOptions, optionRules, refuse, unchecked } from '../option-rules.js'
import { Message } from '../subscribing/message.js'
import { recogniseCopies } from '../subscribing/recognise-copies.js'
import { silent } from '../subscribing/silent.js'

/** Options of `message.nack`. */
export interface NackOptions {
  /**
   * Milliseconds until the next attempt, an integer from 0 up to 366 days. By default the group's `retry` setting
   * decides.
   */
  readonly delayMs?: number
  /** Why the attempt failed. Shown by `gomqctl groups`, and kept in the dead letter if this was the last attempt. */
  readonly reason?: string | Error
}

const NACK_RULES = optionRules<NackOptions>({ delayMs: unchecked, reason: unchecked })

/** The part of {@link HeldMessage} that a message needs. A handler's thread has only this part. */
export interface HeldPlace extends Pick<HeldMessage, 'isSettled' | 'lostBy' | 'onLost'> {
  readonly handout: { readonly attempt: number }
}

/** What a message of a group needs from its subscription. */
export interface GroupMessageOwner<Held extends HeldPlace = HeldMessage> {
  /** Acknowledges the message without waiting for the broker's answer. */
  acknowledge(held: Held): void
  /** Reports the outcome of the message. Resolves when the broker has stored it. An unhandled rejection is ignored. */
  settle(held: Held, outcome: SettleOutcome, details?: SettleDetails): Promise<void>
  /** Extends the deadline to at least `ms` milliseconds from now; undefined means the group's `ackTimeoutMs`. */
  extend(held: Held, ms: number | undefined): void
  /** Whether the broker can hand the message out later without counting the attempt. */
  canPostpone(held: Held): boolean
  /**
   * Wraps the message so that a transaction can acknowledge it.
   *
   * @throws GomqError INVALID_ARGUMENT  the message cannot be part of a transaction
   */
  transacted(held: Held): TransactedMessage
}

/**
 * A message of a consumer group. No other consumer gets it until this consumer settles it, or until `ackTimeoutMs` has
 * passed. Settle it with `ack`, `nack`, `fail`, `release` or `postpone`; only the first of these calls counts.
 */
export class GroupMessage<T = unknown> extends Message<T> {
  static {
    recogniseCopies(GroupMessage, 'GroupMessage')
  }

  readonly #held: HeldPlace
  readonly #groupOwner: GroupMessageOwner<HeldPlace>
  #settled: Promise<void> | undefined
  #outcome: SettleOutcome | undefined
  #failure: Error | undefined
  #abort: AbortController | undefined

  /** @internal */
  constructor(
    records: ConstructorParameters<typeof Message>[0],
    index: number,
    owner: ConstructorParameters<typeof Message>[2],
    groupOwner: GroupMessageOwner<HeldPlace>,
    held: HeldPlace,
  ) {
    super(records, index, owner)
    this.#held = held
    this.#groupOwner = groupOwner
  }

  /**
   * How often the group has handed the message out, this time included: 1 the first time. After a crash of the broker
   * it may be lower than the real number.
   */
  get attempt(): number {
    return this.#held.handout.attempt
  }

  /** Whether the program has settled the message (with `ack`, `nack` and so on), or its `ackTimeoutMs` has passed. */
  get isSettled(): boolean {
    return this.#held.isSettled
  }

  /** Whether the program has called {@link fail}. */
  get isDead(): boolean {
    return this.#outcome === 'dead'
  }

  /** The first outcome that the program reported; undefined if none yet. @internal */
  get outcome(): SettleOutcome | undefined {
    return this.#outcome
  }

  /** The reason that the program gave to {@link nack} or {@link fail}. @internal */
  get failure(): Error | undefined {
    return this.#failure
  }

  /** Why the message went to another consumer, though the program had not settled it. @internal */
  get lostBy(): GomqError | undefined {
    return this.#held.lostBy
  }

  /**
   * Aborts when the program should stop working on the message: another consumer may get it, the worker's `timeoutMs`
   * has passed, or the worker ends. Pass it to `fetch` and other calls that may take long.
   */
  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      const abort = new AbortController()
      this.#abort = abort
      this.#held.onLost = (error) => abort.abort(error)
      if (this.#held.lostBy !== undefined) abort.abort(this.#held.lostBy)
    }
    return this.#abort.signal
  }

  /**
   * Tells the group that the message is done. Resolves when the broker has stored that; then the group never hands the
   * message out again. You need not await it: an unhandled rejection is ignored.
   *
   * @throws GomqError MESSAGE_REASSIGNED  `ackTimeoutMs` has passed, or the connection was lost for too long. Another
   *   consumer has the message, or may get it
   */
  override ack(): Promise<void> {
    return this.#settle('done')
  }

  /**
   * Tells the group that the attempt failed. The group hands the message out again after a delay, or makes it a dead
   * letter after `maxAttempts`.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `delayMs` is not an integer from 0 up to 366 days
   */
  async nack(options: NackOptions = {}): Promise<void> {
    const { delayMs, reason } = checkOptions(options, NACK_RULES)
    if (delayMs !== undefined && delayMs !== null) validateRetryDelay(delayMs)
    return this.#settle('retry', { delayMs: delayMs ?? null, reason: reasonText(reason) }, reason)
  }

  /**
   * Gives up on the message: it becomes a dead letter at once, with this reason.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  async fail(reason?: string | Error): Promise<void> {
    return this.#settle('dead', { delayMs: null, reason: reasonText(reason) }, reason)
  }

  /**
   * Gives the message back. The group hands it out again at once, and does not count the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  release(): Promise<void> {
    return this.#settle('returned')
  }

  /**
   * Postpones the message: after `ms` milliseconds the group hands it out again, to any consumer. The attempt does not
   * count.
   *
   * @throws GomqError MESSAGE_REASSIGNED   see {@link ack}
   * @throws GomqError INVALID_ARGUMENT     `ms` is not an integer from 0 up to 366 days
   * @throws GomqError UNSUPPORTED_FEATURE  the broker is older than @gomq/broker 0.3.0; the message is not settled
   */
  async postpone(ms: number): Promise<void> {
    validateRetryDelay(ms)
    if (!this.#groupOwner.canPostpone(this.#held))
      throw new GomqError(
        'UNSUPPORTED_FEATURE',
        'the broker cannot postpone messages; update it to @gomq/broker 0.3.0, or use nack({ delayMs }), which counts the attempt',
      )
    return this.#settle('returned', { delayMs: ms, reason: null })
  }

  /**
   * Asks for more time: the message stays with this consumer for at least `ms` milliseconds from now, or by default for
   * the group's `ackTimeoutMs`. A worker does this automatically. You need not await the result.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `ms` is not above 0
   */
  extend(ms?: number): Promise<void> {
    const refusal = this.lostBy ?? (this.isSettled ? reassigned('it was already settled') : undefined)
    return refusal === undefined ? this.#extend(ms) : silent(Promise.reject(refusal))
  }

  /** Keeps the message until the program settles it. @internal */
  keep(): void {
    this.#groupOwner.extend(this.#held, Number.POSITIVE_INFINITY)
  }

  /** Tells the program to stop working on the message. @internal */
  cancel(reason: unknown): void {
    void this.signal
    this.#abort!.abort(reason)
  }

  /**
   * Settles the message in place of the program. The program's own later calls to settle it are rejected.
   *
   * @internal
   */
  giveUp(outcome: SettleOutcome, reason: string): void {
    void silent(this.#settle(outcome, { delayMs: null, reason }))
    this.#settled = silent(Promise.reject(reassigned(reason)))
  }

  /** @internal */
  override transacted(): TransactedMessage {
    return this.#groupOwner.transacted(this.#held)
  }

  /** @internal */
  override acknowledge(): void {
    if (this.#outcome !== undefined) return
    this.#outcome = 'done'
    this.#groupOwner.acknowledge(this.#held)
  }

  async #extend(ms: number | undefined): Promise<void> {
    if (ms !== undefined && !(ms > 0)) refuse('the time', ms, 'milliseconds above 0, or Infinity')
    this.#groupOwner.extend(this.#held, ms)
  }

  #settle(outcome: SettleOutcome, details?: SettleDetails, reason?: unknown): Promise<void> {
    if (this.#settled === undefined) {
      // `acknowledge` has already settled the message, and keeps no promise for the broker's answer.
      if (this.#outcome !== undefined) return Promise.resolve()
      this.#outcome = outcome
      if (reason !== undefined && reason !== null)
        this.#failure = reason instanceof Error ? reason : new Error(String(reason))
      this.#settled = this.#groupOwner.settle(this.#held, outcome, details)
    }
    return this.#settled
  }
}

function reasonText(reason: unknown): string | null {
  if (reason === undefined || reason === null) return null
  return reason instanceof Error ? reason.message : String(reason)
}
