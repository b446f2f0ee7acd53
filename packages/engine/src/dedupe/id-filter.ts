import {
  type BatchIds,
  batchOfRanges,
  type Column,
  Compression,
  compressionOf,
  DEDUPE_MS_DEFAULT,
  DEDUPE_MS_MAX,
  dueMsOf,
  endOfDelay,
  GomqError,
  isDelayed,
  laneOf,
  NO_OFFSET,
  nounsOf,
  type Offset,
  publishedTopicOf,
  REQUEST_IDS_MAX,
  REQUEST_IDS_TEXT_MAX,
  recordCountOf,
  valueAt,
} from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { ControlRecord } from '../state/control-record.js'
import { encodeControlBatch } from '../state/control-record.js'
import type { Job, JobAttributes } from '../state/jobs/job.js'
import { publisherRecords } from '../state/message-publishers.js'
import type { DedupeRecord, IdRunRecord, KnownId } from '../state/producers/dedupe-ids.js'
import type { IdLimit } from './id-limit.js'

/** A checked batch that is about to be stored, with the ids of its messages if they have any. */
export interface IdentifiedBatch {
  readonly batch: Uint8Array
  /** The topic in which the batch is stored. */
  readonly topic: string
  readonly ids: BatchIds | null
  /** Set for jobs with columns: the delay of each. Among these, an empty id stands for none. */
  readonly delays?: Column<number> | undefined
}

/** When the message at `index` of a delayed batch is due, ms since 1970. */
export function dueMsAt({ batch, delays }: IdentifiedBatch, index: number, nowMs: number): number {
  return delays === undefined ? dueMsOf(batch, nowMs) : endOfDelay(valueAt(delays, index), nowMs)
}

/** What is stored of some batches. The caller must append `batches` and `records` at once, as one atomic unit. */
export interface Filtered {
  /** The batches without their duplicates. A batch of duplicates only is left out. A batch of ids may follow. */
  readonly batches: { readonly batch: Uint8Array; readonly topic: string }[]
  readonly records: ControlRecord[]
  /** For each given batch, the offset of its first stored message; `NO_OFFSET` if there is none. */
  readonly baseOffsets: Offset[]
  /** For each given batch, its duplicates as in PUBACK. */
  readonly duplicates: number[][]
  /** By offset, the times of the messages that `maxWaitMs` makes due earlier, and 0 for those that are replaced. */
  readonly debounced: ReadonlyMap<number, number>
  /** To call when the unit has committed. */
  handleCommitted(): void
}

/**
 * Decides which messages with an id are stored. An id is reserved during its window, and as long as its message is
 * delayed. The id of a message that replaces others is reserved only while the message is delayed.
 *
 * The ids of messages without a delay go into the state at once, so that each is hashed once and never decoded. Those
 * of delayed messages wait here until they commit, because they may replace an id that a snapshot still needs.
 */
export class IdFilter {
  readonly #context: EngineContext
  readonly #delayed: DelayedMessages
  readonly #limit: IdLimit
  /** The pending ids of delayed messages, by topic and id. */
  readonly #pending = new Map<string, DedupeRecord>()
  /** The keys of {@link #pending} that the state does not count yet. */
  readonly #pendingNew = new Set<string>()
  /** Offsets of the pending delayed messages with an id. */
  readonly #pendingOffsets = new Set<number>()

  constructor(context: EngineContext, delayed: DelayedMessages, limit: IdLimit) {
    this.#context = context
    this.#delayed = delayed
    this.#limit = limit
  }

  /** The last message with this id, committed or not. Its id may no longer be reserved. */
  get(topic: string, id: string): KnownId | undefined {
    const pending = this.#pending.size === 0 ? undefined : this.#pending.get(keyOf(topic, id))
    return pending ?? this.#context.state.dedupeIds.get(topic, id)
  }

  /** The offset of the message of which one with this id would be a duplicate. @param sentMs  its first sending */
  holderOf(topic: string, id: string, sentMs: number): number | undefined {
    const known = this.get(topic, id)
    return known !== undefined && this.#isReserved(known, sentMs) ? known.offset : undefined
  }

