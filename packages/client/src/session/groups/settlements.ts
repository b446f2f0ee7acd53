import {
  ACK_RANGES_MAX,
  encodeOutcome,
  GomqError,
  GROUP_NOUNS,
  isRelease,
  type JobResult,
  type Nouns,
  type Offset,
  type OffsetRanges,
  type PackedResult,
  PacketType,
  type ReportedOutcome,
  SETTLE_RESULTS_MAX,
  type SettlePacket,
} from '@gomq/protocol'
import { SETTLE_RESULTS_BYTES_MAX } from '../limits.js'
import type { Charged } from './charge-reports.js'

/** The most bytes that a result takes in a packet. */
export function resultBytes({ value, error }: PackedResult): number {
  return 48 + (value?.byteLength ?? 0) + 3 * (error?.length ?? 0)
}

/** The error for a message that was cancelled while this consumer had it. */
export function cancelledError({ message }: Nouns): GomqError {
  return new GomqError(
    'JOB_CANCELLED',
    `the ${message} was cancelled; its outcome does not count, and it does not come again`,
  )
}

/** Identifies a dispatch to the broker. */
export interface NumberedDispatch {
  readonly number: number
  readonly attempt: number
}

/** The broker's answer for a message: null when it has stored the outcome, or else the error. */
export type SettleAnswer = (offset: Offset) => GomqError | null

/** Messages with the same outcome that are reported to the broker together. */
export class Settlement {
  readonly outcome: ReportedOutcome
  /** Three numbers for each range: dispatch, first offset, end offset (exclusive). */
  readonly messages: number[] = []
  /** In place of {@link messages}: one that begins a pause, and stays with this member. */
  readonly pausing: number[] = []
  /** For each range, how often its messages were dispatched. */
  readonly attempts: number[] = []
  /** Whether the broker may count some of the messages as started, although the program never got them. */
  withdrawsStart = false
  /** The results of those messages that are jobs. */
  readonly results: JobResult[] = []
  /** See `JoinPacket.written`. */
  readonly written: number[] = []
  /** Those of the messages that have a cost. A new leader must learn it before their outcome. */
  readonly charged: Charged[] = []
  /** See `SettledPacket.dying`. Known when the broker has answered. */
  dying: readonly number[] = []
  #resultsBytes = 0
  /** Messages that were cancelled before the broker had stored their outcome. */
  readonly #cancelled: OffsetRanges[] = []
  #nouns = GROUP_NOUNS
  readonly #listeners: ((answer: SettleAnswer) => void)[] = []

  constructor(outcome: ReportedOutcome) {
    this.outcome = outcome
  }

  /** Whether the packet takes no further range. */
  get isFull(): boolean {
    return this.messages.length >= 3 * ACK_RANGES_MAX || this.pausing.length > 0
  }

  /**
   * Whether the settlement must reach the broker. Messages that are only released reach other consumers anyway, a
   * little later.
   */
  get mustArrive(): boolean {
    return !isRelease(this.outcome) || this.withdrawsStart
  }

  /** Whether the program waits for the broker's answer. */
  get isAwaited(): boolean {
    return this.#listeners.length > 0
  }

  says(other: ReportedOutcome): boolean {
    const { outcome } = this
    return outcome === other || (outcome.kind === other.kind && JSON.stringify(outcome) === JSON.stringify(other))
  }

  has({ dispatch, offset }: Charged): boolean {
    return this.messages.some(
      (at, i, all) => i % 3 === 0 && at === dispatch.number && all[i + 1]! <= offset && offset < all[i + 2]!,
    )
  }

  hasCapacityFor(result: PackedResult): boolean {
    return (
      this.results.length < SETTLE_RESULTS_MAX && this.#resultsBytes + resultBytes(result) <= SETTLE_RESULTS_BYTES_MAX
    )
  }

