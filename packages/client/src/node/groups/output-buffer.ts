import { CHUNK_OVERHEAD_BYTES, OUTPUT_CHUNKS_MAX, type OutputWrite } from '@gomq/protocol'
import { silent } from '../subscribing/silent.js'

/** Bytes of a job's chunks that may wait for the broker before its handler waits too. Also the most in one write. */
const BUFFER_BYTES = 256 * 1024

const WRITABLE = Promise.resolve()

interface OpenWrite {
  readonly chunks: Uint8Array[]
  readonly isSteps: true | undefined
  bytes: number
}

/**
 * The output of a running job on its way to the broker. One write is sent at a time, and the chunks that come meanwhile
 * form the next. Checkpoints and steps take their place in the same line. After a failure nothing more is sent.
 */
export class OutputBuffer {
  readonly #send: (write: OutputWrite) => Promise<unknown>
  readonly #writeBytesMax: number
  /** The write that still takes chunks. */
  #open: OpenWrite | undefined
  #pending: Promise<unknown> | undefined
  #sequence = 0
  #bytes = 0
  #failure: unknown

  /** @param earlier  a save that is on its way, and must be stored before the first chunk */
  constructor(send: (write: OutputWrite) => Promise<unknown>, messageBytesMax: number, earlier?: Promise<unknown>) {
    this.#send = send
    this.#writeBytesMax = Math.min(messageBytesMax, BUFFER_BYTES)
    if (earlier !== undefined) void this.inOrder(() => earlier)
  }

  /** Resolves when all that is in line now has ended, in whatever way; undefined: the line is empty. */
  get pending(): Promise<unknown> | undefined {
    return this.#pending
  }

  /** Why a chunk was not stored; undefined: none has failed. */
  get failure(): unknown {
    return this.#failure
  }

  /**
   * Resolves when there is space for another chunk; for the record of a step, when that is stored. An unhandled
   * rejection is ignored.
   */
  add(chunk: Uint8Array, isSteps?: true): Promise<void> {
    if (this.#failure !== undefined) return silent(Promise.reject(this.#failure))
    const bytes = CHUNK_OVERHEAD_BYTES + chunk.byteLength
    let write = this.#open
    const isFull = write?.chunks.length === OUTPUT_CHUNKS_MAX || (write?.bytes ?? 0) + bytes > this.#writeBytesMax
    if (write === undefined || isFull || write.isSteps !== isSteps) write = this.#open = this.#enqueueWrite(isSteps)
    write.chunks.push(chunk)
    write.bytes += bytes
    this.#bytes += bytes
    return this.#bytes <= BUFFER_BYTES && !isSteps ? WRITABLE : this.stored()
  }

  /** Takes the place of a chunk that cannot be sent, and rejects when the earlier ones are stored. */
  fail(error: unknown): Promise<void> {
    return this.inOrder(() => Promise.reject((this.#failure = error)))
  }

  /** Discards what was written since the last checkpoint. A write without chunks says that. */
  rewind(): void {
    this.#enqueueWrite()
  }

  /** Resolves when all chunks so far are stored, and rejects if one is not. An unhandled rejection is ignored. */
  stored(): Promise<void> {
    return silent(this.#afterPending(() => WRITABLE))
  }

  /** Calls `run` when all chunks so far are stored. Later ones wait for its end. */
  inOrder<T>(run: () => Promise<T>): Promise<T> {
    const running = this.#afterPending(run)
    const end = () => {
      if (this.#pending === pending) this.#pending = undefined
    }
    const pending: Promise<unknown> = running.then(end, end)
    this.#pending = pending
    this.#open = undefined
    return running
  }

  async #afterPending<T>(run: () => Promise<T>): Promise<T> {
    await this.#pending
    if (this.#failure !== undefined) throw this.#failure
    return await run()
  }

  #enqueueWrite(isSteps?: true): OpenWrite {
    const write: OpenWrite = { chunks: [], isSteps, bytes: 0 }
    void this.inOrder(async () => {
      if (this.#open === write) this.#open = undefined
      try {
        await this.#send({ sequence: this.#sequence, chunks: write.chunks, ...(isSteps && { isSteps }) })
        this.#sequence += Math.max(1, write.chunks.length)
        this.#bytes -= write.bytes
      } catch (error) {
        this.#failure = error
      }
    })
    return write
  }
}
