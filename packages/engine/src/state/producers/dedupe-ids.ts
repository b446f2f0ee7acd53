import { isOfQueue } from '@gomq/protocol'
import type { DelayRecord } from '../delays/delays.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { GroupRecord } from '../groups/group-records.js'
import { MessagePublishers, type PublisherRecord } from '../message-publishers.js'
import type { PolicyRecord } from '../retention/policy-records.js'
import type { Row, StateRows } from '../state-rows.js'
import { IdTable, type KnownId } from './id-table.js'
import { NO_ROW } from './row-index.js'

export type { KnownId }

/** The number of a {@link DedupeRecord} on disk. */
export const DEDUPE_TYPE = 35

/** Feature level from which only the hashes of ids are kept. Below it, snapshots must have their text. */
const HASHED_IDS_LEVEL = 4

/**
 * Milliseconds for which an id is remembered after its window has ended. A client may still resend a message that it
 * first sent within the window.
 */
const KEPT_MS = 5 * 60 * 1000

/** Number of ids that are checked for each new one, so that expired ids are removed as fast as new ones are added. */
const PROBES = 4

/** Number of ids that each deletion of a topic checks. This keeps the list of deleted topics short. */
const DELETION_PROBES = 1_000

/** Number of hashed ids in one entry of a snapshot. */
const IDS_PER_BLOCK = 512

/** Records the id of a message. Stored together with the batch of the message, as one atomic unit. */
export interface DedupeRecord extends KnownId {
  readonly kind: 'dedupe'
  readonly topic: string
  readonly id: string
  /** When the message was stored, ms since 1970. */
  readonly atMs: number
}

/** Like a {@link DedupeRecord} for each id, in a fifth of the bytes. Offset and call id count up with the ids. */
export interface IdRunRecord extends Omit<DedupeRecord, 'kind' | 'id' | 'isReplacing'> {
  readonly kind: 'idRun'
  readonly ids: string[]
}

/** Ends the windows of the ids of these messages. An id that belongs to a later message stays. */
export interface FreeIdsRecord {
  readonly kind: 'freeIds'
  readonly offsets: readonly number[]
}

type IdRecord = DedupeRecord | IdRunRecord | FreeIdsRecord

const RECORDS: RecordFormats<IdRecord> = {
  dedupe: {
    type: DEDUPE_TYPE,
    toBody: ({ topic, id, offset, atMs, untilMs, callId, isReplacing }) =>
      isReplacing ? [topic, id, offset, atMs, untilMs, callId, true] : [topic, id, offset, atMs, untilMs, callId],
    fromBody: ([topic, id, offset, atMs, untilMs, callId, isReplacing]) =>
      isReplacing === true
        ? { kind: 'dedupe', topic, id, offset, atMs, untilMs, callId, isReplacing }
        : { kind: 'dedupe', topic, id, offset, atMs, untilMs, callId },
  },
  idRun: {
    type: 51,
    toBody: ({ topic, ids, offset, atMs, untilMs, callId }) => [topic, ids, offset, atMs, untilMs, callId],
    fromBody: ([topic, ids, offset, atMs, untilMs, callId]) => ({
      kind: 'idRun',
      topic,
      ids,
      offset,
      atMs,
      untilMs,
      callId,
    }),
  },
  freeIds: {
    type: 50,
    toBody: ({ offsets }) => [offsets],
    fromBody: ([offsets]) => ({ kind: 'freeIds', offsets }),
  },
}

/**
 * The ids of messages whose window has not ended or that still wait, and expired ids that are not removed yet. A later
 * message with the same id replaces the entry. A leader also stores ids whose records are pending, so snapshots
 * leave out what is above the high watermark. After the log was truncated, the caller must call {@link truncate}.
 */
export class DedupeIds implements Feature {
  readonly records: RecordFormats<IdRecord> = RECORDS
  readonly holders: MessagePublishers = new MessagePublishers(this, 181)
  // Only one of the first two parts has rows. In this order that also holds if the level rises during a snapshot.
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 50, rowsPerBlock: 1, entries: (end) => this.#hashRows(end), restore: (rows) => this.#restoreHashes(rows) },
    { kind: 45, entries: (end) => this.#textRows(end), restore: (rows) => this.#restoreText(rows) },
    this.holders.snapshot,
  ]
  readonly #table = new IdTable()
  readonly #dueMsOf: (offset: number) => number | undefined
  /** Topic and id of each row of the table, one after the other. Undefined from {@link HASHED_IDS_LEVEL} on. */
  #texts: string[] | undefined = []
  #textLength = 0
  /**
   * Deleted topics whose ids may not all be removed yet, by their hash. {@link forget} removes these ids. After a full
   * round over all ids, it also removes the topic from this map.
   */
  readonly #deleted = new Map<number, { readonly before: number; readonly round: number }>()
  #round = 0
  /** The rows below this one are still to be checked in this round. */
  #unchecked = 0
  /** Lower bounds of the time when an id can be removed: for the unchecked rows, and for the others. */
  #uncheckedExpiryMs = Number.POSITIVE_INFINITY
  #checkedExpiryMs = Number.POSITIVE_INFINITY

