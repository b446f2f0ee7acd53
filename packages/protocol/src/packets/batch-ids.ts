import { DEDUPE_ID_LENGTH_MAX, DEDUPE_MS_MAX, REQUEST_IDS_MAX } from '../limits.js'
import { bool, type Field, integer, list, refuseField, text } from './field.js'

/** The deduplication ids of the messages of a batch. */
export interface BatchIds {
  /** One id for each record. */
  readonly ids: string[]
  /** As in PUBID. */
  readonly dedupeMs: number
  /** As in PUBID. */
  readonly isReplacing: boolean
  /** A random number. If a message is later sent in a PUBID, its `callId` is this number plus its index. */
  readonly callId: number
}

/** The largest {@link BatchIds.callId}. It leaves space for the index of each message. */
export const BATCH_CALL_ID_MAX: number = Number.MAX_SAFE_INTEGER - REQUEST_IDS_MAX

const ids = list(text(DEDUPE_ID_LENGTH_MAX), REQUEST_IDS_MAX)
const dedupeMs = integer(1, DEDUPE_MS_MAX)
const callId = integer(1, BATCH_CALL_ID_MAX)

/** {@link BatchIds} in a packet. */
export const batchIdsField: Field<BatchIds> = {
  description: '[an id for each record, window in ms, replacing, call id]',
  encode: (each) => [each.ids, each.dedupeMs, each.isReplacing, each.callId],
  decode: (value, where) => {
    if (!Array.isArray(value)) refuseField(where, batchIdsField.description, value)
    return {
      ids: ids.decode(value[0], where),
      dedupeMs: dedupeMs.decode(value[1], where),
      isReplacing: bool.decode(value[2], where),
      callId: callId.decode(value[3], where),
    }
  },
}

/**
 * The messages of a batch that were duplicates, as ascending triples: index of a message, number of messages from there
 * on, and the offset of the earlier message with the first one's id. The earlier messages have consecutive offsets.
 *
 *     [1, 2, 70]   messages 1 and 2 are duplicates of the messages at offsets 70 and 71
 */
export const duplicatesField: Field<number[]> = {
  ...list(integer(0, Number.MAX_SAFE_INTEGER), 3 * REQUEST_IDS_MAX),
  description: 'flat array of triples: index of a message, number of messages, offset of the earlier message',
}
