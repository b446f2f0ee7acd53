import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'

/**
 * The outcome of a handler once the steps of its jobs have ended too. See `JobSteps.end`.
 * @param handled  what the handler has returned, perhaps as a promise
 */
export async function afterSteps(messages: readonly GroupMessage<unknown>[], handled: unknown): Promise<unknown> {
  await Promise.allSettled([handled])
  return messages.reduce((outcome, message) => message[internal.calls].steps?.end(outcome) ?? outcome, handled)
}
