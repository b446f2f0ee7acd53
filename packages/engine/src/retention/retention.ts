import {
  Attribute,
  BatchBuilder,
  baseOffsetOf,
  type Crc32,
  comparePolicies,
  filtersOverlap,
  GomqError,
  NO_PRODUCER,
  nextOffsetOf,
  type Offset,
  PolicyTable,
  type RetentionPolicy,
  validatePolicy,
} from '@gomq/protocol'
import { type Reply, recordsOf } from '../calls/reply.js'
import type { EngineContext } from '../context/engine-context.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { BatchesAtRisk } from '../groups/batches-at-risk.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { ACKED_CURSOR_OFFSETS, DELETION_FLOORS_MAX, POLICIES_MAX } from '../limits.js'
import type { AckHandler } from '../requests/ack-handler.js'
import type { ControlRecord } from '../state/control-record.js'
import { isOfDeletedTopic, Policies, type PolicyEntry } from '../state/retention/policies.js'
import {
  atMost,
  floorFor,
  isSameFloor,
  keeping,
  lowestOf,
  NO_FLOOR,
  type PolicyFloor,
  raise,
} from '../state/retention/policy-floor.js'
import { type PolicyRecord, toFields } from '../state/retention/policy-records.js'
import { ackedFloor, type LowestCursors, lowestCursors } from './acked-floors.js'
import { pendingCursors, type ReaderChange, readerCursors } from './reader-cursors.js'
import { TransientRetention } from './transient-retention.js'

/** A floor computed by a survey of the log. */
export interface WantedFloor {
  readonly filter: string
  readonly before: Offset
  /** For a policy with `keepAckedMs`: the batches below this offset are older than that. */
  readonly agedBefore?: Offset
}

/**
 * The leader's commands for policies and their floors. Each appends a control record, and takes effect when that has
 * committed.
 */
export class Retention {
  readonly transient: TransientRetention
  readonly #context: EngineContext
  readonly #ackHandler: AckHandler
  readonly #consumerGroups: ConsumerGroups
  readonly #delayed: DelayedMessages
  /** Floors whose records are pending, by filter. */
  readonly #pending = new Map<string, PolicyFloor>()
  /** The positions of all subscriptions and groups at the last survey. */
  #lastCursors: LowestCursors = new Map()
  /** The files of this broker hold no message that a record below this offset has removed. */
  #scrubbedTo = 0

  constructor(
    context: EngineContext,
    ackHandler: AckHandler,
    consumerGroups: ConsumerGroups,
    delayed: DelayedMessages,
  ) {
    this.#context = context
    this.transient = new TransientRetention(context, consumerGroups)
    this.#delayed = delayed
    this.#ackHandler = ackHandler
    this.#consumerGroups = consumerGroups
  }

