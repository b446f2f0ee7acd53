import { retentionOf } from '@gomq/protocol'
import type { GroupPort } from '../../groups/group-port.js'
import { GROUP_TOPIC_AWAY_MS, JOB_TOPIC_RETURN_MS } from '../../limits.js'
import type { CommittedState } from '../../state/committed-state.js'
import { type GroupTopics, topicsOf } from '../../state/groups/group-topics.js'
import type { Group } from '../../state/groups/groups.js'
import type { CancelReason, Job } from '../../state/jobs/job.js'

/**
 * What has become of an open job. `open`: it can still run, or its group will report its end. `overlooked`: its group
 * stands behind it without a reason, for example because the group or its topic came later. `outlived`: it is older
 * than the retention period of its queue.
 */
export type JobDiagnosis = 'open' | 'overlooked' | 'outlived' | CancelReason

/**
 * Finds what has become of an open job from the committed state alone. So a feature that removes messages need not know
 * of jobs: whatever it does, the job ends or runs.
 * @param ledSinceMs  when this broker began to lead
 */
export function diagnosisOf(
  state: CommittedState,
  groups: GroupPort,
  job: Job,
  ledSinceMs: number,
  nowMs: number,
): JobDiagnosis {
  const { rowId, offset, stage, atMs } = job
  const { group: name, topic } = job.attributes
  const ttlMs = state.jobs.ttlMsOf(job)
  const { skippedBefore, purgedBefore, deletedBefore } = state.jobs.ofGroup(name)!
  if (state.isErased(job)) return 'erased'
  if (rowId < deletedBefore) return 'groupDeleted'
  if (state.jobs.ending.of(rowId)) return 'withParent'
  const isPurged = rowId < purgedBefore && state.jobs.updates.placeOf(rowId) < purgedBefore
  if (stage !== 'queued') {
    if (isPurged) return 'skipped'
    if (rowId < state.delayedDeletedBefore(topic)) return 'topicDeleted'
    return state.delays.dueMsOf(rowId) === undefined ? 'notPublished' : 'open'
  }
  const group = state.groups.get(name)
  if (offset < state.policies.deletedBeforeOf(topic)) return 'topicDeleted'
  const isUnfinished = group !== undefined && (group.open.has(offset) || group.waiting.has(offset))
  const isHandedOver = isUnfinished && state.jobs.runs.of(rowId)?.handedOverOffset === offset
  if (ttlMs > 0 && nowMs >= atMs + ttlMs && !group?.waiting.has(offset) && !isHandedOver)
    return isPurged && !isUnfinished ? 'skipped' : 'expired'
  if (group === undefined) return 'open'
  if (nowMs >= retentionEndMs(state, job) && (isUnfinished || !isPurged)) return 'outlived'
  const topics = topicsOf(group)
  if (nowMs >= topicDeadlineMs(group, topics, job, ledSinceMs)) return 'topicLeft'
  if (isUnfinished) return 'open'
  // It was published after the purge, before the leader had got to it.
  if (isPurged && offset >= purgedBefore) return 'skipped'
  const level = topics.levelOf(topic)
  if (level < 0) return offset < skippedBefore ? 'skipped' : 'open'
  const isNew = offset >= topics.firstNewFrom(topic, group.positions[level]!)
  if (!isNew && offset < skippedBefore) return 'skipped'
  const isRemoved = offset < state.policies.floorOf(topic)
  if (isRemoved && groups.of(group.name).hasMissed(topic, offset)) return 'missed'
  return isNew ? 'open' : 'overlooked'
}

/** The first time after `nowMs` at which the fate of a queued job changes without a record; infinity: never. */
export function nextDiagnosisMs(state: CommittedState, job: Job, ledSinceMs: number, nowMs: number): number {
  const group = state.groups.get(job.attributes.group)
  const ttlMs = state.jobs.ttlMsOf(job)
  const endMs = ttlMs > 0 ? job.atMs + ttlMs : retentionEndMs(state, job)
  const expiryMs = endMs > nowMs ? endMs : Number.POSITIVE_INFINITY
  return group === undefined ? expiryMs : Math.min(expiryMs, topicDeadlineMs(group, topicsOf(group), job, ledSinceMs))
}

/** When the retention period of a queued job ends; infinity: never. A job's own `ttlMs` replaces that period. */
export function retentionEndMs({ groups }: CommittedState, { rowId, attributes, atMs }: Job): number {
  const retention = retentionOf(attributes.group, groups.get(attributes.group)?.settings.labels)
  return retention && attributes.ttlMs === 0 && rowId >= retention.fromOffset
    ? atMs + retention.ms
    : Number.POSITIVE_INFINITY
}

/** Whether the job's group reads its topic, and has yet to come to its message. */
export function isAhead({ groups }: CommittedState, { offset, attributes }: Job): boolean {
  const group = groups.get(attributes.group)
  return group !== undefined && offset >= group.positions[topicsOf(group).levelOf(attributes.topic)]!
}

/** Until when a job waits for its group to read its topic; infinity: the group reads it. */
function topicDeadlineMs(
  group: Group,
  topics: GroupTopics,
  { atMs, attributes: { topic } }: Job,
  ledSinceMs: number,
): number {
  if (topics.levelOf(topic) >= 0) return Number.POSITIVE_INFINITY
  // If the group never had the topic, its next worker may bring it.
  const sinceMs = Math.max(atMs, topics.leftAtMsOf(topic) ?? group.history?.changedAtMs ?? 0)
  return Math.max(sinceMs + GROUP_TOPIC_AWAY_MS, ledSinceMs + JOB_TOPIC_RETURN_MS)
}
