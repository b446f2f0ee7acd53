/** A subscription of a connection, or one of its consumers in a group. */
export interface OpenSubscription {
  readonly sessionKey: string
  /** The number that the client has given it. */
  readonly id: number
  readonly filters: readonly string[]
  readonly qos: number | null
  readonly name: string | null
  readonly group: string | null
  /** Number of messages that a consumer holds. */
  readonly heldCount?: number
  /** For a shared subscription of MQTT that holds messages: since when it has acknowledged none, ms since 1970. */
  readonly unansweredMs?: number | undefined
}
