import {
  decodeMsgpack,
  differingSetting,
  encodeMsgpack,
  type GroupSettings,
  type Offset,
  storedGroupSettings,
} from '@gomq/protocol'
import { countOf, offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import { GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { Inheritance } from '../inheritance.js'
import type { OffsetNumbers } from '../offset-numbers.js'
import type { ErasureRecord } from '../retention/erasures.js'
import { PinningMap, type Pins } from '../retention/pins.js'
import { SharedMemory } from '../shared-memory.js'
import { skippedAfterMove } from '../skipped-ranges.js'
import { OWN_ELEMENTS_MAX, type Row, type StateRows } from '../state-rows.js'
import { bytesOfFilters, bytesOfTexts } from '../usage-by-user.js'
import { CancelledRanges } from './cancelled-ranges.js'
import { DeadMessages, type DeadWatcher } from './dead-messages.js'
import {
  FailedAttempts,
  type FailedDelivery,
  fromStoredDeliveries,
  type StoredDeliveries,
  storedDeliveries,
} from './failed-attempts.js'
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
import { dropOffsets, FIXED_DUE_MS, packedWait, WaitReasons } from './waits.js'

/** Largest number of list elements in one row of a snapshot, so that writing a row takes much less than one turn. */
const NUMBERS_PER_ROW = 1024

/** Number of unfinished messages that one seek notes as cancelled. The history of the others is not known. */
const DROPPED_MAX = 2 * GROUP_MESSAGES_PER_TURN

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
  /** Below their floors, topics count as dispatched even above these positions. */
  periods: readonly TopicPeriod[]
  /** Offsets that the group never got, see {@link skippedAfterMove}. Empty in groups created by an earlier version. */
  skipped: readonly number[]
  /** The topic filters that the group had before each of its last 16 changes of topics. */
  formerTopics: readonly FormerTopics[]
  /**
   * Messages that were dispatched at least once, are not done, and are not in `waiting` or `dead`. They are pinned,
   * because they may be dispatched again.
   */
  readonly open: ScatteredOffsets
  /**
   * Messages that wait or have a lease, each with its {@link packedWait packed} numbers. They are pinned. Read them
   * with `storedWaitOf`.
   */
  readonly waiting: OffsetNumbers
  /** Why they wait. */
  readonly reasons: WaitReasons
  /** Dead messages, each with the offset of its dead letter. Pinned, because they may be dispatched again. */
  readonly dead: OffsetNumbers
  readonly failed: FailedAttempts
  /** Messages that an operator has cancelled or discarded, or that a seek has dropped, until they are reopened. */
  readonly cancelled: CancelledRanges
}

/** Number of messages that were dispatched and are neither done nor dead. */
export function unfinished({ open, waiting }: Group): number {
  return countOf(open.toArray()) + waiting.size
}

/** The first message that was dispatched, and has neither ended nor failed. Infinity: there is none. */
export function firstUnsettled({ open, waiting, reasons }: Group): number {
  return Math.min(open.min ?? Number.POSITIVE_INFINITY, reasons.firstUnfailed(waiting))
}

/** The memory for the labels of a group, and its topics, which its history and the leader's index repeat. */
export function extraBytesOfGroup(settings: GroupSettings | undefined): number {
  if (settings === undefined) return 0
  const { filters, deadLetterTopic, labels = {} } = settings
  return (
    bytesOfFilters(filters) +
    5 * bytesOfTexts(filters) +
    bytesOfTexts([deadLetterTopic, ...Object.entries(labels).flat()])
  )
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
      level: 3,
      rowsPerBlock: 1,
      entries: () => this.failedEntries(),
      restore: (rows) => this.restoreFailed(rows),
    },
    {
      kind: 150,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#reasonRows(),
      restore: (rows) => this.#restoreReasons(rows),
    },
    {
      kind: 151,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#cancelledRows(),
      restore: (rows) => (this.#byName.get(rows.text())?.cancelled ?? new CancelledRanges()).restore(rows),
    },
  ]
  readonly errorMemory: SharedMemory = new SharedMemory()
  readonly #pins: Pins
  readonly #inheritance: Inheritance
  readonly #isErased: (offset: number) => boolean
  readonly #byName = new Map<string, Group>()
  readonly #deadWatchers = new Map<string, Set<DeadWatcher>>()
  #extraBytes = 0

  /** @param pins  pins the messages that wait for a retry or are dead */
  constructor(
    pins: Pins,
    isErased: (offset: number) => boolean = () => false,
    inheritance: Inheritance = new Inheritance(),
  ) {
    this.#pins = pins
    this.#isErased = isErased
    this.#inheritance = inheritance
  }

  /** Watches the dead messages of any group with this name. @returns a function that ends this; call it once */
  watchDead(name: string, watcher: DeadWatcher): () => void {
    const watchers = this.#deadWatchers.get(name) ?? new Set()
    this.#deadWatchers.set(name, watchers.add(watcher))
    return () => {
      watchers.delete(watcher)
      if (watchers.size === 0) this.#deadWatchers.delete(name)
    }
  }

  handleInheritance(): void {
    for (const { failed } of this.#byName.values()) failed.handleInheritance()
  }

  get count(): number {
    return this.#byName.size
  }

  get extraBytes(): number {
    return this.#extraBytes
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

  /** The dead letters of the messages that are still dead. Reads the state while it is iterated. */
  *letterOffsets(): Generator<Offset> {
    for (const { dead } of this.#byName.values()) yield* dead.values() as Iterable<Offset>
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
    for (const group of this.#byName.values()) {
      const fields = storedGroupFields(group.settings, group.history, group.periods, group.skipped, group.formerTopics)
      yield [group.name, encodeMsgpack(fields), group.isPaused ? 1 : 0, group.positions]
    }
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
    this.#extraBytes += extraBytesOfGroup(settings) - extraBytesOfGroup(this.#byName.get(name)?.settings)
    const places = { positions, periods: storedPeriodsOf(fields) ?? [], skipped, formerTopics }
    this.#byName.set(name, { name, settings, history, isPaused, ...places, ...this.#noMessages(name) })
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
    if (group !== undefined) addFailed(group, fromStoredDeliveries(stored))
  }

  *#reasonRows(): Generator<unknown[]> {
    for (const { name, reasons } of this.#byName.values()) for (const numbers of pairsOf(reasons)) yield [name, numbers]
  }

  /** A message that has changed while the snapshot was written gets its reason from the log. */
  #restoreReasons(rows: StateRows): void {
    const [group, numbers] = [this.#byName.get(rows.text()), rows.numbers()]
    for (let i = 0; i < numbers.length; i += 2)
      if (group?.waiting.has(numbers[i]!)) group.reasons.add(numbers[i]!, numbers[i + 1]!)
  }

  *#cancelledRows(): Generator<Row> {
    for (const { name, cancelled } of this.#byName.values()) yield* cancelled.rows(name)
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
    this.#extraBytes += extraBytesOfGroup(settings) - extraBytesOfGroup(known?.settings)
    if (known === undefined) {
      const positions = Array<number>(levels).fill(position)
      const places = { positions, periods: periods ?? [], skipped: skippedAfterMove([], 0, position), formerTopics: [] }
      this.#byName.set(name, { name, settings, history, isPaused, ...places, ...this.#noMessages(name) })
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

  #noMessages(name: string): Pick<Group, 'open' | 'waiting' | 'dead' | 'failed' | 'reasons' | 'cancelled'> {
    const dead = new DeadMessages(this.#pins, (from, to) => this.#notifyWatchers(name, from, to))
    const onChange = (offset: number) => {
      if (dead.has(offset)) this.#notifyWatchers(name, offset, offset + 1)
    }
    return {
      open: new ScatteredOffsets(),
      failed: new FailedAttempts(this.errorMemory, this.#inheritance, onChange),
      reasons: new WaitReasons(),
      cancelled: new CancelledRanges(),
      waiting: new PinningMap(this.#pins),
      dead,
    }
  }

  #notifyWatchers(name: string, from: number, to: number): void {
    for (const watcher of this.#deadWatchers.get(name) ?? []) watcher(from, to)
  }

  #forget(name: string): void {
    const group = this.#byName.get(name)
    this.#extraBytes -= extraBytesOfGroup(group?.settings)
    group?.waiting.clear()
    group?.dead.clear()
    group?.failed.forget(() => true)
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
  group.cancelled.remove(position, Number.POSITIVE_INFINITY)
  group.cancelled.forgottenBelow = Math.min(group.cancelled.forgottenBelow, position)
  noteDropped(group, position)
  group.open.clear()
  group.waiting.clear()
  group.reasons.remove(0, Number.POSITIVE_INFINITY)
  group.dead.take(position, Number.POSITIVE_INFINITY)
}

/**
 * Notes the unfinished messages below `position` as cancelled, so that their history does not say that they are done.
 */
function noteDropped(group: Group, position: number): void {
  const { cancelled } = group
  let left = DROPPED_MAX
  for (const offset of unfinishedWithin(group, 0, position)) {
    if (left-- > 0) cancelled.add(offset, offset + 1)
    else {
      cancelled.forgottenBelow = Math.max(cancelled.forgottenBelow, position)
      return
    }
  }
}

/** The messages in [from, to) that were dispatched and are neither done nor dead. */
export function* unfinishedWithin({ open, waiting }: Group, from: number, to: number): Generator<number> {
  yield* offsetsOf(open.within(from, to))
  for (const [offset] of waiting.ascendingFrom(from)) {
    if (offset >= to) return
    yield offset
  }
}

function progress(group: Group, record: GroupProgress): void {
  const { positions, opened, done, retries, reasons, dead, failed = [], cancelled = [] } = record
  group.positions = [...positions]
  const { open, waiting } = group
  // A seek that is replayed after a snapshot also drops messages that were reopened later. Their records undo that.
  for (let i = 0; i < opened.length; i += 2) {
    group.cancelled.remove(opened[i]!, opened[i + 1]!)
    open.add(opened[i]!, opened[i + 1]!)
  }
  for (let i = 0; i < done.length; i += 2) settle(group, done[i]!, done[i + 1]!)
  for (let i = 0; i < retries.length; i += 3) {
    const offset = retries[i]!
    group.cancelled.remove(offset, offset + 1)
    settle(group, offset, offset + 1)
    waiting.set(offset, packedWait(retries[i + 1]!, retries[i + 2]!))
    if (reasons !== undefined) group.reasons.add(offset, reasons[i / 3]!)
  }
  for (let i = 0; i < dead.length; i += 2) {
    settle(group, dead[i]!, dead[i]! + 1)
    group.dead.set(dead[i]!, dead[i + 1]!)
  }
  for (let i = 0; i < retries.length; i += 3)
    if (retries[i + 2] === FIXED_DUE_MS.redriven) group.failed.handleRedriven(retries[i]!)
  addFailed(group, failed)
  for (let i = 0; i < cancelled.length; i += 2) group.cancelled.add(cancelled[i]!, cancelled[i + 1]!)
  group.cancelled.trim(Number.POSITIVE_INFINITY)
}

function addFailed({ failed, cancelled }: Group, deliveries: readonly FailedDelivery[]): void {
  for (const delivery of deliveries) {
    failed.add(delivery)
    // Releases before 0.5.0 record a cancellation only here.
    if (delivery.isCancelled) cancelled.add(delivery.offset, delivery.offset + 1)
  }
}

/** Removes the messages from `from` to `to` (exclusive) from all sets. */
function settle({ open, waiting, reasons, dead }: Group, from: number, to: number): void {
  reasons.remove(from, to)
  open.remove(from, to)
  dropOffsets(waiting, from, to)
  dropOffsets(dead, from, to)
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
