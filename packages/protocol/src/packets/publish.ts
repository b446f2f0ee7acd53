import { PUBLIST_BATCHES_MAX } from '../limits.js'
import type { Epoch, Offset } from '../numbers.js'
import { duplicatesField } from './batch-ids.js'
import { addedLater, bytes, type Field, integer, list, offsetField, oneOf, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { tuple } from './tuple.js'

/** How safe a message was when its publish was acknowledged. */
export type Durability = 'written' | 'synced' | 'replicated'

/** Publishes a batch. Topic, QoS and retain are in the batch. */
export interface PublishPacket {
  readonly type: typeof PacketType.PUBLISH
  /** 0 for QoS 0: there is no answer. */
  readonly requestId: number
  readonly batch: Uint8Array
}

/**
 * Publishes several batches of one producer, which take one place in its window. Each is stored or refused, and
 * answered, as if it had its own PUBLISH.
 */
export interface PublistPacket {
  readonly type: typeof PacketType.PUBLIST
  /** In the order of their sequence numbers. */
  readonly publishes: Pick<PublishPacket, 'requestId' | 'batch'>[]
}

/** The batch is safe. Sent in the order of offsets. */
export interface PubackPacket {
  readonly type: typeof PacketType.PUBACK
  readonly requestId: number
  /** Offset of the batch's first record; -1 if it was stored so long ago that the broker no longer knows its offset. */
  readonly baseOffset: Offset
  readonly epoch: Epoch
  readonly durability: Durability
  /**
   * For PUBIDS: the messages that were not stored. The others have consecutive offsets from `baseOffset` on. Missing if
   * all were stored.
   */
  readonly duplicates?: number[] | null | undefined
}

/** The durability, encoded as its index in this list. */
export const durability: Field<Durability> = oneOf('written', 'synced', 'replicated')

/** Fields of PUBLISH, in their order on the wire. */
export const PUBLISH: PacketTable<PublishPacket> = { name: 'PUBLISH', fields: { requestId: u32, batch: bytes } }

/** Fields of PUBLIST, in their order on the wire. */
export const PUBLIST: PacketTable<PublistPacket> = {
  name: 'PUBLIST',
  fields: { publishes: list(tuple({ requestId: u32, batch: bytes }), PUBLIST_BATCHES_MAX) },
}

/** Fields of PUBACK, in their order on the wire. */
export const PUBACK: PacketTable<PubackPacket> = {
  name: 'PUBACK',
  fields: {
    requestId: u32,
    baseOffset: offsetField<Offset>(),
    epoch: integer<Epoch>(0, 0xffff_ffff),
    durability,
    duplicates: addedLater(duplicatesField),
  },
}
