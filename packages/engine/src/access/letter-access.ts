import { mayBeLetters, originsOf } from '../records/dead-letter.js'
import type { Authorizer, Identity } from './authorizer.js'

/** Says whether a reader must not get the record with this index. */
export type HiddenRecords = (index: number) => boolean

/**
 * The dead letters in a batch whose messages are denied to a user. Undefined: there can be none, because the user has
 * no denied topics or a client has written the batch. The batch then stays closed.
 */
export function hiddenLetters(
  authorizer: Authorizer,
  identity: Identity,
  batch: Uint8Array,
): HiddenRecords | undefined {
  if (!authorizer.hasDenials?.(identity) || !mayBeLetters(batch)) return undefined
  return (index) => originsOf(batch, index).some((topic) => authorizer.isDenied?.(identity, topic))
}
