import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import type { Wire, WireHandler } from '../../clients/wire.js'
import type { Translator } from '../../protocols/protocol.js'

/** Most chunks of a first request. Each is kept, so a client that sends single bytes would cost much memory. */
const CHUNKS_MAX = 256

/** Bytes after which {@link WaitingClient.watchForEnd} stops reading. A usual CONNECT is much smaller. */
const WATCHED_BYTES_MAX = 16 * 1024

/**
 * A temporary handler for a client whose real handler is not known yet. Pauses the wire, and buffers the bytes that
 * still arrive.
 */
export class WaitingClient implements WireHandler {
  readonly #wire: Wire
  readonly #early: Uint8Array[] = []
  #handler: WireHandler | undefined
  #isClosed = false
  /** Gets the bytes while the wire is read on. */
  #read: ((chunk: Uint8Array) => void) | undefined

  constructor(wire: Wire) {
    this.#wire = wire
    wire.pause()
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Reads on to the end of the first request, and keeps the bytes. Undefined: it is not valid, or came too late. */
  firstRequest(translator: Translator, timeoutMs: number): Promise<ReturnType<Translator['next']>> {
    return new Promise((resolve) => {
      const end = (request?: ReturnType<Translator['next']>) => {
        clearTimeout(timer)
        this.#read = undefined
        this.#wire.pause()
        resolve(request)
      }
      const timer = setTimeout(() => end(), timeoutMs).unref()
      this.#read = (chunk) => {
        try {
          translator.push(chunk, 0)
          const request = translator.next()
          if (request !== undefined || this.#early.length >= CHUNKS_MAX) end(request)
        } catch {
          end()
        }
      }
      this.#wire.resume()
    })
  }

  /** Reads on a little, and keeps the bytes. That a client has given up shows only behind its last byte. */
  watchForEnd(): void {
    let bytes = 0
    this.#read = (chunk) => {
      bytes += chunk.byteLength
      if (bytes >= WATCHED_BYTES_MAX || this.#early.length >= CHUNKS_MAX) this.#wire.pause()
    }
    this.#wire.resume()
  }

  /** Passes all events to `handler` from now on, starting with the buffered ones. Call it once. */
  become(handler: WireHandler): void {
    this.#handler = handler
    this.#wire.resume()
    for (const chunk of this.#early.splice(0)) handler.handleBytes(chunk)
    if (this.#isClosed) handler.handleClosed()
  }

  handleBytes(chunk: Uint8Array): void {
    if (this.#handler !== undefined) return this.#handler.handleBytes(chunk)
    this.#early.push(chunk)
    if (this.#read === undefined) this.#wire.pause()
    else this.#read(chunk)
  }

  handleProgress(): void {
    this.#handler?.handleProgress()
  }

  handleClosed(): void {
    this.#isClosed = true
    this.#handler?.handleClosed()
  }
}