  /**
   * Checks the ids of the batches of one request.
   * @param isBulk  whether all messages are jobs of queues, whose own limits bound the ids
   * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED
   */
  check(batches: readonly IdentifiedBatch[], user: string | null, nowMs: number, isBulk = false): void {
    let count = 0
    let textLength = 0
    for (const each of batches) {
      const { topic, ids } = each
      if (ids === null) continue
      checkIds(each, ids)
      count += ids.ids.length
      for (const id of ids.ids) textLength += topic.length + id.length
    }
    if (count === 0) return
    if (!isBulk && (count > REQUEST_IDS_MAX || textLength > REQUEST_IDS_TEXT_MAX))
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the request has ${count} ids, of ${textLength} characters with their topics; the limits are ${REQUEST_IDS_MAX} and ${REQUEST_IDS_TEXT_MAX}; send fewer messages at once`,
      )
    // Known ids need no capacity. They are looked up only if that matters.
    if (!this.#limit.isFarFrom(this.#pendingNew.size + count)) count = this.#countUnknown(batches)
    if (count > 0) this.#limit.check(user, this.#pendingNew.size, count, nowMs)
  }

  /**
   * Takes the duplicates out of batches that have passed {@link check}, and reserves the ids of the other messages.
   * @param heldMs  how long ago the publisher first sent the batches; the windows are compared with that time
   * @param mayReplace  whether a message may replace a job; by default only one of the same user
   */
  filter(
    given: readonly IdentifiedBatch[],
    user: string | null,
    heldMs: number,
    nowMs: number,
    mayReplace: (attributes: JobAttributes) => boolean = (attributes) => attributes.user === user,
  ): Filtered {
    const { queue, options, state } = this.#context
    const unit: Unit = {
      user,
      mayReplace,
      runs: [],
      records: [],
      debounced: new Map(),
      replaced: [],
      nextOffset: queue.logEndOffset,
    }
    const batches: Filtered['batches'] = []
    const baseOffsets: Offset[] = []
    const duplicates = given.map((each) => {
      const { batch, topic, ids } = each
      const baseOffset = unit.nextOffset
      const own = ids === null ? [] : this.#reserve(each, ids, unit, nowMs - heldMs, nowMs)
      if (ids === null) unit.nextOffset += recordCountOf(batch)
      const isStored = unit.nextOffset > baseOffset
      baseOffsets.push(isStored ? (baseOffset as Offset) : NO_OFFSET)
      if (own.length === 0) batches.push({ batch, topic })
      else if (isStored) batches.push({ batch: batchOfRanges(batch, otherRanges(own, batch), options.crc32), topic })
      return own
    })
    const { runs, records, debounced, replaced } = unit
    const due = [...debounced].flatMap(([offset, dueMs]) => [offset, offset + 1, dueMs])
    const isHeld = user !== null && given.some(({ batch, ids }) => ids !== null || isDelayed(batch))
    const holders = isHeld ? publisherRecords(user, queue.logEndOffset, unit.nextOffset) : []
    // The table has the ids of the runs already.
    for (const holder of holders) state.dedupeIds.holders.apply(holder)
    if (runs.length > 0) batches.push({ batch: encodeControlBatch(runs, nowMs, options.crc32), topic: '' })
    return {
      batches,
      baseOffsets,
      duplicates,
      debounced,
      records: [...(due.length > 0 ? [{ kind: 'delays', due } as const] : []), ...records, ...holders],
      handleCommitted: () => {
        for (const free of replaced) free()
        this.#release(records)
      },
    }
  }

  /**
   * Returns the records that free the `dedupeId`s of removed jobs. The caller must append them at once. An outbox may
   * send such a job again, so the job's own id takes the place, if there is capacity for it.
   * @param removed  the id of each job
   */
  removing(removed: ReadonlyMap<Job, string>, nowMs: number): ControlRecord[] {
    const { state, queue, reserve } = this.#context
    const { dedupeIds } = state
    // Each job of an outbox has a name or a `dedupeId`, which a cancellation may have freed.
    const named = [...removed].filter(
      ([{ rowId, name, stage }]) => name !== undefined || stage === 'cancelled' || dedupeIds.has(rowId),
    )
    const rowIds = named.map(([{ rowId }]) => rowId)
    const records: ControlRecord[] = dedupeIds.freeing(rowIds)
    if (reserve.diskFullError !== undefined || !this.#limit.isFarFrom(this.#pendingNew.size + named.length))
      return records
    for (const [{ rowId, attributes }, id] of named) {
      const known = dedupeIds.ofMessage(rowId)
      const untilMs = Math.max(nowMs + DEDUPE_MS_DEFAULT, known === undefined || known.isReplacing ? 0 : known.untilMs)
      // Each id needs an offset of its own. No other id has one of this unit.
      records.push(this.#noteJob(attributes.group, id, queue.logEndOffset + records.length, nowMs, untilMs))
    }
    return records
  }

  /** Like {@link removing}, for an outbox's job of which only the payload is stored, at `offset`. */
  replacing(group: string, jobId: string, offset: number, nowMs: number): ControlRecord[] {
    if (!this.#limit.isFarFrom(this.#pendingNew.size + 1)) return []
    return [this.#noteJob(group, jobId, offset, nowMs, nowMs + DEDUPE_MS_DEFAULT)]
  }

  #noteJob(topic: string, jobId: string, offset: number, atMs: number, untilMs: number): DedupeRecord {
    const record = { kind: 'dedupe', topic, id: removedId(jobId), offset, atMs, untilMs, callId: 0 } as const
    this.#context.state.dedupeIds.apply(record)
    return record
  }

  /** Whether {@link removing} or {@link replacing} has noted the job with this id. */
  isRemoved(group: string, jobId: string, sentMs: number): boolean {
    return this.holderOf(group, removedId(jobId), sentMs) !== undefined
  }

  /** Forgets the pending ids. Called when this broker is no longer the leader. */
  clear(): void {
    this.#pending.clear()
    this.#pendingNew.clear()
    this.#pendingOffsets.clear()
  }

  /** Adds the messages of a batch that are no duplicates to the unit. @returns the duplicates */
  #reserve(given: IdentifiedBatch, batchIds: BatchIds, unit: Unit, sentMs: number, nowMs: number): number[] {
    const { ids, dedupeMs, isReplacing, callId } = batchIds
    const { dedupeIds } = this.#context.state
    const topic = laneOf(publishedTopicOf(given.batch, given.topic))
    const isLater = isDelayed(given.batch)
    const duplicates: number[] = []
    let run: IdRunRecord | undefined
    for (let i = 0; i < ids.length; i++) {
      if (ids[i] === '') {
        unit.nextOffset++
        run = undefined
        continue
      }
      const id = isReplacing ? this.#idToReplace(topic, ids[i]!, unit, nowMs) : ids[i]!
      const known = this.get(topic, id)
      if (known !== undefined && !isReplacing && this.#isReserved(known, sentMs)) {
        addDuplicate(duplicates, i, known.offset)
        run = undefined
        continue
      }
      const offset = unit.nextOffset++
      if (!isLater) {
        if (run === undefined) {
          run = { kind: 'idRun', topic, ids: [], offset, atMs: nowMs, untilMs: nowMs + dedupeMs, callId: callId + i }
          unit.runs.push(run)
        }
        run.ids.push(id)
        dedupeIds.put(topic, id, { offset, untilMs: run.untilMs, callId: callId + i, isReplacing }, nowMs)
        continue
      }
      const untilMs = isReplacing
        ? this.#replace(known, offset, dueMsAt(given, i, nowMs), dedupeMs, unit, nowMs)
        : nowMs + dedupeMs
      const record = {
        kind: 'dedupe',
        topic,
        id,
        offset,
        atMs: nowMs,
        untilMs,
        callId: callId + i,
        isReplacing,
      } as const
      unit.records.push(record)
      this.#pending.set(keyOf(topic, id), record)
      if (known === undefined) this.#pendingNew.add(keyOf(topic, id))
      this.#pendingOffsets.add(offset)
    }
    return duplicates
  }

  /**
   * The id under which a replacing message is stored. If the job of another user holds `id`, that job and its id stay,
   * and this user's messages replace each other under an id of their own.
   */
  #idToReplace(topic: string, id: string, unit: Unit, nowMs: number): string {
    const own = `${id}\0${unit.user}`
    const holder = this.#context.jobs.get(this.holderOf(topic, id, nowMs) ?? -1)
    const isApart =
      (holder !== undefined && !unit.mayReplace(holder.attributes)) || this.holderOf(topic, own, nowMs) !== undefined
    return isApart ? this.#idToReplace(topic, own, unit, nowMs) : id
  }

  #isReserved({ offset, untilMs, isReplacing }: KnownId, sentMs: number): boolean {
    return (!isReplacing && sentMs < untilMs) || this.#isWaiting(offset, sentMs)
  }

  /**
   * Lets the message at `offset` take the place of `known`, if that one still waits.
   * @returns the time by which the message, and those that replace it, must be due
   */
  #replace(
    known: KnownId | undefined,
    offset: number,
    dueMs: number,
    maxWaitMs: number,
    unit: Unit,
    nowMs: number,
  ): number {
    const isReplaced =
      known !== undefined && this.#isWaiting(known.offset, nowMs) && !this.#delayed.isLeaving(known.offset)
    if (isReplaced) {
      unit.replaced.push(this.#delayed.takeOut(known.offset))
      unit.debounced.set(known.offset, 0)
    }
    if (maxWaitMs === DEDUPE_MS_MAX) return Math.max(dueMs, nowMs + maxWaitMs)
    // A burst begins with its first message that has `replace`.
    const untilMs = Math.min(
      nowMs + maxWaitMs,
      isReplaced && known.isReplacing ? known.untilMs : Number.POSITIVE_INFINITY,
    )
    if (dueMs > untilMs) unit.debounced.set(offset, Math.max(nowMs + 1, untilMs))
    return untilMs
  }

  /** Whether a message is delayed and not due at `atMs`. This includes messages that have not committed. */
  #isWaiting(offset: number, atMs: number): boolean {
    if (this.#pendingOffsets.has(offset)) return true
    if (!this.#delayed.isWaiting(offset, atMs)) return false
    // A suspended job has started its work, so no later one replaces it.
    return !this.#context.jobs.hasSuspended(offset)
  }

  #countUnknown(batches: readonly IdentifiedBatch[]): number {
    const keys = new Set<string>()
    for (const each of batches) {
      const topic = laneOf(publishedTopicOf(each.batch, each.topic))
      for (const id of each.ids?.ids ?? [])
        if (id !== '' && this.get(topic, id) === undefined) keys.add(keyOf(topic, id))
    }
    return keys.size
  }

  /** Ends the reservation of ids whose records have committed. */
  #release(records: readonly DedupeRecord[]): void {
    for (const record of records) {
      const key = keyOf(record.topic, record.id)
      if (this.#pending.get(key) === record) this.#pending.delete(key)
      this.#pendingNew.delete(key)
      this.#pendingOffsets.delete(record.offset)
    }
  }
}

/** The atomic unit that is being put together. */
interface Unit {
  readonly user: string | null
  mayReplace(attributes: JobAttributes): boolean
  /** The ids of messages without a delay. */
  readonly runs: IdRunRecord[]
  /** The ids of delayed messages. */
  readonly records: DedupeRecord[]
  readonly debounced: Map<number, number>
  /** Functions that end the reservation of the replaced messages. */
  readonly replaced: (() => void)[]
  nextOffset: number
}

function removedId(jobId: string): string {
  return `\0removed ${jobId}`
}

/** Unique, since topics do not contain NUL. */
function keyOf(topic: string, id: string): string {
  return `${topic}\0${id}`
}

/** @throws GomqError INVALID_ARGUMENT */
function checkIds({ batch, topic, delays }: IdentifiedBatch, { ids, isReplacing }: BatchIds): void {
  if (recordCountOf(batch) !== ids.length || (delays === undefined && ids.includes('')))
    throw new GomqError(
      'INVALID_ARGUMENT',
      `a dedupeId is text of 1 to 256 characters, and each ${nounsOf(topic).message} has its own`,
    )
  if (isReplacing && !isDelayed(batch))
    throw new GomqError(
      'INVALID_ARGUMENT',
      `a ${nounsOf(topic).message} that replaces a waiting one needs a delay; give it one with delayMs`,
    )
  if (ids.length > 1 && compressionOf(batch) !== Compression.NONE)
    throw new GomqError('INVALID_ARGUMENT', 'the broker takes duplicates out of a batch with ids; send it uncompressed')
}

/** Adds a message to a list of duplicates. It joins the last triple if it continues it. */
function addDuplicate(duplicates: number[], index: number, offset: number): void {
  const last = duplicates.length - 3
  const count = duplicates[last + 1] ?? 0
  if (last >= 0 && duplicates[last]! + count === index && duplicates[last + 2]! + count === offset)
    duplicates[last + 1]!++
  else duplicates.push(index, 1, offset)
}

/** The records of a batch that are not among its duplicates, as half-open ranges. */
function otherRanges(duplicates: readonly number[], batch: Uint8Array): number[] {
  const ranges: number[] = []
  let from = 0
  for (let i = 0; i < duplicates.length; i += 3) {
    if (from < duplicates[i]!) ranges.push(from, duplicates[i]!)
    from = duplicates[i]! + duplicates[i + 1]!
  }
  if (from < recordCountOf(batch)) ranges.push(from, recordCountOf(batch))
  return ranges
}
