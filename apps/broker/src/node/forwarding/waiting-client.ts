import type { Wire, WireHandler } from '../../clients/wire.js'

/**
 * A temporary handler for a client whose real handler is not known yet. Pauses the wire, and buffers the bytes that
 * still arrive.
 */
export class WaitingClient implements WireHandler {
  readonly #wire: Wire
  readonly #early: Uint8Array[] = []
  #handler: WireHandler | undefined
  #isClosed = false

  constructor(wire: Wire) {
    this.#wire = wire
    wire.pause()
  }

  get isClosed(): boolean {
    return this.#isClosed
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
    this.#wire.pause()
  }

  handleProgress(): void {
    this.#handler?.handleProgress()
  }

  handleClosed(): void {
    this.#isClosed = true
    this.#handler?.handleClosed()
  }
}
