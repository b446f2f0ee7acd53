import type { AttemptLimits, Random, RetryDelays } from '@gomq/protocol'
import type { Cause } from '../../records/causes.js'
import { isInterruption, isPostponement, isSpent, type Wait, withInterruption } from '../../state/groups/waits.js'
import { delayMsAfter } from '../messages/crash-suspects.js'
import type { Failure } from './failure-queue.js'
import { retryDelayMs } from './retry-delay.js'

/** A message before its failure counts. */
export interface FailedMessage extends Pick<Wait, 'failures' | 'interruptions'> {
  /** Whether its previous attempt ended in a crash. It matters only if this one is interrupted. */
  readonly hasCrashed: boolean
  /** Whether this crash must not be its last, because another message may have caused it. */
  readonly isSpared: boolean
  readonly limits: AttemptLimits
  readonly retry: RetryDelays
}

/** `wait` has the counts after the failure, and the due time of a retry. */
type FailureOutcome =
  | { readonly kind: 'retry'; readonly wait: Wait }
  | { readonly kind: 'deadLetter'; readonly wait: Wait; readonly cause: Cause }

/** What a failure leads to. @param random  used only for the jitter of a backoff */
export function outcomeOf(failure: Failure, message: FailedMessage, random: Random): FailureOutcome {
  const { reason, crash, cause, details, letterCause, atMs } = failure
  const { interruptions, limits } = message
  const isPostponed = isPostponement(reason)
  const failures = message.failures + (isPostponed ? 0 : 1)
  // `lost` alone marks a stored suspect, but `lapsed` does not: a connected member may just be slow.
  const followsCrash = (isInterruption(reason) && message.hasCrashed) || (reason === 'lapsed' && crash !== undefined)
  const ended = { reason, failures, dueMs: atMs, followsCrash, interruptions }
  const wait = waitAfter(ended, limits, message.isSpared)
  if (failure.isFinal || (isSpent(wait, limits) && !isPostponed))
    return { kind: 'deadLetter', wait, cause: letterCause === undefined ? { cause, details } : { cause: letterCause } }
  const askedMs = crash ? delayMsAfter(crash, ended) : failure.delayMs
  const delayMs = askedMs ?? retryDelayMs(message.retry, failures - interruptions, random)
  return { kind: 'retry', wait: { ...wait, dueMs: atMs + delayMs } }
}

/** The wait to store after an attempt. @param ended  counts the attempt, but not yet its interruption */
export function waitAfter(ended: Wait, limits: AttemptLimits, isSpared: boolean): Wait {
  const wait = withInterruption(ended, limits)
  return isSpared ? { ...wait, reason: 'requeued', followsCrash: true } : wait
}
