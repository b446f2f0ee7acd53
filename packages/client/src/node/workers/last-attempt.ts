import { bearsNoInterruption, diesOfFailure, diesOfInterruption } from '@gomq/protocol'
import { limitsOf } from '../../session/groups/start-reports.js'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { failsFast } from '../publishing/request-failure.js'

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
  return bearsNoInterruption(countsOf(message)[1]) || failsFast(message)
}

function countsOf({ [internal.attempt]: attempt }: GroupMessage<unknown>) {
  const { dispatch } = attempt.held
  return [dispatch, limitsOf(dispatch, dispatch.membership.settings!)] as const
}
