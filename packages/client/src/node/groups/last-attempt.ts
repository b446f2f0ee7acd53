import type { HeldMessage } from '../../session/groups/membership.js'
import type { GroupMessage } from './group-message.js'

/** The `maxAttempts` of a message that a worker has: that of its job, or else that of its group. */
export function maxAttemptsOf({ held }: GroupMessage<unknown>): number {
  const { handout } = held as HeldMessage
  return handout.maxAttempts ?? handout.membership.settings!.maxAttempts
}

/** Whether the message is dead if this attempt fails. */
export function isLastAttempt(message: GroupMessage<unknown>): boolean {
  return message.attempt >= maxAttemptsOf(message)
}
