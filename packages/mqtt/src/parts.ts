import type { Crc32, Inflate, Random } from '@gomq/protocol'

/** Dependencies that all clients of one broker share. They are injected, so that the package stays pure. */
export interface MqttParts {
  readonly crc32: Crc32
  readonly inflate: Inflate
  /** Used for the producer ids of wills, for client ids that the broker assigns, and for skipping packet ids. */
  readonly random: Random
  /** The time, ms since 1970. Used only for the expiry of messages to MQTT 5 clients. */
  nowMs(): number
  /** Memory for the topics whose matching subscriptions are cached, of all clients. By default there is no limit. */
  readonly topicCacheBytes?: number
}
