import type { IncomingMessage } from 'node:http'
import { performance } from 'node:perf_hooks'
import { clearInterval, setInterval } from '@gomq/protocol/node'

/** Time that every body may take, however slowly it arrives. */
const REQUEST_TIMEOUT_MS = 30_000

/**
 * Lowest average rate for a body that takes longer than the timeout. Keeps a client from holding a connection by
 * sending a byte now and then. Even slow links are faster.
 */
const BODY_BYTES_PER_SEC_MIN: number = 16 * 1024

/** Interval between checks. A slow body may be noticed this much too late. */
const CHECK_INTERVAL_MS = 5_000

interface Body {
  /** Moves ahead by the length of each pause. */
  startedMs: number
  pausedAtMs?: number | undefined
  /** Bytes that the socket had received when the body began. */
  readonly readBytes: number
}

/** Ends requests whose body arrives too slowly. A large body over a slow link gets the time that it needs. */
export class BodyPace {
  readonly #nowMs: () => number
  readonly #bodies = new Map<IncomingMessage, Body>()
  #timer: NodeJS.Timeout | undefined

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Starts to watch a request whose headers have arrived. Call {@link end} when the request has ended. */
  begin(request: IncomingMessage): void {
    const { headers, socket } = request
    if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return
    this.#bodies.set(request, { startedMs: this.#nowMs(), readBytes: socket.bytesRead })
    this.#timer ??= setInterval(() => this.check(), CHECK_INTERVAL_MS).unref()
  }

  /** Stops the clock of a request while the broker does not read its body. */
  pause(request: IncomingMessage): void {
    const body = this.#bodies.get(request)
    if (body !== undefined) body.pausedAtMs = this.#nowMs()
  }

  /** Ends a {@link pause}. */
  resume(request: IncomingMessage): void {
    const body = this.#bodies.get(request)
    if (body?.pausedAtMs === undefined) return
    body.startedMs += this.#nowMs() - body.pausedAtMs
    body.pausedAtMs = undefined
  }

  /** Stops watching a request. Does nothing for a request without a body. */
  end(request: IncomingMessage): void {
    this.#bodies.delete(request)
  }

  /** Ends the requests that are too slow. */
  check(): void {
    const nowMs = this.#nowMs()
    for (const [request, { startedMs, pausedAtMs, readBytes }] of this.#bodies) {
      const bytes = request.socket.bytesRead - readBytes
      // A request that did not come over a socket (as in tests) has no byte count, and is never too slow.
      const isTooSlow = nowMs >= startedMs + REQUEST_TIMEOUT_MS + (1000 * bytes) / BODY_BYTES_PER_SEC_MIN
      if (request.complete || pausedAtMs !== undefined || !isTooSlow) continue
      this.#bodies.delete(request)
      // Node.js gives the same answer when headers arrive too slowly.
      request.socket.end('HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n', () => request.socket.destroy())
    }
    if (this.#bodies.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}
