import { Ledger } from './ledger.js'

/** Acks that arrive within this time after a fault were sent before the fault. */
const ON_THEIR_WAY_MS = 150

/** A ledger that also measures how long no message was acknowledged. */
export class AckGaps extends Ledger {
  readonly gapsMs: number[] = []
  /** When the last ack arrived, in ms of `performance.now()`. */
  lastAckMs = 0
  #waiters: ((atMs: number) => void)[] = []

  override settle(producer: string, sequence: number, outcome: 'acked' | 'refused' | 'unknown'): void {
    super.settle(producer, sequence, outcome)
    if (outcome !== 'acked') return
    this.lastAckMs = performance.now()
    const waiters = this.#waiters
    this.#waiters = []
    for (const resolve of waiters) resolve(this.lastAckMs)
  }

  /** Resolves when the next ack arrives, with the time in ms of `performance.now()`. */
  nextAck(): Promise<number> {
    return new Promise((resolve) => this.#waiters.push(resolve))
  }

  /**
   * Records the time from the start of a fault to the first ack after it. Resolves when the fault is over and that ack
   * has arrived.
   */
  async across(fault: () => Promise<void>): Promise<void> {
    const startedMs = performance.now()
    const done = fault()
    let atMs = await this.nextAck()
    while (atMs < startedMs + ON_THEIR_WAY_MS) atMs = await this.nextAck()
    this.gapsMs.push(atMs - startedMs)
    await done
  }

  /** A summary of the gaps, as text. */
  get summary(): string {
    const sorted = [...this.gapsMs].sort((a, b) => a - b).map(Math.round)
    if (sorted.length === 0) return 'no gaps measured'
    const at = (share: number) => sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))]
    return `gaps without acks ms: ${sorted.length} of them, p50 ${at(0.5)}, p95 ${at(0.95)}, max ${sorted.at(-1)}`
  }
}
