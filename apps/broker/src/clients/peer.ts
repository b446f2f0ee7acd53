import type { EngineAnswer, ErrorCode } from '@gomq/protocol'
import type { Traffic } from '../measuring/traffic.js'
import type { LeaderAddress } from './leader-address.js'

/** Reasons for not reading from a client. They are bits, since several may apply. */
export const PauseReason = {
  OUTPUT: 1,
  DISK: 2,
  STOPPING: 4,
  WITHOUT_LEASE: 8,
  SUBSCRIBER: 16,
  FRAMES: 32,
  TURN: 64,
} as const

/** A client of the engine, known by its connection id: a client on a wire, or one inside the broker, as for HTTP. */
export interface Peer {
  /** Traffic counters, shared by all clients of the same protocol. */
  readonly traffic: Traffic
  /** Whether the client has completed CONNECT. */
  readonly isEstablished: boolean
  readonly connectionId: number
  /**
   * Milliseconds since the client last sent something; 0 while the broker does not read from it, and for a client
   * inside the broker.
   */
  readonly silentMs: number
  /** Adds a packet to the output of the current step. */
  send(packet: EngineAnswer): void
  /** Called when the engine has ended the connection. Closes it after the earlier packets are flushed. */
  close(): void
  /** Sends the packets of the step that has just ended. */
  flush(): void
  /** Adds a {@link PauseReason} and stops reading from the client. A client inside the broker ignores this. */
  pause(reason: number): void
  /** Removes one reason. Reading continues when none is left. */
  resume(reason: number): void
  /**
   * Tells the client why, and closes the connection without notifying the engine. Drops unsent output.
   * @param leader  addresses of the leader
   */
  abandon(code: ErrorCode, message: string, leader: LeaderAddress | null): void
}
