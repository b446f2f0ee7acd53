/**
 * Counts the output that all connections have not sent yet. Beyond its limit the output is crowded: connections are
 * blocked and closed sooner, and large reads from the log wait here. Bytes that several connections share count for
 * each of them.
 */
export class PendingOutput {
  readonly #bytesMax: number
  #bytes = 0
  /** In the order of their arrival. */
  readonly #waiting = new Set<() => void>()

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get isCrowded(): boolean {
    return this.#bytes > this.#bytesMax
  }

  /** @param bytes  negative: they were sent or dropped */
  add(bytes: number): void {
    this.#bytes += bytes
    if (bytes < 0) this.admitNext()
  }

  /** Calls `read` when there is room again. Its caller must call {@link admitNext} after it has used the result. */
  wait(read: () => void): void {
    this.#waiting.add(read)
  }

  /** Starts the read that has waited longest, if there is room. The results of all would crowd the output again. */
  admitNext(): void {
    if (this.#waiting.size === 0 || this.isCrowded) return
    const [read] = this.#waiting
    this.#waiting.delete(read!)
    read!()
  }

  /** Drops the reads that wait. */
  stop(): void {
    this.#waiting.clear()
  }
}
