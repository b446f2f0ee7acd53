import {
  Attribute,
  attributesOf,
  type BatchPart,
  baseOffsetOf,
  type Crc32,
  isExpired,
  type Offset,
  recordCountOf,
  tableStartOf,
  topicOf,
} from '@gomq/protocol'
import { joinBatches } from '@gomq/protocol/internal'
import type { Authorizer } from '../access/authorizer.js'
import { hiddenLetters } from '../access/letter-access.js'
import { JOINED } from '../limits.js'
import type { CommittedState } from '../state/committed-state.js'
import type { Subscription } from './subscription.js'

const NEVER_JOINED = Attribute.CONTROL | Attribute.SPARSE | Attribute.COMPRESSION_MASK

/** Joins the small batches of a read that a subscription gets as they are (docs/decisions/0100). */
export class BatchJoiner {
  readonly #state: CommittedState
  readonly #authorizer: Authorizer
  readonly #crc32: Crc32

  constructor(state: CommittedState, authorizer: Authorizer, crc32: Crc32) {
    this.#state = state
    this.#authorizer = authorizer
    this.#crc32 = crc32
  }

  /**
   * Joins the batches from index `from` on, up to the first that needs a decision of its own or exceeds the credit.
   * Counts them as delivered, and moves the subscription's position past them and the gaps between them.
   * @returns the delivery, and the index after its last batch; undefined if no batch was taken
   */
  take(
    subscription: Subscription,
    batches: readonly Uint8Array[],
    from: number,
    nowMs: number,
  ): { readonly joined: BatchPart; readonly to: number } | undefined {
    const { connection, keepsAcks, creditMessages, creditBytes } = subscription
    const hasDenials = subscription.readable.denied.length > 0 || this.#authorizer.hasDenials?.(connection.identity)
    const { floorMax } = this.#state.policies
    let position: number = subscription.position
    let messages = 0
    let recordBytes = 0
    let bytes = 0
    let to = from
    for (; to < batches.length; to++) {
      const batch = batches[to]!
      bytes += batch.length
      if (batch.length > JOINED.batchBytesMax || bytes > JOINED.bytesMax) break
      const base = baseOffsetOf(batch)
      if (base < position || attributesOf(batch) & NEVER_JOINED || isExpired(batch, nowMs)) break
      if (base < floorMax && this.#state.isDead(topicOf(batch), batch)) break
      if (hasDenials && !this.#isAllowed(subscription, batch)) break
      const count = recordCountOf(batch)
      const size = batch.length - tableStartOf(batch) - 4 * count
      if (messages + count > creditMessages || recordBytes + size > creditBytes) break
      messages += count
      recordBytes += size
      position = base + count
      if (keepsAcks) subscription.unacked.add(base, position)
    }
    if (to === from) return undefined
    subscription.creditMessages -= messages
    subscription.creditBytes -= recordBytes
    subscription.position = position as Offset
    return { joined: joinBatches(batches.slice(from, to), messages, this.#crc32), to }
  }

  /** A read that finds its batches by their filters also returns those of denied topics. */
  #isAllowed(subscription: Subscription, batch: Uint8Array): boolean {
    const { identity } = subscription.connection
    return subscription.wants(topicOf(batch)) && hiddenLetters(this.#authorizer, identity, batch) === undefined
  }
}
