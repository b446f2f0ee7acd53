import type { Writable } from 'node:stream'
import { cleaned, type Verbatim } from './format.js'

/** A stream for text. `isTTY` says whether it is a terminal. */
export interface TextStream {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

/** Bytes that are collected before they are written. */
const FLUSH_BYTES: number = 64 * 1024

/**
 * Collects output to make few writes: all pieces of one turn of the event loop are written together. Calls `onWritten`
 * of a piece after it was written, so that a message is acknowledged only after it was printed. When the reader has
 * gone (`| head`) or a write has failed, later output is dropped.
 */
export class Output {
  readonly #stream: Writable & TextStream
  readonly #onBroken: () => void
  #pieces: Uint8Array[] = []
  #callbacks: (() => void)[] = []
  #bytes = 0
  #isScheduled = false
  #isBroken = false
  #lastWrite: Promise<void> = Promise.resolve()

  /** @param onBroken  called once, when nothing can be written any more */
  constructor(stream: Writable & TextStream, onBroken: () => void = () => {}) {
    this.#stream = stream
    this.#onBroken = onBroken
    stream.on('error', this.#handleError)
  }

  /** Adds a piece, and cleans text. Returns a promise only if the buffer is full; await it before writing more. */
  write(piece: string | Verbatim, onWritten?: () => void): Promise<void> | void {
    if (this.#isBroken) return
    const reader = this.#stream.isTTY ? 'person' : 'program'
    const bytes = typeof piece === 'string' ? Buffer.from(cleaned(piece, reader)) : piece.verbatim
    this.#pieces.push(bytes)
    if (onWritten !== undefined) this.#callbacks.push(onWritten)
    this.#bytes += bytes.byteLength
    if (this.#bytes >= FLUSH_BYTES) return this.flush()
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(() => void this.flush())
  }

  /** Writes the collected output. Resolves when it was written, or dropped because nothing can be written any more. */
  flush(): Promise<void> {
    this.#isScheduled = false
    if (this.#pieces.length === 0 || this.#isBroken) return this.#lastWrite
    const bytes = this.#pieces.length === 1 ? this.#pieces[0]! : Buffer.concat(this.#pieces)
    const callbacks = this.#callbacks
    this.#pieces = []
    this.#callbacks = []
    this.#bytes = 0
    this.#lastWrite = new Promise((resolve) => {
      this.#stream.write(bytes, (error) => {
        if (!error) for (const callback of callbacks) callback()
        resolve()
      })
    })
    return this.#lastWrite
  }

  readonly #handleError = () => {
    if (this.#isBroken) return
    this.#isBroken = true
    this.#onBroken()
  }
}

/** The outputs of {@link print}: one for a stream, because each listens to its stream for good. */
const OUTPUTS = new WeakMap<Writable, Output>()

/** Writes to standard output. Resolves when it was written. */
export async function print(piece: string | Verbatim): Promise<void> {
  const output = OUTPUTS.get(process.stdout) ?? new Output(process.stdout)
  OUTPUTS.set(process.stdout, output)
  await output.write(piece)
  await output.flush()
}

/** Cleans a text for a person, and writes it at once. */
export function say(stream: TextStream, text: string): void {
  stream.write(cleaned(text, 'person'))
}

/** Calls `onFailure` once if writing fails. A reader that has gone (`| head`) is not a failure. */
export function onWriteFailure(stream: Writable, onFailure: (error: Error) => void): void {
  let hasFailed = false
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (hasFailed || error.code === 'EPIPE' || error.code === 'EOF') return
    hasFailed = true
    onFailure(error)
  })
}
