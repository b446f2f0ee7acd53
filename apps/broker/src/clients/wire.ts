/**
 * One end of a byte stream to a client: a TCP socket, or a simulated one. Methods return at once, and never call the
 * {@link WireHandler} before they have returned.
 */
export interface Wire {
  /** Address of the client, for logs. */
  readonly remote: string
  /**
   * Whether the client connected to the address for the brokers' internal network. A redirect then names an address in
   * that network.
   */
  readonly isInside?: boolean
  /**
   * Whether the client connected to the additional address without TLS that a broker with TLS may have. Such a client
   * is not told the addresses of other brokers.
   */
  readonly isPlain?: boolean
  /** Whether the client uses WebSocket, here or at the broker that forwards it. */
  readonly isWebSocket?: boolean
  /** Milliseconds for which the client was connected before the broker got the wire. They count towards its CONNECT. */
  readonly waitedMs?: number
  /** Name in the client's certificate, if it has a valid one. */
  readonly certificateName?: string | undefined
  /** Bytes passed to {@link write} that were not sent yet. */
  readonly pendingBytes: number
  /** Whether bytes have arrived that the handler gets in a later turn of the event loop. */
  readonly hasUnhandled?: boolean
  /**
   * Sends the chunks in order. They must not be changed afterwards. After {@link end} or {@link destroy} they are
   * dropped.
   */
  write(chunks: readonly Uint8Array[]): void
  /**
   * Sends the pending bytes, then closes. Closes anyway if sending makes no progress. Calling it again does nothing.
   */
  end(): void
  /** Closes at once and drops the pending bytes. */
  destroy(): void
  /** Stops reading until {@link resume}. The handler may still get bytes that were read before. */
  pause(): void
  resume(): void
}

/** Events of a wire. */
export interface WireHandler {
  /** Bytes have arrived. The handler owns the chunk from now on. */
  handleBytes(chunk: Uint8Array): void
  /** Some of the pending bytes were sent. */
  handleProgress(): void
  /** The wire has closed, for whatever reason. The last event, called once. */
  handleClosed(): void
}
