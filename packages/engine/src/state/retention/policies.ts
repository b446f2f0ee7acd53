import {
  EVENTS_PREFIX,
  type FormerFloor,
  FormerFloors,
  filtersOverlap,
  isOfOneTopic,
  type Offset,
  PolicyTable,
  type RetentionPolicy,
  topicMatches,
} from '@gomq/protocol'
import { DELETION_FLOORS_MAX, DELETIONS_LISTED_MAX, FORMER_FLOORS_MAX, FORMER_TOPIC_FLOORS_MAX } from '../../limits.js'
import type { ArraysPart, Feature, RecordFormats } from '../feature.js'
import { floorFor, lowestFor, lowestOf, NO_FLOOR, type PolicyFloor, raise } from './policy-floor.js'
import {
  type FloorFields,
  type FormerFields,
  fromFields,
  fromFloorFields,
  fromFormerFields,
  isForDeletion,
  POLICY_RECORDS,
  type PolicyFields,
  type PolicyRecord,
  toFields,
  toFloorFields,
  toFormerFields,
} from './policy-records.js'

/** A policy with its floor. */
export interface PolicyEntry {
  readonly filter: string
  readonly policy: RetentionPolicy
  /** Never decreases for any topic. */
  floor: PolicyFloor
  /** Batches that end at or below this offset were deleted by a user, even if they are pinned. Not above the floor. */
  deletedBefore: Offset
  /** The offset after the last record that may have given it more topics to compact; missing: it has none. */
  compactsSince?: number
  /** Whether a release before 0.13.0 created the policy to delete a topic. The leader replaces it with a floor. */
  readonly isForDeletion: boolean
  /** Offset of the record that last changed the entry. */
  changedAt: number
}

/**
 * The floors at one moment. The object never changes, so that a subscription can remember what was already removed when
 * it began.
 */
export interface Floors {
  readonly byFilter: ReadonlyMap<string, PolicyFloor>
  /** The highest floor of a removed policy. Messages below it may have been removed. */
  readonly removed: number
  /** The floors of the latest deleted topics, the oldest first. */
  readonly deleted: readonly FormerFloor[]
  /** The floor of a topic, including its former floors. */
  floorOf(topic: string): number
}

/** The half-open range of offsets in which messages of some filters may have been removed. Empty if none were. */
export interface ThinnedBounds {
  readonly from: number
  readonly to: number
}

const NOWHERE: ThinnedBounds = { from: 0, to: 0 }
const NO_FLOORS: Floors = { byFilter: new Map(), removed: 0, deleted: [], floorOf: () => 0 }

/**
 * The committed policies and their floors. Control records that are older than the last change of an entry are ignored,
 * so that a part of the log may be applied twice. Replacing the policy of a filter keeps its floor; if a policy loses
 * topics, a former floor keeps their messages removed.
 */
export class Policies implements Feature {
  readonly records: RecordFormats<PolicyRecord> = POLICY_RECORDS
  readonly snapshot: readonly ArraysPart[] = [
    { kind: 15, arrays: () => this.entries(), restoreArray: (entry) => this.restore(entry) },
  ]
  readonly #byFilter = new Map<string, PolicyEntry>()
  #table: PolicyTable<PolicyEntry> | undefined
  #floors: Floors | undefined
  /** By the offset of their record, the oldest first. */
  readonly #former = new Map<number, FormerFloor>()
  /** The keys of `#former`, apart for deletions, other single topics and filters, because each has its own limit. */
  readonly #formerKeys = { deletions: [] as number[], topics: [] as number[], filters: [] as number[] }
  /** The highest former floor, and the offset of the last record of one. */
  #formerMax = { before: 0, offset: -1 }
  #formerTable: FormerFloors | undefined
  #floorMax = 0
  #removedBefore = 0
  #version = 0

  get count(): number {
    return this.#byFilter.size
  }

  /** Incremented when a policy is added, changed or removed, but not when a floor rises. */
  get version(): number {
    return this.#version
  }

  /** The highest floor. Batches that end above it were not removed. 0: no policy has a floor. */
  get floorMax(): number {
    return this.#floorMax
  }

