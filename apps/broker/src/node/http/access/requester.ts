import type { IncomingMessage } from 'node:http'
import { invariant } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import { printable } from '../../../printable.js'
import type { Requester } from '../../operations/requester.js'
import { clientRemoteOf } from './forwarded-identity.js'

const REQUESTERS = new WeakMap<IncomingMessage, Requester>()
const USERS = new WeakMap<IncomingMessage, string>()

/** Records for the log which user has authenticated. The request may still be refused. */
export function noteUser({ raw }: FastifyRequest, { user }: Requester): void {
  if (user !== undefined) USERS.set(raw, user)
}

/** Records who makes the request. */
export function letIn({ raw }: FastifyRequest, requester: Requester): void {
  REQUESTERS.set(raw, requester)
}

/** The user who makes the request. Known as soon as the request was accepted. */
export function requesterOf({ raw }: FastifyRequest): Requester {
  const requester = REQUESTERS.get(raw)
  invariant(requester !== undefined, 'a request was answered before its user was known')
  return requester
}

/**
 * Whether {@link requesterOf} may be called. On an `open` route, true only if the request has the permission `monitor`.
 */
export function isLetIn({ raw }: FastifyRequest): boolean {
  return REQUESTERS.has(raw)
}

/** Names of query parameters in which other servers expect secrets. Users may try them here, too. */
const SECRET_PARAMETER = /([?&][^=&]*(?:pass|pwd|token|secret|auth|api.?key)[^=&]*=)[^&]*/gi

/** The URL of a request for a log line, without secrets. */
export function shownUrl(url: string): string {
  return printable(url.replace(SECRET_PARAMETER, '$1...'))
}

/** User, address and URL of a request, for a log line. */
export function auditOf(request: FastifyRequest): object {
  const { raw, method, url } = request
  const user = USERS.get(raw)
  return {
    ...(user !== undefined && { user: printable(user) }),
    remote: clientRemoteOf(request),
    request: `${method} ${shownUrl(url)}`,
  }
}
