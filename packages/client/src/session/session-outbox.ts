import type { ConnackPacket, GomqError, Packet } from '@gomq/protocol'

/** What a session asks of its driver. The order of the calls matters. */
export interface SessionOutbox {
  send(packet: Packet): void
  /**
   * Closes the connection after everything that was sent. `error` is the reason; null for a normal end. `leader` is
   * `host:port` of the broker to connect to next, if the current broker has named it. `isStale` says that the client
   * was silent for too long, not the broker.
   */
  disconnect(error: GomqError | null, leader?: string, isStale?: boolean): void
  /** The handshake is done. */
  connected(connack: ConnackPacket): void
  /** The broker has refused QoS 0 messages, whose publishes have resolved already. Not called for each message. */
  refused?(error: GomqError): void
  /**
   * The session is over, and the client must not reconnect: another client has taken the session over, or the broker
   * does not accept this client.
   */
  expelled(error: GomqError): void
}
