import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { type AnswerOf, OPERATIONS } from '@gomq/api/internal'
import { GomqError } from '@gomq/protocol'
import { isJobEnd } from '@gomq/protocol/internal'
import type { Broker } from '../../../broker.js'
import { outputHandlers } from '../../operations/jobs/output-handlers.js'
import { parseQuery } from '../fields/query.js'
import type { RequestMemory } from '../fields/request-memory.js'
import { callerOf } from '../operation-routes.js'
import { problemJson } from '../problem.js'
import type { Route } from '../route.js'
import type { WaitingRequests } from '../waiting-requests.js'
import { HEARTBEAT_INTERVAL_MS, STREAM_HEADERS } from './event-stream.js'

type Page = AnswerOf<'getJobChunks'>

const { waitMs: _, ...QUERY } = OPERATIONS.getJobChunks.input

/** `GET /v1/jobs/output?id=...`: the output of a job as server-sent events. */
export function outputRoute(broker: Broker, held: RequestMemory, waiting: WaitingRequests): Route {
  const { getJobChunks } = outputHandlers(broker)
  return {
    method: 'GET',
    paths: [OPERATIONS.writeJobOutput.path],
    right: 'user',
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
      let after = request.headers['last-event-id']?.toString() ?? query.after
      const read = async (waitMs: number) => {
        held.release(request.raw)
        const page = await getJobChunks({ ...query, after, waitMs }, caller)
        after = page.output.at(-1)?.cursor ?? after
        return page
      }
      willWait!('watch')
      const first = await read(0)
      const response = reply.hijack().raw.writeHead(200, STREAM_HEADERS)
      const stopChecks = caller.requester.whileKnown((error) => endWith(response, error))
      await send(response, first, () => read(HEARTBEAT_INTERVAL_MS)).catch((error) => endWith(response, error))
      stopChecks()
      held.release(request.raw)
    },
  }
}

/** Reads the next page only when the client has taken the last one, so a client that hangs holds one page. */
async function send(response: ServerResponse, first: Page, next: () => Promise<Page>): Promise<void> {
  const closed = new AbortController()
  const { socket } = response.req
  // A response that waits behind another one on its connection has no events.
  socket.once('close', () => closed.abort())
  for (let { output, job } = first; !socket.destroyed && !response.writableEnded; { output, job } = await next()) {
    if (job !== undefined && isJobEnd(job.state)) {
      const { state, error, code } = job
      return void response.end(`event: finished\ndata: ${JSON.stringify({ state, error, code })}\n\n`)
    }
    const hasRoom = response.write(output.map(eventOf).join('') || ': heartbeat\n\n')
    if (!hasRoom) await once(response, 'drain', { signal: closed.signal })
  }
}

function eventOf(item: Page['output'][number]): string {
  const [name, value] = item.type === 'reset' ? ['reset', null] : [item.encoding ? 'bytes' : 'message', item.value]
  return `id: ${item.cursor}\nevent: ${name}\ndata: ${JSON.stringify(value)}\n\n`
}

function endWith(response: ServerResponse, error: unknown): void {
  const { code, message } = GomqError.from(error)
  if (!response.writableEnded) response.end(`event: end\ndata: ${problemJson(code, message)}\n\n`)
}
