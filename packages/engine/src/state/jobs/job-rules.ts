import type { GroupSettings } from '@gomq/protocol'
import { isJobEnd, isOfQueue } from '@gomq/protocol'
import type { JobStage } from './job.js'

/** How a group treats its jobs. */
export interface JobRules {
  /**
   * Whether each of its messages is one of its jobs, and is kept as long as that. Then the group has no position that
   * could be chosen, and a level for each priority of jobs.
   */
  readonly ownsMessages: boolean
  /** Whether dead jobs stay although the table is full. */
  readonly keepsDead: boolean
  /** Whether each job keeps its failed attempts. Otherwise only the group's latest errors are known. */
  readonly keepsFailures: boolean
  /** The permissions that the job of another user needs, as text for people. */
  readonly permissions: { readonly toSee: string; readonly toChange: string }
  /** Milliseconds for which an ended job is kept; a dead one once it is discarded. @param ownMs  the job's `keepMs` */
  keepMsOf(isDead: boolean, ownMs: number, keep: GroupSettings['keep']): number
}

const OF_QUEUE: JobRules = {
  ownsMessages: true,
  keepsDead: true,
  keepsFailures: true,
  permissions: { toSee: 'subscribe to its queue', toChange: 'publish and subscribe to its queue' },
  keepMsOf: (isDead, ownMs, keep) => (isDead ? 0 : ownMs || (keep?.done?.ms ?? 0)),
}

const OF_GROUP: JobRules = {
  ownsMessages: false,
  keepsDead: false,
  keepsFailures: false,
  permissions: { toSee: 'read its topic', toChange: 'administer its topic' },
  keepMsOf: (isDead, ownMs, keep) => (isDead ? (keep?.dead ? 0 : ownMs) : (keep?.done?.ms ?? ownMs)),
}

/** Whether a job in this stage stays although the table is full. */
export function isLasting(stage: JobStage, { keepsDead }: JobRules): boolean {
  return !isJobEnd(stage) || (stage === 'dead' && keepsDead)
}

/** The rules of a queue, or those of any other group. */
export function jobRulesOf(group: string): JobRules {
  return isOfQueue(group) ? OF_QUEUE : OF_GROUP
}
