import { nextTurn } from '../timer.js'

/**
 * The promise of a call that is meant to settle a message, and that can fail without settling it. It knows whether the
 * program has awaited it. If not, a handler that returns has not seen the failure, and its message is not done.
 */
export class WatchedCall<T> extends Promise<T> {
  #isAwaited = false
  #isPending = true

  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  /** Follows `call`. An unhandled rejection is ignored. */
  static of<T>(call: Promise<T>): WatchedCall<T> {
    const watched: WatchedCall<T> = new WatchedCall<T>((resolve, reject) => {
      const end = () => {
        watched.#isPending = false
      }
      call.then(end, end)
      call.then(resolve, reject)
    })
    watched.catch(() => {})
    return watched
  }

  /** Whether the program does not know how the call has ended, and has not chosen an outcome by another call. */
  isUnheededAfter(outcome: string | undefined): boolean {
    return outcome === undefined && (!this.#isAwaited || this.#isPending)
  }

  // biome-ignore lint/suspicious/noThenProperty: `await` calls it with two functions, `catch` and a chain with one
  override then<A = T, B = never>(
    onResolved?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#isAwaited ||= typeof onResolved === 'function' && typeof onRejected === 'function'
    return super.then(onResolved, onRejected)
  }
}

/** The promise of a save that was refused at once. A job can go on without its save, so `catch` heeds it too. */
export class RefusedSave extends WatchedCall<never> {
  #isCaught = false

  static with(error: unknown): RefusedSave {
    const save = new RefusedSave((_, reject) => reject(error))
    save.catch(() => {})
    save.#isCaught = false
    return save
  }

  /** No outcome makes up for the save. */
  override isUnheededAfter(): boolean {
    return !this.#isCaught
  }

  // biome-ignore lint/suspicious/noThenProperty: `await` and `catch` call it
  override then<A = never, B = never>(
    onResolved?: ((value: never) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#isCaught ||= typeof onRejected === 'function'
    return super.then(onResolved, onRejected)
  }
}

/** Makes a call that is meant to settle a message, and whose arguments may be refused. */
export function unlessRefused(
  attempt: { watch(call: WatchedCall<unknown>): void },
  call: () => Promise<void>,
): Promise<void> {
  try {
    return call()
  } catch (error) {
    // The refusal comes in a later turn, so a handler that returns without waiting for it cannot have seen it.
    const refusal = WatchedCall.of<void>(nextTurn().then(() => Promise.reject(error)))
    attempt.watch(refusal)
    return refusal
  }
}
