import type { ServerResponse } from 'node:http'
import { PassThrough, type Writable } from 'node:stream'
import { GomqError, isJobEnd, type JobOutputItem, offsetOfCursor, outputItemsOf } from '@gomq/protocol'
import { type Events, eventsResponse, outputEndEvent, outputEvents, sendEvents } from '@gomq/protocol/node'
import { abortError } from '../abort.js'
import { checkNames } from '../options/option-names.js'
import { checkOptions, oneOf, optionRules } from '../options/option-rules.js'
import { endWithItsServer } from './closing-servers.js'
import { resultOf, unpacked } from './job-results.js'
import type { JobWaitOptions } from './job-wait-options.js'
import type { OutputReader } from './output-reader.js'

/** Options of `job.output`. */
export interface JobOutputOptions extends JobWaitOptions {
  /** The `cursor` of the last item that the reader has. Without it, the output starts at the first chunk. */
  readonly after?: string | null | undefined
}

/** Options of `job.serveOutput`. */
export interface ServeOutputOptions {
  /** Gives the page the text of errors, which may hold secrets or addresses. By default it gets only their codes. */
  readonly showErrors?: boolean | undefined
}

/** A response of `node:http` or `node:http2`. Naming their types would make every program need `@types/node`. */
interface RawResponse {
  readonly headersSent: boolean
  writeHead(statusCode: number): unknown
}

/** The `reply` of Fastify. The events go through `send`, so that its hooks can add headers and cookies. */
interface FastifyLikeReply {
  readonly raw: RawResponse
  headers(values: Record<string, string>): unknown
  send(payload: never): unknown
}

/** What `job.serveOutput` answers in Node.js: the `response` of `node:http` or Express, or the `reply` of Fastify. */
export type NodeResponse = RawResponse | FastifyLikeReply

/** Begins a wait. */
type OpenOutput = (options: JobWaitOptions) => OutputReader

const LAST_ID = 'last-event-id'
const SERVE_RULES = optionRules<ServeOutputOptions>({ showErrors: oneOf(true, false) }, 'job.serveOutput')

/** Implements `job.output`. */
export async function* outputItems<Chunk>(
  open: OpenOutput,
  group: string,
  options: JobOutputOptions,
): AsyncGenerator<JobOutputItem<Chunk>, void, undefined> {
  const { after, ...wait } = checkNames('output', options, ['after', 'signal', 'timeoutMs'])
  const reader = open(wait)
  try {
    for (let cursor = `${offsetOfCursor(after)}`; ;) {
      const found = await reader.read(cursor)
      if (!('chunks' in found)) {
        if (isJobEnd(found.state)) return found.state === 'done' ? undefined : void resultOf(found, group)
        continue
      }
      for (const item of outputItemsOf(found, unpacked)) {
        if (wait.signal?.aborted) throw abortError(wait.signal, 'job.output')
        cursor = item.cursor
        yield item as JobOutputItem<Chunk>
      }
    }
  } finally {
    reader.close()
  }
}

/** Implements `job.serveOutput`. @throws GomqError INVALID_ARGUMENT */
export async function serveOutput(
  open: OpenOutput,
  to: Request | NodeResponse,
  options: ServeOutputOptions,
): Promise<Response | undefined> {
  const { showErrors = false } = checkOptions(checkNames('serveOutput', options, ['showErrors']), SERVE_RULES)
  const eventsAfter =
    (after: string | undefined): Events =>
    (left) =>
      outputEvents({ after, showsErrors: showErrors, read: readsForPage(open, left) }, left)
  if (isWebRequest(to)) {
    const stopEvent = outputEndEvent(new GomqError('CLOSED', 'the server is stopping'), showErrors)
    return eventsResponse(to, eventsAfter(to.headers.get(LAST_ID) ?? undefined), stopEvent)
  }
  const response = rawResponseOf(to)
  const events = eventsAfter(response.req.headers[LAST_ID]?.toString())
  endWithItsServer(response)
  return void (await sendEvents(response, events, isReply(to) ? (headers) => beginReply(to, headers) : undefined))
}

function readsForPage(open: OpenOutput, signal: AbortSignal) {
  const reader = open({ signal })
  return async (cursor: string | undefined) => {
    try {
      return await reader.read(`${offsetOfCursor(cursor)}`)
    } catch (cause) {
      // The database of an outbox has errors of its own, and may have cancelled a job that the broker never got.
      const error = GomqError.from(cause, 'UNAVAILABLE')
      if (error.code === 'JOB_CANCELLED') return { state: 'cancelled', error: error.message, code: null } as const
      throw error
    }
  }
}

/** Frameworks have their own classes of `Request`, so `instanceof` would miss them. */
function isWebRequest(value: unknown): value is Request {
  const { headers, signal } = Object(value) as Partial<Request>
  return typeof headers?.get === 'function' && signal !== undefined
}

function rawResponseOf(to: NodeResponse): ServerResponse {
  // The response of HTTP/2 has the same methods.
  const response = (isReply(to) ? to.raw : to) as ServerResponse
  if (typeof response?.writeHead !== 'function')
    throw new GomqError(
      'INVALID_ARGUMENT',
      'job.serveOutput takes the response of node:http or Express, the reply of Fastify, or a web Request, which is c.req.raw in Hono',
    )
  if (response.headersSent)
    throw new GomqError('INVALID_ARGUMENT', 'the response has sent its headers; let job.serveOutput send them')
  return response
}

function isReply(given: NodeResponse): given is FastifyLikeReply {
  return 'raw' in Object(given) && typeof Object(given).headers === 'function'
}

function beginReply(reply: FastifyLikeReply, headers: Record<string, string>): Writable {
  const body = new PassThrough()
  reply.headers(headers)
  reply.send(body as never)
  return body
}
