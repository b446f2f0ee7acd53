import { JOB_PROGRESS_BYTES_MAX } from '@gomq/protocol'

/** Indexes of the numbers before the value. */
const STATE = 0
const WORK_ID = 1
const LENGTH = 2
const HEAD_BYTES = 3 * Int32Array.BYTES_PER_ELEMENT

const EMPTY = 0
const LOCKED = 1
const UNREAD = 2

/**
 * The last progress of a thread's handler, in memory that the main thread shares. A message for each value would flood
 * the main thread. And the thread cannot hold values back with a timer, because its handler may compute for minutes.
 */
export class SharedProgress {
  readonly buffer: SharedArrayBuffer
  readonly #head: Int32Array
  readonly #value: Uint8Array

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(HEAD_BYTES + JOB_PROGRESS_BYTES_MAX)) {
    this.buffer = buffer
    this.#head = new Int32Array(buffer, 0, HEAD_BYTES / Int32Array.BYTES_PER_ELEMENT)
    this.#value = new Uint8Array(buffer, HEAD_BYTES)
  }

  /** Called by the handler's thread. @returns whether the main thread must be notified; else it will read anyway */
  write(id: number, value: Uint8Array): boolean {
    let before: number
    do before = Atomics.exchange(this.#head, STATE, LOCKED)
    while (before === LOCKED)
    this.#head[WORK_ID] = id
    this.#head[LENGTH] = value.byteLength
    this.#value.set(value)
    Atomics.store(this.#head, STATE, UNREAD)
    return before === EMPTY
  }

  /**
   * Called by the main thread after it was notified. Never waits, because the thread may be terminated while it writes.
   *
   * @returns undefined if the thread is writing; then try again later
   */
  read(): { readonly id: number; readonly value: Uint8Array } | undefined {
    if (Atomics.compareExchange(this.#head, STATE, UNREAD, LOCKED) !== UNREAD) return undefined
    const progress = { id: this.#head[WORK_ID]!, value: this.#value.slice(0, this.#head[LENGTH]) }
    Atomics.store(this.#head, STATE, EMPTY)
    return progress
  }
}
