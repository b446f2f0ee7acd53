import { connect as connectTcp, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import {
  CONNECT_FRAME_BYTES_MAX,
  decodePacket,
  encodeFrame,
  encodeFrameHead,
  errorMessage,
  foreignProtocol,
  GomqError,
  type Packet,
  PacketType,
  type TlsCredentials,
} from '@gomq/protocol'
import { certificateComplaint, clearTimeout, queueMicrotask, setTimeout, startTls } from '@gomq/protocol/node'
import type { Address } from './address.js'
import { FrameReader } from './frame-reader.js'
import { WriteCoalescer } from './write-coalescer.js'

/** If more bytes than this wait for the socket, the connection reports that it is blocked. */
const OUTPUT_BYTES_MAX = 1024 * 1024

/**
 * Milliseconds that the broker has to read the last packets. Without this limit the client could not close if the
 * broker stops reading.
 */
const END_MS_MAX = 1000

/** Whether a socket can read into our own buffers. Bun and Deno implement the option `onread` only in part. */
const READS_IN_PLACE = !('Bun' in globalThis || 'Deno' in globalThis)

/** Events of a connection. */
export interface ConnectionHandler {
  handleOpen(): void
  /** A packet has arrived. If this throws, the connection closes. */
  handlePacket(packet: Packet): void
  /** Another part of a large packet has arrived. */
  handleProgress(): void
  /** All packets of a chunk from the socket were handled. */
  handlePause(): void
  handleBlocked(isBlocked: boolean): void
  /** The connection has closed, or could not be opened. Called once. */
  handleClosed(error: GomqError): void
}

/** One socket that sends and receives packets. */
export class Connection {
  readonly #socket: Socket
  readonly #frames = new FrameReader(CONNECT_FRAME_BYTES_MAX)
  readonly #handler: ConnectionHandler
  readonly #address: Address
  readonly #output = new WriteCoalescer()
  #isBlocked = false
  #isEnded = false
  /** Whether a packet has arrived, which shows that the other side is a broker. */
  #isGreeted = false
  #error: GomqError | null = null

  /** @param credentials  for addresses with TLS */
  constructor(address: Address, credentials: TlsCredentials, handler: ConnectionHandler) {
    this.#address = address
    this.#handler = handler
    const { host, port } = address
    const onread = {
      buffer: () => this.#frames.space(),
      callback: (bytes: number, buffer: Uint8Array) => {
        this.#handleData(buffer.subarray(0, bytes))
        return true
      },
    }
    this.#socket = address.isTls
      ? startTls(host, port, credentials)
      : connectTcp({ host, port, noDelay: true, ...(READS_IN_PLACE && { onread }) })
    this.#socket.once(address.isTls ? 'secureConnect' : 'connect', () => {
      const complaint =
        this.#socket instanceof TLSSocket ? certificateComplaint(this.#socket, { host, ca: credentials.ca }) : undefined
      if (complaint !== undefined) this.destroy(notTrusted(address, complaint))
      else if (!this.#isEnded) handler.handleOpen()
    })
    // Not emitted with `onread`.
    this.#socket.on('data', (chunk: Uint8Array) => this.#handleData(chunk))
    this.#socket.on('drain', () => this.#setBlocked(false))
    this.#socket.on('error', (cause) => this.#fail(cause))
    this.#socket.once('close', () => {
      this.#isEnded = true
      handler.handleClosed(this.#error ?? new GomqError('CONNECTION_LOST', `${address.text} closed the connection`))
    })
  }

  /** Largest frame that the connection accepts after the handshake. */
  set frameBytesMax(bytes: number) {
    this.#frames.frameBytesMax = bytes
  }

  /** Sends a packet. Packets of one turn of the event loop are written together. Does nothing after the end. */
  send(packet: Packet): void {
    if (this.#isEnded || this.#socket.destroyed) return
    if (this.#output.bytes === 0) queueMicrotask(() => this.write())
    if (packet.type === PacketType.PUBLISH) {
      this.#output.add(encodeFrameHead(packet))
      this.#output.add(packet.batch)
    } else this.#output.add(encodeFrame(packet))
    if (this.#output.bytes + this.#socket.writableLength > OUTPUT_BYTES_MAX) this.#setBlocked(true)
  }

  /** Closes the connection after everything that was sent. Later packets of the broker are ignored. */
  end(error: GomqError | null): void {
    if (this.#isEnded) return
    this.#isEnded = true
    this.#error ??= error
    this.write()
    this.#socket.end(() => this.#socket.destroy())
    const deadline = setTimeout(() => this.#socket.destroy(), END_MS_MAX)
    this.#socket.once('close', () => clearTimeout(deadline))
  }

  /** Closes the connection at once. Unsent packets are dropped, so that none of them arrives late. */
  destroy(error: GomqError): void {
    this.#isEnded = true
    this.#error ??= error
    const { connecting: isOpening, writableEnded: isEnding } = this.#socket
    // A TCP reset is not possible on a TLS socket or on a socket that is closing. A socket that is still connecting
    // would delay the reset until it has connected, and it has sent nothing anyway.
    if (this.#address.isTls || isOpening || isEnding) this.#socket.destroy()
    else this.#socket.resetAndDestroy()
  }

  /** Writes the packets that were sent in this turn of the event loop to the socket now. */
  write(): void {
    const writes = this.#output.take()
    if (writes.length === 0 || this.#socket.destroyed) return
    this.#socket.cork()
    for (const bytes of writes) this.#socket.write(bytes)
    this.#socket.uncork()
  }

  /** Sets whether the socket keeps the process alive. */
  keepProcessAlive(holds: boolean): void {
    this.#socket[holds ? 'ref' : 'unref']()
  }

  #handleData(chunk: Uint8Array): void {
    if (this.#isEnded) return
    try {
      this.#frames.push(chunk)
      for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
        const packet = decodePacket(frame)
        this.#isGreeted = true
        this.#handler.handlePacket(packet)
        if (this.#isEnded) return
      }
      if (this.#frames.takeGrowth()) this.#handler.handleProgress()
    } catch (error) {
      this.destroy(this.#isGreeted ? GomqError.from(error) : this.#notGomq(chunk, error))
      return
    }
    this.#handler.handlePause()
    this.write()
  }

  /** The error for an address where another program answers: the first bytes are no packet. */
  #notGomq(chunk: Uint8Array, cause: unknown): GomqError {
    const { text } = this.#address
    const advice = {
      HTTP: 'it speaks HTTP; the native protocol has a port of its own, 9000 unless the broker was told otherwise',
      TLS: 'it speaks TLS; use gomqs:// instead of gomq://',
      MQTT: 'it speaks MQTT',
      unknown: 'it does not speak the native protocol of GoMQ; is another program behind this port?',
    }
    const message = `no broker answers at ${text}: ${advice[foreignProtocol(chunk) ?? 'unknown']}`
    return new GomqError(GomqError.from(cause).code, message, { cause })
  }

  #setBlocked(isBlocked: boolean): void {
    if (this.#isBlocked === isBlocked) return
    this.#isBlocked = isBlocked
    this.#handler.handleBlocked(isBlocked)
  }

  #fail(cause: Error): void {
    // Node.js has no code for the second case, and OpenSSL's codes differ between versions.
    const isPlain = this.#address.isTls && /wrong version number|before secure TLS connection/i.test(cause.message)
    if (isPlain) {
      const message = `no connection to ${this.#address.text}: the server does not speak TLS; if that is intended, use gomq:// instead of gomqs://`
      this.#error ??= new GomqError('UNAVAILABLE', message, { cause })
    }
    // In errors of OpenSSL, `message` is full of numeric codes, and `reason` is the readable part.
    const { reason: alert } = cause as { readonly reason?: string }
    const reason = alert ?? errorMessage(cause)
    this.#error ??= new GomqError('UNAVAILABLE', `no connection to ${this.#address.text}: ${reason}`, { cause })
  }
}

function notTrusted({ text }: Address, complaint: string): GomqError {
  const message = `no connection to ${text}: the broker ${complaint}`
  return new GomqError('UNAVAILABLE', message, { cause: new Error(complaint) })
}
