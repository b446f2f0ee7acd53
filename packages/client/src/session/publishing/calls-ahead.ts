/** Transactions that later ones must not pass: those with a common topic, unless their `orderNames` all differ. */
export class CallsAhead {
  /** By topic: whether a call without names has it. */
  readonly #topics = new Map<string, boolean>()
  readonly #names = new Set<string>()

  add(topics: Iterable<string>, names: readonly string[] | undefined): void {
    for (const topic of topics) this.#topics.set(topic, this.#topics.get(topic) || names === undefined)
    for (const name of names ?? []) this.#names.add(name)
  }

  holdUp(topics: Iterable<string>, names: readonly string[] | undefined): boolean {
    const mayShareName = names?.some((name) => this.#names.has(name)) ?? true
    return [...topics].some((topic) => this.#topics.get(topic) || (mayShareName && this.#topics.has(topic)))
  }
}
