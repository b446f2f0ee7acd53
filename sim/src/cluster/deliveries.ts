import { WILL } from '../checker.js'
import { isLetter } from '../groups/group-plan.js'
import type { Report } from '../history.js'

/** Checks the acknowledgements and messages that a cluster sends against what had committed at that time. */
export class Deliveries {
  readonly #report: Report
  readonly #nowMs: () => number
  /** Committed end offsets with their times, both ascending. */
  readonly #committed: { readonly atMs: number; readonly toOffset: number }[] = []
  readonly #valueAt = new Map<number, string>()
  readonly #offsetOf = new Map<string, number>()
  /** Dead letters at or above this offset belong to messages that were redriven. */
  #redrivenFrom = Number.POSITIVE_INFINITY

  constructor(report: Report, nowMs: () => number) {
    this.#report = report
    this.#nowMs = nowMs
  }

  /** Called when everything below `toOffset` has committed. */
  handleCommitted(toOffset: number): void {
    this.#committed.push({ atMs: this.#nowMs(), toOffset })
  }

  /** Called when a publisher receives an acknowledgement. */
  handleAcknowledged(name: string, offset: number): void {
    if (offset >= this.#committedTo(this.#nowMs()))
      this.#report('acknowledged only what is committed', `${name} was told ${offset}`)
  }

  /** Called when a client receives messages. `sentMs` is when the broker sent them. */
  handleSent(name: string, offsets: readonly number[], sentMs: number): void {
    const toOffset = this.#committedTo(sentMs)
    for (const offset of offsets)
      if (offset >= toOffset)
        this.#report('delivered only what is committed', `${name} was sent ${offset} of ${toOffset}`)
  }

  /**
   * Called when the dead messages of all groups are redriven. A redriven message that has expired is dead-lettered
   * again and gets a second dead letter.
   */
  handleRedriven(): void {
    this.#redrivenFrom = this.#committedTo(this.#nowMs())
  }

  /**
   * Called when a client reads a message. All clients must find the same message at an offset, and each message must
   * have only one offset. A dead letter may have two: one before {@link handleRedriven} and one after it.
   */
  handleRead(name: string, offset: number, value: string): void {
    if (offset < 0) return
    const known = this.#valueAt.get(offset) ?? value
    if (known !== value) this.#report('one value per offset', `${name} read ${value} at ${offset}, where ${known} was`)
    this.#valueAt.set(offset, value)
    if (value.startsWith(WILL)) return
    const message = isLetter(value) && offset >= this.#redrivenFrom ? `${value} again` : value
    const other = this.#offsetOf.get(message) ?? offset
    if (other !== offset) this.#report('no duplicates', `${message} is at ${other} and at ${offset}`)
    this.#offsetOf.set(message, offset)
  }

  #committedTo(ms: number): number {
    return this.#committed.findLast(({ atMs }) => atMs <= ms)?.toOffset ?? 0
  }
}
