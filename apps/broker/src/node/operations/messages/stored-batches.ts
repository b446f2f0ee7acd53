import { baseOffsetOf, GomqError, isExpired, isHole, nextOffsetOf, type Offset, topicOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'

/** Bytes of one read. Messages that died together are mostly close together in the log. */
const READ_BYTES = 16 * 1024

/** Finds messages in the log by offset. Caches the last read, so nearby offsets in ascending order need only one. */
export class StoredBatches {
  readonly #broker: Broker
  #batches: readonly Uint8Array[] = []

  constructor(broker: Broker) {
    this.#broker = broker
  }

  /** The batch with the message at `offset`; undefined if the message has expired or was removed from the log. */
  async at(offset: Offset): Promise<Uint8Array | undefined> {
    const batch = await this.storedAt(offset)
    return batch === undefined || isExpired(batch, this.#broker.nowMs()) ? undefined : batch
  }

  /** Like {@link at}, but also returns expired messages. */
  async storedAt(offset: Offset): Promise<Uint8Array | undefined> {
    const batch = this.#find(offset) ?? (await this.#read(offset))
    return batch === undefined || isHole(batch, offset - baseOffsetOf(batch)) ? undefined : batch
  }

  /** The offsets of those messages that a group can dispatch again. */
  async thatCanComeAgain(offsets: readonly Offset[]): Promise<Offset[]> {
    const { listing } = this.#broker
    const found: Offset[] = []
    for (const offset of offsets) {
      const batch = await this.at(offset)
      if (batch !== undefined && !listing.isDeleted(topicOf(batch), batch)) found.push(offset)
    }
    return found
  }

  #find(offset: Offset): Uint8Array | undefined {
    return this.#batches.find((batch) => baseOffsetOf(batch) <= offset && offset < nextOffsetOf(batch))
  }

  async #read(from: Offset): Promise<Uint8Array | undefined> {
    try {
      this.#batches = (await this.#broker.read({ from, bytesMax: READ_BYTES, wants: () => true })).batches
      return this.#find(from)
    } catch (error) {
      // Retention has removed the offset meanwhile.
      if (error instanceof GomqError && error.code === 'OFFSET_OUT_OF_RANGE') return undefined
      throw error
    }
  }
}
