import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { PolicyRecord } from '../retention/policy-records.js'
import type { StateRows } from '../state-rows.js'

/** Feature level of a log that may contain ids of messages. */
export const DEDUPE_LEVEL = 3

/**
 * Milliseconds for which an id is remembered after its window has ended. A client may still resend a message that it
 * first sent within the window.
 */
const KEPT_MS = 5 * 60 * 1000

/** Number of ids that are checked for each new one, so that expired ids are removed as fast as new ones are added. */
const LOOKS = 4

/**
 * Each deletion of a topic checks a part of the ids, so that all are checked after this many deletions. This keeps the
 * list of deleted topics short.
 */
const DELETIONS_PER_ROUND = 64

/** The first message with an id. */
export interface KnownId {
  readonly offset: number
  /** The end of the window, ms since 1970. */
  readonly untilMs: number
  /** Identifies the publish call that sent the message. */
  readonly callId: number
  /** Whether the message replaces earlier ones with its id. If so, it must be due by `untilMs`. */
  readonly isReplacing?: boolean
}

/** Records the id of a message. Stored together with the batch of the message, as one atomic unit. */
export interface DedupeRecord extends KnownId {
  readonly kind: 'dedupe'
  readonly topic: string
  readonly id: string
  /** When the message was stored, ms since 1970. */
  readonly atMs: number
}

const RECORDS: RecordFormats<DedupeRecord> = {
  dedupe: {
    type: 35,
    level: DEDUPE_LEVEL,
    toBody: ({ topic, id, offset, atMs, untilMs, callId, isReplacing }) => [
      ...[topic, id, offset, atMs, untilMs, callId],
      ...(isReplacing ? [true] : []),
    ],
    fromBody: ([topic, id, offset, atMs, untilMs, callId, isReplacing]) => ({
      kind: 'dedupe',
      ...{ topic, id, offset, atMs, untilMs, callId },
      ...(isReplacing === true && { isReplacing }),
    }),
  },
}

/**
 * The ids of messages whose window has not ended, and expired ids that are not removed yet. A later message with the
 * same id replaces the entry.
 */
export class DedupeIds implements Feature {
  readonly records: RecordFormats<DedupeRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 45, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
  ]
  readonly #byKey = new Map<string, KnownId>()
  readonly #keyByOffset = new Map<number, string>()
  /**
   * Deleted topics whose ids may not all be removed yet. {@link forget} removes these ids. After a full round over all
   * ids, it also removes the topic from this map.
   */
  readonly #deleted = new Map<string, { readonly before: number; readonly round: number }>()
  #round = 0
  #search: Iterator<[string, KnownId]> = this.#byKey.entries()
  #textLength = 0

  get count(): number {
    return this.#byKey.size
  }

  /** Number of characters of all ids and their topics. */
  get textLength(): number {
    return this.#textLength
  }

  /** The last stored message with this id; its window may have ended. */
  get(topic: string, id: string): KnownId | undefined {
    const key = keyOf(topic, id)
    const known = this.#byKey.get(key)
    return known !== undefined && this.#isDeleted(key, known) ? undefined : known
  }

  /** Applies a control record. Ignores the records of other features, except the deletion of topics. */
  apply(record: DedupeRecord | PolicyRecord): void {
    if (record.kind === 'retentionTick' && record.isDeletion && this.count > 0) {
      for (const [topic, before] of record.floors) this.#deleted.set(topic, { before, round: this.#round })
      this.forget(0, Math.ceil(this.count / DELETIONS_PER_ROUND))
    }
    if (record.kind !== 'dedupe') return
    const { kind: _, topic, id, atMs, ...known } = record
    this.#put(keyOf(topic, id), known)
    this.forget(atMs, LOOKS)
  }

  /** Checks up to `countMax` ids. Removes expired ids and the ids of deleted topics. */
  forget(nowMs: number, countMax: number): void {
    for (let left = countMax; left > 0; left--) {
      const next = this.#search.next()
      if (next.done) {
        this.#search = this.#byKey.entries()
        for (const [topic, { round }] of this.#deleted) if (round < this.#round) this.#deleted.delete(topic)
        this.#round++
        return
      }
      const [key, known] = next.value
      if (known.untilMs + KEPT_MS > nowMs && !this.#isDeleted(key, known)) continue
      this.#byKey.delete(key)
      this.#keyByOffset.delete(known.offset)
      this.#textLength -= key.length
    }
  }

  /** Returns records that free the ids of these messages. An id that already belongs to a later message stays. */
  freeing(offsets: readonly number[], nowMs: number): DedupeRecord[] {
    const records: DedupeRecord[] = []
    for (const offset of offsets) {
      const key = this.#keyByOffset.get(offset)
      if (key === undefined) continue
      const end = key.indexOf('\0')
      const name = { topic: key.slice(0, end), id: key.slice(end + 1) }
      const { callId } = this.#byKey.get(key)!
      records.push({ kind: 'dedupe', ...name, offset, atMs: nowMs, untilMs: 0, callId })
    }
    return records
  }

  *#rows(): Generator<readonly unknown[]> {
    for (const [key, known] of this.#byKey) {
      const { offset, untilMs, callId, isReplacing } = known
      if (!this.#isDeleted(key, known)) yield [key, offset, untilMs, callId, isReplacing ? 1 : 0]
    }
  }

  #restore(rows: StateRows): void {
    const key = rows.text()
    const [offset, untilMs, callId] = [rows.number(), rows.number(), rows.number()]
    this.#put(key, { offset, untilMs, callId, isReplacing: rows.number() === 1 })
  }

  #put(key: string, known: KnownId): void {
    const before = this.#byKey.get(key)
    if (before !== undefined && before.offset > known.offset) return
    if (before === undefined) this.#textLength += key.length
    else this.#keyByOffset.delete(before.offset)
    this.#byKey.set(key, known)
    this.#keyByOffset.set(known.offset, key)
  }

  /**
   * Whether the topic was deleted after this message was stored. Then the next message with the id counts as the first.
   */
  #isDeleted(key: string, { offset }: KnownId): boolean {
    if (this.#deleted.size === 0) return false
    return offset < (this.#deleted.get(key.slice(0, key.indexOf('\0')))?.before ?? 0)
  }
}

/** The key of a topic and an id. It is unique, since topics do not contain NUL. */
function keyOf(topic: string, id: string): string {
  return `${topic}\0${id}`
}
