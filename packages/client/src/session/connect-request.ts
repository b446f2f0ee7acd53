import {
  BatchBuilder,
  type ConnectPacket,
  type Crc32,
  CURRENT_FEATURES,
  connectPacketWith,
  DEFLATE_FEATURE,
  type Inflate,
  type ProducerId,
  type Random,
  randomIdentity,
} from '@gomq/protocol'
import type { PublishRequest } from './publishing/publish-request.js'

/** A message that the broker publishes when the client is lost. */
export interface Will {
  readonly request: PublishRequest
  /**
   * Seconds that the broker waits before it publishes the will. If the client reconnects in that time, nothing is
   * published.
   */
  readonly delaySec: number
}

/** What a client tells the broker when it connects. */
export interface ConnectRequestOptions {
  /** Null: the broker generates an id. */
  readonly clientId: string | null
  /** The authentication method. This and `authData` are null without authentication. */
  readonly authMethod: string | null
  readonly authData: Uint8Array | null
  readonly keepAliveSec: number
  readonly agent: string
  /** Whether the first connection discards the session that the broker has kept. */
  readonly cleanSession: boolean
  /** Seconds that the broker keeps the session after a connection has ended. */
  readonly sessionExpirySec: number
  readonly will: Will | null
  readonly random: Random
  readonly crc32: Crc32
  /** Decompresses batches. Without it the client neither accepts nor publishes compressed batches. */
  readonly inflate?: Inflate | undefined
}

/** Makes the CONNECT packet of each connection. */
export class ConnectRequest {
  readonly #options: ConnectRequestOptions
  #isKnown = false
  #instance: number | undefined
  #attempts = 0

  constructor(options: ConnectRequestOptions) {
    this.#options = options
  }

  /**
   * Called when the broker has accepted the client. From now on the session is this client's own, so later connections
   * do not discard it.
   */
  handleEstablished(): void {
    this.#isKnown = true
  }

  /**
   * The first packet of the next connection.
   *
   * @param wallMs  time of the will, in milliseconds since 1970
   */
  packet(requestId: number, wallMs: number): ConnectPacket {
    this.#instance ??= randomIdentity(this.#options.random)
    const { clientId, authMethod, authData, keepAliveSec, agent, cleanSession, sessionExpirySec, will } = this.#options
    return connectPacketWith({
      requestId,
      // The client offers DEFLATE even if it does not compress, so the broker need not decompress batches for it.
      features: [...(this.#options.inflate === undefined ? [] : [DEFLATE_FEATURE]), ...CURRENT_FEATURES],
      clientId,
      authMethod,
      authData,
      keepAliveSec,
      agent,
      cleanSession: cleanSession && !this.#isKnown,
      sessionExpirySec,
      will: will === null ? null : this.#packWill(will.request, wallMs),
      willDelaySec: will?.delaySec ?? 0,
      instance: this.#instance,
      attempt: ++this.#attempts,
    })
  }

  /**
   * Packs the will with a new producer id for each connection. Each lost connection publishes its will, and the broker
   * would drop a second will of the same producer as a duplicate.
   */
  #packWill(request: PublishRequest, wallMs: number): Uint8Array {
    const { random, crc32 } = this.#options
    const producerId = randomIdentity(random) as ProducerId
    return packWill(request, producerId, wallMs, crc32)
  }
}

/** Encodes a will as a batch of one record, with sequence 0. */
export function packWill(request: PublishRequest, producerId: ProducerId, wallMs: number, crc32: Crc32): Uint8Array {
  const builder = new BatchBuilder(request.topic, request.attributes, request.ttlMs)
  builder.append({ ...request, timestampDeltaMs: 0 })
  return builder.finish({ baseTimestampMs: wallMs, producerId, producerEpoch: 0, firstSequence: 0 }, crc32)
}
