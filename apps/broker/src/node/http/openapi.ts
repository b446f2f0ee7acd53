import type { JsonSchema, RequiredPermission } from '@gomq/api'
import { bodySchema, type FieldTable } from '@gomq/api'
import { GOMQ_VERSION } from '../version.js'
import { PROBLEM_SCHEMA, PROBLEM_TYPE } from './problem.js'
import type { Route, RouteAnswer } from './route.js'

/**
 * Error status codes that any route may answer with: invalid request, foreign host, too many requests, broker stopping.
 */
const PROBLEMS: readonly number[] = [400, 403, 429, 503]

/** `GET /v1/openapi.json`: the OpenAPI document of `routes` and of this route. */
export function openApiRoute(routes: readonly Route[]): Route {
  let text: string | undefined
  const route: Route = {
    method: 'GET',
    paths: ['/v1/openapi.json'],
    permission: 'user',
    summary: 'This document.',
    answers: { 200: { description: 'An OpenAPI 3.1 document.', schema: { type: 'object' } } },
    handle: (_request, reply) => {
      text ??= JSON.stringify(openApiDocument(described))
      return reply.type('application/json; charset=utf-8').send(text)
    },
  }
  const described = [...routes, route]
  return route
}

/** The OpenAPI 3.1 document of the routes, generated from the tables that also validate their requests. */
export function openApiDocument(routes: readonly Route[]): JsonSchema {
  const paths: Record<string, Record<string, unknown>> = {}
  for (const route of routes)
    for (const path of route.paths)
      paths[path] = { ...paths[path], [route.method.toLowerCase()]: operationOf(route, path) }
  return {
    openapi: '3.1.0',
    info: {
      title: 'GoMQ',
      version: GOMQ_VERSION,
      description: 'The HTTP interface of the GoMQ message broker.',
      contact: { name: 'GoMQ' },
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    security: [{ basic: [] }, { token: [] }],
    tags: TAGS.map(([name, description]) => ({ name, description })),
    paths,
    components: {
      schemas: { Problem: PROBLEM_SCHEMA },
      securitySchemes: {
        basic: {
          type: 'http',
          scheme: 'basic',
          description: 'A user and its password. Not needed while there are no users.',
        },
        token: { type: 'http', scheme: 'bearer', description: 'A token of a user, from POST /v1/tokens.' },
      },
      responses: {
        Unauthorized: {
          description:
            'The request has no credentials, or its password or token is wrong. A problem document (RFC 9457).',
          headers: { 'WWW-Authenticate': { schema: { type: 'string' } } },
          content: { [PROBLEM_TYPE]: { schema: { $ref: '#/components/schemas/Problem' } } },
        },
        Problem: {
          description: 'A problem document (RFC 9457) with an error code.',
          content: { [PROBLEM_TYPE]: { schema: { $ref: '#/components/schemas/Problem' } } },
        },
      },
    },
  }
}

/** Groups of operations by path. The first group that matches is used. */
const TAGS: readonly (readonly [name: string, description: string, path: RegExp])[] = [
  ['messages', 'Publishing and reading.', /\/(pub|publish|messages|subscribe)\b/],
  ['state', 'What the broker keeps, and how long.', /\/(topics|sessions|subscriptions|groups|policies)\b/],
  ['operation', 'The status of the broker.', /^/],
]

function descriptionOf(answers: Route['answers']): string {
  return Object.entries(answers)
    .map(([status, { description }]) => `${status}: ${description}`)
    .join('\n\n')
}

/** A unique name for each operation, such as `getV1Topics`. Generated clients use it as the function name. */
function operationIdOf(method: string, path: string): string {
  const words = path.split(/[^A-Za-z0-9]+/).filter((word) => word !== '')
  return method.toLowerCase() + words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('')
}

function operationOf(route: Route, path: string): JsonSchema {
  const { summary, query, headers, body, answers, problems = [], permission } = route
  const responses: Record<string, unknown> = {}
  for (const status of Object.keys(answers)) responses[status] = responseOf(answers[Number(status)]!)
  for (const status of [...PROBLEMS, ...problems].sort((a, b) => a - b))
    responses[status] = { $ref: '#/components/responses/Problem' }
  if (permission !== 'open') responses[401] = { $ref: '#/components/responses/Unauthorized' }
  const parameters = [...parametersOf(query, 'query'), ...parametersOf(headers, 'header')]
  return {
    operationId: operationIdOf(route.method, path),
    summary,
    description: descriptionOf(answers),
    tags: [TAGS.find(([, , pattern]) => pattern.test(path))![0]],
    ...SECURITY[permission],
    ...(parameters.length === 0 ? {} : { parameters }),
    ...(body === undefined
      ? {}
      : { requestBody: { required: true, content: { 'application/json': { schema: bodySchema(body) } } } }),
    responses,
  }
}

/** OpenAPI `security` for the permissions whose authentication differs from the default. */
const SECURITY: Partial<Record<RequiredPermission, JsonSchema>> = {
  open: { security: [] },
  login: { security: [{ basic: [] }] },
  users: { security: [{ basic: [] }] },
}

function parametersOf(table: FieldTable | undefined, place: 'query' | 'header'): unknown[] {
  return Object.entries(table ?? {}).map(([name, { schema, isRequired }]) => {
    const { description, ...rest } = schema
    return { name, in: place, ...(isRequired ? { required: true } : {}), description, schema: rest }
  })
}

function responseOf({ description, contentType = 'application/json', schema }: RouteAnswer): JsonSchema {
  return { description, content: { [contentType]: { schema } } }
}
