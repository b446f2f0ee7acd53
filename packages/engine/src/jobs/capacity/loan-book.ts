import type { EngineContext } from '../../context/engine-context.js'
import type { Timed } from '../../time/timed.js'

/** Milliseconds between two records. The first change after a quiet time is stored at once. */
const STORED_EVERY_MS = 250

/** Most names in one record. */
const NAMES_MAX = 1_000

/** What an amount is about: `memory` or `disk`, a group, a kind of its jobs, and a tenant or a fact. */
export type LoanName = readonly [resource: 'memory' | 'disk', group: string, kind: string, of: string]

/** Writes the leader's loans of memory and disk space to the log, and reads those of earlier leaders. */
export class LoanBook implements Timed {
  readonly #context: EngineContext
  readonly #changed = new Map<string, number>()
  #nextMs = 0

  constructor(context: EngineContext) {
    this.#context = context
  }

  get nextDeadlineMs(): number | undefined {
    return this.#changed.size === 0 ? undefined : this.#nextMs
  }

  /** The committed loans of memory, or of disk space. */
  *stored(resource: LoanName[0]): Generator<[name: LoanName, amount: number]> {
    for (const [text, amount] of this.#context.state.loans.byName) {
      const name = JSON.parse(text) as LoanName
      if (name[0] === resource) yield [name, amount]
    }
  }

  /** @param amount  0 removes the name */
  set(name: LoanName, amount: number): void {
    this.#changed.set(JSON.stringify(name), amount)
  }

  handleTick(nowMs: number): void {
    if (this.#changed.size === 0 || nowMs < this.#nextMs) return
    const [names, amounts] = [[...this.#changed.keys()], [...this.#changed.values()]]
    this.#changed.clear()
    this.#nextMs = nowMs + STORED_EVERY_MS
    for (let from = 0; from < names.length; from += NAMES_MAX) {
      const to = from + NAMES_MAX
      this.#context.queue.appendControl(
        [{ kind: 'loans', names: names.slice(from, to), amounts: amounts.slice(from, to) }],
        nowMs,
      )
    }
  }
}
