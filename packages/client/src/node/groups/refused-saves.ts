import { diesOfFailure } from '@gomq/protocol'
import type { HeldMessage } from '../../session/groups/membership.js'
import { limitsOf } from '../../session/groups/start-reports.js'
import { followUps, lacksRoom, quotesRefusal } from '../jobs/follow-ups.js'
import { causesOf, fieldOf } from '../thrown-value.js'

/** What an attempt knows of its refused saves. */
export interface RefusableSaves {
  /** Whether one was refused for good. A failure of the handler then overrules its decision. */
  readonly hasRefusedSave: boolean
  handleRefusedSave(): void
}

/** Each attempt would get these refusals again, after it has repeated the step before the save. */
const PERMANENT_CODES: readonly unknown[] = ['INVALID_ARGUMENT', 'MESSAGE_TOO_LARGE']

const refusals = new WeakSet<object>()

/** Whether no retry can mend this error of a save. */
export function isPermanent(error: unknown): boolean {
  return fieldOf(error, 'name') === 'GomqError' && PERMANENT_CODES.includes(fieldOf(error, 'code'))
}

/** Whether this error of a write says that the job's output is too large, as it would be in each attempt. */
export function exceedsOutputLimit(error: unknown): boolean {
  return fieldOf(error, 'code') === 'LIMIT_EXCEEDED' && !lacksRoom(error)
}

/** Whether a last attempt has found no capacity, and may run again. The broker postpones earlier ones itself. */
export function waitsForCapacity({ dispatch }: HeldMessage, thrown: unknown): boolean {
  const limits = limitsOf(dispatch, dispatch.membership.settings!)
  if (!diesOfFailure(dispatch, limits) || limits.maxAttempts === 1) return false
  // Any error may quote a refusal, so that counts only while the broker is nearly full, or has just refused jobs.
  return lacksRoom(thrown) || ((dispatch.isNearlyFull || followUps.isRefused) && quotesRefusal(thrown))
}

/** Remembers that a save of the job was refused for good. */
export function markRefused(attempt: RefusableSaves, error: unknown): void {
  attempt.handleRefusedSave()
  refusals.add(error as object)
}

/** Whether a save of the job was refused for good, and its handler has thrown such a refusal, perhaps as a cause. */
export function diesOfRefusal({ hasRefusedSave }: RefusableSaves, thrown: unknown): boolean {
  return hasRefusedSave && [thrown, ...causesOf(thrown)].some((each) => refusals.has(each as object))
}
