import { decodeMsgpack, differingSetting, encodeMsgpack, type GroupSettings, type Offset } from '@gomq/protocol'
import { storedGroupSettings } from '@gomq/protocol/internal'
import { countOf, offsetsOf } from '../../flat-ranges.js'
import { GROUP_ERRORS_MAX } from '../../limits.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { OffsetNumbers } from '../offset-numbers.js'
import type { ErasureRecord } from '../retention/erasures.js'
import { PinningMap, type Pins } from '../retention/pins.js'
import { skippedAfterMove } from '../skipped-ranges.js'
import { OWN_ELEMENTS_MAX, type StateRows } from '../state-rows.js'
import { FailedAttempts, fromStoredDeliveries, type StoredDeliveries, storedDeliveries } from './failed-attempts.js'
import { afterTopicsChanged, type FormerTopics, formerTopicsBelow } from './former-topics.js'
import {
  type GroupHistory,
  storedFormerTopicsOf,
  storedGroupFields,
  storedHistoryOf,
  storedPeriodsOf,
  storedSkippedOf,
} from './group-history.js'
import { GROUP_RECORDS, type GroupProgress, type GroupRecord } from './group-records.js'
import { formerFilters, periodsAfterSeek, priorityLevels, type TopicPeriod } from './topic-periods.js'

/** Largest number of list elements in one row of a snapshot, so that writing a row takes much less than one turn. */
const NUMBERS_PER_ROW = 1024

/**
 * Feature level of a log whose snapshots contain failed attempts. At a lower level, a broker that starts knows only the
 * failed attempts that were logged after the snapshot.
 */
const FAILED_ATTEMPTS_LEVEL = 3

/** Up to this number of offsets, removing each one is faster than removing a range. */
const FEW_OFFSETS = 1000

/** A message that has failed and will be handed out again. */
export interface WaitingMessage {
  readonly failures: number
  /** When it is handed out again, ms since 1970; {@link NEVER_DUE} if it will become a dead letter. */
  readonly dueMs: number
}

/** The time of a cancellation by a seek, whose record has no time. */
export const UNKNOWN_TIME = 0

/** Due time of a message that is not handed out again. */
export const NEVER_DUE = 0

/** Due time of a dead message after a redrive, until a consumer gets it. */
export const SENT_BACK_DUE = 1

/**
 * Due time of a message that a consumer had for a while and gave back without having started to process it. It is
 * handed out at once. If its time to live ends before that, it does not become a dead letter.
 */
export const GIVEN_BACK_DUE = 2

/**
 * Failure count and due time are packed into one number: 10 bits for the count, and 43 for milliseconds up to the year
 * 2248.
 */
const FAILURES_MAX = 1024

/** A group in the committed state. */
export interface Group {
  readonly name: string
  settings: GroupSettings
  isPaused: boolean
  /** Undefined if an earlier version has created the group and nobody has changed it since. */
  history: GroupHistory | undefined
  /**
   * For each level (see {@link priorityLevels}): everything below this offset is done, except the offsets in `open`,
   * `waiting` and `dead`.
   */
  positions: number[]
  /** Below their floors, topics count as handed out even above these positions. */
  periods: readonly TopicPeriod[]
  /** Offsets that the group never got, see {@link skippedAfterMove}. Empty in groups created by an earlier version. */
  skipped: readonly number[]
  /** The topic filters that the group had before each of its last 16 changes of topics. */
  formerTopics: readonly FormerTopics[]
  /**
   * Messages that were handed out at least once, are not done, and are not in `waiting` or `dead`. They are pinned,
   * because they may be handed out again.
   */
  readonly open: ScatteredOffsets
  /**
   * Messages that wait for a retry, for the end of their lease, or for their dead letter. They are pinned. Each value
   * is packed, see {@link waitingOf}.
   */
  readonly waiting: OffsetNumbers
  /** Dead messages, each with the offset of its dead letter. Pinned, because they may be handed out again. */
  readonly dead: OffsetNumbers
  readonly failed: FailedAttempts
}