  get floors(): Floors {
    this.#floors ??=
      this.#floorMax === 0 && this.#removedBefore === 0
        ? NO_FLOORS
        : {
            byFilter: new Map([...this.#byFilter.values()].map(({ filter, floor }) => [filter, floor])),
            removed: this.#removedBefore,
            deleted: this.#formerKeys.deletions.slice(-DELETIONS_LISTED_MAX).map((key) => this.#former.get(key)!),
            floorOf: floorsNow(this.#byFilter.values(), this.#formerFloors),
          }
    return this.#floors
  }

  /** The policy with exactly this filter. */
  get(filter: string): PolicyEntry | undefined {
    return this.#byFilter.get(filter)
  }

  /** The policy for a topic: the one with the most specific filter. */
  for(topic: string): PolicyEntry | undefined {
    if (this.#byFilter.size === 0) return undefined
    this.#table ??= new PolicyTable(this.#byFilter.values())
    return this.#table.for(topic)
  }

  /** Batches of the topic that end at or below this offset count as removed, unless they are retained or pinned. */
  floorOf(topic: string): Offset {
    const entry = this.for(topic)
    return Math.max(floorFor(entry?.floor ?? NO_FLOOR, topic), this.#formerFloors.of(topic).before) as Offset
  }

  /** Batches of the topic that end at or below this offset were deleted with it, even if they are pinned. */
  deletedBeforeOf(topic: string): Offset {
    return Math.max(this.for(topic)?.deletedBefore ?? 0, this.#formerFloors.of(topic).deletedBefore) as Offset
  }

  /** The offsets of the records with the remembered floors of deleted topics, ascending. */
  get deletionOffsets(): readonly number[] {
    return this.#formerKeys.deletions
  }

  /** The floors of deleted topics, and of policies that have lost topics. */
  get former(): readonly FormerFloor[] {
    return [...this.#former.values()]
  }

  /** All policies. Reads the state while it is iterated. */
  values(): IterableIterator<PolicyEntry> {
    return this.#byFilter.values()
  }

  apply(record: PolicyRecord, offset: number): void {
    if (record.kind === 'policy') {
      const known = this.#byFilter.get(record.policy.filter)
      const floors = { floor: known?.floor ?? NO_FLOOR, deletedBefore: known?.deletedBefore ?? (0 as Offset) }
      const gainsKeys = record.policy.isCompactedByTopic && !known?.policy.isCompactedByTopic
      const since = known?.policy.isCompacted && !gainsKeys ? known.compactsSince : offset + 1
      this.#put(record.policy, {
        ...floors,
        ...(record.policy.isCompacted && since && { compactsSince: since }),
        isForDeletion: record.isForDeletion === true,
        changedAt: offset,
      })
    } else if (record.kind === 'formerFloor') this.#addFormer(offset, record.floor)
    else if (record.kind === 'retentionTick') {
      for (const [filter, lowest] of record.floors)
        this.#raise(filter, lowest, record.higher?.get(filter), record.isDeletion === true, offset)
    } else if (record.kind === 'removePolicy') {
      for (const other of this.#byFilter.values())
        if (other.policy.isCompacted && filtersOverlap(other.filter, record.filter))
          other.compactsSince = Math.max(other.compactsSince ?? 0, offset + 1)
      const known = this.#byFilter.get(record.filter)
      if (known === undefined || known.changedAt >= offset) return
      this.#byFilter.delete(record.filter)
      // The floor of a policy for a deleted topic does not count in `#removedBefore`. Otherwise every reader would be
      // told that it may have missed messages.
      if (!known.isForDeletion) this.#removedBefore = Math.max(this.#removedBefore, known.floor.before)
      this.#handleChanged()
    }
  }

  /**
   * All policies as arrays for a snapshot. Reads the state while it is iterated. The floor of removed policies comes
   * last, so that it includes those removed meanwhile.
   */
  *entries(): Generator<unknown[]> {
    for (const { policy, floor, changedAt, deletedBefore, isForDeletion, compactsSince } of this.#byFilter.values()) {
      const entry = [toFields(policy, isForDeletion), lowestOf(floor), changedAt]
      if (compactsSince && compactsSince !== changedAt + 1)
        yield [...entry, deletedBefore, toFloorFields(floor), compactsSince]
      else if (floor.kept.length > 0) yield [...entry, deletedBefore, toFloorFields(floor)]
      else yield deletedBefore === 0 ? entry : [...entry, deletedBefore]
    }
    if (this.#removedBefore > 0) yield [null, this.#removedBefore]
    // Earlier releases read only the first two fields, which then change nothing.
    for (const [offset, floor] of [...this.#former]) yield [null, 0, offset, toFormerFields(floor)]
  }

  /** Restores an array of {@link entries}. */
  restore(entry: readonly unknown[]): void {
    if (entry[0] === null && entry.length > 2)
      return this.#addFormer(entry[2] as number, fromFormerFields(entry[3] as FormerFields))
    const [fields, before, changedAt, deletedBefore = 0 as Offset, higher, compactsSince = changedAt + 1] = entry as [
      PolicyFields | null,
      Offset,
      number,
      Offset?,
      FloorFields?,
      number?,
    ]
    const floor = higher === undefined ? { before, kept: [] } : fromFloorFields(higher)
    if (fields !== null) {
      const policy = fromFields(fields)
      this.#put(policy, {
        floor,
        deletedBefore,
        isForDeletion: isForDeletion(fields),
        changedAt,
        ...(policy.isCompacted && { compactsSince }),
      })
    } else {
      this.#removedBefore = Math.max(this.#removedBefore, before)
      this.#floors = undefined
    }
  }

  #put(policy: RetentionPolicy, rest: Omit<PolicyEntry, 'filter' | 'policy'>): void {
    const { filter } = policy
    const known = this.#byFilter.get(filter)
    if (known !== undefined && known.changedAt >= rest.changedAt) return
    this.#byFilter.set(filter, { filter, policy, ...rest })
    this.#handleChanged()
  }

  #addFormer(offset: number, floor: FormerFloor): void {
    if (offset <= this.#formerMax.offset) return
    this.#former.set(offset, floor)
    const { deletions, topics, filters } = this.#formerKeys
    const [keys, keysMax] = isOfDeletedTopic(floor)
      ? [deletions, DELETION_FLOORS_MAX]
      : isOfOneTopic(floor)
        ? [topics, FORMER_TOPIC_FLOORS_MAX]
        : [filters, FORMER_FLOORS_MAX]
    if (keys.push(offset) > keysMax) this.#former.delete(keys.shift()!)
    this.#formerMax = { before: Math.max(this.#formerMax.before, floor.before), offset }
    this.#formerTable = undefined
    this.#handleChanged()
  }

  get #formerFloors(): FormerFloors {
    this.#formerTable ??= new FormerFloors(this.former)
    return this.#formerTable
  }

  #raise(filter: string, lowest: Offset, higher: PolicyFloor | undefined, isDeletion: boolean, offset: number): void {
    const entry = this.#byFilter.get(filter)
    if (entry === undefined || entry.changedAt >= offset) return
    entry.changedAt = offset
    if (isDeletion && lowest > entry.deletedBefore) entry.deletedBefore = lowest
    entry.floor = raise(entry.floor, lowest, higher)
    this.#floorMax = Math.max(this.#floorMax, entry.floor.before)
    this.#floors = undefined
  }

  #handleChanged(): void {
    this.#version++
    this.#table = undefined
    this.#floors = undefined
    this.#floorMax = this.#formerMax.before
    for (const { floor } of this.#byFilter.values()) this.#floorMax = Math.max(this.#floorMax, floor.before)
  }
}

/** Whether a user has deleted the topic. The events of deleted queues do not count: there may be very many. */
export function isOfDeletedTopic(floor: FormerFloor): boolean {
  return floor.deletedBefore > 0 && !floor.filter.startsWith(EVENTS_PREFIX)
}

/** Returns the floor that a topic has now, even if it is called after the policies have changed. */
function floorsNow(entries: Iterable<PolicyEntry>, former: FormerFloors): (topic: string) => number {
  const floors = [...entries].map(({ filter, floor }) => ({ filter, floor }))
  let table: PolicyTable<(typeof floors)[number]> | undefined
  return (topic) => {
    table ??= new PolicyTable(floors)
    return Math.max(floorFor(table.for(topic)?.floor ?? NO_FLOOR, topic), former.of(topic).before)
  }
}

/**
 * The range in which retention may have removed messages of `filters`.
 *
 *     floors {a/#: 500, b: 900}   filters [a/+]             -> [0, 500)
 *     the same, known {a/#: 200}                            -> [200, 500)
 *
 * @param known  earlier floors; what was removed below them does not count. Undefined: none
 */
export function thinnedBounds(floors: Floors, filters: readonly string[], known: Floors | undefined): ThinnedBounds {
  if (floors === NO_FLOORS) return NOWHERE
  let from = Number.POSITIVE_INFINITY
  let to = 0
  const take = (before: number, knownBefore: number) => {
    if (before <= knownBefore) return
    from = Math.min(from, knownBefore)
    to = Math.max(to, before)
  }
  take(floors.removed, known?.removed ?? 0)
  for (const [policyFilter, floor] of floors.byFilter)
    if (floor.before > 0 && filters.some((filter) => filtersOverlap(filter, policyFilter)))
      take(floor.before, lowestFor(known?.byFilter.get(policyFilter) ?? NO_FLOOR, filters))
  for (const { filter: topic, before } of floors.deleted)
    if (filters.some((filter) => topicMatches(filter, topic))) take(before, known?.floorOf(topic) ?? 0)
  return to === 0 ? NOWHERE : { from, to }
}
