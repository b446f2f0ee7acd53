import { GomqError } from '@gomq/protocol'

/** Number of passwords hashed at the same time. It is low because the same thread pool also does the file IO. */
const AT_ONCE_MAX = 2

/**
 * Number of passwords that may wait. Keeps a flood of them from filling the memory, and from making everybody wait for
 * minutes.
 */
const WAITING_MAX = 200

/** Limits how many passwords are hashed at the same time; the others wait in order. */
export class HashingSemaphore {
  #running = 0
  readonly #waiting: (() => void)[] = []

  /** @throws GomqError UNAVAILABLE  too many passwords wait */
  async run<T>(hash: () => Promise<T>): Promise<T> {
    if (this.#waiting.length >= WAITING_MAX)
      throw new GomqError(
        'UNAVAILABLE',
        'the broker is busy checking the passwords of other clients; connect again in a moment',
      )
    if (this.#running >= AT_ONCE_MAX) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#running++
    try {
      return await hash()
    } finally {
      // The slot passes to the next waiting password, or becomes free.
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}