  /** @param dueMsOf  when a delayed message is due; undefined: it does not wait */
  constructor(dueMsOf: (offset: number) => number | undefined) {
    this.#dueMsOf = dueMsOf
  }

  get count(): number {
    return this.#table.count
  }

  /** The memory for the text of the ids. */
  get extraBytes(): number {
    return this.#texts === undefined ? 0 : 32 * this.#texts.length + 2 * this.#textLength
  }

  /** Before this time {@link forget} finds nothing to remove; ms since 1970, or infinity. It may be too early. */
  get firstExpiryMs(): number {
    return Math.min(this.#uncheckedExpiryMs, this.#checkedExpiryMs)
  }

  /** Sets the secret key of the hashes, 16 bytes. Only allowed while there is no id. A snapshot brings its own key. */
  useKey(key: Uint8Array): void {
    this.#table.useKey(key)
  }

  /** The last stored message with this id; its window may have ended. */
  get(topic: string, id: string): KnownId | undefined {
    return this.#knownAt(this.#table.find(topic, id))
  }

  /** Like {@link get}, for the id of the message at `offset`. Undefined if the id belongs to a later message. */
  ofMessage(offset: number): KnownId | undefined {
    return this.#knownAt(this.#table.findOffset(offset))
  }

  /** Whether the message has an id. */
  has(offset: number): boolean {
    return this.#table.findOffset(offset) !== NO_ROW
  }

  /** Stores the id of a message that was stored at `atMs`, unless the id belongs to a later message. */
  put(topic: string, id: string, known: KnownId, atMs: number): void {
    if (atMs >= this.firstExpiryMs) this.forget(atMs, PROBES)
    this.#put(topic, id, known)
  }

  /** Removes the ids of the messages from `toOffset` on, after the log was truncated there. */
  truncate(toOffset: number): void {
    for (let row = this.count - 1; row >= 0; row--) if (this.#table.offsetAt(row) >= toOffset) this.#remove(row)
    this.#unchecked = Math.min(this.#unchecked, this.count)
  }

  /** Sets the end of the window of the id of the message at `offset`, if that message still has an id. */
  endAt(offset: number, untilMs: number): void {
    const row = this.#table.findOffset(offset)
    if (row === NO_ROW) return
    this.#table.setUntilMs(row, untilMs)
    this.#expectExpiry(untilMs + KEPT_MS)
  }

  /** Applies a control record. Ignores the records of other features, except holders, delays and deletions. */
  apply(record: IdRecord | DelayRecord | PublisherRecord | PolicyRecord | GroupRecord, offset = 0): void {
    if (record.kind === 'dedupe') this.put(record.topic, record.id, record, record.atMs)
    else if (record.kind === 'idRun') this.#putRun(record)
    else if (record.kind === 'holder') this.holders.apply(record)
    else if (record.kind === 'freeIds') for (const freed of record.offsets) this.endAt(freed, 0)
    else if (record.kind === 'delays' && this.count > 0) this.#endDebounces(record)
    else if (record.kind === 'retentionTick' && record.isDeletion) this.#delete(record.floors)
    // The ids of a queue's jobs are kept under the name of its group.
    else if (record.kind === 'forgetGroup' && isOfQueue(record.name)) this.#delete([[record.name, offset]])
    else if (record.kind === 'seekGroup' && record.isReset) this.#delete([[record.name, record.position]])
  }

  /** Called when the log has a higher feature level than before. */
  handleFeatureLevel(level: number): void {
    if (level < HASHED_IDS_LEVEL) return
    this.#texts = undefined
    this.#textLength = 0
  }

  /**
   * Checks up to `countMax` ids, and continues there with the next call. Removes the ids of deleted topics, and expired
   * ids whose message does not wait. The id of a message that replaces others has no window of its own.
   * @returns whether a round over all ids has ended
   */
  forget(nowMs: number, countMax: number): boolean {
    const table = this.#table
    if (this.#unchecked === 0) this.#beginRound()
    for (let left = Math.min(countMax, this.#unchecked); left > 0; left--) {
      const row = --this.#unchecked
      let expiryMs = table.isReplacingAt(row) ? 0 : table.untilMsAt(row) + KEPT_MS
      if (expiryMs <= nowMs) {
        const dueMs = this.#dueMsOf(table.offsetAt(row))
        if (dueMs !== undefined) expiryMs = Math.max(dueMs, nowMs) + KEPT_MS
      }
      if (expiryMs > nowMs && !this.#isDeleted(row)) this.#expectExpiry(expiryMs)
      else this.#remove(row)
    }
    if (this.#unchecked > 0) return false
    this.#uncheckedExpiryMs = Number.POSITIVE_INFINITY
    return true
  }

  /** Returns records that free the ids of these messages. An id that already belongs to a later message stays. */
  freeing(offsets: readonly number[]): IdRecord[] {
    const own = offsets.filter((offset) => this.ofMessage(offset) !== undefined)
    return own.length === 0 ? [] : [{ kind: 'freeIds', offsets: own }]
  }

  /** Drops the ids of each topic's messages below an offset. */
  #delete(floors: Iterable<readonly [topic: string, before: number]>): void {
    if (this.count === 0) return
    for (const [topic, before] of floors)
      this.#deleted.set(this.#table.hashOfTopic(topic), { before, round: this.#round })
    this.#expectExpiry(0)
    this.forget(0, DELETION_PROBES)
  }

  #putRun({ topic, ids, offset, atMs, untilMs, callId }: IdRunRecord): void {
    for (let i = 0; i < ids.length; i++)
      this.put(topic, ids[i]!, { offset: offset + i, untilMs, callId: callId + i, isReplacing: false }, atMs)
  }

  /** Lets {@link forget} run soon if the record ends the wait of a message that replaces others. */
  #endDebounces({ due }: DelayRecord): void {
    for (let i = 0; i < due.length; i += 3)
      for (let offset = due[i]!; offset < due[i + 1]! && due[i + 2] === 0; offset++)
        if (this.ofMessage(offset)?.isReplacing) return this.#expectExpiry(0)
  }

  #beginRound(): void {
    for (const [topic, { round }] of this.#deleted) if (round < this.#round) this.#deleted.delete(topic)
    this.#round++
    this.#unchecked = this.count
    this.#uncheckedExpiryMs = this.#checkedExpiryMs
    this.#checkedExpiryMs = Number.POSITIVE_INFINITY
  }

  #expectExpiry(atMs: number): void {
    if (atMs < this.#checkedExpiryMs) this.#checkedExpiryMs = atMs
  }

  #put(topic: string, id: string, known: KnownId): void {
    const before = this.#table.put(topic, id, known)
    if (before !== undefined && before < known.offset) this.holders.delete(before)
    this.#expectExpiry(known.untilMs + KEPT_MS)
    if (this.#texts === undefined || before !== undefined) return
    this.#texts.push(topic, id)
    this.#textLength += topic.length + 1 + id.length
  }

  /** The last row takes the place of the removed one, in the table and among the texts. */
  #remove(row: number): void {
    this.holders.delete(this.#table.offsetAt(row))
    this.#table.remove(row)
    const texts = this.#texts
    if (texts === undefined) return
    this.#textLength -= texts[2 * row]!.length + 1 + texts[2 * row + 1]!.length
    texts[2 * row] = texts.at(-2)!
    texts[2 * row + 1] = texts.at(-1)!
    texts.length -= 2
  }

  #knownAt(row: number): KnownId | undefined {
    return row === NO_ROW || this.#isDeleted(row) ? undefined : this.#table.knownAt(row)
  }

  /**
   * Whether the topic was deleted after this message was stored. Then the next message with the id counts as the first.
   */
  #isDeleted(row: number): boolean {
    if (this.#deleted.size === 0) return false
    return this.#table.offsetAt(row) < (this.#deleted.get(this.#table.topicHashAt(row))?.before ?? 0)
  }

  *#hashRows(highWatermark: number): Generator<Row> {
    if (this.#texts !== undefined) return
    for (let end = this.count; end > 0; end = Math.min(end - IDS_PER_BLOCK, this.count)) {
      const rows: number[] = []
      for (let row = Math.max(0, end - IDS_PER_BLOCK); row < end; row++)
        if (!this.#isDeleted(row) && this.#table.offsetAt(row) < highWatermark) rows.push(row)
      yield [this.#table.encode(rows)]
    }
  }

  #restoreHashes(rows: StateRows): void {
    this.handleFeatureLevel(HASHED_IDS_LEVEL)
    this.#table.restore(rows.bytesOrNull()!)
    this.#expectExpiry(0)
  }

  *#textRows(highWatermark: number): Generator<Row> {
    // A copy, because rows move, and the texts are dropped if the feature level rises meanwhile.
    const texts = this.#texts?.slice() ?? []
    for (let at = 0; at < texts.length; at += 2) {
      const known = this.get(texts[at]!, texts[at + 1]!)
      if (known === undefined || known.offset >= highWatermark) continue
      // Topics do not contain NUL.
      yield [`${texts[at]}\0${texts[at + 1]}`, known.offset, known.untilMs, known.callId, known.isReplacing ? 1 : 0]
    }
  }

  #restoreText(rows: StateRows): void {
    const [topic, id] = split(rows.text())
    const [offset, untilMs, callId] = [rows.number(), rows.number(), rows.number()]
    this.#put(topic, id, { offset, untilMs, callId, isReplacing: rows.number() === 1 })
    this.#expectExpiry(0)
  }
}

function split(text: string): [topic: string, id: string] {
  const end = text.indexOf('\0')
  return [text.slice(0, end), text.slice(end + 1)]
}
