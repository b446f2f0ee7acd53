import { OPERATIONS } from '@gomq/api'
import { HEARTBEAT_INTERVAL_MS, outputEndEvent, outputEvents, sendEvents } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { readOutput } from '../../operations/jobs/output-handlers.js'
import { parseQuery } from '../fields/query.js'
import type { RequestMemory } from '../fields/request-memory.js'
import { callerOf } from '../operation-routes.js'
import type { Route } from '../route.js'
import type { WaitingRequests } from '../waiting-requests.js'

const { waitMs: _, ...QUERY } = OPERATIONS.getJobChunks.input

/** `GET /v1/jobs/output?id=...`: the output of a job as server-sent events. */
export function outputRoute(broker: Broker, held: RequestMemory, waiting: WaitingRequests): Route {
  return {
    method: 'GET',
    paths: [OPERATIONS.writeJobOutput.path],
    permission: 'user',
    summary:
      'The output of a job, as server-sent events. After an event `reset`, forget all earlier chunks. Ends with an event `finished` that holds `state`, `error` and `code`, or with `end` and a problem document.',
    query: QUERY,
    headers: { 'Last-Event-ID': QUERY.after },
    answers: {
      200: {
        description:
          '`message` events. The id is the cursor, and the data is the chunk as JSON. Bytes come as `bytes` events, in base64.',
        contentType: 'text/event-stream',
        schema: {},
      },
    },
    problems: [403, 404],
    handle: async (request, reply) => {
      const query = parseQuery(request, QUERY)
      const { willWait, ...caller } = callerOf(request, reply, held, waiting)
      const after = request.headers['last-event-id']?.toString() ?? query.after
      willWait!('watch')
      // Read before the headers, so that a refusal has its own status.
      const firstPages = [await readOutput(broker, { ...query, after }, caller)]
      const reads = (left: AbortSignal) => async (cursor: string | undefined) => {
        if (firstPages.length > 0) return firstPages.pop()!
        held.release(request.raw)
        return readOutput(broker, { ...query, after: cursor, waitMs: HEARTBEAT_INTERVAL_MS }, caller, left)
      }
      const response = reply.hijack().raw
      const sending = sendEvents(response, (left) =>
        outputEvents({ after, showsErrors: true, read: reads(left) }, left),
      )
      const stopChecks = caller.requester.whileKnown((error) => {
        if (!response.writableEnded) response.end(outputEndEvent(error, true))
      })
      await sending
      stopChecks()
      held.release(request.raw)
    },
  }
}