  add({ number, attempt }: NumberedDispatch, offset: Offset, result?: PackedResult): void {
    if (result !== undefined) {
      this.results.push({ offset, value: result.value, code: result.code, error: result.error })
      this.#resultsBytes += resultBytes(result)
    }
    const { messages } = this
    const at = messages.length - 3
    if (at >= 0 && messages[at] === number && messages[at + 2] === offset) messages[at + 2] = offset + 1
    else {
      messages.push(number, offset, offset + 1)
      this.attempts.push(attempt)
    }
  }

  /** Called when the broker reports cancelled messages before it has answered this settlement. */
  handleCancelled(offsets: OffsetRanges, nouns: Nouns = GROUP_NOUNS): void {
    this.#nouns = nouns
    this.#cancelled.push(offsets)
  }

  /** Calls `listener` once for all messages, when the broker has answered or can no longer answer. */
  onFinished(listener: (answer: SettleAnswer) => void): void {
    this.#listeners.push(listener)
  }

  /** Calls the listeners when the broker has answered, or can no longer answer. */
  finish(answer: SettleAnswer, dying: readonly number[] = []): void {
    this.dying = dying
    const cancelled = this.#cancelled
    const orCancelled: SettleAnswer = (offset) =>
      cancelled.some((offsets) => offsets.has(offset)) ? cancelledError(this.#nouns) : answer(offset)
    for (const listener of this.#listeners) listener(cancelled.length === 0 ? answer : orCancelled)
  }
}

/** Outcomes that are not sent yet, in order. Consecutive messages with the same outcome share a settlement. */
export class Settlements {
  #waiting: Settlement[] = []

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Adds the outcome of a message. Returns the settlement that will report it, perhaps with other messages. */
  add(dispatch: NumberedDispatch, offset: Offset, outcome: ReportedOutcome, result?: PackedResult): Settlement {
    let last = this.#waiting.at(-1)
    if (last === undefined || last.isFull || !last.says(outcome) || (result && !last.hasCapacityFor(result))) {
      last = new Settlement(outcome)
      this.#waiting.push(last)
    }
    last.add(dispatch, offset, result)
    return last
  }

  /** Adds the pause that a message asks for, without its outcome. */
  addPause({ dispatch, offset }: Charged, outcome: ReportedOutcome): Settlement {
    const settlement = new Settlement(outcome)
    settlement.pausing.push(dispatch.number, offset, offset + 1)
    this.#waiting.push(settlement)
    return settlement
  }

  get waiting(): readonly Settlement[] {
    return this.#waiting
  }

  /**
   * Called when the connection is lost. The outcomes in `asked` were sent but not answered, so they are sent again,
   * before the others.
   */
  handleClosed(asked: readonly Settlement[]): void {
    this.#waiting = [...asked, ...this.#waiting]
  }

  take(): Settlement[] {
    const waiting = this.#waiting
    this.#waiting = []
    return waiting
  }
}

/**
 * The packet for a settlement.
 *
 * @param bytesMax  largest result that the broker accepts. It may have restarted with a lower limit since the job ended
 */
export function settlePacket(
  { outcome: reported, messages, pausing, results, isAwaited }: Settlement,
  subscriptionId: number,
  requestId: number,
  bytesMax: number,
): SettlePacket {
  const { outcome, delayMs, reason, details, pauses, lacksRoom, isUnstarted } = encodeOutcome(reported)
  const fitted = (result: JobResult) =>
    (result.value?.byteLength ?? 0) > bytesMax
      ? {
          offset: result.offset,
          value: null,
          code: 'MESSAGE_TOO_LARGE',
          error: `result has more than ${bytesMax} bytes`,
        }
      : result
  return {
    type: PacketType.SETTLE,
    requestId,
    subscriptionId,
    outcome,
    messages: pausing.length > 0 ? pausing : messages,
    delayMs,
    reason,
    details,
    results: results.length === 0 ? undefined : results.map(fitted),
    pauses,
    canWait: (outcome === 'done' && !isAwaited) || undefined,
    lacksRoom,
    isUnstarted,
    only: pausing.length > 0 ? 'pause' : 'hasStarted' in reported ? 'outcome' : undefined,
  }
}
