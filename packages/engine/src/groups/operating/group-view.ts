import type { GroupSettings, Offset } from '@gomq/protocol'
import { partsOfProcess } from '@gomq/protocol'
import { countOf, pairsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupHistory } from '../../state/groups/group-history.js'
import { GroupTopics } from '../../state/groups/group-topics.js'
import { type Group, unfinished } from '../../state/groups/groups.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import { type GroupCounts, NO_COUNTS } from '../coordinator/group-counts.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { qos0KeptMsOf } from '../qos0-messages.js'

/** A consumer of a group, as operators see it. */
export interface MemberView {
  readonly clientId: string
  /** The user that the client has logged in as; null: none. */
  readonly user: string | null
  readonly remote: string
  /** Its machine and its process there, if it has sent them. */
  readonly host?: string
  readonly pid?: number
  /** Number of messages that the consumer holds. */
  readonly inWork: number
  /** When it last got or settled a message, in ms. Missing: not yet. */
  readonly activeAt?: number
  /** How many messages it can run at a time. Missing: it is no worker, or has not said so. */
  readonly slots?: number
  /** With `slots`: how many of its messages it has started. */
  readonly slotsInUse?: number
}

/** The position of a group in some of its topics. */
export interface GroupPlace {
  /** All messages of these topics below this offset were dispatched. */
  readonly position: Offset
  /** All filters of the group. Some of their topics may have another position; see {@link wants}. */
  readonly filters: readonly string[]
  /** Whether this is the position for a topic. */
  wants(topic: string): boolean
  /** Number of messages in [from, to) that are cancelled for the group, and not erased. */
  readonly cancelledWithin?: (from: number, to: number) => number
}

/** A group, as operators see it. */
export interface GroupView {
  readonly name: string
  readonly settings: GroupSettings
  readonly isPaused: boolean
  /** Undefined: the group was created by an earlier version and has not changed since. */
  readonly history: GroupHistory | undefined
  /**
   * All messages of the group's topics below this offset were dispatched. If the group has several priorities, this is
   * the lowest of their positions.
   */
  readonly position: Offset
  /** Each topic of the group belongs to one of them. */
  readonly places: readonly GroupPlace[]
  /**
   * Set if the group has dispatched messages above its cursors. Its lag is then the messages from `places` on that are
   * here, and `queued`. Without `isExact` that is an upper bound.
   */
  readonly reached?:
    | { readonly places: readonly GroupPlace[]; readonly queued: number; readonly isExact: boolean }
    | undefined
  /** When the pause ends that a consumer has asked for, ms since 1970; undefined: there is none. */
  readonly pausedUntilMs?: number | undefined
  /** Number of committed offsets from `position` on, in all topics, plus `returned`. */
  readonly lag: number
  /** Number of messages that consumers hold, also consumers that have not returned since this leader began. */
  readonly inWork: number
  /** When the oldest of these messages was dispatched, ms since 1970; undefined: there are none. */
  readonly inWorkSinceMs: number | undefined
  /** Number of messages that have failed and wait for a retry. */
  readonly waiting: number
  /** Number of messages that consumers have released, or that lost consumers had not started. Included in `lag`. */
  readonly returned: number
  /** Number of the group's jobs that are delayed or blocked; undefined: it has no jobs. */
  readonly unpublishedJobs?: number | undefined
  /** Only for a queue: the number of its open jobs that are published, and of cancelled ones that workers hold. */
  readonly publishedJobs?: number | undefined
  /** Number of dead messages that can be dispatched again. */
  readonly dead: number
  /** How many messages policies have removed before the group delivered them, and when last; undefined: none. */
  readonly missed?: { readonly count: number; readonly atMs: number } | undefined
  /** Number of QoS 0 messages that it has missed since this broker became the leader; undefined: none. */
  readonly missedQos0?: number | undefined
  /** For how long QoS 0 messages are stored for it; 0: not at all; infinite: as long as other messages. */
  readonly qos0KeptMs: number
  /** When it last missed a QoS 0 message, ms since 1970. */
  readonly missedQos0AtMs?: number | undefined
  /** Whether so many messages are unfinished that no new ones are dispatched. */
  readonly isWindowFull: boolean
  readonly members: readonly MemberView[]
  /** Counts since this broker became the leader. */
  readonly counts: GroupCounts
}

