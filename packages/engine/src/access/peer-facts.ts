/** What only the driver knows about a connection. */
export interface PeerFacts {
  /** Messages and jobs that the client has sent on this connection. */
  readonly publishedMessages: number
  /** Messages and jobs that were delivered to this connection. */
  readonly deliveredMessages: number
  /** When the client last acknowledged a message, ms since 1970; 0: never, or only the engine knows. */
  readonly ackedMs: number
  /**
   * The unacknowledged offsets of each subscription that is not durable and has some, as flat half-open ranges by its
   * id. Undefined: the client's protocol does not acknowledge their messages.
   */
  unackedOffsets(): ReadonlyMap<number, readonly number[]> | undefined
}
