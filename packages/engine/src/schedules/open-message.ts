import { firstNewIn } from '../groups/backlogs/first-new.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import type { MessageKey } from '../records/message-key.js'
import type { CommittedState } from '../state/committed-state.js'
import type { Group } from '../state/groups/groups.js'
import { isOpen } from '../state/jobs/job.js'

/**
 * The messages among `offsets` that are unfinished in a group: they wait for a consumer or for a retry, or a consumer
 * works on them.
 * @param group  undefined: there is no such group
 * @param coordinator  undefined: this leader has not created it yet
 */
export function openIn(
  state: CommittedState,
  group: Group | undefined,
  coordinator: GroupCoordinator | undefined,
  { topic, key }: { readonly topic: string; readonly key: MessageKey },
  offsets: readonly number[],
): number[] {
  if (group === undefined) return []
  const aheadFrom = firstNewIn(state, group, coordinator)(topic, key)
  return offsets.filter((offset) => {
    if (state.jobs.updates.places.has(offset)) return isOpen(state.jobs.get(offset))
    // The coordinator is asked directly, because no record lists a message that has just failed.
    if ((coordinator?.messages.attempts.failuresOf(offset) ?? 0) > 0) return true
    if (group.dead.has(offset)) return false
    if (coordinator?.holders.of(offset).isInWork || group.open.has(offset) || group.waiting.has(offset)) return true
    return offset >= aheadFrom && !state.cancelled.of(group.name)?.has(offset) && !state.erasures.has(offset)
  })
}
