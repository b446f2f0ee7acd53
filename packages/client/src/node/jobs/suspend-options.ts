import { CHILD_FAILURE_RULES, type JobTraits, type SuspensionTerms, stoppingRuleOf } from '@gomq/protocol'
import { isPermanent, markRefused, type RefusableSaves } from '../groups/refused-saves.js'
import { checkNames } from '../options/option-names.js'
import { isRecord, listOf, refuse } from '../options/option-rules.js'
import { type WithDurations, withoutTemporal } from '../options/temporal.js'
import { packCheckpoint } from './checkpoint.js'
import type { Job, JobCommit } from './job.js'
import { childrenIn, type JobOptions } from './job-options.js'

/** Options of `job.suspend` and `transaction.suspend`. */
export interface SuspendOptions<State = unknown> {
  /** Up to 10,000 jobs, or their ids. They replace the job's earlier children. With none, it is queued at once. */
  readonly after: Iterable<Job | string>
  /** What the next run gets as `job.checkpoint`, up to 64 KiB. Without it, the job keeps the checkpoint that it has. */
  readonly checkpoint?: State | undefined
  /** What the job does if one of `after` is dead or cancelled, as in `add`. `'fail'` by default. */
  readonly onChildFailure?: 'run' | 'wait' | 'fail' | undefined
  /**
   * With `true` the job keeps its key and its `unique` name until it has finished, and only its own descendants may use
   * them. With `false` other jobs may run meanwhile. A job with a key must give it, unless it is exclusive already,
   * or the key is its `unique` name. A job that need not give it keeps its name by default.
   */
  readonly exclusive?: boolean | undefined
}

/** A job that `job.suspend` adds, with the options of `queue.add`. */
export interface ChildJob
  extends Omit<JobOptions, 'after' | 'onChildFailure' | 'qos' | 'signal' | 'timeoutMs'>,
    WithDurations<JobTraits> {
  /** The name of its queue. */
  readonly queue: string
  readonly value: unknown
}

/** Options of `job.suspend` that add the children too. */
export interface SuspendWithChildren<State = unknown> extends Omit<SuspendOptions<State>, 'after'> {
  /** Jobs that exist, and come before the new ones in `job.results()`. */
  readonly after?: SuspendOptions['after'] | undefined
  /** Jobs that are added in one transaction with the suspension. */
  readonly children: Iterable<ChildJob>
}

/** Separates the new children from the other options. @throws GomqError INVALID_ARGUMENT */
export function splitChildren(given: SuspendOptions | SuspendWithChildren): [readonly ChildJob[], SuspendOptions] {
  if (!isRecord(given) || !('children' in given)) return [[], given as SuspendOptions]
  const { children, after = [], ...options } = given as SuspendWithChildren
  return [checkChildren(listOf('children', children, 'an array of { queue, value }')), { ...options, after }]
}

/** @returns them in a form that can pass between threads. @throws GomqError INVALID_ARGUMENT */
export function checkChildren<Child extends ChildJob>(all: readonly Child[]): Child[] {
  for (const [i, child] of all.entries()) {
    if (typeof child !== 'object' || child === null)
      refuse(`children[${i}]`, child, '{ queue, value }, as queue.prepare returns it')
    if (typeof child.queue !== 'string')
      refuse(`children[${i}].queue`, child.queue, "a name, which means a queue of this job's cluster")
  }
  // The objects of Temporal cannot be copied to another thread.
  return all.map(withoutTemporal) as Child[]
}

/**
 * Checks and encodes the options. A refusal counts as a refused save of the job.
 * @param commit  of the transaction that suspends the job
 * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED, MESSAGE_TOO_LARGE, NO_SUCH_JOB
 */
export function suspensionOf(attempt: RefusableSaves, options: SuspendOptions, commit?: JobCommit): SuspensionTerms {
  try {
    return termsOf(options, commit)
  } catch (error) {
    if (isPermanent(error)) markRefused(attempt, error)
    throw error
  }
}

function termsOf(options: SuspendOptions, commit: JobCommit | undefined): SuspensionTerms {
  const { after, checkpoint, onChildFailure, exclusive } = checkNames('suspend', options, [
    'after',
    'checkpoint',
    'onChildFailure',
    'exclusive',
  ])
  if (onChildFailure != null && !CHILD_FAILURE_RULES.includes(onChildFailure))
    refuse('onChildFailure', onChildFailure, "'run', 'wait' or 'fail'")
  if (exclusive != null && typeof exclusive !== 'boolean') refuse('exclusive', exclusive, 'true or false')
  return {
    exclusive,
    ...childrenIn(after, commit),
    onChildFailure: stoppingRuleOf(onChildFailure),
    checkpoint: checkpoint === undefined ? null : packCheckpoint(checkpoint),
  }
}
