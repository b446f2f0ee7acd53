import { GomqError } from '@gomq/protocol'
import { memoryPlan } from '../../../memory-plan.js'
import { takesTooMuch } from '../../../shared-buffer.js'

/**
 * Counts the bytes that HTTP requests use: bodies that are being read or stored, and answers that the client has not
 * read yet. Limits the memory that all clients together can use.
 */
export class RequestMemory {
  readonly #bytesMax: number
  #bytes = 0
  readonly #byRequest = new Map<object, number>()

  constructor(bytesMax: number = memoryPlan().httpBytesMax) {
    this.#bytesMax = bytesMax
  }

  get bytes(): number {
    return this.#bytes
  }

  /**
   * Counts `bytes` more for the request, until {@link release}.
   * @throws GomqError LIMIT_EXCEEDED  all requests together would use too much; nothing is counted
   */
  hold(request: object, bytes: number): void {
    const own = (this.#byRequest.get(request) ?? 0) + bytes
    if (takesTooMuch(own, this.#bytes + bytes, this.#bytesMax)) {
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `bodies and answers of all HTTP requests take ${this.#bytes} bytes; the limit is ${this.#bytesMax}; try again later, or start the broker with more memory (--memory-bytes)`,
        { subcode: 'BUSY' },
      )
    }
    this.#bytes += bytes
    this.#byRequest.set(request, own)
  }

  /** Releases the bytes of a request, if it has any. */
  release(request: object): void {
    this.#bytes -= this.#byRequest.get(request) ?? 0
    this.#byRequest.delete(request)
  }
}