/** The current state of a group. @param coordinator  undefined: this leader has not created it yet */
export function groupView(group: Group, coordinator: GroupCoordinator | undefined, context: EngineContext): GroupView {
  const { connections, delivery, state, jobPort, missedQos0 } = context
  const places = placesOf(state, group, coordinator)
  const position = Math.min(...places.map((place) => place.position)) as Offset
  const waiting = coordinator?.holders.waitingUnheld ?? group.waiting.size
  const returned = Math.max(0, (coordinator?.holders.unheld ?? unfinished(group)) - waiting)
  const pausedUntilMs = coordinator?.pauses.untilMsOf(null) ?? state.tenantLimits.pausesOf(group.name).get(null) ?? 0
  const { counts, rules } = jobPort.of(group.name)
  return {
    name: group.name,
    settings: group.settings,
    isPaused: group.isPaused,
    history: group.history,
    position,
    places,
    reached: reachedOf(state, group, coordinator),
    pausedUntilMs: pausedUntilMs > delivery.nowMs ? pausedUntilMs : undefined,
    lag: delivery.lagFrom(position) + returned,
    inWork: coordinator?.holders.inWork ?? 0,
    inWorkSinceMs: earliest((coordinator?.holders.all ?? []).map((member) => member.heldSinceMs)),
    waiting,
    returned,
    unpublishedJobs: counts?.unpublished,
    publishedJobs: rules.ownsMessages ? (counts?.published ?? 0) + cancelledInWork(state, coordinator) : undefined,
    dead: group.dead.size,
    missed: state.missed.get(group.name),
    qos0KeptMs: qos0KeptMsOf(group),
    missedQos0: missedQos0(group.name)?.count,
    missedQos0AtMs: missedQos0(group.name)?.atMs,
    isWindowFull: coordinator?.window.isFull ?? false,
    members: coordinator === undefined ? [] : membersOf(coordinator, connections),
    counts: { ...(coordinator?.counts ?? NO_COUNTS) },
  }
}

/** The positions of a group: those of its priority levels, and each floor that a level has not reached. */
export function placesOf(
  { cancelled, erasures }: EngineContext['state'],
  group: Group,
  coordinator: Pick<GroupCoordinator, 'positions'> | undefined,
): GroupPlace[] {
  const cancelledWithin = (from: number, to: number) => {
    let count = 0
    for (const [first, end] of pairsOf(cancelled.of(group.name)?.within(from, to) ?? []))
      count += end - first - erasures.countIn(first, end)
    return count
  }
  const topics = new GroupTopics(group)
  const positions = coordinator?.positions ?? group.positions
  const lowest = Math.min(...positions)
  const bounds = group.periods.flatMap(({ spans }) => spans.flatMap(([, , from, to]) => [from, to]))
  const floors = new Set(bounds.filter((floor) => floor > lowest))
  // Priorities at the same position share a cursor, because each cursor costs a search in the log.
  return [...new Set([...positions, ...floors])].map((position) => ({
    position: position as Offset,
    filters: topics.filtersOf((level) => floors.has(position) || positions[level] === position),
    wants: (topic: string) => {
      const level = topics.levelOf(topic)
      return level >= 0 && topics.firstNewFrom(topic, positions[level]!) === position
    },
    cancelledWithin,
  }))
}

/** All HTTP requests of one user and process count as one consumer, while they wait or hold messages. */
function membersOf(coordinator: GroupCoordinator, connections: EngineContext['connections']): MemberView[] {
  const views = new Map<object | string, MemberView>()
  for (const member of [...coordinator.members, ...coordinator.httpLeases.httpWorkers]) {
    const { connection, heldCount, isRequest, process, slots } = member
    const remote = isRequest ? connection.remote : (connections.get(connection.id)?.remote ?? '')
    const key = isRequest ? `${connection.clientId} ${remote} ${process}` : member
    const inWork = heldCount + (views.get(key)?.inWork ?? 0)
    const activeAt = Math.floor(Math.max(member.heldSinceMs ?? 0, member.settledMs, views.get(key)?.activeAt ?? 0))
    views.set(key, {
      ...partsOfSessionKey(connection.clientId),
      remote,
      ...partsOfProcess(process),
      inWork,
      ...(slots !== undefined && { slots, slotsInUse: countOf(member.heldByStart.started) }),
      ...(activeAt > 0 && { activeAt }),
    })
  }
  return [...views.values()]
}

function reachedOf(
  state: EngineContext['state'],
  group: Group,
  coordinator: GroupCoordinator | undefined,
): GroupView['reached'] {
  const { backlogs } = state
  const current = coordinator === undefined ? backlogs.of(group.name) : coordinator.backlogPlaces
  const positions = [...(current?.reach ?? coordinator?.positions ?? group.positions)]
  const isExact = backlogs.formerOf(group.name).every(({ reach }) => Math.max(...reach) <= Math.min(...positions))
  if (current === undefined && isExact) return undefined
  let queued = coordinator?.messages.ready.backlogs.count ?? 0
  if (coordinator === undefined) for (const { count } of current?.table.values() ?? []) queued += count
  return { places: placesOf(state, group, { positions }), queued, isExact }
}

function cancelledInWork({ cancelled }: EngineContext['state'], coordinator: GroupCoordinator | undefined): number {
  const barred = coordinator && cancelled.of(coordinator.name)
  let count = 0
  for (const [from, to] of pairsOf(barred ? coordinator.holders.held.toArray() : []))
    for (const [first, end] of pairsOf(barred!.within(from, to))) count += end - first
  return count
}

function earliest(times: readonly (number | undefined)[]): number | undefined {
  let first: number | undefined
  for (const time of times) if (time !== undefined && !(first !== undefined && first <= time)) first = time
  return first
}
