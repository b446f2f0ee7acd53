import { CORRELATION_ID_HEADER, type Headers, REASON_LENGTH_MAX, REPLY_TO_HEADER } from '@gomq/protocol'
import { ownerOfInbox } from '@gomq/protocol/internal'
import * as internal from '../member-keys.js'
import type { Message } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'

/** Marks a request whose caller gives up at the first error. */
export const FAIL_FAST_HEADER = 'fail-fast'

/** Holds the correlation id in a report of an error. So a requester that does not know reports sees no reply. */
export const FAILED_REQUEST_HEADER = 'failed-request'

/**
 * Sends the reason for a failed attempt to the requester. Does nothing unless the message asks for a reply in an inbox.
 *
 * @returns whether the requester gives up, so that the request must not run again
 */
export function reportFailure(message: Message, reason: string | null | undefined): boolean {
  let headers: Headers | null
  try {
    headers = message.headers
  } catch {
    return false
  }
  const inbox = headers?.[REPLY_TO_HEADER]
  const id = headers?.[CORRELATION_ID_HEADER]
  if (typeof inbox !== 'string' || id === undefined || ownerOfInbox(inbox) === undefined) return false
  const [, , owner] = message[internal.origin]
  const text = Buffer.from((reason ?? 'the handler gave no reason').slice(0, REASON_LENGTH_MAX))
  void silent(owner.publish(inbox, text, { qos: 0, headers: { [FAILED_REQUEST_HEADER]: id } }, message))
  return headers?.[FAIL_FAST_HEADER] !== undefined
}
