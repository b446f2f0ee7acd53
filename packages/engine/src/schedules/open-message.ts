import type { Offset } from '@gomq/protocol'
import type { GroupWork } from '../groups/group-work.js'
import { type MessageStanding, messageStanding } from '../groups/operating/message-standing.js'
import type { Group } from '../state/groups/groups.js'

const OPEN: ReadonlySet<MessageStanding['state'] | undefined> = new Set(['ahead', 'inWork', 'waiting', 'returned'])

/**
 * Whether a message is unfinished in a group: the message waits for a consumer or for a retry, or a consumer works on
 * it.
 * @param group  undefined: there is no such group
 * @param work   undefined: this leader has not created it yet
 */
export function isOpenIn(
  group: Group | undefined,
  work: GroupWork | undefined,
  topic: string,
  offset: number,
): boolean {
  if (group === undefined) return false
  // `work` is asked directly, because no record lists a message that has just failed.
  const hasFailed = (work?.messages.failures.of(offset) ?? 0) > 0
  return hasFailed || OPEN.has(messageStanding(group, work, topic, offset as Offset)?.state)
}
