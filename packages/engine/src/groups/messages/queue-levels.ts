import { GROUP_PRIORITY_MAX } from '@gomq/protocol'
import { jobTraitsOf } from '@gomq/protocol/internal'
import type { Jobs } from '../../state/jobs/jobs.js'

/** What the table of jobs says about the priority levels of a queue. It spares reads of the log. */
export interface QueueLevels {
  /** Whether no open job is published to the level. */
  isEmpty(level: number): boolean
  /** The level of a message; 0, the highest, if its job is forgotten. */
  levelAt(offset: number): number
}

/** The levels of a queue, which has one for each priority. */
export function queueLevels(jobs: Jobs, group: string): QueueLevels {
  return {
    isEmpty: (level) => !jobs.ofGroup(group)?.queuedCounts?.[GROUP_PRIORITY_MAX - level],
    levelAt: (offset) => {
      const job = jobs.ofMessage(group, offset)
      return job === undefined ? 0 : GROUP_PRIORITY_MAX - jobTraitsOf(job.kind.topic).priority!
    },
  }
}
