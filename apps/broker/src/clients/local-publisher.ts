import {
  type ErrorCode,
  errorOfPacket,
  GomqError,
  type Packet,
  PacketType,
  type PubackPacket,
  type SessionPublishPacket,
} from '@gomq/protocol'
import { LocalClient } from './local-client.js'

const STOPPING = 'the broker is stopping; try again later'

interface Waiter {
  readonly user?: string | null | undefined
  resolve(ack: PubackPacket): void
  reject(error: GomqError): void
}

/**
 * A publisher inside the broker. HTTP publishes through it, so that the same engine checks, stores and acknowledges the
 * messages of all protocols. The engine limits the number of unacknowledged batches; further batches wait here.
 */
export class LocalPublisher extends LocalClient {
  readonly #waiters = new Map<number, Waiter>()
  #waiting: { batch: Uint8Array; waiter: Waiter }[] = []
  #inflightMax = 0
  #nextRequestId = 2
  #closed: GomqError | undefined

  /**
   * Stores a batch of QoS 1, or a retained one. Settles when it has committed.
   * @param user  for whom it is published. A delayed message takes capacity of that user
   * @throws GomqError                  the engine has refused the batch, or the publisher is closed: it is not stored
   * @throws GomqError OUTCOME_UNKNOWN  the publisher was closed after the engine had taken the batch and before it
   *   committed: it may be stored
   */
  publish(batch: Uint8Array, user?: string | null): Promise<PubackPacket> {
    return new Promise((resolve, reject) => {
      if (this.#closed !== undefined) reject(this.#closed)
      else if (this.#waiters.size >= this.#inflightMax) this.#waiting.push({ batch, waiter: { user, resolve, reject } })
      else this.#publishNow(batch, { user, resolve, reject })
    })
  }

  /**
   * Publishes a batch of QoS 0 to the connected subscribers, or to the log if it is retained. The batch is not
   * acknowledged, but has a request id, so that a refusal is an ERROR and does not close the connection.
   * @throws GomqError  the engine has refused the batch; SHUTTING_DOWN if the broker is stopping
   */
  publishUnacknowledged(batch: Uint8Array, user?: string | null): void {
    if (this.#closed !== undefined) throw this.#closed
    const refusal: { error?: GomqError } = {}
    const requestId = this.#publishNow(batch, {
      user,
      resolve: () => undefined,
      reject: (error) => {
        refusal.error = error
      },
    })
    this.#waiters.delete(requestId)
    if (refusal.error !== undefined) throw refusal.error
  }

  /** Refuses further batches, but still waits for those already passed to the engine. Calling it again does nothing. */
  stopTaking(): void {
    this.#refuse('SHUTTING_DOWN', STOPPING)
  }

  /** Keeps the engine from disconnecting the publisher as idle. */
  ping(): void {
    if (this.#closed === undefined) this.host.handleLocalPacket(this, { type: PacketType.PINGREQ, requestId: 1 })
  }

  send(packet: Packet): void {
    if (packet.type === PacketType.CONNACK) this.#inflightMax = packet.inflightBatchesMax
    else if (packet.type === PacketType.PUBACK) this.#take(packet.requestId)?.resolve(packet)
    else if (packet.type === PacketType.ERROR) this.#take(packet.requestId)?.reject(errorOfPacket(packet))
    else if (packet.type === PacketType.DISCONNECT) this.#end(packet.code ?? 'SHUTTING_DOWN', packet.message)
  }

  close(): void {
    this.#end('SHUTTING_DOWN', STOPPING)
  }

  flush(): void {
    while (this.#waiting.length > 0 && this.#waiters.size < this.#inflightMax && this.#closed === undefined) {
      const { batch, waiter } = this.#waiting.shift()!
      this.#publishNow(batch, waiter)
    }
  }

  #publishNow(batch: Uint8Array, waiter: Waiter): number {
    const requestId = this.#nextRequestId
    this.#nextRequestId = requestId === 0xffff_ffff ? 2 : requestId + 1
    this.#waiters.set(requestId, waiter)
    const packet: SessionPublishPacket = { type: PacketType.PUBLISH, requestId, batch, user: waiter.user }
    this.host.handleLocalPacket(this, packet)
    return requestId
  }

  #take(requestId: number): Waiter | undefined {
    const waiter = this.#waiters.get(requestId)
    this.#waiters.delete(requestId)
    return waiter
  }

  #refuse(code: ErrorCode, message: string): void {
    this.#closed ??= new GomqError(code, message)
    for (const { waiter } of this.#waiting) waiter.reject(this.#closed)
    this.#waiting = []
  }

  /** Batches already passed to the engine get OUTCOME_UNKNOWN: they may be stored here or on another broker. */
  #end(code: ErrorCode, message: string): void {
    this.#refuse(code, message)
    const unknown = `the message was accepted but not confirmed, so it may or may not be stored (${message}); check whether it is stored before you send it again, or send each message with an idempotency key`
    for (const waiter of this.#waiters.values()) waiter.reject(new GomqError('OUTCOME_UNKNOWN', unknown))
    this.#waiters.clear()
  }
}
