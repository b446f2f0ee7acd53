import { Attribute, attributesOf, clearRetain, decodeRecord, equalBytes, recordsStartOf, topicOf } from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { Session } from '../state/sessions/sessions.js'

interface Payload {
  readonly value: Uint8Array
  /** Number of connected clients that have left a will with it again. */
  count: number
}

/**
 * The wills of connections to earlier leaders. They are published late, when a device may have returned under another
 * client id. So such a will is dropped if a connected client has left the same one since. And a retained one must not
 * replace a value that was retained or cleared since this leader began.
 */
export class InheritedWills {
  readonly #context: EngineContext
  /** A client that returns to its session stores a new will, which is not in here. */
  readonly #wills = new WeakSet<Uint8Array>()
  /** Topics with retained wills that differ. Several devices report there, so a newer value says nothing about one. */
  readonly #sharedTopics = new Set<string>()
  /** The payloads of the inherited wills, by their checksum and topic. */
  readonly #payloads = new Map<string, Payload[]>()
  readonly #returnedOf = new Map<Connection, Payload>()

  constructor(context: EngineContext, sessions: Iterable<Session>) {
    this.#context = context
    const payloadCrcs = new Map<string, number>()
    for (const { will } of sessions) {
      if (will === null) continue
      this.#wills.add(will)
      const { key, value, found } = this.#lookUp(will)
      if (found === undefined) this.#payloads.set(key, [...(this.#payloads.get(key) ?? []), { value, count: 0 }])
      if (!(attributesOf(will) & Attribute.RETAIN)) continue
      const [topic, crc] = [topicOf(will), context.options.crc32(will.subarray(recordsStartOf(will)))]
      if ((payloadCrcs.get(topic) ?? crc) !== crc) this.#sharedTopics.add(topic)
      payloadCrcs.set(topic, crc)
      context.queue.unchangedRetained.add(topic)
    }
  }

  /** Called when a client connects with a will. */
  handleWill(connection: Connection, will: Uint8Array): void {
    const returned = this.#lookUp(will).found
    if (returned === undefined) return
    returned.count++
    this.#returnedOf.set(connection, returned)
  }

  handleEnded(connection: Connection): void {
    const returned = this.#returnedOf.get(connection)
    if (returned === undefined) return
    returned.count--
    this.#returnedOf.delete(connection)
  }

  /** Publishes a will. An outdated one is dropped, or on a shared topic published without its retain flag. */
  publish(will: Uint8Array, publish: (will: Uint8Array) => void): void {
    if (!this.#wills.has(will)) return publish(will)
    if (this.#lookUp(will).found!.count > 0) return
    if (!(attributesOf(will) & Attribute.RETAIN)) return publish(will)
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

  #lookUp(will: Uint8Array): { key: string; value: Uint8Array; found: Payload | undefined } {
    const { value } = decodeRecord(will, recordsStartOf(will), will.byteLength)
    const key = `${this.#context.options.crc32(value)} ${topicOf(will)}`
    return { key, value, found: this.#payloads.get(key)?.find((other) => equalBytes(other.value, value)) }
  }
}
