import type { Startable } from './start-reports.js'

/** The array is compacted only if so many of its messages have left. */
const LEFT_MIN = 256

/**
 * The messages that the program has taken and not started, in their order. They may wait for the broker, a thread or
 * the event loop, each for another time, and must still start in this order.
 */
export class StartQueue<M extends Startable> {
  readonly #messages: (M | undefined)[] = []
  #first = 0

  /** The message that starts next; undefined: none waits. */
  get first(): M | undefined {
    for (; this.#first < this.#messages.length; this.#messages[this.#first++] = undefined)
      if (waits(this.#messages[this.#first]!)) return this.#messages[this.#first]
    return undefined
  }

  add(message: M): void {
    if (isApart(message)) return
    if (this.#first >= Math.max(LEFT_MIN, this.#messages.length / 2)) {
      this.#messages.splice(0, this.#first)
      this.#first = 0
    }
    this.#messages.push(message)
  }

  hasTurn(message: M): boolean {
    return (this.first ?? message) === message || isApart(message)
  }

  /** Takes out the waiting messages behind this one. */
  takeBehind(message: M): M[] {
    const at = this.#messages.lastIndexOf(message)
    return at < 0 ? [] : (this.#messages.splice(at + 1) as M[]).filter(waits)
  }
}

function waits({ isSettled, start }: Startable): boolean {
  return !isSettled && start !== 'started'
}

/** A suspect of a crash has started before, and now waits until others have ended. */
function isApart({ dispatch }: Startable): boolean {
  return dispatch.afterCrash === 'started'
}
