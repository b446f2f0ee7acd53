import {
  firstSequenceOf,
  NO_PRODUCER,
  type PublisherTagFields,
  producerEpochOf,
  producerIdOf,
  publisherTagOf,
  stampProducer,
} from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { PUBLISHERS_NAMED_AT_ONCE, PUBLISHERS_NAMED_MS } from '../limits.js'
import { publisherNumberOf } from '../state/producers/publisher-names.js'
import type { Timed } from '../time/timed.js'

/**
 * Records in the log which clients publish, so that the history of a message can name a publisher that is no longer
 * connected. One record lists all new publishers of several minutes, so the cost is very low.
 */
export class PublisherRecorder implements Timed {
  readonly #context: EngineContext
  /** Session keys of the publishers that are in no committed record yet. */
  readonly #unnamed = new Map<number, string>()
  #nextMs: number | undefined

  constructor(context: EngineContext) {
    this.#context = context
  }

  get nextDeadlineMs(): number | undefined {
    return this.#nextMs
  }

  /** Session key of the client that has published a batch; undefined: not known. */
  keyOf(batch: Uint8Array): string | undefined {
    const number = publisherNumberOf(batch)
    return this.#unnamed.get(number) ?? this.#context.state.publisherNames.of(number)
  }

  /** Notes the publisher of a batch that is about to be stored. */
  handleBatch(connection: Connection, batch: Uint8Array, nowMs: number): void {
    const number = publisherNumberOf(batch)
    if (number === 0 || connection.publisherNumber === number) return
    connection.publisherNumber = number
    if (!connection.isShared) this.name(batch, connection.clientId, nowMs)
  }

  /**
   * Writes the client's tag, a hash of its session key, into a batch that has no producer. Used for messages that are
   * stored together with control records: those of a transaction, or with a deduplication id.
   */
  sign(batch: Uint8Array, { clientId, isShared }: Connection, nowMs: number): void {
    if (isShared) return
    // Batches of MQTT clients already have a tag.
    if (publisherNumberOf(batch) === 0) this.#stamp(batch, publisherTagOf(clientId))
    this.name(batch, clientId, nowMs)
  }

  /** Writes the tag of the publisher of `source` into `batch`, which has no producer and copies its messages. */
  signAs(batch: Uint8Array, source: Uint8Array, nowMs: number): void {
    const key = this.keyOf(source)
    if (key === undefined) return
    const isTagged = producerIdOf(source) === 0
    const tag = { firstSequence: firstSequenceOf(source), producerEpoch: producerEpochOf(source) }
    this.#stamp(batch, isTagged ? tag : publisherTagOf(key))
    this.name(batch, key, nowMs)
  }

  /** Notes the publisher of a batch, unless it is already known. */
  name(batch: Uint8Array, key: string, nowMs: number): void {
    if (this.keyOf(batch) !== undefined) return
    this.#unnamed.set(publisherNumberOf(batch), key)
    this.#nextMs ??= nowMs + PUBLISHERS_NAMED_MS
  }

  handleTick(nowMs: number): void {
    if (this.#nextMs === undefined || nowMs < this.#nextMs) return
    this.#nextMs = undefined
    const named = [...this.#unnamed].slice(0, PUBLISHERS_NAMED_AT_ONCE)
    const hasMore = named.length < this.#unnamed.size
    const [numbers, keys] = [named.map(([number]) => number), named.map(([, key]) => key)]
    this.#context.queue.appendControl([{ kind: 'namePublishers', numbers, keys }], nowMs, () => {
      for (const number of numbers) this.#unnamed.delete(number)
      // The rest is recorded at once. This replaces a later time that new publishers may have set meanwhile.
      if (hasMore) this.#nextMs = this.#context.delivery.nowMs
    })
  }

  /** Forgets the unrecorded publishers. Called when this broker is no longer the leader. */
  clear(): void {
    this.#unnamed.clear()
    this.#nextMs = undefined
  }

  #stamp(batch: Uint8Array, tag: PublisherTagFields): void {
    stampProducer(batch, { producerId: NO_PRODUCER.producerId, ...tag }, this.#context.options.crc32)
  }
}