/** Number of messages that were handed out and are neither done nor dead. */
export function unfinished({ open, waiting }: Group): number {
  return countOf(open.toArray()) + waiting.size
}

/** Unpacks a value of {@link Group.waiting}. */
export function waitingOf(packed: number): WaitingMessage {
  return { failures: packed % FAILURES_MAX, dueMs: Math.floor(packed / FAILURES_MAX) }
}

/** Packs a value for {@link waitingOf}. */
export function packedWaiting(failures: number, dueMs: number): number {
  return dueMs * FAILURES_MAX + Math.min(failures, FAILURES_MAX - 1)
}

/**
 * The committed groups. A record replaces the state of the messages that it lists, so the last record that lists an
 * offset decides. A part of the log may therefore be applied to a state that already contains it, as happens after a
 * snapshot.
 */
export class Groups implements Feature {
  readonly records: RecordFormats<GroupRecord> = GROUP_RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 25, entries: () => this.entries(), restore: (rows) => this.restore(rows) },
    {
      kind: 26,
      rowsPerBlock: 1,
      entries: () => this.messageEntries(),
      restore: (rows) => this.restoreMessages(rows),
    },
    {
      kind: 46,
      level: FAILED_ATTEMPTS_LEVEL,
      rowsPerBlock: 1,
      entries: () => this.failedEntries(),
      restore: (rows) => this.restoreFailed(rows),
    },
  ]
  readonly #pins: Pins
  readonly #isErased: (offset: number) => boolean
  readonly #byName = new Map<string, Group>()

  /** @param pins  pins the messages that wait for a retry or are dead */
  constructor(pins: Pins, isErased: (offset: number) => boolean = () => false) {
    this.#pins = pins
    this.#isErased = isErased
  }

  get count(): number {
    return this.#byName.size
  }

  get(name: string): Group | undefined {
    return this.#byName.get(name)
  }

  /** All groups. Reads the state while it is iterated. */
  values(): IterableIterator<Group> {
    return this.#byName.values()
  }

  /** Messages that members have received and not finished. Reads the state while it is iterated. */
  *openOffsets(): Generator<Offset> {
    for (const { open } of this.#byName.values()) yield* offsetsOf(open.toArray()) as Iterable<Offset>
  }

  apply(record: GroupRecord | ErasureRecord, offset: number): void {
    if (record.kind === 'erasure') this.#forgetErrors(record)
    else if (record.kind === 'group') this.#put(record, offset + 1)
    else if (record.kind === 'forgetGroup') this.#forget(record.name)
    else if (record.kind === 'seekGroup' || record.kind === 'groupProgress') {
      // The group may be missing when the log is replayed after a snapshot: a later record deletes the group, and the
      // snapshot already includes that deletion.
      const group = this.#byName.get(record.name)
      if (group === undefined) return
      if (record.kind === 'seekGroup') seek(group, record.position)
      else progress(group, this.#withoutErasedErrors(record))
    }
  }

  /** Names, settings and positions as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const {
      name,
      settings,
      history,
      isPaused,
      positions,
      periods,
      skipped,
      formerTopics,
    } of this.#byName.values())
      yield [
        name,
        encodeMsgpack(storedGroupFields(settings, history, periods, skipped, formerTopics)),
        isPaused ? 1 : 0,
        positions,
      ]
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const name = rows.text()
    const fields = decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as unknown[]
    const settings = storedGroupSettings(fields)
    const history = storedHistoryOf(fields)
    const isPaused = rows.number() === 1
    const positions = [...rows.numbers()]
    const [skipped, formerTopics] = [storedSkippedOf(fields), storedFormerTopicsOf(fields)]
    const places = { positions, periods: storedPeriodsOf(fields) ?? [], skipped, formerTopics }
    this.#byName.set(name, { name, settings, history, isPaused, ...places, ...this.#noMessages() })
  }

  /**
   * Open, waiting and dead messages as rows for a snapshot. These rows come after those of {@link entries}. Reads the
   * state while it is iterated.
   */
  *messageEntries(): Generator<unknown[]> {
    for (const { name, open, waiting, dead } of this.#byName.values()) {
      for (const numbers of slices(open.toArray())) yield [name, numbers, [], []]
      for (const numbers of pairsOf(waiting)) yield [name, [], numbers, []]
      for (const numbers of pairsOf(dead)) yield [name, [], [], numbers]
    }
  }

  /** Restores the next row of {@link messageEntries}. */
  restoreMessages(rows: StateRows): void {
    const group = this.#byName.get(rows.text())
    const [open, waiting, dead] = [rows.numbers(), rows.numbers(), rows.numbers()]
    if (group === undefined) return
    for (let i = 0; i < open.length; i += 2) group.open.add(open[i]!, open[i + 1]!)
    for (let i = 0; i < waiting.length; i += 2) group.waiting.set(waiting[i]!, waiting[i + 1]!)
    for (let i = 0; i < dead.length; i += 2) group.dead.set(dead[i]!, dead[i + 1]!)
  }

  /** Failed attempts as rows for a snapshot, which come after {@link entries}. */
  *failedEntries(): Generator<unknown[]> {
    for (const { name, failed } of this.#byName.values())
      for (const some of slices([...failed.values()])) yield [name, encodeMsgpack(storedDeliveries(some))]
  }

  /** Restores the next row of {@link failedEntries}. */
  restoreFailed(rows: StateRows): void {
    const group = this.#byName.get(rows.text())
    const stored = decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as StoredDeliveries
    for (const delivery of fromStoredDeliveries(stored)) group?.failed.add(delivery)
  }

  #forgetErrors({ ranges }: ErasureRecord): void {
    const erased = new Set(offsetsOf(ranges))
    if (erased.size > 0) for (const { failed } of this.#byName.values()) failed.forget((offset) => erased.has(offset))
  }

  /** A consumer may have failed with a message while its erasure was pending. */
  #withoutErasedErrors(record: GroupProgress): GroupProgress {
    const failed = record.failed?.filter(({ offset }) => !this.#isErased(offset))
    return failed === undefined ? record : { ...record, failed }
  }

  #put(record: GroupRecord & { readonly kind: 'group' }, position: number): void {
    const { name, settings, isPaused, history, periods } = record
    const known = this.#byName.get(name)
    const levels = priorityLevels(settings).length
    if (known === undefined) {
      const positions = Array<number>(levels).fill(position)
      const places = { positions, periods: periods ?? [], skipped: skippedAfterMove([], 0, position), formerTopics: [] }
      this.#byName.set(name, { name, settings, history, isPaused, ...places, ...this.#noMessages() })
      return
    }
    const { filters, priorities } = known.settings
    if (filters.join() !== settings.filters.join()) {
      // Topics that have left and may return are not passed over meanwhile.
      const had = [...filters, ...formerFilters(known.periods).keys()]
      known.formerTopics = afterTopicsChanged(known.formerTopics, Math.max(...known.positions), had)
    }
    // If an earlier version changes the topics, it writes no periods, and the known ones are no longer true.
    const areTopicsSame = differingSetting(settings, { filters, priorities }) === undefined
    known.periods = periods ?? (areTopicsSame ? known.periods : [])
    known.settings = settings
    known.isPaused = isPaused
    known.history = history ?? known.history
    // Either a progress record with the new positions follows, or all levels have the same position.
    if (levels !== known.positions.length) known.positions = Array<number>(levels).fill(Math.min(...known.positions))
  }

  #noMessages(): Pick<Group, 'open' | 'waiting' | 'dead' | 'failed'> {
    return {
      ...{ open: new ScatteredOffsets(), failed: new FailedAttempts() },
      ...{ waiting: new PinningMap(this.#pins), dead: new PinningMap(this.#pins) },
    }
  }

  #forget(name: string): void {
    const group = this.#byName.get(name)
    group?.waiting.clear()
    group?.dead.clear()
    this.#byName.delete(name)
  }
}

function seek(group: Group, position: number): void {
  group.skipped = skippedAfterMove(group.skipped, Math.max(...group.positions), position)
  group.formerTopics = formerTopicsBelow(group.formerTopics, position)
  group.positions = group.positions.map(() => position)
  group.periods = periodsAfterSeek(group.periods, position)
  if (group.history !== undefined) group.history = { ...group.history, passedOver: null }
  group.failed.reopen(position)
  noteDropped(group, position)
  group.open.clear()
  group.waiting.clear()
  group.dead.take(position, Number.POSITIVE_INFINITY)
}

/**
 * Notes the unfinished messages below `position` as cancelled, so that their history does not say that they are done.
 */
function noteDropped(group: Group, position: number): void {
  const cancelled = { attempt: 0, atMs: UNKNOWN_TIME, clientId: '', error: '', isWithheld: false, isCancelled: true }
  let left = GROUP_ERRORS_MAX
  for (const offset of unfinishedWithin(group, 0, position)) {
    if (left-- === 0) return
    group.failed.add({ offset, ...cancelled })
  }
}

/** The messages in [from, to) that were handed out and are neither done nor dead. */
export function* unfinishedWithin({ open, waiting }: Group, from: number, to: number): Generator<number> {
  yield* offsetsOf(open.within(from, to))
  for (const [offset] of waiting.ascendingFrom(from)) {
    if (offset >= to) return
    yield offset
  }
}

function progress(group: Group, { positions, opened, done, retries, dead, failed = [] }: GroupProgress): void {
  group.positions = [...positions]
  const { open, waiting } = group
  for (let i = 0; i < opened.length; i += 2) open.add(opened[i]!, opened[i + 1]!)
  for (let i = 0; i < done.length; i += 2) settle(group, done[i]!, done[i + 1]!)
  for (let i = 0; i < retries.length; i += 3) {
    const offset = retries[i]!
    settle(group, offset, offset + 1)
    waiting.set(offset, packedWaiting(retries[i + 1]!, retries[i + 2]!))
  }
  for (let i = 0; i < dead.length; i += 2) {
    settle(group, dead[i]!, dead[i]! + 1)
    group.dead.set(dead[i]!, dead[i + 1]!)
  }
  for (let i = 0; i < retries.length; i += 3)
    if (retries[i + 2] === SENT_BACK_DUE) group.failed.handleRedriven(retries[i]!)
  for (const delivery of failed) group.failed.add(delivery)
}

/** Removes the messages from `from` to `to` (exclusive) from all sets. */
function settle({ open, waiting, dead }: Group, from: number, to: number): void {
  open.remove(from, to)
  dropOffsets(waiting, from, to)
  dropOffsets(dead, from, to)
}

/** Removes the offsets from `from` to `to` (exclusive); one by one if there are few. */
function dropOffsets(numbers: OffsetNumbers, from: number, to: number): void {
  if (numbers.size === 0) return
  if (to - from > FEW_OFFSETS) numbers.take(from, to)
  else for (let offset = from; offset < to; offset++) numbers.delete(offset)
}

/**
 * Removes the offsets from `from` to `to` (exclusive) from a map or set. The time is proportional to the range or to
 * the size of the map, whichever is smaller.
 */
export function deleteOffsets(
  offsets: Pick<Map<number, unknown>, 'size' | 'delete' | 'keys'>,
  from: number,
  to: number,
): void {
  if (offsets.size === 0) return
  if (to - from <= offsets.size) for (let offset = from; offset < to; offset++) offsets.delete(offset)
  else for (const offset of offsets.keys()) if (offset >= from && offset < to) offsets.delete(offset)
}

/** The entries of a map in rows. Reads the map while it is iterated, because it may have a million entries. */
function* pairsOf(map: Iterable<readonly [number, number]>): Generator<readonly number[]> {
  let numbers: number[] = []
  for (const [offset, value] of map) {
    if (numbers.push(offset, value) < NUMBERS_PER_ROW) continue
    yield numbers
    numbers = []
  }
  if (numbers.length > 0) yield numbers
}

function* slices<T>(values: readonly T[]): Generator<readonly T[]> {
  for (let at = 0; at < values.length; at += NUMBERS_PER_ROW) yield values.slice(at, at + NUMBERS_PER_ROW)
}
