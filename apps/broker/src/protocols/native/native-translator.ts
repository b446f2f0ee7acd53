import {
  CONNECT_FRAME_BYTES_MAX,
  decodePacket,
  type ErrorCode,
  encodeUtf8,
  FrameSplitter,
  foreignProtocol,
  frameBytesMaxFor,
  GomqError,
  type Packet,
  PacketType,
  PREVIOUS_FEATURES,
  REASON_LENGTH_MAX,
} from '@gomq/protocol'
import type { Translator } from '../protocol.js'
import { FrameWriter } from './frame-writer.js'

/** Splits the bytes of a native client into frames, and encodes the engine's answers as frames. */
export class NativeTranslator implements Translator {
  readonly hasRequests = false
  readonly hasOutput = false
  readonly #splitter: FrameSplitter
  readonly #frames = new FrameWriter()
  #isEstablished = false
  /** For all packets but TRANSACT, whose size the engine checks. */
  #frameBytesMax = CONNECT_FRAME_BYTES_MAX
  /** The foreign protocol that the newest bytes look like; only checked before CONNACK. */
  #spoken: ReturnType<typeof foreignProtocol>
  /** Whether the client speaks another protocol, and must be answered with bytes that are not a frame. */
  #isForeign = false

  /** @param join  joins the chunks of a frame into one array */
  constructor(join: (parts: readonly Uint8Array[]) => Uint8Array) {
    this.#splitter = new FrameSplitter(CONNECT_FRAME_BYTES_MAX, join)
  }

  get bufferedBytes(): number {
    return this.#splitter.bufferedBytes
  }

  push(chunk: Uint8Array): void {
    if (!this.#isEstablished) this.#spoken = foreignProtocol(chunk)
    this.#splitter.push(chunk)
  }

  next(): Packet | undefined {
    try {
      const frame = this.#splitter.next()
      if (frame === undefined) return undefined
      const packet = decode(frame)
      if (packet.type === PacketType.CONNECT) checkRelease(packet.features)
      if (frame.byteLength <= this.#frameBytesMax || packet.type === PacketType.TRANSACT) return packet
      throw new GomqError(
        'FRAME_TOO_LARGE',
        `a frame has ${frame.byteLength} bytes; the limit is ${this.#frameBytesMax}; send less or raise the message size limit`,
      )
    } catch (error) {
      if (this.#isEstablished || this.#spoken === undefined || !(error instanceof GomqError)) throw error
      this.#isForeign = true
      throw new GomqError(
        'MALFORMED_FRAME',
        `the client speaks ${this.#spoken}, and this is the port of GoMQ's native protocol`,
      )
    }
  }

  takeGrowth(): boolean {
    return this.#splitter.takeGrowth()
  }

  add(packet: Packet): void {
    if (packet.type === PacketType.CONNACK) {
      this.#isEstablished = true
      this.#frameBytesMax = frameBytesMaxFor(packet.messageBytesMax)
      this.#splitter.frameBytesMax = packet.bulkBytesMax ?? this.#frameBytesMax
    }
    this.#frames.add(packet)
  }

  addReceiving(): void {
    this.#frames.add({ type: PacketType.PINGRESP, requestId: 0 })
  }

  refuse(code: ErrorCode, message: string, leader: string | null, clusterId?: string): void {
    if (!this.#isForeign) {
      const reason = message.slice(0, REASON_LENGTH_MAX)
      this.#frames.add({ type: PacketType.DISCONNECT, code, message: reason, leader, clusterId })
    } else if (this.#spoken === 'HTTP') {
      this.#frames.addBytes(encodeUtf8(`${HTTP_REFUSAL}${message}. HTTP has a port of its own, 8000 by default.\n`))
    }
  }

  take(): Uint8Array[] {
    return this.#frames.take()
  }
}

const HTTP_REFUSAL = 'HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\n'

/** @throws GomqError UNSUPPORTED_VERSION  the client lacks a feature that the previous release's client has */
function checkRelease(features: readonly string[]): void {
  if (!PREVIOUS_FEATURES.every((name) => features.includes(name)))
    throw new GomqError(
      'UNSUPPORTED_VERSION',
      'this client is older than 0.13.0, and the broker does not serve it; upgrade the client (gomq, @gomq/client or gomqctl) to 0.13.0 or newer',
    )
}

/** Any error here counts as a malformed frame, because decoding depends only on the bytes. */
function decode(frame: Uint8Array): Packet {
  try {
    return decodePacket(frame)
  } catch (error) {
    throw GomqError.from(error, 'MALFORMED_FRAME')
  }
}
