import { delayedTopicOf, type Offset, validateTopicName } from '@gomq/protocol'
import type { BrokerRequest } from '../../session/pending-requests.js'
import { Group, type GroupListOptions } from '../groups/group.js'
import { checkExtraOptions } from '../options/extra-options.js'

/** A message that waits to be delivered. */
export interface DelayedMessage {
  /** The offset that `publish` resolved with. */
  readonly offset: Offset
  /** When the message is delivered. */
  readonly deliverAt: Date
}

/**
 * The delayed messages of a topic: those that the broker has stored and not delivered yet.
 *
 *     const { offset } = await mq.publish('mails', mail, { delayMs: 86_400_000 })
 *     await mq.delayed('mails').cancel(offset)
 */
export class Delayed {
  static {
    checkExtraOptions('delayed', Delayed.prototype, { deliverNow: () => 0, cancel: () => 0 })
  }

  /** The topic that the messages were published to. */
  readonly topic: string
  /** The broker treats delayed messages like a group's messages that wait for a retry, so the same requests work. */
  readonly #waiting: Group

  /** @ignore */
  constructor(topic: string, ask: (request: BrokerRequest) => ReturnType<ConstructorParameters<typeof Group>[1]>) {
    validateTopicName(topic)
    this.topic = topic
    this.#waiting = new Group(delayedTopicOf(topic), ask)
  }

  /**
   * Lists the delayed messages, sorted by offset; at most 100 by default.
   * @throws GomqError NOT_AUTHORIZED  the client may not publish to the topic
   */
  async list(options: GroupListOptions = {}): Promise<DelayedMessage[]> {
    const messages = await this.#waiting.waiting(options)
    return messages.map(({ offset, until }) => ({ offset, deliverAt: until }))
  }

  /**
   * Cancels messages: they are never delivered. Resolves with the number of cancelled messages when the broker has
   * stored the change. Messages that are due, delivered or cancelled are not counted.
   * @throws GomqError NOT_AUTHORIZED  the client may not publish to the topic
   */
  cancel(offsets: number | readonly number[]): Promise<number> {
    return this.#waiting.cancel(offsets)
  }

  /**
   * Delivers delayed messages now. Resolves with the number of messages that were still waiting.
   * @throws GomqError  see {@link cancel}
   */
  deliverNow(offsets: number | readonly number[]): Promise<number> {
    return this.#waiting.retry(offsets)
  }
}
