/** Records what producers learned about each message that they published, to compare it with what the broker stored. */
export class Ledger {
  /** By producer: the outcomes of its messages, in the order of publishing. */
  readonly #outcomes = new Map<string, ('acked' | 'refused' | 'unknown')[]>()

  /** Records how a publish settled. The messages of a producer are numbered from 0 without gaps. */
  settle(producer: string, sequence: number, outcome: 'acked' | 'refused' | 'unknown'): void {
    let outcomes = this.#outcomes.get(producer)
    if (outcomes === undefined) this.#outcomes.set(producer, (outcomes = []))
    outcomes[sequence] = outcome
  }

  count(outcome: 'acked' | 'refused' | 'unknown'): number {
    let count = 0
    for (const outcomes of this.#outcomes.values()) for (const each of outcomes) if (each === outcome) count++
    return count
  }

  /** Compares with what was read, in the order of offsets. The result should be {@link NOTHING_WRONG}. */
  audit(stored: readonly string[]): LedgerAudit {
    const seen = new Map<string, number>()
    const last = new Map<string, number>()
    const audit = { stored: stored.length, ...NOTHING_WRONG }
    for (const message of stored) {
      const [producer = '', number = ''] = message.split(':')
      const sequence = Number(number)
      const outcome = this.#outcomes.get(producer)?.[sequence]
      if (outcome === undefined) audit.unheardOf++
      if (outcome === 'refused') audit.refusedButStored++
      const times = (seen.get(message) ?? 0) + 1
      seen.set(message, times)
      if (times > 1) audit.duplicated++
      else if (sequence < (last.get(producer) ?? -1)) audit.outOfOrder++
      last.set(producer, Math.max(sequence, last.get(producer) ?? -1))
    }
    for (const [producer, outcomes] of this.#outcomes) {
      for (let sequence = 0; sequence < outcomes.length; sequence++) {
        if (outcomes[sequence] !== 'acked' || seen.has(`${producer}:${sequence}`)) continue
        audit.lost++
        if (audit.firstLost === '') audit.firstLost = `${producer}:${sequence}`
      }
    }
    return audit
  }
}

/** Counts of what went wrong. `firstLost` names the first lost message, to search for it. */
export interface LedgerAudit {
  readonly stored: number
  readonly lost: number
  readonly duplicated: number
  readonly outOfOrder: number
  readonly refusedButStored: number
  readonly unheardOf: number
  readonly firstLost: string
}

/** The audit of a broker that lost, duplicated, reordered and invented nothing, however many messages it stored. */
export const NOTHING_WRONG: Omit<LedgerAudit, 'stored'> = {
  lost: 0,
  duplicated: 0,
  outOfOrder: 0,
  refusedButStored: 0,
  unheardOf: 0,
  firstLost: '',
}
