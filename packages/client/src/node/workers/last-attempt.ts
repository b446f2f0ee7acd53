import { bearsNoInterruption, diesOfFailure, diesOfInterruption } from '@gomq/protocol/internal'
import type { HeldMessage } from '../../session/groups/membership.js'
import { limitsOf } from '../../session/groups/start-reports.js'
import type { GroupMessage } from '../groups/group-message.js'
import { followUps, lacksRoom, quotesRefusal } from '../jobs/follow-ups.js'
import * as internal from '../member-keys.js'

/** Whether the message is dead if this attempt fails. */
export function isLastAttempt(message: GroupMessage<unknown>): boolean {
  return diesOfFailure(...countsOf(message))
}

/** Whether an earlier attempt counts as failed. */
export function isRetry(message: GroupMessage<unknown>): boolean {
  return message.attempt - (countsOf(message)[0].interruptions ?? 0) > 1
}

/** Whether the message is dead if this process dies with it. */
export function isLastStart(message: GroupMessage<unknown>): boolean {
  return diesOfInterruption(...countsOf(message))
}

/** Whether the message must not begin again after its worker was closed. */
export function runsOnce(message: GroupMessage<unknown>): boolean {
  return bearsNoInterruption(countsOf(message)[1])
}

/** Whether a last attempt has found no room for a job, and may run again. The broker postpones earlier ones itself. */
export function waitsForRoom(message: GroupMessage<unknown>, thrown: unknown): boolean {
  const [{ isNearlyFull }, { maxAttempts }] = countsOf(message)
  if (!isLastAttempt(message) || maxAttempts === 1) return false
  // As in the broker, a quoted refusal counts only while the broker is full.
  return lacksRoom(thrown) || ((isNearlyFull || followUps.isRefused) && quotesRefusal(thrown))
}

function countsOf({ [internal.attempt]: attempt }: GroupMessage<unknown>) {
  const { handout } = attempt.held as HeldMessage
  return [handout, limitsOf(handout, handout.membership.settings!)] as const
}
