/** Size of the stamp at the start of a payload. */
export const STAMP_BYTES = 24

/** The sequence number that marks the end message of a producer. */
export const END_SEQUENCE: number = -1

/**
 * The start of a payload, which identifies its message. The same process writes and reads it, so the numbers are in the
 * machine's byte order:
 *
 *     0       4          8          16       24
 *     | run   | producer | sequence | fromMs | ...
 *       u32     u32        f64        f64
 */
export class Stamp {
  readonly #bytes = new Uint8Array(STAMP_BYTES)
  readonly #words = new Uint32Array(this.#bytes.buffer)
  readonly #floats = new Float64Array(this.#bytes.buffer)

  /** The random id of the benchmark run that published the message. */
  get run(): number {
    return this.#words[0]!
  }

  get producer(): number {
    return this.#words[1]!
  }

  /** Counts from 0 for each producer; {@link END_SEQUENCE} for the end message. */
  get sequence(): number {
    return this.#floats[1]!
  }

  /**
   * The time from which the latency counts, by the clock of the process. Negative for messages of the warm-up, which
   * are not measured.
   */
  get fromMs(): number {
    return this.#floats[2]!
  }

  /** Writes a stamp to the start of a payload, which must have at least {@link STAMP_BYTES}. */
  write(payload: Uint8Array, run: number, producer: number, sequence: number, fromMs: number): void {
    this.#words[0] = run
    this.#words[1] = producer
    this.#floats[1] = sequence
    this.#floats[2] = fromMs
    payload.set(this.#bytes)
  }

  /** Reads the stamp of a payload. Returns false if the payload is too short to have one. */
  read(payload: Uint8Array): boolean {
    if (payload.byteLength < STAMP_BYTES) return false
    // A loop, because `set` would need a new view for each message.
    for (let i = 0; i < STAMP_BYTES; i++) this.#bytes[i] = payload[i]!
    return true
  }
}
