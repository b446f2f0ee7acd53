import { type Offset, recordCountOf } from '@gomq/protocol'
import { HELD_BATCH_BYTES, HELD_BYTES_MAX, HELD_PLACE_BYTES } from '../limits.js'
import type { SharedMemory } from '../state/shared-memory.js'

/** An unlogged batch that waits. The subscriptions that hold it share this object. */
interface HeldBatch {
  readonly batch: Uint8Array
  readonly topic: string
  /** Rises with each batch. */
  readonly sequence: number
  /** Its place in the log: the high watermark when it was published. */
  readonly place: Offset
  /** The memory that it takes. A view keeps its whole buffer alive. */
  readonly bytes: number
  holders: number
}

/** The batches that one subscription holds, the oldest first. Never empty. */
export interface HeldQueue {
  readonly batches: HeldBatch[]
  /** No batch has an earlier place for this subscription. */
  placeMin: number
  bytes: number
}

/** The parts of a subscription that are used here. */
interface Holder {
  held: HeldQueue | undefined
  missedQos0: number
  wants(topic: string): boolean
}

/**
 * Keeps unlogged messages for subscriptions that cannot get them yet. A subscription may hold {@link HELD_BYTES_MAX},
 * and no more than it leaves free for the others. Beyond that its oldest messages are dropped, so that it still gets
 * the latest value of a topic.
 */
export class HeldMessages {
  /** Number of messages that were dropped, counted once for each subscription. */
  missedCount = 0
  readonly #memory: SharedMemory
  /** The subscribers of a topic hold the same batch one after another. */
  #newest: HeldBatch | undefined
  #sequence = 0

  constructor(memory: SharedMemory) {
    this.#memory = memory
  }

  add(subscription: Holder, batch: Uint8Array, topic: string, place: Offset): void {
    if (this.#newest?.batch !== batch) {
      const bytes = batch.buffer.byteLength + HELD_BATCH_BYTES
      this.#newest = { batch, topic, sequence: this.#sequence++, place, bytes, holders: 0 }
    }
    this.#push(subscription, this.#newest)
  }

  /** Gives a new subscription the batches of its topics that others still hold. They follow its retained messages. */
  inherit(subscription: Holder, others: Iterable<Holder>, highWatermark: Offset): void {
    const wanted = new Set<HeldBatch>()
    for (const { held } of others)
      for (const one of held?.batches ?? []) if (subscription.wants(one.topic)) wanted.add(one)
    for (const one of [...wanted].sort((a, b) => a.sequence - b.sequence)) this.#push(subscription, one)
    if (subscription.held !== undefined) subscription.held.placeMin = highWatermark
  }

  #push(subscription: Holder, held: HeldBatch): void {
    const memory = this.#memory
    memory.bytes += HELD_PLACE_BYTES + (held.holders++ === 0 ? held.bytes : 0)
    subscription.held ??= { batches: [], placeMin: 0, bytes: 0 }
    const queue = subscription.held
    queue.batches.push(held)
    queue.bytes += held.bytes
    while (queue.batches.length > 1 && queue.bytes > Math.min(HELD_BYTES_MAX, memory.bytesMax - memory.bytes))
      this.#dropOldest(subscription)
    if (memory.bytes > memory.bytesMax) this.#dropOldest(subscription)
  }

  /** Whether the subscription holds a batch that was published before the record at `offset` committed. */
  hasBefore({ held }: Holder, offset: number): boolean {
    return held !== undefined && Math.max(held.batches[0]!.place, held.placeMin) <= offset
  }

  /** Removes and returns the oldest batch of a subscription that holds one. */
  take(subscription: Holder): Uint8Array {
    const queue = subscription.held!
    const held = queue.batches.shift()!
    queue.bytes -= held.bytes
    if (queue.batches.length === 0) subscription.held = undefined
    this.#memory.bytes -= HELD_PLACE_BYTES + (--held.holders === 0 ? held.bytes : 0)
    if (held.holders === 0 && held === this.#newest) this.#newest = undefined
    return held.batch
  }

  /** Counts the messages of a batch that the subscription will not get. */
  miss(subscription: Holder, batch: Uint8Array): void {
    const count = recordCountOf(batch)
    subscription.missedQos0 += count
    this.missedCount += count
  }

  dropAll(subscription: Holder): void {
    while (subscription.held !== undefined) this.#dropOldest(subscription)
  }

  #dropOldest(subscription: Holder): void {
    this.miss(subscription, this.take(subscription))
  }
}