  /**
   * Whether retention has removed the batch, or will when all pending floors have committed. Groups do not dispatch
   * such messages: another broker might remove them before the log records that a consumer has them.
   */
  isRemoved(topic: string, batch: Uint8Array): boolean {
    const { state } = this.#context
    if (state.isDead(topic, batch) || this.transient.willRemove(topic, batch)) return true
    if (this.#pending.size === 0) return false
    const floor = this.#pending.get(topic) ?? this.#pending.get(state.policies.for(topic)?.filter ?? '') ?? NO_FLOOR
    return nextOffsetOf(batch) <= floorFor(floor, topic) && state.retained.offsetOf(topic) !== baseOffsetOf(batch)
  }

  /**
   * Handles the result of a survey. First records which messages group members work on, so that these are kept. Then
   * raises floors with one control record, if any is higher than before. Ignores the floors if the policies have
   * changed since the survey, or are about to, because an operator may have just chosen to keep these messages.
   * @param atRisk  the finished search from {@link doomedBy}. The floors rise only as far as it has read, and what
   *   groups miss is recorded together with them. Without it nothing is counted
   * @returns the offset that must commit before anything is removed; undefined: nothing was appended
   */
  handleSurvey(
    wanted: readonly WantedFloor[],
    version: number,
    nowMs: number,
    atRisk?: BatchesAtRisk,
  ): Offset | undefined {
    const { queue } = this.#context
    const end = queue.logEndOffset
    this.#consumerGroups.keepWork(nowMs)
    const isWorkWritten = queue.logEndOffset > end
    const records = this.#recordsFor(wanted, version, nowMs, atRisk)
    if (records.length > 0) this.#append(records, nowMs)
    return isWorkWritten || records.length > 0 ? queue.logEndOffset : undefined
  }

  /** Begins the search for messages that these floors take from groups. The caller reads the log for it. */
  doomedBy(wanted: readonly WantedFloor[]): BatchesAtRisk {
    return this.#consumerGroups.losses.search(wanted)
  }

  /** Notes the floors that the policies would have with half of their limits. Messages below them are at risk. */
  handleForecast(floors: readonly WantedFloor[]): void {
    this.#consumerGroups.losses.forecast = floors
  }

  /** Notes the last request for a scrub that this broker has carried out, named by the offset after its record. */
  handleScrubbed(offset: number): void {
    this.#scrubbedTo = offset
  }

  #recordsFor(wanted: readonly WantedFloor[], version: number, nowMs: number, atRisk?: BatchesAtRisk): ControlRecord[] {
    // Consumers may work on messages that an earlier leader dispatched without recording it.
    if (this.#consumerGroups.awaitsMembers(nowMs)) return []
    const { state, queue } = this.#context
    const risen = new Map<string, PolicyFloor>()
    if (queue.records.has('policy') || queue.records.has('removePolicy')) return []
    if (version !== state.policies.version) return []
    const replaced = this.#replacedCopies()
    // The survey has counted by the copies. The next one raises the floors.
    if (replaced.length > 0) return replaced
    const raiseFloor = this.#raising(risen, state.policies, this.#pending)
    for (const { filter, before } of wanted) raiseFloor(filter, Math.min(before, atRisk?.searchedTo ?? before))
    const missed = atRisk === undefined ? [] : this.#consumerGroups.losses.recordsFor(atRisk, wanted, nowMs)
    // The next survey tries again.
    if (missed === undefined) risen.clear()
    for (const [filter, floor] of this.#acked(wanted, nowMs)) raiseFloor(filter, lowestOf(floor), floor)
    const tick: ControlRecord[] = risen.size === 0 ? [] : [tickOf(risen)]
    return [...tick, ...(missed ?? [])]
  }

  /**
   * Releases before 0.13.0 gave a deleted topic a copy of its policy, to hold its floor. Returns the records that
   * replace such copies with former floors.
   *
   * The topic then comes under a wider policy, whose floor may have risen by limits that the topic never had, and that
   * may be lifted by now. Such a policy begins again without a floor, so that only its present limits reach the topic.
   */
  #replacedCopies(): ControlRecord[] {
    const { policies } = this.#context.state
    const all = [...policies.values()]
    if (!all.some(({ isForDeletion }) => isForDeletion)) return []
    const copies = all.filter(({ isForDeletion }) => isForDeletion).slice(0, this.#deletionCapacity())
    const table = new PolicyTable(all.filter(({ isForDeletion }) => !isForDeletion))
    const ahead = new Set(
      copies.flatMap(({ filter: topic, policy, floor }) => {
        const wider = table.for(topic)
        if (wider === undefined || floorFor(wider.floor, topic) <= floorFor(floor, topic)) return []
        return toFields({ ...policy, filter: wider.filter }).join() === toFields(wider.policy).join() ? [] : [wider]
      }),
    )
    const filters = this.#filtersToBe()
    const records = [
      ...[...ahead].flatMap(({ filter, policy }) => [
        ...this.#removal(filter, filters),
        { kind: 'policy', policy } as const,
      ]),
      ...copies.flatMap(({ filter }) => this.#removal(filter, filters)),
    ]
    return [...records, ...this.#scrubRequest(copies.length)]
  }

  /** The records that remove a policy, and keep removed what it has removed. */
  #removal(filter: string, filters: ReadonlyMap<string, unknown>): ControlRecord[] {
    const known = this.#context.state.policies.get(filter)
    const delays = known === undefined ? [] : this.#deletedDelays(known)
    return [{ kind: 'removePolicy', filter }, ...delays, ...this.#formerFloor(filter, filters)]
  }

  /** The offsets of the records with floors of deleted topics, including pending ones; ascending. */
  #deletionOffsets(): readonly number[] {
    const { state, queue } = this.#context
    const pending = queue.records.withOffsets(['formerFloor']).filter(({ record }) => isDeletionFloor(record))
    return state.policies.deletionOffsets.concat(pending.map(({ offset }) => offset))
  }

  /** How many floors of deleted topics can be added before one is forgotten whose messages may be on this disk. */
  #deletionCapacity(): number {
    return Math.max(0, DELETION_FLOORS_MAX - countFrom(this.#deletionOffsets(), this.#scrubbedTo))
  }

  /** Asks all brokers for a scrub long before floors are forgotten. @param added  the floors that it follows */
  #scrubRequest(added: number): ControlRecord[] {
    const { state, queue } = this.#context
    const count = added + countFrom(this.#deletionOffsets(), state.erasures.scrubAt)
    return count >= DELETION_FLOORS_MAX / 2 && !queue.records.has('scrub') ? [{ kind: 'scrub' }] : []
  }

  /**
   * Admits another floor of a deleted topic.
   * @returns the records that must follow
   * @throws GomqError LIMIT_EXCEEDED
   */
  #admitDeletion(nowMs: number): ControlRecord[] {
    const scrub = this.#scrubRequest(1)
    if (this.#deletionCapacity() > 0) return scrub
    // An earlier release has asked for no scrub.
    if (scrub.length > 0) this.#append(scrub, nowMs)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `${DELETION_FLOORS_MAX} deleted topics are not removed from the disk yet, the limit; try again later`,
    )
  }

  /**
   * The records that must go with the removal of a policy. If release 0.3.0 has deleted the topic, only that policy
   * remembers that its delayed messages must not be published.
   */
  #deletedDelays({ filter, deletedBefore }: PolicyEntry): ControlRecord[] {
    return this.#delayed.deletedTopics.delete(filter, deletedBefore)
  }

  /** Appends a record without effect, to move the log end offset forward. */
  moveOn(nowMs: number): void {
    this.#context.queue.appendControl([{ kind: 'retentionTick', floors: [] }], nowMs)
  }

  /** The policy of a filter as it will be when all pending records have committed. */
  latest(filter: string): RetentionPolicy | undefined {
    const { state, queue } = this.#context
    let policy = state.policies.get(filter)?.policy
    for (const record of queue.records.ofKind('policy', 'removePolicy')) {
      if (record.kind === 'policy' && record.policy.filter === filter) policy = record.policy
      if (record.kind === 'removePolicy' && record.filter === filter) policy = undefined
    }
    return policy
  }

  /**
   * @param onCommitted  called when the policy is in effect
   * @throws GomqError INVALID_FILTER, INVALID_ARGUMENT  from `validatePolicy`
   * @throws GomqError LIMIT_EXCEEDED                    there are too many policies
   */
  put(policy: RetentionPolicy, nowMs: number, onCommitted?: Reply<undefined>): void {
    const records = [...this.#putting(policy), ...recordsOf(onCommitted, undefined)]
    this.#context.queue.appendControl(records, nowMs, () => onCommitted?.(undefined))
  }

  #putting(policy: RetentionPolicy): PolicyRecord[] {
    validatePolicy(policy)
    const filters = this.#filtersToBe()
    if (filters.get(policy.filter) !== 'set') checkPolicyLimit(filters)
    const losing = filters.has(policy.filter)
      ? []
      : [...filters.keys()].filter((other) => overrides(policy.filter, other))
    return [{ kind: 'policy', policy }, ...losing.flatMap((other) => this.#formerFloor(other, filters))]
  }

  /**
   * A copy of the policies, after the records of {@link put} or {@link remove}. Changes nothing.
   * @param policy  undefined: the policy of `filter` is removed
   * @throws GomqError  as {@link put}
   */
  draft(filter: string, policy: RetentionPolicy | undefined): Policies {
    const records: PolicyRecord[] = policy
      ? this.#putting(policy)
      : [{ kind: 'removePolicy', filter }, ...this.#formerFloor(filter, this.#filtersToBe())]
    return this.#copyWith(records)
  }

  /** A copy of the policies, with the floors that the next survey would give them after a change of the readers. */
  draftFor(change: ReaderChange, wanted: readonly WantedFloor[], nowMs: number): Policies {
    const draft = this.#copyWith([])
    this.raiseDraft(draft, wanted, nowMs, change)
    return draft
  }

  #copyWith(records: readonly PolicyRecord[]): Policies {
    const { state, queue } = this.#context
    const draft = new Policies()
    for (const entry of state.policies.entries()) draft.restore(entry)
    for (const [i, record] of records.entries()) draft.apply(record, queue.logEndOffset + i)
    return draft
  }

  /** Raises the floors of a {@link draft} as far as {@link handleSurvey} would, if no reader moves on. */
  raiseDraft(draft: Policies, wanted: readonly WantedFloor[], nowMs: number, change?: ReaderChange): void {
    const risen = new Map<string, PolicyFloor>()
    const raiseFloor = this.#raising(risen, draft)
    for (const { filter, before } of wanted) raiseFloor(filter, before)
    const cursors = lowestCursors(readerCursors(this.#context.state, nowMs, change))
    for (const [filter, floor] of this.#ackedFloors(draft, cursors, cursors, wanted))
      raiseFloor(filter, lowestOf(floor), floor)
    draft.apply(tickOf(risen), Number.MAX_SAFE_INTEGER)
  }

  /** Returns a function that raises a floor in `risen`. */
  #raising(risen: Map<string, PolicyFloor>, policies: Policies, pending?: ReadonlyMap<string, PolicyFloor>) {
    return (filter: string, lowest: number, next?: PolicyFloor): void => {
      const known = risen.get(filter) ?? pending?.get(filter) ?? policies.get(filter)?.floor
      if (known === undefined || policies.get(filter)?.isForDeletion) return
      const committed = (offset: number) => Math.min(offset, this.#context.delivery.highWatermark) as Offset
      const higher = next && keeping(known, { ...next, before: committed(next.before) })
      const floor = raise(known, committed(lowest), higher)
      if (!isSameFloor(floor, known)) risen.set(filter, floor)
    }
  }

  /**
   * @param onCommitted  called when the policy was removed
   * @throws GomqError NO_SUCH_POLICY
   * @throws GomqError LIMIT_EXCEEDED  its topic was deleted, and too many deleted topics are still on the disk
   */
  remove(filter: string, nowMs: number, onCommitted?: Reply<undefined>): void {
    const filters = this.#filtersToBe()
    if (!filters.has(filter)) throw noSuchPolicy(filter)
    const records = this.#removal(filter, filters)
    const scrub = records.some(isDeletionFloor) ? this.#admitDeletion(nowMs) : []
    this.#append([...records, ...scrub, ...recordsOf(onCommitted, undefined)], nowMs, () => onCommitted?.(undefined))
  }

  /**
   * Removes all stored messages of a topic, for every reader at once. Clears its retained message, and gives the topic
   * a floor at the end of the log. The policies stay as they are.
   *
   * @param onCommitted  called when all messages are removed, with the new floor
   * @throws GomqError LIMIT_EXCEEDED  too many deleted topics are still on the disk
   */
  deleteTopic(topic: string, nowMs: number, onCommitted?: Reply<number>): void {
    const { state, queue, options, jobs } = this.#context
    // A policy of exactly this topic holds the floor itself.
    const needsFloor = !this.#filtersToBe().has(topic)
    const scrub = needsFloor ? this.#admitDeletion(nowMs) : []
    if (state.retained.offsetOf(topic) !== undefined || queue.hasRetained(topic))
      queue.append(clearingBatch(topic, nowMs, options.crc32), topic, nowMs, 0, 0)
    const before = queue.logEndOffset
    const floor = { filter: topic, rivals: [], kept: [], before, deletedBefore: before }
    const records: ControlRecord[] = [
      ...jobs.droppedBy('topic', topic, onCommitted?.by),
      ...(needsFloor ? [{ kind: 'formerFloor', floor } as const] : []),
      { kind: 'retentionTick', floors: [[topic, before]], isDeletion: true },
      ...this.#delayed.deletedTopics.delete(topic, before),
      ...scrub,
    ]
    this.#context.liveTopics.forget((live) => live === topic)
    this.#append([...records, ...recordsOf(onCommitted, before)], nowMs, () => onCommitted?.(before))
  }

  #append(records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    const floors = records.flatMap((record) => (record.kind === 'retentionTick' ? floorsOf(record) : []))
    for (const [filter, floor] of floors) this.#pending.set(filter, floor)
    this.#context.queue.appendControl(records, nowMs, () => {
      for (const [filter, floor] of floors) if (this.#pending.get(filter) === floor) this.#pending.delete(filter)
      const isDeletion = records.some((record) => record.kind === 'retentionTick' && record.isDeletion)
      if (floors.length > 0) this.#consumerGroups.handleRemoved(isDeletion ? floors.map(([topic]) => topic) : [])
      if (records.some(({ kind }) => kind === 'deletedDelays')) this.#delayed.deletedTopics.remove()
      for (const record of records) if (record.kind === 'missed') this.#consumerGroups.losses.handleCommitted(record)
      onCommitted?.()
    })
  }

  /**
   * The record that keeps removed what a policy has removed so far, including pending floors; none if it is nothing.
   */
  #formerFloor(filter: string, filters: ReadonlyMap<string, unknown>): PolicyRecord[] {
    const { state, queue } = this.#context
    const known = state.policies.get(filter)
    const floor = this.#pending.get(filter) ?? known?.floor ?? NO_FLOOR
    if (floor.before === 0) return []
    let deletedBefore: number = known?.deletedBefore ?? 0
    for (const record of queue.records.ofKind('retentionTick'))
      if (record.isDeletion && record.floors[0]?.[0] === filter) deletedBefore = record.floors[0][1]
    const rivals = /[+#]/.test(filter) ? [...filters.keys()].filter((other) => overrides(other, filter)) : []
    return [{ kind: 'formerFloor', floor: { filter, rivals, ...floor, deletedBefore } }]
  }

  /** The filters of all policies, including pending changes, and whether a user or an earlier release made each. */
  #filtersToBe(): Map<string, 'set' | 'for deletion'> {
    const { state, queue } = this.#context
    const filters = new Map<string, 'set' | 'for deletion'>()
    const add = (filter: string, isForDeletion = false) => filters.set(filter, isForDeletion ? 'for deletion' : 'set')
    for (const { filter, isForDeletion } of state.policies.values()) add(filter, isForDeletion)
    for (const record of queue.records.ofKind('policy', 'removePolicy')) {
      if (record.kind === 'policy') add(record.policy.filter, record.isForDeletion)
      if (record.kind === 'removePolicy') filters.delete(record.filter)
    }
    return filters
  }

  /** Floors of the policies that remove acknowledged messages. */
  #acked(wanted: readonly WantedFloor[], nowMs: number): [filter: string, floor: PolicyFloor][] {
    const { policies } = this.#context.state
    if (![...policies.values()].some(({ policy }) => policy.isAckedRemoved)) return []
    const pending = pendingCursors(this.#context)
    this.#keepCursors(nowMs)
    const lastCursors = this.#lastCursors
    this.#lastCursors = lowestCursors(all(readerCursors(this.#context.state, nowMs), pending))
    return this.#ackedFloors(policies, this.#lastCursors, lastCursors, wanted)
  }

  #ackedFloors(
    policies: Policies,
    cursors: LowestCursors,
    lastCursors: LowestCursors,
    wanted: readonly WantedFloor[],
  ): [filter: string, floor: PolicyFloor][] {
    const { delivery, state } = this.#context
    const acked = [...policies.values()].filter(({ policy }) => policy.isAckedRemoved)
    const farBehind = delivery.highWatermark - this.#cursorOffsetsMax - 2 * state.groups.count
    return acked.flatMap(({ filter, policy, floor: { kept } }) => {
      const wasKept = new Set(kept.map((topics) => topics.filter))
      const isResting = (subscribed: string, cursor: number) =>
        wasKept.has(subscribed) || (cursor < farBehind && lastCursors.get(subscribed) === cursor)
      const floor = ackedFloor(filter, cursors, isResting)
      if (floor === undefined) return []
      if (policy.keepAckedMs === undefined) return [[filter, floor]]
      const aged = wanted.find((each) => each.filter === filter && each.agedBefore !== undefined)
      return [[filter, atMost(floor, aged?.agedBefore ?? (0 as Offset))]]
    })
  }

  /** How far the stored position of an idle subscription may be behind its real one. */
  get #cursorOffsetsMax(): number {
    return ACKED_CURSOR_OFFSETS + 2 * this.#context.state.durables.count
  }

  /**
   * Stores the positions that are far out of date, for the next survey. A survey uses only committed positions, and
   * idle subscriptions rarely store theirs.
   */
  #keepCursors(nowMs: number): void {
    const { connections, delivery } = this.#context
    for (const connection of connections.values())
      for (const subscription of connection.subscriptions.values()) {
        if (subscription.name === null || subscription.state === 'waiting') continue
        const behind = subscription.cursorPosition(delivery.highWatermark) - subscription.persistedPosition
        if (subscription.isCursorDirty || behind > this.#cursorOffsetsMax) this.#ackHandler.refresh(subscription)
      }
    this.#ackHandler.flush(nowMs)
  }
}

/** Whether a policy with `filter` takes topics from one with `other`, because it is more specific. */
function overrides(filter: string, other: string): boolean {
  // A filter without wildcards loses no topic. That is quicker to see than an overlap.
  return (
    /[+#]/.test(other) &&
    filter !== other &&
    filtersOverlap(filter, other) &&
    comparePolicies({ filter }, { filter: other }) < 0
  )
}

/** Checks that another policy may be set. @throws GomqError LIMIT_EXCEEDED */
function checkPolicyLimit(filters: ReadonlyMap<string, string>): void {
  if ([...filters.values()].filter((origin) => origin === 'set').length >= POLICIES_MAX)
    throw new GomqError('LIMIT_EXCEEDED', `there are ${POLICIES_MAX} retention policies, the limit; remove one first`)
}

function isDeletionFloor(record: ControlRecord): boolean {
  return record.kind === 'formerFloor' && isOfDeletedTopic(record.floor)
}

/** How many of the ascending offsets are not below `from`. */
function countFrom(offsets: readonly number[], from: number): number {
  return offsets.length - 1 - offsets.findLastIndex((offset) => offset < from)
}

/** An empty retained message, which clears the topic's retained message [MQTT-3.3.1-10]. */
function clearingBatch(topic: string, nowMs: number, crc32: Crc32): Uint8Array {
  const builder = new BatchBuilder(topic, Attribute.RETAIN | 1)
  builder.append({ timestampDeltaMs: 0, key: null, value: new Uint8Array(), headers: null })
  return builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32)
}

type RetentionTick = Extract<PolicyRecord, { kind: 'retentionTick' }>

/** The record that raises these floors, by filter. */
function tickOf(floors: ReadonlyMap<string, PolicyFloor>): RetentionTick {
  const higher = new Map([...floors].filter(([, { kept }]) => kept.length > 0))
  return {
    kind: 'retentionTick',
    floors: [...floors].map(([filter, floor]) => [filter, lowestOf(floor)]),
    ...(higher.size > 0 && { higher }),
  }
}

/** The reverse of {@link tickOf}. */
function floorsOf({ floors, higher }: RetentionTick): [filter: string, floor: PolicyFloor][] {
  return floors.map(([filter, before]) => [filter, higher?.get(filter) ?? { before, kept: [] }])
}

/** The error for a policy that does not exist. */
function noSuchPolicy(filter: string): GomqError {
  return new GomqError(
    'NO_SUCH_POLICY',
    `no policy has the filter ${JSON.stringify(filter.slice(0, 80))}; see the list of policies`,
  )
}

function* all<T>(...lists: readonly Iterable<T>[]): Generator<T> {
  for (const list of lists) yield* list
}
