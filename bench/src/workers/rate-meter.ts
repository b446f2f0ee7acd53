/**
 * Measures a rate: all messages divided by the whole time, from when the first message could be sent or was requested
 * until the last one was done.
 *
 * Starting at the first acknowledgement would be wrong if messages complete in a few large groups. It would omit the
 * time for sending the messages that are in flight by then. With 100 connections, those are nearly all messages. The
 * warm-up happens before {@link start}, with other messages.
 */
export class RateMeter {
  readonly #nowNs: () => bigint
  #startNs = 0n
  #endNs = 0n
  #seen = 0

  constructor(nowNs: () => bigint = process.hrtime.bigint) {
    this.#nowNs = nowNs
  }

  /**
   * Starts to count from zero. Call it just before the first message is sent or requested.
   * @param startNs  the start time, if it is not now
   */
  start(startNs: bigint = this.#nowNs()): void {
    this.#seen = 0
    this.#startNs = startNs
  }

  /** Counts finished messages. */
  add(count: number): void {
    this.#seen += count
  }

  /** Sets the end time to now. Call it after the last message. */
  stop(): void {
    this.#endNs = this.#nowNs()
  }

  /** Messages since the start. */
  get seen(): number {
    return this.#seen
  }

  /** Messages a second between start and stop; 0 without a message. */
  get ratePerSec(): number {
    return this.#seen === 0 ? 0 : this.#seen / (Number(this.#endNs - this.#startNs) / 1e9)
  }
}
