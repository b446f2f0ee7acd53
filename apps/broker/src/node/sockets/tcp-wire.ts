import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { joinBytes, setTimeout } from '@gomq/protocol/node'
import type { TimeSlicer } from '../../clients/time-slicer.js'
import type { Wire, WireHandler } from '../../clients/wire.js'
import { originOf, remoteOf } from '../origin/client-origin.js'
import { WriteScheduler } from './write-scheduler.js'

/** Largest write to the socket. Each finished write shows {@link TcpWire} that the client still reads. */
const WRITE_BYTES_MAX = 256 * 1024

const WRITES = new WriteScheduler()

/** The socket is paused while at least this many received bytes wait for another turn. */
const UNHANDLED_BYTES_MAX = 64 * 1024

/** Estimate of the time that Node.js needs to close a socket, after the call that ends it has returned. */
const CLOSING_MS = 0.05

/** Decides in which turn of the event loop a socket's events are handled. */
type SocketTurns = Pick<TimeSlicer, 'run' | 'mayRunUntimed' | 'charge'>

const AT_ONCE: SocketTurns = { run: (work) => work(), mayRunUntimed: () => true, charge: () => undefined }

/** Time that a closing connection has to send its last bytes. */
const LINGER_MS = 2_000

/** How a client has connected. */
export type Entrance = { readonly [K in 'isInside' | 'isPlain' | 'waitedMs']?: Wire[K] | undefined }

/**
 * A TCP socket as a {@link Wire}, with or without TLS or WebSocket. There is only one write at a time, of at most 256
 * KiB. Chunks that are added meanwhile go out together in the next `writev`. So {@link pendingBytes} is exact, and the
 * broker can distinguish a slow client from one that has stopped reading.
 */
export class TcpWire implements Wire {
  readonly remote: string
  readonly isInside: boolean
  readonly isPlain: boolean
  readonly isWebSocket: boolean
  readonly waitedMs: number
  readonly certificateName: string | undefined
  readonly #socket: Duplex
  #handler: WireHandler | undefined
  #queue: (Uint8Array | undefined)[] = []
  /** Index of the first chunk that was not yet written to the socket. The places below it are empty. */
  #first = 0
  #pendingBytes = 0
  #isWriting = false
  /** Whether the next write was postponed to another turn of the event loop. */
  #isWaiting = false
  /** Received chunks that wait for another turn. */
  #unhandled: Uint8Array[] | undefined
  #unhandledBytes = 0
  /** Whether the handler has paused the wire. */
  #isPaused = false
  #isEnding = false
  #isClosed = false

