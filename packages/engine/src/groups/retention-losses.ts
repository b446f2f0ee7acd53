import {
  BoundedMap,
  baseOffsetOf,
  filtersOverlap,
  nextOffsetOf,
  type Offset,
  PacketType,
  presentCountOf,
} from '@gomq/protocol'
import { pairsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { MISSED_SPANS_MAX } from '../limits.js'
import type { MessageKey } from '../records/message-key.js'
import { GroupTopics } from '../state/groups/group-topics.js'
import type { Group } from '../state/groups/groups.js'
import type { Missed, MissedRecord, MissedSpan } from '../state/groups/missed-messages.js'
import { lowestOf, NO_FLOOR } from '../state/retention/policy-floor.js'
import type { Timed } from '../time/timed.js'
import { firstNewIn } from './backlogs/first-new.js'
import { BatchesAtRisk } from './batches-at-risk.js'
import type { GroupCoordinator } from './group-coordinator.js'
import { qos0KeptMsOf } from './qos0-messages.js'

/** Milliseconds for which expired messages are counted, before a record stores their number. */
const EXPIRED_STORED_MS = 250

/** Most topics of groups for which the last counted batch is remembered. */
const COUNTED_TOPICS_MAX = 10_000

/** The floor that a survey wants for the policy with this filter. */
interface Floor {
  readonly filter: string
  readonly before: Offset
  /** Set for the floor of transient batches, which has no policy: where it is now. */
  readonly transientFrom?: Offset
}

/** So many messages in the half-open range of offsets. */
interface Loss {
  readonly count: number
  readonly from: number
  readonly to: number
}

/** What {@link RetentionLosses} needs from the groups. */
export interface RetentionLossesPort {
  coordinatorOf(name: string): GroupCoordinator | undefined
  keyAt(batch: Uint8Array, index: number): MessageKey
  readonly records: { readonly changing: ReadonlyMap<string, unknown> }
}

/**
 * Accounts for the messages that a limit of age, size or count takes from groups, or the floor of transient batches.
 * They are counted before the floor rises, and the count is in the same batch as the floor. So no crash or change of
 * the leader loses or repeats it.
 *
 * A group could not count them later: the bytes may be gone by then, and a gap does not say which topics it held.
 */
export class RetentionLosses implements Timed {
  nextDeadlineMs: number | undefined
  /** The floors that the policies would have with half of their limits, as of the last survey. */
  forecast: readonly Floor[] = []
  readonly #context: EngineContext
  readonly #port: RetentionLossesPort
  /** The newest record of each group that has not committed. */
  readonly #pending = new Map<string, MissedRecord>()
  /** How many messages each of these records adds. */
  readonly #added = new WeakMap<MissedRecord, number>()
  /** The spans of each group that may grow as long as its number of deliveries stays the same. */
  readonly #growing = new WeakMap<Group, { readonly dispatched: number; readonly keys: ReadonlySet<string> }>()
  /** By group, the expired transient messages that it has passed, and that are in no record yet. */
  readonly #expired = new Map<string, Loss>()
  /** By group and topic, the end of the last batch that {@link #expired} has counted. */
  readonly #countedTo = new BoundedMap<string, number>(COUNTED_TOPICS_MAX)

  constructor(context: EngineContext, port: RetentionLossesPort) {
    this.#context = context
    this.#port = port
  }

  /** Begins the search for the messages below these floors that some group has not reached. */
  search(wanted: readonly Floor[]): BatchesAtRisk {
    const { state } = this.#context
    const { policies } = state
    const behind = [...this.#behind(wanted)]
    const floors = new Map<string, number>()
    for (const { filter, before } of wanted) floors.set(filter, Math.max(before, floors.get(filter) ?? 0))
    const topics = behind.map(({ group }) => new GroupTopics(group))
    const needsKeys = behind.some(
      ({ group: { name, settings } }) =>
        settings.tenants || settings.orderBy !== 'none' || state.backlogs.formerOf(name).length > 0,
    )
    const firstNews = behind.map(({ group }) => firstNewIn(state, group, this.#port.coordinatorOf(group.name)))
    const keys = {
      keyAt: (batch: Uint8Array, index: number) => this.#port.keyAt(batch, index),
      isNew: (topic: string, key: MessageKey, offset: number) => firstNews.some((of) => offset >= of(topic, key)),
    }
    const isTransient = wanted[0]?.transientFrom !== undefined
    return new BatchesAtRisk(this.#context, {
      isTransient,
      ...(needsKeys && { keys }),
      groups: new Set(behind.map(({ group }) => group.name)),
      from: behind.reduce((lowest, { from }) => Math.min(lowest, from), Number.POSITIVE_INFINITY),
      to: behind.reduce((highest, { to }) => Math.max(highest, to), 0),
      floorOf: (topic) => {
        const floor = isTransient ? wanted[0]!.before : (floors.get(policies.for(topic)?.filter ?? '') ?? 0)
        return floor > 0 && topics.some((each) => each.levelOf(topic) >= 0) ? floor : 0
      },
    })
  }

  /**
   * The records that must be appended together with the floors.
   * @returns undefined if the floors must not rise now, because a group has changed since the search began
   */
  recordsFor(atRisk: BatchesAtRisk, wanted: readonly Floor[], nowMs: number): MissedRecord[] | undefined {
    const behind = [...this.#behind(wanted)]
    const isSearched = ({ group, from, to }: (typeof behind)[number]) =>
      atRisk.range.groups.has(group.name) && from >= atRisk.range.from && to <= atRisk.range.to
    if (!behind.every(isSearched) || this.#isMoving(behind.map(({ group }) => group.name))) return undefined
    return behind.flatMap(({ group }) => this.#recordFor(group, atRisk, nowMs) ?? [])
  }

  /** Called when a record of {@link recordsFor} has committed. */
  handleCommitted(record: MissedRecord): void {
    const { name, count, unreported } = record
    if (this.#pending.get(name) === record) this.#pending.delete(name)
    const messages = this.#added.get(record)
    if (messages === undefined) return
    this.#context.options.outbox.messagesMissed?.(name, { messages, total: count, beforeOffset: unreported![1] })
    this.notify(name)
  }

  /** Called when a group passes a transient batch that has expired above its floor, as after the broker was off. */
  handleExpired(name: string, topic: string, batch: Uint8Array): void {
    const { state, delivery } = this.#context
    const [key, first, end] = [`${name}\0${topic}`, baseOffsetOf(batch), nextOffsetOf(batch)]
    const group = state.groups.get(name)
    if (group === undefined || qos0KeptMsOf(group) === 0 || end <= (this.#countedTo.get(key) ?? 0)) return
    this.#countedTo.set(key, end)
    const { count, from, to } = this.#expired.get(name) ?? { count: 0, from: first, to: end }
    this.#expired.set(name, {
      count: count + presentCountOf(batch),
      from: Math.min(from, first),
      to: Math.max(to, end),
    })
    this.nextDeadlineMs ??= delivery.nowMs + EXPIRED_STORED_MS
  }

  handleTick(nowMs: number): void {
    if (nowMs < (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) return
    const { state, queue } = this.#context
    for (const [name, loss] of this.#expired) {
      if (this.#port.records.changing.has(name)) continue
      this.#expired.delete(name)
      if (state.groups.get(name) === undefined) continue
      const record = this.#adding(name, loss, nowMs)
      queue.appendControl([record], nowMs, () => this.handleCommitted(record))
    }
    this.nextDeadlineMs = this.#expired.size === 0 ? undefined : nowMs + EXPIRED_STORED_MS
  }

  /** Reports to the consumers of a group the losses of which none has heard yet. MQTT has no packet for it. */
  notify(name: string): void {
    const { state, queue, delivery, send } = this.#context
    const missed = state.missed.get(name)
    if (missed?.unreported == null || this.#pending.has(name) || this.#port.records.changing.has(name)) return
    const members = [...(this.#port.coordinatorOf(name)?.members ?? [])].filter(
      (each) => !each.isSubscriber && !each.isRequest,
    )
    if (members.length === 0) return
    const [from, to] = missed.unreported as [Offset, Offset]
    for (const { connection, id } of members)
      send(connection.id, { type: PacketType.MISSED, subscriptionId: id, from, to })
    const reported = this.#expect({ ...missed, unreported: null })
    queue.appendControl([reported], delivery.nowMs, () => this.handleCommitted(reported))
  }

  /** The groups that have not reached a new floor of their topics, each with the offsets that it may lose. */
  *#behind(wanted: readonly Floor[]): Generator<{ group: Group; from: number; to: number }> {
    const { groups, policies } = this.#context.state
    const rising = wanted
      .map((floor) => ({
        ...floor,
        known: floor.transientFrom ?? lowestOf(policies.get(floor.filter)?.floor ?? NO_FLOOR),
      }))
      .filter(({ before, known }) => before > known)
    if (rising.length === 0) return
    for (const group of groups.values()) {
      if (rising[0]!.transientFrom !== undefined && qos0KeptMsOf(group) === 0) continue
      const position = Math.min(...this.#positionsOf(group))
      let [from, to] = [Number.POSITIVE_INFINITY, 0]
      for (const { filter, before, known } of rising)
        if (position < before && group.settings.filters.some((own) => filtersOverlap(own, filter)))
          [from, to] = [Math.min(from, Math.max(position, known)), Math.max(to, before)]
      if (to > 0) yield { group, from, to }
    }
  }

  /** Whether one of these groups has a pending change, or any group is being created or moved. */
  #isMoving(names: readonly string[]): boolean {
    const { changing } = this.#port.records
    if (changing.size === 0) return false
    if (names.some((name) => changing.has(name))) return true
    return this.#context.queue.records.has('seekGroup')
  }

  #recordFor(group: Group, atRisk: BatchesAtRisk, nowMs: number): MissedRecord | undefined {
    const { name } = group
    const { missed, policies } = this.#context.state
    const topics = new GroupTopics(group)
    const firstNewOf = firstNewIn(this.#context.state, group, this.#port.coordinatorOf(name))
    const found = new Map<string, MissedSpan>()
    let count = 0
    for (const { topic, key, ranges } of atRisk.found) {
      const level = topics.levelOf(topic)
      if (level < 0) continue
      const firstNew = firstNewOf(topic, key)
      let first = Number.POSITIVE_INFINITY
      for (const [from, to] of pairsOf(ranges)) {
        if (to <= firstNew) continue
        count += to - Math.max(from, firstNew)
        first = Math.min(first, Math.max(from, firstNew))
      }
      if (first === Number.POSITIVE_INFINITY) continue
      const filter = atRisk.range.isTransient ? '' : policies.for(topic)!.filter
      const [, , from = first, to = 0] = found.get(`${level} ${filter}`) ?? []
      found.set(`${level} ${filter}`, [filter, level, Math.min(from, first), Math.max(to, ranges.at(-1)!)])
    }
    if (count === 0) return undefined
    const loss = { count, from: Number.POSITIVE_INFINITY, to: 0 }
    for (const [, , from, to] of found.values())
      [loss.from, loss.to] = [Math.min(loss.from, from), Math.max(loss.to, to)]
    // A span says that all messages in it were missed, but others lie between transient ones.
    if (atRisk.range.isTransient) return this.#adding(name, loss, nowMs)
    const known = this.#pending.get(name) ?? missed.get(name)
    const dispatched = this.#port.coordinatorOf(name)?.counts.dispatched ?? 0
    const last = this.#growing.get(group)
    const keys = last?.dispatched === dispatched ? last.keys : new Set<string>()
    const spans = withSpans(known?.spans ?? [], found.values(), keys)
    this.#growing.set(group, { dispatched, keys: new Set([...keys, ...found.keys()]) })
    return this.#adding(name, loss, nowMs, spans)
  }

  /** The record that adds a loss. @param spans  by default they stay as they are */
  #adding(name: string, loss: Loss, nowMs: number, spans?: readonly MissedSpan[]): MissedRecord {
    const known = this.#pending.get(name) ?? this.#context.state.missed.get(name)
    const [from, to] = known?.unreported ?? [loss.from, loss.to]
    const record = this.#expect({
      name,
      count: (known?.count ?? 0) + loss.count,
      atMs: nowMs,
      spans: spans ?? known?.spans ?? [],
      unreported: [Math.min(from, loss.from), Math.max(to, loss.to)],
    })
    this.#added.set(record, loss.count)
    return record
  }

  #expect(missed: Missed): MissedRecord {
    const record = { ...missed, kind: 'missed' } as const
    this.#pending.set(record.name, record)
    return record
  }

  #positionsOf(group: Group): readonly number[] {
    return this.#port.coordinatorOf(group.name)?.positions ?? group.positions
  }
}

/** @param growing  level and filter of the spans after which the group has delivered nothing */
function withSpans(
  known: readonly MissedSpan[],
  added: Iterable<MissedSpan>,
  growing: ReadonlySet<string>,
): MissedSpan[] {
  const spans = [...known]
  for (const [filter, level, from, to] of added) {
    const last = spans.findLastIndex((span) => span[0] === filter && span[1] === level)
    const grows = last >= 0 && (growing.has(`${level} ${filter}`) || spans[last]![3] === from)
    spans.push([filter, level, grows ? Math.min(from, spans.splice(last, 1)[0]![2]) : from, to])
  }
  return spans.slice(-MISSED_SPANS_MAX)
}
