import { invariant } from './errors.js'

declare const brand: unique symbol

/** Position of a record in a log: an integer from 0 to 2^53 - 1, or {@link NO_OFFSET}. */
export type Offset = number & { readonly [brand]: 'Offset' }

/** Number of a leader's term: an integer from 0 to 2^32 - 1. A greater epoch fences smaller ones. */
export type Epoch = number & { readonly [brand]: 'Epoch' }

/** Identity of a producer: a random integer from 1 to 2^53 - 1. 0 means that it is not idempotent. */
export type ProducerId = number & { readonly [brand]: 'ProducerId' }

/**
 * Offset of a message that is not in a log (QoS 0 without retain), and the value in an answer if the offset is unknown.
 */
export const NO_OFFSET: Offset = -1 as Offset

/** Marks `value` as an offset. Anything but an integer from -1 to 2^53 - 1 is a bug. */
export function offset(value: number): Offset {
  invariant(Number.isSafeInteger(value) && value >= -1, `offset ${value} is outside -1 to 2^53 - 1`)
  return value as Offset
}

/** Marks `value` as an epoch. Anything but an integer from 0 to 2^32 - 1 is a bug. */
export function epoch(value: number): Epoch {
  invariant(Number.isInteger(value) && value >= 0 && value <= 0xffff_ffff, `epoch ${value} is outside 0 to 2^32 - 1`)
  return value as Epoch
}

/** Marks `value` as a producer id. Anything but an integer from 0 to 2^53 - 1 is a bug. */
export function producerId(value: number): ProducerId {
  invariant(Number.isSafeInteger(value) && value >= 0, `producer id ${value} is outside 0 to 2^53 - 1`)
  return value as ProducerId
}
