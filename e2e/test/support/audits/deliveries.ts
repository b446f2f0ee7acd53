/** The messages that a consumer received, as texts of the form `producer:sequence`, like those of a {@link Ledger}. */
export class Deliveries {
  readonly #times = new Map<string, number>()
  readonly #received: string[] = []
  readonly #last = new Map<string, number>()
  #doubled = 0
  #outOfOrder = 0

  /** Records one message that the consumer received. */
  note(text: string): void {
    const times = (this.#times.get(text) ?? 0) + 1
    this.#times.set(text, times)
    this.#received.push(text)
    if (times > 1) {
      this.#doubled++
      return
    }
    const [producer = '', number = ''] = text.split(':')
    const sequence = Number(number)
    const last = this.#last.get(producer) ?? -1
    if (sequence < last) this.#outOfOrder++
    else this.#last.set(producer, sequence)
  }

  /** All texts in the order in which they arrived, for {@link Ledger.audit}. */
  get received(): readonly string[] {
    return this.#received
  }

  has(text: string): boolean {
    return this.#times.has(text)
  }

  /** The number of different messages. */
  get count(): number {
    return this.#times.size
  }

  /** Number of duplicate deliveries. */
  get doubled(): number {
    return this.#doubled
  }

  /** Messages that arrived after a later one of the same producer. */
  get outOfOrder(): number {
    return this.#outOfOrder
  }

  /** How many messages of `stored` never arrived. */
  missing(stored: readonly string[]): number {
    return stored.filter((text) => !this.#times.has(text)).length
  }

  /** Compares what arrived with what is stored. The result should be {@link ONCE_IN_ORDER}. */
  audit(stored: readonly string[]): DeliveryAudit {
    const { doubled, outOfOrder } = this
    return { missed: this.missing(stored), doubled, outOfOrder }
  }
}

/** Counts of what went wrong. */
export interface DeliveryAudit {
  readonly missed: number
  readonly doubled: number
  readonly outOfOrder: number
}

/** The audit of a consumer that got everything once and in order. */
export const ONCE_IN_ORDER: DeliveryAudit = { missed: 0, doubled: 0, outOfOrder: 0 }
