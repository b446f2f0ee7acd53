import type { FieldTable, JsonSchema, RequiredPermission } from '@gomq/api'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { RequestMemory } from '../operations/stored-change.js'

/** An answer of a route, for the documentation. */
export interface RouteAnswer {
  readonly description: string
  /** `application/json` by default. */
  readonly contentType?: string
  readonly schema: JsonSchema
}

/**
 * A resource with its documentation. Both the server and the OpenAPI document are built from the routes. A request may
 * only have the fields in the route's tables, so that every accepted field is documented.
 */
export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** All paths of the resource. */
  readonly paths: readonly string[]
  readonly summary: string
  /** The permission that a request needs if there are users. */
  readonly permission: RequiredPermission
  readonly query?: FieldTable
  readonly headers?: FieldTable
  readonly body?: FieldTable
  readonly answers: { readonly [status: number]: RouteAnswer }
  /** Status codes of problem documents that this route may answer with, in addition to those of every route. */
  readonly problems?: readonly number[]
  /** For a route that handles `Idempotency-Key` itself: whether this request is left to `RepeatedRequests` instead. */
  storesAnswer?(request: FastifyRequest): boolean
  /** Whether the route stores its outcome with each change, in the `memory` that it gets. */
  readonly usesMemory?: boolean
  /** Whether the answer waits until the jobs that the request has dropped are cancelled. */
  readonly dropsJobs?: boolean
  /** Why a change has no dry run. */
  readonly withoutPlan?: string | undefined
  handle(request: FastifyRequest, reply: FastifyReply, memory?: RequestMemory): unknown
}
