import type { CommittedState, StepLocations } from '@gomq/engine'
import { isPostponement, ownKeepMsOf, storedWaitOf, suspensionOf, topicInForce } from '@gomq/engine'
import {
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  type JobState,
  type JobTraits,
  jobTraitsOf,
  queueOf,
  type StoppingRule,
} from '@gomq/protocol'

/** What an exported line says about the job of a queue, besides its message. */
export interface ExportedJob extends JobTraits {
  readonly queue: string
  readonly id: string
  /** A job that is in work, postponed or retrying counts as `queued`. */
  readonly state: JobState
  readonly unique?: string | undefined
  readonly keepMs?: number | undefined
  /** The ids of its children; empty text for one that is no longer kept. */
  readonly after?: readonly string[] | undefined
  /** Those of `after` that do not end with its flow. */
  readonly duplicates?: readonly string[] | undefined
  readonly onChildFailure?: StoppingRule | undefined
}

/** A job in a log. */
export interface FoundJob {
  readonly job: ExportedJob
  /** When it is due, if it waits for that. */
  readonly dueMs: number | undefined
  /** The offset of its value. */
  readonly source: number
  /** The offset of its checkpoint, if it has one. */
  readonly checkpointAt: number | undefined
  /** Where its named steps are, if it has some. */
  readonly stepsAt: StepLocations | undefined
  /** Their records, once they are read. */
  readonly steps?: readonly Uint8Array[]
  /** Whether it has ever suspended, and so no longer expires. */
  readonly hasSuspended: boolean
  /** Whether it keeps its key and its `unique` name until it ends. */
  readonly isExclusive: boolean
}

/**
 * The job whose message is at `offset` in a topic of a queue. Undefined for a job that is removed, and for an earlier
 * copy of a job's message. A requeued job may have only such copies.
 */
export function exportedJobAt(
  state: CommittedState,
  offset: number,
  nowMs: number,
  steps: ReadonlyMap<number, StepLocations>,
): FoundJob | undefined {
  const { jobs, delays } = state
  const row = jobs.get(jobs.updates.owners.get(offset) ?? jobs.rowIdAt(offset))
  if (row === undefined || (row.offset !== offset && row.offset !== row.rowId)) return undefined
  const { rowId, attributes, stage, name, wait } = row
  const queue = state.groups.get(attributes.group)
  const keepMs = ownKeepMsOf(queue, attributes)
  const job = {
    queue: queueOf(attributes.group)!,
    id: jobs.idOf(rowId)!,
    state: stage,
    ...jobTraitsOf(topicInForce(queue, attributes.topic)),
    unique: name,
    keepMs: keepMs === 0 ? undefined : Math.min(Math.max(keepMs, JOB_KEEP_MS_MIN), JOB_KEEP_MS_MAX),
    // A parent with a rule goes on without the children that were removed.
    after: wait?.after.flatMap((child) => jobs.idOf(child) ?? (wait.onChildFailure ? [] : '')),
    duplicates: wait?.borrowed?.flatMap((child) => jobs.idOf(child) ?? []),
    onChildFailure: wait?.onChildFailure,
  }
  return {
    job,
    dueMs:
      stage === 'blocked'
        ? wait?.dueMs || undefined
        : stage === 'queued'
          ? nextAttemptMs(state, attributes.group, row.offset, nowMs)
          : delays.dueMsOf(row.offset),
    source: jobs.updates.sourceOf(row.offset),
    checkpointAt: jobs.checkpoints.byRowId.get(rowId),
    stepsAt: steps.get(rowId),
    ...suspensionOf(jobs, rowId),
  }
}

/** When a job that was postponed or has failed runs again; undefined if it may run now. */
function nextAttemptMs(state: CommittedState, name: string, offset: number, nowMs: number): number | undefined {
  const group = state.groups.get(name)
  const wait = group && storedWaitOf(state, group, offset, nowMs)
  return wait && (isPostponement(wait.reason) || wait.reason === 'retry') && wait.dueMs > nowMs ? wait.dueMs : undefined
}
