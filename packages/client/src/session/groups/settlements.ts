import {
  ACK_RANGES_MAX,
  type FailureDetails,
  type GomqError,
  type Offset,
  PacketType,
  type SettleOutcome,
  type SettlePacket,
} from '@gomq/protocol'

/** Details of an outcome. */
export interface SettleDetails {
  /** Milliseconds until the next attempt; null: as the group's settings say. */
  readonly delayMs: number | null
  readonly reason: string | null
  readonly details?: FailureDetails | undefined
}

const NO_DETAILS: SettleDetails = { delayMs: null, reason: null }

/** Identifies a handout to the broker. */
export interface NumberedHandout {
  readonly number: number
  readonly attempt: number
}

/** The broker's answer for a message: null when it has stored the outcome, or else the error. */
export type SettleAnswer = (offset: Offset) => GomqError | null

/** Messages with the same outcome that are reported to the broker together. */
export class Settlement {
  readonly outcome: SettleOutcome
  readonly details: SettleDetails
  /** Three numbers for each range: handout, first offset, end offset (exclusive). */
  readonly messages: number[] = []
  /** For each range, how often its messages were handed out. */
  readonly attempts: number[] = []
  /** Whether the broker may count some of the messages as begun, although the program never got them. */
  takesBackStart = false
  readonly #listeners: ((answer: SettleAnswer) => void)[] = []

  constructor(outcome: SettleOutcome, details: SettleDetails) {
    this.outcome = outcome
    this.details = details
  }

  /** Whether the packet has no space for another range. */
  get isFull(): boolean {
    return this.messages.length >= 3 * ACK_RANGES_MAX
  }

  /**
   * Whether the settlement must reach the broker. Messages that are only given back reach other consumers anyway, a
   * little later.
   */
  get mustArrive(): boolean {
    return this.outcome !== 'returned' || this.details.delayMs !== null || this.takesBackStart
  }

  says(outcome: SettleOutcome, other: SettleDetails): boolean {
    if (this.outcome !== outcome) return false
    const { delayMs, reason, details } = this.details
    if (delayMs !== other.delayMs || reason !== other.reason) return false
    return details === other.details || JSON.stringify(details) === JSON.stringify(other.details)
  }

  add({ number, attempt }: NumberedHandout, offset: Offset): void {
    const { messages } = this
    const at = messages.length - 3
    if (at >= 0 && messages[at] === number && messages[at + 2] === offset) messages[at + 2] = offset + 1
    else {
      messages.push(number, offset, offset + 1)
      this.attempts.push(attempt)
    }
  }

  /** Calls `listener` once for all messages, when the broker has answered or can no longer answer. */
  onFinished(listener: (answer: SettleAnswer) => void): void {
    this.#listeners.push(listener)
  }

  /** Calls the listeners when the broker has answered, or can no longer answer. */
  finish(answer: SettleAnswer): void {
    for (const listener of this.#listeners) listener(answer)
  }
}

/** Outcomes that are not sent yet, in order. Consecutive messages with the same outcome share a settlement. */
export class Settlements {
  #waiting: Settlement[] = []

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Adds the outcome of a message. Returns the settlement that will report it, perhaps with other messages. */
  add(
    handout: NumberedHandout,
    offset: Offset,
    outcome: SettleOutcome,
    details: SettleDetails = NO_DETAILS,
  ): Settlement {
    let last = this.#waiting.at(-1)
    if (last === undefined || last.isFull || !last.says(outcome, details)) {
      last = new Settlement(outcome, details)
      this.#waiting.push(last)
    }
    last.add(handout, offset)
    return last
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

/** The packet for a settlement. */
export function settlePacket(
  { outcome, details, messages }: Settlement,
  subscriptionId: number,
  requestId: number,
): SettlePacket {
  return { type: PacketType.SETTLE, requestId, subscriptionId, outcome, messages, ...details }
}
