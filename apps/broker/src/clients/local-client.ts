import { connectPacketWith, type ErrorCode, type Packet, PacketType } from '@gomq/protocol'
import type { Traffic } from '../measuring/traffic.js'
import type { Peer } from './peer.js'

/** What a client inside the broker needs from the broker. */
export interface LocalClientHost {
  /** Traffic counters, shared by all clients inside the broker. */
  readonly localTraffic: Traffic
  /** Passes a packet to the engine, in a step. */
  handleLocalPacket(client: Peer, packet: Packet): void
  /** Called when the client has ended. Removes it from the broker and, in a step, from the engine. */
  handleLocalOver(client: Peer): void
}

/** A client of the engine inside the broker, without a wire. Its connection cannot be lost, and it is never paused. */
export abstract class LocalClient implements Peer {
  readonly connectionId: number
  readonly silentMs = 0
  readonly isEstablished = true
  protected readonly host: LocalClientHost

  constructor(connectionId: number, host: LocalClientHost) {
    this.connectionId = connectionId
    this.host = host
  }

  get traffic(): Traffic {
    return this.host.localTraffic
  }

  abstract send(packet: Packet): void
  abstract close(): void
  abstract flush(): void

  /**
   * Connects the client to the engine, without a session.
   * @param agent  the client's name, for logs
   */
  connect(agent: string): void {
    this.host.handleLocalPacket(this, connectPacketWith({ agent }))
  }

  pause(): void {}

  resume(): void {}

  abandon(code: ErrorCode, message: string): void {
    this.send({ type: PacketType.DISCONNECT, code, message })
    this.close()
  }
}
