import {
  CORRELATION_ID_HEADER,
  FAIL_FAST_HEADER,
  FAILED_REQUEST_HEADER,
  type Headers,
  ownerOfInbox,
  REASON_LENGTH_MAX,
  REPLY_TO_HEADER,
} from '@gomq/protocol'
import * as internal from '../member-keys.js'
import type { Message } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'

/**
 * Sends the reason for a failed attempt to the requester. Does nothing unless the message asks for a reply in an inbox.
 *
 * @returns whether the requester gives up, so that the request must not run again
 */
export function reportFailure(message: Message, reason: string | null | undefined): boolean {
  const request = requestOf(message)
  if (request === undefined) return false
  const { inbox, id } = request
  const [, , owner] = message[internal.origin]
  const text = Buffer.from((reason ?? 'the handler gave no reason').slice(0, REASON_LENGTH_MAX))
  void silent(owner.publish(inbox, text, { qos: 0, headers: { [FAILED_REQUEST_HEADER]: id } }, message))
  return request.failsFast
}

/** Whether the message is a request with `failFast`. */
export function failsFast(message: Message): boolean {
  return requestOf(message)?.failsFast === true
}

/** Undefined unless the message asks for a reply in an inbox. */
function requestOf(message: Message) {
  let headers: Headers | null
  try {
    headers = message.headers
  } catch {
    return undefined
  }
  const inbox = headers?.[REPLY_TO_HEADER]
  const id = headers?.[CORRELATION_ID_HEADER]
  if (typeof inbox !== 'string' || id === undefined || ownerOfInbox(inbox) === undefined) return undefined
  return { inbox, id, failsFast: headers?.[FAIL_FAST_HEADER] !== undefined }
}
