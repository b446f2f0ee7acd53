import {
  BATCH_CALL_ID_MAX,
  type BatchIds,
  NO_CALL_ID,
  NO_OFFSET,
  type Offset,
  type Random,
  randomInteger,
} from '@gomq/protocol'
import type { MessageId } from './publish-request.js'

/** What became of a message with an id. */
export interface IdOutcome {
  readonly offset: Offset
  readonly isDuplicate: boolean
}

/** The ids for a batch that will begin with a message with this id. The list of ids is still empty. */
export function newBatchIds({ dedupeMs, isReplacing }: MessageId, random: Random): BatchIds {
  return { ids: [], dedupeMs, isReplacing, callId: randomInteger(random, NO_CALL_ID + 1, BATCH_CALL_ID_MAX) }
}

/** Whether a message can share a batch with these ids. Either all messages of a batch have an id, or none. */
export function fitsIds(ids: Omit<MessageId, 'dedupeId'> | undefined, dedupe: MessageId | undefined): boolean {
  if (ids === undefined || dedupe === undefined) return ids === dedupe
  return ids.dedupeMs === dedupe.dedupeMs && ids.isReplacing === dedupe.isReplacing
}

/** Reads the broker's answer to a batch with ids. Each call of the result gives the outcome of the next message. */
export function outcomesOf(baseOffset: Offset, duplicates: readonly number[]): () => IdOutcome {
  let index = 0
  let at = 0
  let stored = 0
  return () => {
    if (at >= duplicates.length || index < duplicates[at]!) {
      index++
      return { offset: baseOffset === NO_OFFSET ? NO_OFFSET : ((baseOffset + stored++) as Offset), isDuplicate: false }
    }
    const within = index++ - duplicates[at]!
    const offset = (duplicates[at + 2]! + within) as Offset
    if (within + 1 === duplicates[at + 1]) at += 3
    return { offset, isDuplicate: true }
  }
}
