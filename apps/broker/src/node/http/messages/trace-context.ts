import type { IncomingHttpHeaders } from 'node:http'
import { RECORD_HEADERS_MAX } from '@gomq/protocol'
import type { PublishRequest } from '../../operations/messages/publish-request.js'

/** https://www.w3.org/TR/trace-context/#traceparent-header, in any version. */
const TRACEPARENT = /^[\da-f]{2}-[\da-f]{32}-[\da-f]{16}-[\da-f]{2}(-.{0,200})?$/

/** The standard requires every program to forward at least this many characters of `tracestate`. */
const TRACESTATE_LENGTH_MAX = 512

/**
 * Adds the trace of the HTTP request to the headers of its messages, so that a worker continues the trace. Messages
 * that already have a trace keep it.
 */
export function withTrace(publish: PublishRequest, request: IncomingHttpHeaders): PublishRequest {
  const { traceparent, tracestate } = request
  if (typeof traceparent !== 'string' || !TRACEPARENT.test(traceparent)) return publish
  const hasState = typeof tracestate === 'string' && tracestate !== '' && tracestate.length <= TRACESTATE_LENGTH_MAX
  const trace = hasState ? { traceparent, tracestate } : { traceparent }
  const messages = publish.messages.map((message) => {
    const headers = { ...trace, ...message.headers }
    const fits = Object.keys(headers).length <= RECORD_HEADERS_MAX
    return message.headers?.['traceparent'] === undefined && fits ? { ...message, headers } : message
  })
  return { ...publish, messages }
}
