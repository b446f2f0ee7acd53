import { Attribute, attributesOf, clearRetain, recordsStartOf, topicOf } from '@gomq/protocol'
import type { EngineContext } from '../engine-context.js'
import type { Session } from '../state/sessions/sessions.js'

/**
 * The retained wills of connections to earlier leaders. They are published late, when a device may have returned under
 * another client id. So they must not replace a value that was retained or cleared since this leader began.
 */
export class InheritedWills {
  readonly #context: EngineContext
  /** A client that returns to its session stores a new will, which is not in here. */
  readonly #wills = new WeakSet<Uint8Array>()
  /** Topics with wills that differ. Several devices report there, so a newer value says nothing about any one. */
  readonly #sharedTopics = new Set<string>()

  constructor(context: EngineContext, sessions: Iterable<Session>) {
    this.#context = context
    const payloadCrcs = new Map<string, number>()
    for (const { will } of sessions) {
      if (will === null || !(attributesOf(will) & Attribute.RETAIN)) continue
      const [topic, crc] = [topicOf(will), context.options.crc32(will.subarray(recordsStartOf(will)))]
      if ((payloadCrcs.get(topic) ?? crc) !== crc) this.#sharedTopics.add(topic)
      payloadCrcs.set(topic, crc)
      this.#wills.add(will)
      context.queue.unchangedRetained.add(topic)
    }
  }

  /** Publishes a will. An outdated one is dropped, or on a shared topic published without its retain flag. */
  publish(will: Uint8Array, publish: (will: Uint8Array) => void): void {
    if (!this.#wills.has(will)) return publish(will)
    const { queue, options } = this.#context
    const topic = topicOf(will)
    if (queue.unchangedRetained.has(topic)) {
      publish(will)
      // Inherited wills do not outdate each other.
      queue.unchangedRetained.add(topic)
    } else if (this.#sharedTopics.has(topic)) {
      const unretained = will.slice()
      clearRetain(unretained, options.crc32)
      publish(unretained)
    }
  }
}
