import type { ReplicaMessage } from './messages.js'

/** A connection between two brokers. Messages arrive in order and complete. */
export interface Link {
  /** Address of the other end, for logs. */
  readonly remote: string
  /** Number of bytes that wait to be sent. */
  readonly pendingBytes: number
  /** Sends a message. Does nothing if the link has closed. */
  send(message: ReplicaMessage): void
  /** Closes the link at once. The handler is notified. */
  close(): void
}

/** Receives the events of a link, in order; none after `handleClosed`. */
export interface LinkHandler {
  handleMessage(message: ReplicaMessage): void
  /** Called when more of a large message has arrived. Never called if messages always arrive as a whole. */
  handleProgress?(): void
  /** Called when all waiting bytes were sent. */
  handleDrained(): void
  handleClosed(): void
}

/**
 * Connects to the other brokers. Both ends have proved that they know the cluster's secret before a link is passed to
 * `accept`.
 */
export interface Transport {
  /**
   * Starts to accept links from other brokers. Settles when the transport is listening.
   * @throws GomqError CONFIG_INVALID  the address cannot be used
   */
  listen(accept: (link: Link) => LinkHandler): Promise<void>
  /** Opens a link and calls `accept` when it is open. @returns function that cancels the attempt or closes the link */
  open(address: string, accept: (link: Link) => LinkHandler, onFailed: (reason: LinkFailure) => void): () => void
  /** Settles when the links have sent the messages of this turn. Left out if they send at once. */
  flushed?(): Promise<void>
  close(): Promise<void>
}

/**
 * Why a link could not be opened. `refused`: the host answers, but no process listens there, so the process has ended;
 * a leader closes its listener last. `failed`: any other cause, which proves nothing.
 */
export type LinkFailure = 'refused' | 'failed'
