/** Keeps the order of a client's typed publishes, although an async schema may check a later value sooner. */
export class PublishOrder {
  readonly #isAcrossTopics: boolean
  /** By topic and by key: settles when the last waiting publish is handed to the client, or has failed. */
  readonly #last = new Map<string, Promise<unknown>>()

  /** @param isAcrossTopics  whether messages of different topics keep their order, too */
  constructor(isAcrossTopics: boolean) {
    this.#isAcrossTopics = isAcrossTopics
  }

  /**
   * Calls `publish` after `checking` and after the earlier publishes; at once if there is nothing to wait for. If
   * `checking` rejects, so does the result, and `publish` is not called.
   */
  run<T>(topic: string, checking: Promise<void> | undefined, publish: () => Promise<T>, key?: unknown): Promise<T> {
    if (checking === undefined && this.#last.size === 0) return publish()
    const names = [this.#isAcrossTopics ? '' : topic]
    if (typeof key === 'string' || key instanceof Uint8Array) names.push(`\0${Buffer.from(key).toString('latin1')}`)
    const earlier = names.flatMap((name) => this.#last.get(name) ?? [])
    if (checking === undefined && earlier.length === 0) return publish()
    // The wrapper keeps the next publish from waiting for the broker's answer.
    const handed = Promise.all([checking, ...earlier]).then(() => ({ answer: publish() }))
    const last = Promise.allSettled([handed, ...earlier]).then(() => {
      for (const name of names) if (this.#last.get(name) === last) this.#last.delete(name)
    })
    for (const name of names) this.#last.set(name, last)
    return handed.then(({ answer }) => answer)
  }
}
