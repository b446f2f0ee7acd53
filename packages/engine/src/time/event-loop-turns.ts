import type { Outbox } from '../outbox.js'

/**
 * Asks the driver for another turn of the event loop. Asks only once, even if several parts of the engine need a turn.
 */
export class EventLoopTurns {
  /** Number of turns that have started. */
  count = 0
  readonly #outbox: Pick<Outbox, 'wake'>
  #isAsked = false

  constructor(outbox: Pick<Outbox, 'wake'>) {
    this.#outbox = outbox
  }

  /** Whether a turn is still to come. */
  get isAsked(): boolean {
    return this.#isAsked
  }

  wake(): void {
    if (this.#isAsked) return
    this.#isAsked = true
    this.#outbox.wake()
  }

  /** Called when the turn starts. Parts that need another turn must ask again. */
  handleWake(): void {
    this.#isAsked = false
    this.count++
  }
}
