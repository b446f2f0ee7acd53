import { type ConnectPacket, PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import type { Broker } from '../../src/broker.js'
import type { Wire, WireHandler } from '../../src/clients/wire.js'
import { NativeClient } from './native-client.js'

/** A client on a wire in memory. If `isStuck` is set, the bytes that the broker writes stay pending. */
export class MemoryClient extends NativeClient implements Wire {
  readonly remote = 'memory'
  readonly waitedMs: number
  pendingBytes = 0
  isStuck = false
  isInside = false
  isPaused = false
  isEnded = false
  readonly #handler: WireHandler
  #stuck: Uint8Array[] = []

  constructor(broker: Broker, waitedMs = 0) {
    super()
    this.waitedMs = waitedMs
    this.#handler = broker.accept(this)
  }

  /** Connects and waits for CONNACK. */
  static async connect(
    broker: Broker,
    clientId: string | null = null,
    fields: Partial<ConnectPacket> = {},
  ): Promise<MemoryClient> {
    const client = new MemoryClient(broker)
    client.send(nativeConnectPacket({ clientId, ...fields }))
    await client.queue.take(PacketType.CONNACK)
    return client
  }

  sendBytes(bytes: Uint8Array): void {
    if (!this.isEnded) this.#handler.handleBytes(bytes)
  }

  /** Reads the pending bytes. */
  drain(): void {
    this.isStuck = false
    const chunks = this.#stuck
    this.#stuck = []
    this.pendingBytes = 0
    for (const chunk of chunks) this.queue.handleBytes(chunk)
    this.#handler.handleProgress()
  }

  /** Closes the connection from the client's side. */
  disconnect(): void {
    this.#close()
  }

  write(chunks: readonly Uint8Array[]): void {
    if (this.isEnded) return
    for (const chunk of chunks) {
      if (this.isStuck) {
        this.#stuck.push(chunk)
        this.pendingBytes += chunk.byteLength
      } else queueMicrotask(() => this.queue.handleBytes(chunk))
    }
  }

  end(): void {
    if (this.isEnded) return
    this.isEnded = true
    queueMicrotask(() => this.#close())
  }

  destroy(): void {
    this.end()
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.isPaused = false
  }

  #close(): void {
    if (this.queue.isClosed) return
    this.isEnded = true
    this.queue.handleClosed()
    this.#handler.handleClosed()
  }
}