  /** @param stream  the stream for the client's protocol, if that is not the socket itself */
  constructor(
    socket: Socket,
    { isInside = false, isPlain = false, waitedMs = 0 }: Entrance = {},
    stream: Duplex = socket,
  ) {
    this.#socket = stream
    this.remote = remoteOf(socket)
    this.isInside = isInside
    this.isPlain = isPlain
    this.waitedMs = waitedMs
    const origin = originOf(socket)
    this.isWebSocket = stream !== socket || origin?.isWebSocket === true
    this.certificateName = origin?.certificateName
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  get hasUnhandled(): boolean {
    return this.#unhandled !== undefined
  }

  /** Starts the flow of bytes, and passes events to `handler`, in their order. Call it once. */
  start(handler: WireHandler, turns: SocketTurns = AT_ONCE): void {
    this.#handler = handler
    this.#socket.on('data', (chunk: Uint8Array) => {
      if (this.#unhandled === undefined && turns.mayRunUntimed()) handler.handleBytes(chunk)
      else this.#handleInTurn(chunk, turns)
    })
    // 'close' follows every error. Resets by the client are normal.
    this.#socket.on('error', () => undefined)
    const handleEnd = () =>
      turns.run(() => {
        turns.charge(CLOSING_MS)
        this.end()
      })
    // Unlike bytes, the end does not wait for a listener.
    if (this.#socket.readableEnded) handleEnd()
    else this.#socket.on('end', handleEnd)
    this.#socket.on('close', () => {
      // A socket that was paused for the queue has buffered more, and does not emit these bytes after a reset.
      if (this.#unhandledBytes >= UNHANDLED_BYTES_MAX)
        for (let rest = this.#socket.read(); rest !== null; rest = this.#socket.read()) this.#handleInTurn(rest, turns)
      this.#isClosed = true
      this.#queue = []
      this.#pendingBytes = 0
      turns.run(() => handler.handleClosed())
    })
  }

  write(chunks: readonly Uint8Array[]): void {
    if (this.#isEnding || this.#isClosed) return
    for (const chunk of chunks) {
      this.#pendingBytes += chunk.byteLength
      for (let at = 0; at < chunk.byteLength; at += WRITE_BYTES_MAX) {
        this.#queue.push(chunk.byteLength <= WRITE_BYTES_MAX ? chunk : chunk.subarray(at, at + WRITE_BYTES_MAX))
      }
    }
    // A write of no bytes would never finish, and `end` would wait for it.
    if (this.#isWriting || this.#pendingBytes === 0) return
    this.#isWriting = this.#isWaiting = true
    WRITES.run(() => this.#begin())
  }

  end(): void {
    if (this.#isEnding || this.#isClosed) return
    // Start a postponed write now, because the process may exit before the next turn.
    this.#begin()
    this.#isEnding = true
    // Keep reading: with unread bytes, closing would reset the connection, and the client could lose the last data.
    this.#socket.resume()
    if (!this.#isWriting) this.#socket.end()
    setTimeout(() => this.#socket.destroy(), LINGER_MS).unref()
  }

  destroy(): void {
    this.#isEnding = true
    this.#socket.destroy()
  }

  pause(): void {
    this.#isPaused = true
    if (!this.#isEnding) this.#socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#unhandledBytes < UNHANDLED_BYTES_MAX) this.#socket.resume()
  }

  /** Queues a chunk. All chunks that arrive before its turn are handled together with it. */
  #handleInTurn(chunk: Uint8Array, turns: SocketTurns): void {
    this.#unhandledBytes += chunk.byteLength
    if (this.#unhandled === undefined) {
      this.#unhandled = [chunk]
      turns.run(() => this.#handleUnhandled())
    } else this.#unhandled.push(chunk)
    if (this.#unhandledBytes >= UNHANDLED_BYTES_MAX) this.#socket.pause()
  }

  #handleUnhandled(): void {
    const chunks = this.#unhandled!
    this.#unhandled = undefined
    this.#unhandledBytes = 0
    this.#handler!.handleBytes(chunks.length === 1 ? chunks[0]! : joinBytes(chunks))
    if (!this.#isPaused || this.#isEnding) this.#socket.resume()
  }

  #begin(): void {
    if (this.#isWaiting && !this.#isClosed) this.#writeSome()
    this.#isWaiting = false
  }

  #writeSome(): void {
    const socket = this.#socket
    let bytes = 0
    let end = this.#first
    while (end < this.#queue.length && (bytes === 0 || bytes + this.#queue[end]!.byteLength <= WRITE_BYTES_MAX)) {
      bytes += this.#queue[end++]!.byteLength
    }
    const done = (error?: Error | null): void => {
      if (!error) this.#handleWritten(bytes)
    }
    if (end - this.#first > 1) socket.cork()
    for (; this.#first < end; this.#first++) {
      const chunk = this.#queue[this.#first]!
      this.#queue[this.#first] = undefined
      if (this.#first === end - 1) socket.write(chunk, done)
      else socket.write(chunk)
    }
    socket.uncork()
    if (this.#first === this.#queue.length || this.#first > 1024) {
      this.#queue = this.#queue.slice(this.#first)
      this.#first = 0
    }
  }

  #handleWritten(bytes: number): void {
    if (this.#isClosed) return
    this.#pendingBytes -= bytes
    this.#isWriting = this.#pendingBytes > 0
    if (this.#isWriting) this.#writeSome()
    else if (this.#isEnding) this.#socket.end()
    this.#handler?.handleProgress()
  }
}
