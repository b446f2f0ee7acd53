import { setImmediate } from '@gomq/protocol/node'

/**
 * Limit per turn of the event loop, for new and for postponed writes separately. This many writes take a few
 * milliseconds.
 */
const WRITES_PER_TURN = 128

/**
 * Spreads the writes to very many sockets over several turns of the event loop. Otherwise a message for ten thousand
 * subscribers would delay all other clients. New and postponed writes have separate limits, so new ones can overtake
 * postponed ones.
 */
export class WriteScheduler {
  readonly #inNextTurn: (run: () => void) => void
  /**
   * Number of new writes, not counting those postponed from earlier turns. It is reset only in a scheduled turn, so it
   * may include the writes of earlier turns that stayed below the limit.
   */
  #count = 0
  readonly #late: (() => void)[] = []
  #isScheduled = false

  constructor(inNextTurn: (run: () => void) => void = setImmediate) {
    this.#inNextTurn = inNextTurn
  }

  /** Writes now, or in a later turn if this one has many writes. */
  run(write: () => void): void {
    if (++this.#count > WRITES_PER_TURN) this.#late.push(write)
    else write()
    if (this.#count === WRITES_PER_TURN) this.#schedule()
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.#inNextTurn(() => {
      this.#isScheduled = false
      this.#count = 0
      for (const write of this.#late.splice(0, WRITES_PER_TURN)) write()
      if (this.#late.length > 0) this.#schedule()
    })
  }
}
