import type { PackedResult, SuspensionTerms } from '@gomq/protocol'

/** A message that a transaction acknowledges. */
export interface TransactedMessage {
  /** The membership or subscription that received the message. Only its client can acknowledge the message. */
  readonly receiver: object
  /** Missing for a durable subscription. */
  readonly group?: string
  /** Id of that membership or subscription, the same on every connection. */
  readonly subscriptionId: number
  /** Number of the dispatch of a group's message; undefined for a durable subscription. */
  readonly dispatchId: number | undefined
  readonly offset: number
  /** The result that is stored with the acknowledgement of a job. */
  readonly result?: PackedResult | undefined
  /** Set if the job is suspended, and not done. */
  readonly suspension?: SuspensionTerms | undefined
  /**
   * Milliseconds for which the broker keeps the message for this client if the connection is lost; 0: it delivers the
   * message again.
   */
  readonly keptMs: number
  /**
   * Reserves the message, so that only the transaction can settle it.
   *
   * @returns false if the program no longer holds the message, or if the broker will deliver it again
   */
  reserve(): boolean
  /** Called for a transaction that may wait for disk space. @returns a function to call when it has ended */
  handleMayWait?(): () => void
  /** Called when the transaction is stored. */
  finish(): void
  /** Called when the transaction was refused. The program can settle the message as before. */
  restore(): void
  /** Gets the error with which a transaction that suspends the job has failed. */
  handleRefused?(error: unknown): void
  /** Called when it is unknown whether the transaction is stored. If it is not, the message is delivered again. */
  lose(): void
}
