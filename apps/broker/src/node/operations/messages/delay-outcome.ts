import { performance } from 'node:perf_hooks'
import type { MessageHistory } from '@gomq/api'
import { endOfWaitIn } from '@gomq/engine'
import {
  appendTimeMsOf,
  baseOffsetOf,
  baseTimestampMsOf,
  continuesUnit,
  dueMsOf,
  EVENTS_PREFIX,
  GomqError,
  isControl,
  isDelayed,
  nextOffsetOf,
  type Offset,
  topicOf,
  topicOfDelayed,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { LongWork } from '../long-work.js'
import { StoredBatches } from './stored-batches.js'
import { recordAt, storedRecords } from './stored-records.js'

const READ_BYTES = 256 * 1024
/** Limits the time for one answer. After it, the outcome is unknown. */
const SEARCH_MS_MAX = 3_000

type Outcome = Pick<MessageHistory, 'delayOutcome' | 'deliveredOffset'>

const UNKNOWN: Outcome = { delayOutcome: 'unknown', deliveredOffset: null }

/**
 * Finds out why a delayed message no longer waits. The content cannot tell, because messages may be equal. So this
 * looks for the control record that ended the wait, and at the batch that was stored in one atomic unit with it:
 *
 *     [the message in its topic][812 waits no longer]     delivered
 *     [a newer delayed message][812 waits no longer]      replaced
 *     [812 waits no longer]                               cancelled
 *
 * @param delayed  the batch that held the message at `offset` while it was delayed
 */
export async function delayOutcomeOf(broker: Broker, delayed: Uint8Array, offset: Offset): Promise<Outcome> {
  if (broker.listing.isCompleted(offset)) return { delayOutcome: 'completed', deliveredOffset: null }
  const end = await findEnd(broker, delayed, offset)
  if (end === undefined) return UNKNOWN
  const before = await batchBefore(broker, end.recordOffset)
  if (before === undefined) return UNKNOWN
  if (!continuesUnit(before)) return { delayOutcome: 'cancelled', deliveredOffset: null }
  if (isControl(before) || isDelayed(before)) return { delayOutcome: 'replaced', deliveredOffset: null }
  const copy = await new StoredBatches(broker).storedAt(end.copyOffset)
  // The unit has no copy of a message whose topic was deleted, or that was lost from the disk.
  const isCopy =
    copy !== undefined &&
    topicOf(copy) === topicOfDelayed(topicOf(delayed)) &&
    publishedAtMs(copy, end.copyOffset) === publishedAtMs(delayed, offset)
  return isCopy ? { delayOutcome: 'delivered', deliveredOffset: end.copyOffset } : UNKNOWN
}

/** The batch before this offset, apart from the events of jobs. Undefined: it is gone. */
async function batchBefore(broker: Broker, offset: Offset): Promise<Uint8Array | undefined> {
  const [batch] = (await batchesFrom(broker, (offset - 1) as Offset, 1))?.batches ?? []
  if (batch === undefined || nextOffsetOf(batch) !== offset) return undefined
  return topicOf(batch).startsWith(EVENTS_PREFIX) ? batchBefore(broker, baseOffsetOf(batch)) : batch
}

/**
 * Searches two parts of the log in turns: from the time when the message was due, where most waits end, and the part
 * before it.
 */
async function findEnd(broker: Broker, delayed: Uint8Array, offset: Offset) {
  const endMs = performance.now() + SEARCH_MS_MAX
  const work = new LongWork()
  const due = Math.max(offset, await broker.offsetForTime(dueMsOf(delayed, appendTimeMsOf(delayed))))
  const parts = [
    { from: due, to: broker.highWatermark },
    { from: offset, to: due },
  ]
  for (let part = parts.shift(); part !== undefined && performance.now() < endMs; part = parts.shift()) {
    if (part.from >= part.to) continue
    const read = await batchesFrom(broker, part.from as Offset, READ_BYTES)
    if (read === undefined) return undefined
    for (const batch of read.batches) {
      if (work.isPauseDue) await work.pause()
      const copyOffset = isControl(batch) ? endOfWaitIn(batch, offset) : undefined
      if (copyOffset !== undefined) return { recordOffset: baseOffsetOf(batch), copyOffset }
    }
    parts.push({ from: read.nextOffset, to: part.to })
  }
  return undefined
}

/** Only a read of all topics returns control batches. Undefined: this part of the log is gone. */
async function batchesFrom(broker: Broker, from: Offset, bytesMax: number) {
  try {
    return await broker.read({ from, bytesMax })
  } catch (error) {
    if (error instanceof GomqError && error.code === 'OFFSET_OUT_OF_RANGE') return undefined
    throw error
  }
}

function publishedAtMs(batch: Uint8Array, offset: Offset): number {
  return baseTimestampMsOf(batch) + recordAt(batch, storedRecords(batch), offset)!.timestampDeltaMs
}
