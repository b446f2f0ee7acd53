import type { GroupSettings } from '@gomq/protocol'
import { tenantOf } from '@gomq/protocol'
import { type MessageKey, orderNameOf } from '../../records/message-key.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { BacklogPlaces, FormerBacklogs } from '../../state/groups/group-backlogs.js'
import { GroupTopics } from '../../state/groups/group-topics.js'
import type { Group } from '../../state/groups/groups.js'

/** Where a leader stands in a group. It may be ahead of the log. */
export interface LeaderPlaces {
  readonly positions: readonly number[]
  /** Undefined: there are none. */
  readonly backlogPlaces: BacklogPlaces | undefined
}

/**
 * The offset from which messages with a topic and key are new to a group. Infinity: the topic is not for the group.
 * If the key is undefined, because it is not known, the result may be too low.
 */
export type FirstNew = (topic: string, key: MessageKey | undefined) => number

const FORMER_TOPICS = new WeakMap<FormerBacklogs, GroupTopics>()

/**
 * Reports how far a group has dispatched its messages, as of now.
 * @param leader  undefined: as the log says
 */
export function firstNewIn(
  { backlogs }: Pick<CommittedState, 'backlogs'>,
  group: Group,
  leader: LeaderPlaces | undefined,
): FirstNew {
  const topics = new GroupTopics(group)
  const { positions } = leader ?? group
  const current = leader === undefined ? backlogs.of(group.name) : leader.backlogPlaces
  const former = backlogs.formerOf(group.name)
  return (topic, key) => {
    const level = topics.levelOf(topic)
    if (level < 0) return Number.POSITIVE_INFINITY
    const passedTo = current === undefined ? 0 : dispatchedTo(current, group.settings, level, topic, key)
    return topics.firstNewFrom(topic, Math.max(positions[level]!, passedTo, formerlyDispatchedTo(former, topic, key)))
  }
}

/** The offset below which the group had dispatched the messages with a topic and key when its settings changed. */
export function formerlyDispatchedTo(
  former: readonly FormerBacklogs[],
  topic: string,
  key: MessageKey | undefined,
): number {
  let to = 0
  for (const places of former) {
    let topics = FORMER_TOPICS.get(places)
    if (topics === undefined)
      FORMER_TOPICS.set(places, (topics = new GroupTopics({ settings: places.settings, periods: [] })))
    const level = topics.levelOf(topic)
    if (level >= 0) to = Math.max(to, dispatchedTo(places, places.settings, level, topic, key))
  }
  return to
}

function dispatchedTo(
  { reach, table }: BacklogPlaces,
  settings: GroupSettings,
  level: number,
  topic: string,
  key: MessageKey | undefined,
): number {
  const { tenants } = settings
  if (key === undefined && (tenants?.by === 'key' || table.sizeOf('key') > 0)) return 0
  const orderName = orderNameOf(settings, topic, key ?? null)
  const ofTenant = tenants && table.get(level, 'tenant', tenantOf(tenants.by, topic, key ?? null))
  const ofKey = orderName === undefined ? undefined : table.get(level, 'key', orderName)
  return Math.min(reach[level]!, ofTenant?.from ?? Number.POSITIVE_INFINITY, ofKey?.from ?? Number.POSITIVE_INFINITY)
}
