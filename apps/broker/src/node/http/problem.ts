import { performance } from 'node:perf_hooks'
import { type JsonSchema, objectSchema, SIGN_IN_FINISH_ENDPOINT } from '@gomq/api'
import { BROKER_SUBCODES, ERROR_TABLE, type ErrorCode, GomqError, InvariantError } from '@gomq/protocol'
import { problemJson } from '@gomq/protocol/node'
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify'
import type { BrokerLog } from '../../broker-log.js'
import { pacedLog } from '../../paced-log.js'
import { printable } from '../../printable.js'
import { StatusError } from '../operations/handler.js'
import { auditOf, shownUrl } from './access/requester.js'

/** Media type of a problem document. */
export const PROBLEM_TYPE = 'application/problem+json'

/** Seconds after which a client should try again. An election does not take longer. */
const RETRY_AFTER_SEC = 1

const STOPPING = 'the broker is stopping; try again later'

/** The refusal of a sign-in lists groups, which the operator needs in full. */
const SIGN_IN_REASON_BYTES_MAX = 8192

/** Schema of a problem document. */
export const PROBLEM_SCHEMA: JsonSchema = objectSchema(
  {
    type: { const: 'about:blank' },
    title: { type: 'string', description: 'What the status means.' },
    status: { type: 'integer', minimum: 400, maximum: 599 },
    detail: { type: 'string', description: 'What happened, why, and what to do.' },
    code: { enum: Object.keys(ERROR_TABLE) },
    retriable: { type: 'boolean', description: 'Whether the same request may succeed later.' },
    subcode: { enum: BROKER_SUBCODES, description: 'The case, for a code that has several.' },
    jobIndex: { type: 'integer', minimum: 0, description: 'If one job of a list is refused: its position, from 0.' },
    field: { type: 'string', description: 'If the value of one field is refused: its name, such as `rate.burst`.' },
  },
  ['subcode', 'jobIndex', 'field'],
)

const OTHER_FORMS = new WeakMap<FastifyRequest, (error: GomqError) => FastifyReply>()

/** For a client that reads no problem documents: lets `send` answer all errors of its request. */
export function answerProblemsWith(request: FastifyRequest, send: (error: GomqError) => FastifyReply): void {
  OTHER_FORMS.set(request, send)
}

/** Answers with a problem document that contains one of our error codes. */
export function sendProblem(reply: FastifyReply, code: ErrorCode, detail: string, status?: number): FastifyReply {
  return sendError(reply, new GomqError(code, detail), status)
}

/**
 * Answers with the problem document for an error.
 *
 * The `EventSource` of browsers does not reconnect after a status other than 200. So where other requests get a 503, as
 * during an election, a request for an event stream gets status 200 and a stream that contains the document and ends at
 * once. The browser then reconnects by itself.
 */
function sendError(
  reply: FastifyReply,
  error: GomqError,
  status: number = ERROR_TABLE[error.code].httpStatus,
): FastifyReply {
  const { code } = error
  const send = OTHER_FORMS.get(reply.request)
  if (send !== undefined) return send(error)
  if (code === 'NO_LEADER' || code === 'NOT_LEADER' || code === 'UNAVAILABLE')
    reply.header('retry-after', RETRY_AFTER_SEC)
  if (status === 503 && reply.request.headers.accept === 'text/event-stream')
    return reply
      .code(200)
      .header('cache-control', 'no-store')
      .type('text/event-stream; charset=utf-8')
      .send(`retry: ${1000 * RETRY_AFTER_SEC}\nevent: end\ndata: ${problemJson(error, status)}\n\n`)
  // The console has its own login form. With `Basic` the browser would also open its password dialog.
  const scheme = reply.request.headers['x-requested-with'] === 'gomq-console' ? 'Bearer' : 'Basic'
  if (status === 401) reply.header('www-authenticate', `${scheme} realm="GoMQ", charset="UTF-8"`)
  return reply.code(status).type(PROBLEM_TYPE).send(problemJson(error, status))
}

/**
 * Turns an error of a route into a problem document. For a bug, the error is logged and its message is not sent.
 * @param onRefused  counts refused requests
 */
export function errorHandler(log: BrokerLog, onRefused: (code: ErrorCode) => void) {
  const refusals = pacedLog(log, () => performance.now())
  return (thrown: FastifyError | GomqError, request: FastifyRequest, reply: FastifyReply): FastifyReply => {
    // A long request may outlive the log. To a client, CLOSED would mean that it must not try again.
    const error = thrown.code === 'CLOSED' ? new GomqError('SHUTTING_DOWN', STOPPING, { cause: thrown }) : thrown
    // The rest of a refused body may never arrive, so the connection must close.
    if (!request.raw.complete) reply.header('connection', 'close')
    if (error.code === 'AUTH_FAILED' || error.code === 'NOT_AUTHORIZED')
      refusals.info(
        { audit: 'refused', ...auditOf(request), code: error.code, reason: reasonOf(error, request) },
        'a request was refused',
      )
    if (error instanceof GomqError) {
      onRefused(error.code)
      const status = error instanceof StatusError ? error.status : undefined
      return sendError(reply, error, status)
    }
    if (!(error instanceof InvariantError) && error.statusCode !== undefined && error.statusCode < 500) {
      const code = error.statusCode === 413 ? 'MESSAGE_TOO_LARGE' : 'INVALID_ARGUMENT'
      onRefused(code)
      return sendProblem(reply, code, detailOf(error, request), error.statusCode)
    }
    log.error({ err: error, method: request.method, url: shownUrl(request.url) }, 'an HTTP request failed')
    return sendProblem(reply, 'INTERNAL', 'the request failed inside the broker; its log says why')
  }
}

function reasonOf({ message }: Error, { routeOptions }: FastifyRequest): string {
  return printable(message, routeOptions.url === SIGN_IN_FINISH_ENDPOINT.path ? SIGN_IN_REASON_BYTES_MAX : undefined)
}

/** The detail for an error of the framework, with what to send instead. */
function detailOf({ code, message }: FastifyError, { headers }: FastifyRequest): string {
  switch (code) {
    case 'FST_ERR_CTP_INVALID_MEDIA_TYPE': {
      const type = JSON.stringify((headers['content-type'] ?? '').slice(0, 80))
      return `the body has the type ${type}; send JSON with the header Content-Type: application/json`
    }
    case 'FST_ERR_CTP_EMPTY_JSON_BODY':
      return 'the body is empty; send a JSON object'
    case 'FST_ERR_CTP_INVALID_JSON_BODY':
      return 'the body is not valid JSON; put names and texts in double quotes, and put no comma before a closing bracket'
    default:
      return message
  }
}
