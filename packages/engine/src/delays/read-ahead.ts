import { baseOffsetOf, type GomqError, isHole, recordCountOf } from '@gomq/protocol'
import { DELAYED_AHEAD_BYTES_MAX, DELAYED_BYTES_AT_ONCE } from '../limits.js'
import type { LogReads } from '../log/log-reads.js'

/** The functions that {@link ReadAhead} calls. */
export interface ReadAheadPort {
  /** Where the content of a message is: at another offset if its job was updated. */
  sourceOf(offset: number): number
  /** Called after each read, with the reason if the log could not be read. */
  handleRead(error: GomqError | undefined): void
  /** Called for each message that is damaged on the disk. */
  handleDamaged(offset: number, error: GomqError): void
}

/**
 * Delayed messages that were read from the log shortly before they are due. They may be far apart in the log, so it
 * would take too long to read each one only when it is due.
 */
export class ReadAhead {
  readonly #reads: LogReads
  readonly #port: ReadAheadPort
  /** Batches by the offset of the message; null: the message is no longer in the log. */
  readonly #batches = new Map<number, Uint8Array | null>()
  #bytes = 0
  #isReading = false

  constructor(reads: LogReads, port: ReadAheadPort) {
    this.#reads = reads
    this.#port = port
  }

  /** The batch with this message's content; null: it is no longer in the log; undefined: it was not read yet. */
  get(offset: number): Uint8Array | null | undefined {
    return this.#batches.get(offset)
  }

  /**
   * Reads messages, unless a read is already pending.
   * @param offsets   not empty, ordered by due time
   * @param isUrgent  whether nothing can be published until the first message is read. If so, that message is read even
   *   if the read-ahead buffer is full.
   */
  read(offsets: readonly number[], isUrgent: boolean): void {
    const isFull = this.#bytes >= DELAYED_AHEAD_BYTES_MAX
    if (this.#isReading || (isFull && !isUrgent)) return
    this.#isReading = true
    const wanted = isFull ? offsets.slice(0, 1) : offsets
    const sources = wanted.map(this.#port.sourceOf)
    const whole = (batch: Uint8Array) => batch
    this.#reads.readEach(sources, Boolean, DELAYED_BYTES_AT_ONCE, whole, ({ kept, gone, damaged, error }) => {
      this.#isReading = false
      const missing = new Set(gone)
      for (const [i, offset] of wanted.entries()) {
        const source = this.#port.sourceOf(offset)
        if (source !== sources[i]) continue
        const batch = kept.get(source)
        if (batch !== undefined) this.#put(offset, isHole(batch, source - baseOffsetOf(batch)) ? null : batch)
        else if (missing.has(source)) this.#put(offset, null)
        else if (damaged.has(source)) this.#port.handleDamaged(offset, damaged.get(source)!)
      }
      this.#port.handleRead(error)
    })
  }

  /** Removes a message that no longer waits. */
  forget(offset: number): void {
    this.#bytes -= bytesOf(this.#batches.get(offset))
    this.#batches.delete(offset)
  }

  clear(): void {
    this.#batches.clear()
    this.#bytes = 0
  }

  #put(offset: number, batch: Uint8Array | null): void {
    this.#batches.set(offset, batch)
    this.#bytes += bytesOf(batch)
  }
}

/** The share of one message in the bytes of its batch. */
function bytesOf(batch: Uint8Array | null | undefined): number {
  return batch ? batch.byteLength / recordCountOf(batch) : 0
}
