import { COST_MAX, type ProgressPacket } from '@gomq/protocol'

/** The part of a held message that concerns its cost. */
export interface Charged {
  readonly dispatch: { readonly number: number }
  readonly offset: number
  /** What the program has charged in this attempt; undefined: nothing. */
  cost?: number
}

/** The charges that are not sent. Each report has the attempt's total, so sending it again does no harm. */
export class ChargeReports {
  readonly #unsent = new Set<Charged>()

  add(message: Charged, cost: number): void {
    message.cost = Math.min((message.cost ?? 0) + cost, COST_MAX)
    this.#unsent.add(message)
  }

  /** Called on a new connection, with the messages whose outcome the broker has not confirmed. */
  sendAgain(messages: Iterable<Charged>): void {
    for (const message of messages) if (message.cost !== undefined) this.#unsent.add(message)
  }

  /** Removes and returns the reports. They must be sent before the outcomes. */
  take(): Pick<ProgressPacket, 'offset' | 'value' | 'charge'>[] {
    if (this.#unsent.size === 0) return []
    const reports = Array.from(this.#unsent, ({ dispatch, offset, cost }) => ({
      offset,
      value: new Uint8Array(0),
      charge: { dispatchId: dispatch.number, total: cost! },
    }))
    this.#unsent.clear()
    return reports
  }
}
