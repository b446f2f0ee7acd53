/** The promise of a step. It knows whether the handler has waited for it, so that no failure goes unseen. */
export class StepPromise<T> extends Promise<T> {
  isHeeded = false

  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  /** Follows `step`. An unhandled rejection is ignored. */
  static of<T>(step: Promise<T>): StepPromise<T> {
    const promise = new StepPromise<T>((resolve, reject) => step.then(resolve, reject))
    promise.catch(() => {})
    promise.isHeeded = false
    return promise
  }

  // biome-ignore lint/suspicious/noThenProperty: `await`, `catch` and `Promise.all` call it
  override then<A = T, B = never>(
    onResolved?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isHeeded = true
    return super.then(onResolved, onRejected)
  }
}
