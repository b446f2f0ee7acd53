import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { type FieldTable, fieldsOf, isInQuery, OPERATIONS, type OperationName } from '@gomq/api'
import { GomqError, shown } from '@gomq/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Caller, Handlers } from '../operations/handler.js'
import { DROPPING_JOBS } from '../operations/jobs/jobs-reviewed.js'
import { WITHOUT_PLAN } from '../operations/plans/without-plan.js'
import { parseBody } from '../operations/request-body.js'
import { STORED_CHANGES } from '../operations/stored-change.js'
import { clientAddressOf, clientRemoteOf, isOnThisMachine } from './access/forwarded-identity.js'
import { requesterOf } from './access/requester.js'
import { answerBody } from './answer-body.js'
import { parseQuery } from './fields/query.js'
import type { RequestMemory } from './fields/request-memory.js'
import { withTrace } from './messages/trace-context.js'
import type { Route } from './route.js'
import type { WaitingRequests } from './waiting-requests.js'

/** A body may be too large, or not JSON. */
const BODY_PROBLEMS: readonly number[] = [413, 415]

type Handler = (input: Readonly<Record<string, unknown>>, caller: Caller) => unknown

/** A route for each admin operation. */
export function operationRoutes(handlers: Handlers, held: RequestMemory, waiting: WaitingRequests): Route[] {
  return (Object.keys(OPERATIONS) as OperationName[]).map((name) => {
    const operation = OPERATIONS[name]
    const { method, path, formerPath, permission, summary, example = '{...}', answer, problems = [] } = operation
    const fieldsIn = (isQuery: boolean): FieldTable =>
      Object.fromEntries(
        Object.entries(fieldsOf(operation)).filter(([field]) => isInQuery(operation, field) === isQuery),
      )
    const [query, body] = [fieldsIn(true), fieldsIn(false)]
    const [hasQuery, hasBody] = [Object.keys(query).length > 0, Object.keys(body).length > 0]
    const handler = async (...[given, caller]: Parameters<Handler>) => (handlers[name] as Handler)(given, caller)
    return {
      method,
      paths: formerPath === undefined ? [path] : [formerPath, path],
      permission,
      summary,
      query,
      ...(hasBody && { body }),
      answers: { 200: { description: answer.description, schema: answer.shape.schema } },
      problems: hasBody ? [...problems, ...BODY_PROBLEMS] : problems,
      usesMemory: STORED_CHANGES.has(name),
      dropsJobs: DROPPING_JOBS.has(name),
      withoutPlan: WITHOUT_PLAN[name],
      handle: (request, reply, memory) => {
        if (method !== 'GET') {
          if (Object.keys(query).every((field) => field === 'dryRun')) refuseMisplaced(request.query, 'query', hasBody)
          if (!hasBody) refuseMisplaced(request.body, 'body', hasQuery)
        }
        const { exactIntegers, ...given }: Record<string, unknown> = {
          ...(hasQuery && parseQuery(request, query)),
          ...(hasBody && parseBody(body, request.body, example)),
        }
        const caller = callerOf(request, reply, held, waiting, memory)
        const answering = handler(given, caller)
        return exactIntegers && operation.jobValuesIn === 'answer'
          ? answering.then((answer) => exactAnswer(reply, answer))
          : answering
      },
    }
  })
}

/** A change must not ignore a field, which may be a filter, because it is in the wrong part of the request. */
function refuseMisplaced(fields: unknown, part: 'query' | 'body', hasOtherPart: boolean): void {
  const name = Object.keys(typeof fields === 'object' ? (fields ?? {}) : {}).find((each) => each !== 'dryRun')
  if (name === undefined) return
  const advice = hasOtherPart ? `its fields belong in the ${part === 'query' ? 'body' : 'query'}` : 'leave it out'
  throw new GomqError('INVALID_ARGUMENT', `this route takes no ${part}, but got ${shown(name)} there; ${advice}`)
}

function exactAnswer(reply: FastifyReply, answer: unknown): unknown {
  reply.type('application/json; charset=utf-8')
  return answerBody(answer, true)
}

/** The sender of a request that was admitted. */
export function callerOf(
  request: FastifyRequest,
  reply: FastifyReply,
  held: RequestMemory,
  waiting: WaitingRequests,
  memory?: Caller['memory'],
): Caller {
  return {
    requester: requesterOf(request),
    memory,
    idempotencyKey: request.headers['idempotency-key']?.toString() || undefined,
    remote: clientRemoteOf(request),
    address: clientAddressOf(request),
    isOnThisMachine: isOnThisMachine(request),
    hold: (bytes) => held.hold(request.raw, bytes),
    willWait: (kind) => waiting.add(kind, requesterOf(request).user ?? null, reply.raw, request.raw.socket),
    warn: (text) => void reply.header('gomq-warning', text),
    traced: (publish) => withTrace(publish, request.headers),
    ifUnanswered: (run) => ifUnanswered(reply.raw, request.raw.socket, run),
    whenGone: () =>
      new Promise((_, reject) =>
        reply.raw.once('close', () => reject(new GomqError('ABORTED', 'the caller has hung up'))),
      ),
  }
}

function ifUnanswered(response: ServerResponse, socket: Socket, run: () => void): void {
  if (socket.destroyed) return run()
  // The socket tells of a hang-up, because a response that waits behind another one on its connection has no events.
  socket.once('close', run)
  // Node.js also emits `finish` after a write that has failed.
  response.prependOnceListener('finish', () => {
    if (!socket.destroyed && !socket.errored) socket.off('close', run)
  })
}
