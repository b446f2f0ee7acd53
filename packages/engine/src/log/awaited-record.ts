/** A record for whose commit something waits. It may not be appended yet. */
export class AwaitedRecord {
  #storedMs: number | undefined
  readonly #waiting: (() => void)[] = []

  /** Undefined: the record has not committed yet. */
  get storedMs(): number | undefined {
    return this.#storedMs
  }

  /** Must be called before the record has committed. */
  onStored(run: () => void): void {
    this.#waiting.push(run)
  }

  handleStored(nowMs: number): void {
    this.#storedMs = nowMs
    for (const run of this.#waiting.splice(0)) run()
  }
}
