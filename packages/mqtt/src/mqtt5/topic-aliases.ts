import { MqttError } from '../codec/mqtt-error.js'
import { ReasonCode } from '../codec/reason-code.js'
import { TOPIC_ALIASES_MAX } from '../limits.js'

/** Topic aliases from a client. They are valid for one connection [MQTT-3.3.2-7]. */
export class ReceivedAliases {
  readonly #topics = new Map<number, string>()

  /**
   * Returns the topic of a message with an alias. A message with both a topic and an alias sets the alias.
   * @throws MqttError  the alias is out of range, or has no topic
   */
  resolve(topic: string, alias: number): string {
    if (alias === 0 || alias > TOPIC_ALIASES_MAX)
      throw new MqttError(
        ReasonCode.TOPIC_ALIAS_INVALID,
        `the topic alias ${alias} is out of range; CONNACK allows 1 to ${TOPIC_ALIASES_MAX}`,
      )
    if (topic !== '') {
      this.#topics.set(alias, topic)
      return topic
    }
    const known = this.#topics.get(alias)
    if (known !== undefined) return known
    throw new MqttError(ReasonCode.PROTOCOL_ERROR, `the topic alias ${alias} has no topic yet`)
  }
}

/** Topic aliases for messages to a client. When all are taken, the least recently used topic loses its alias. */
export class SentAliases {
  readonly #max: number
  /** Aliases by topic, least recently used first. */
  readonly #aliases = new Map<string, number>()

  /** @param allowed  the client's topic alias maximum */
  constructor(allowed: number) {
    this.#max = Math.min(allowed, TOPIC_ALIASES_MAX)
  }

  /** Returns the alias that the client knows for a topic, and marks it as recently used. Undefined if there is none. */
  use(topic: string): number | undefined {
    const alias = this.#aliases.get(topic)
    if (alias === undefined) return undefined
    this.#aliases.delete(topic)
    this.#aliases.set(topic, alias)
    return alias
  }

  /**
   * Assigns an alias, which must be sent together with the topic. Returns undefined if the client accepts no aliases.
   */
  assign(topic: string): number | undefined {
    if (this.#max === 0) return undefined
    let alias = this.#aliases.size + 1
    if (alias > this.#max) {
      const [oldest, freed] = this.#aliases.entries().next().value!
      this.#aliases.delete(oldest)
      alias = freed
    }
    this.#aliases.set(topic, alias)
    return alias
  }
}
