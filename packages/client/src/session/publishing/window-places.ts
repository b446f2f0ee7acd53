import { Attribute, PUBLIST_BATCHES_MAX } from '@gomq/protocol'
import { BATCH_BYTES_MAX } from '../limits.js'
import type { PublishBatch } from './publish-batch.js'

// The broker remembers one range of offsets for each place in a producer's window. So batches share a place only if
// they go in one PUBLIST, and the broker stores nothing between them.

/** Whether `next` may join the batches of a place. An open batch waits for a place of its own, and grows meanwhile. */
export function mayShare(place: readonly PublishBatch[], next: PublishBatch): boolean {
  if (!next.isSealed || place.length === PUBLIST_BATCHES_MAX || !isPlain(place[0]!) || !isPlain(next)) return false
  return place.reduce((sum, batch) => sum + bytesOf(batch), bytesOf(next)) <= BATCH_BYTES_MAX
}

/** The number of places from the first of these sent batches to the last. */
export function placeCountOf(batches: readonly PublishBatch[]): number {
  return batches.length === 0 ? 0 : batches.at(-1)!.place - batches[0]!.place + 1
}

/** Groups sent batches by their place, in order. */
export function placesOf(batches: readonly PublishBatch[]): PublishBatch[][] {
  const places: PublishBatch[][] = []
  for (const batch of batches) {
    if (places.at(-1)?.[0]?.place === batch.place) places.at(-1)!.push(batch)
    else places.push([batch])
  }
  return places
}

/** Whether the broker stores the batch, and no control record with it. */
function isPlain({ isUnlogged, ids, attributes }: PublishBatch): boolean {
  return !isUnlogged && ids === undefined && (attributes & Attribute.DELAYED) === 0
}

/** A compressed batch counts with its full size, because the next broker may need it decompressed. */
function bytesOf({ bytes, recordsBytes }: PublishBatch): number {
  return Math.max(bytes.byteLength, recordsBytes)
}
