import type { Offset } from '@gomq/protocol'
import { GroupTopics } from '../groups/group-topics.js'
import { messageStanding } from '../groups/operating/message-standing.js'
import type { CommittedState } from '../state/committed-state.js'
import type { CancelReason, Job } from '../state/jobs/job.js'

/**
 * What has become of an open job. `open`: it can still run, or its group will report its end. `overlooked`: its group
 * stands behind it without a reason, for example because the group or its topic came later.
 */
export type JobFate = 'open' | 'overlooked' | CancelReason

/**
 * Finds the fate of an open job from the committed state alone. So a feature that removes messages need not know of
 * jobs: whatever it does, the job ends or runs.
 */
export function fateOf(state: CommittedState, job: Job, nowMs: number): JobFate {
  const { key, offset, stage, atMs } = job
  const { group: name, topic, ttlMs } = job.kind
  const { skippedBefore, deletedBefore } = state.jobs.ofGroup(name)!
  if (state.erasures.has(offset) || state.erasures.has(key)) return 'erased'
  if (key < deletedBefore) return 'groupDeleted'
  if (stage !== 'queued') {
    if (key < state.delayedDeletedBefore(topic)) return 'topicDeleted'
    return state.delays.dueMsOf(key) === undefined ? 'notPublished' : 'open'
  }
  const group = state.groups.get(name)
  if (offset < state.policies.deletedBeforeOf(topic)) return 'topicDeleted'
  const isUnfinished = group !== undefined && (group.open.has(offset) || group.waiting.has(offset))
  if (ttlMs > 0 && nowMs >= atMs + ttlMs) return isUnfinished ? 'open' : 'expired'
  if (group === undefined || isUnfinished) return 'open'
  const topics = new GroupTopics(group)
  const level = topics.levelOf(topic)
  if (level < 0) return offset < skippedBefore ? 'skipped' : 'open'
  const isAhead = offset >= topics.firstNewFrom(topic, group.positions[level]!)
  if (!isAhead && offset < skippedBefore) return 'skipped'
  const isRemoved = offset < state.policies.floorOf(topic)
  if (isRemoved && messageStanding(state, group, undefined, topic, offset as Offset)?.state === 'missed')
    return 'missed'
  return isAhead ? 'open' : 'overlooked'
}
