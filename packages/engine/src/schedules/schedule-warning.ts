import { topicOf } from '@gomq/protocol'
import { QUEUES_PREFIX, shown } from '@gomq/protocol/internal'
import type { Schedule } from '../state/delays/schedules.js'
import { GroupTopics } from '../state/groups/group-topics.js'
import type { Group, Groups } from '../state/groups/groups.js'

/**
 * Why a schedule or its `skipWhileOpen` has no effect now; otherwise null. This is no reason for a refusal, because a
 * program sets its schedules at each start, and may do so before it creates the group.
 */
export function scheduleWarning(
  { settings, message, nextMs, publishedMs }: Schedule,
  groups: Pick<Groups, 'get' | 'values'>,
): string | null {
  const { skipWhileOpen, endAt } = settings
  if (publishedMs === null && nextMs > (endAt ?? nextMs)) return 'its end is before its first run, so it never runs'
  const topic = topicOf(message)
  const reads = (group: Group) => new GroupTopics(group).levelOf(topic) !== -1
  if (groups.get(QUEUES_PREFIX + topic) !== undefined && ![...groups.values()].some(reads))
    return `it publishes to the topic ${shown(topic)}, and adds no job to the queue of that name; for jobs, give it a queue in place of a topic`
  if (skipWhileOpen === null) return null
  const group = groups.get(skipWhileOpen)
  const named = `skipWhileOpen names the group ${shown(skipWhileOpen)}`
  if (group === undefined)
    return `${named}, which does not exist; no run is skipped until a worker has created the group`
  if (reads(group)) return null
  return `${named}, which does not get the topic ${shown(topic)}; no run is skipped`
}
