import type { RequiredPermission } from '@gomq/api'
import { type Identity, UserAuthorizer } from '@gomq/engine'
import { decodeUtf8, GomqError, type PlainCredentials } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import type { Broker } from '../../../broker.js'
import type { Authentication, Claim } from '../../../clients/authentication.js'
import { anonymousChange, Requester } from '../../operations/requester.js'
import { originOf } from '../../origin/client-origin.js'
import { clientAddressOf, clientRemoteOf, isOnThisMachine, type RequestClients } from './forwarded-identity.js'
import { letIn, noteUser } from './requester.js'

/**
 * Permissions that a request with a token never has. With them, the holder of the token could keep access after the
 * token has expired or was revoked, or get more permissions than the token has.
 */
const BEYOND_TOKENS: ReadonlySet<RequiredPermission> = new Set<RequiredPermission>(['login', 'users'])

/** Permissions that need the permission to administer everything. */
const OF_ADMINISTRATORS: ReadonlySet<RequiredPermission> = new Set<RequiredPermission>(['administer', 'users'])

/** The identity of a request without a user, if the broker accepts such requests. */
const NOBODY: Identity = { user: null }

/**
 * Authenticates a request, and checks whether its user may use the route.
 * @param token  replaces the header Authorization; null: no credentials
 * @throws GomqError AUTH_FAILED, NOT_AUTHORIZED, UNAVAILABLE
 */
export async function admit(
  request: FastifyRequest,
  permission: RequiredPermission,
  broker: Broker,
  authentication: Authentication | undefined,
  clients: RequestClients,
  token?: string | null,
): Promise<void> {
  if (permission === 'open') {
    // A health check with an outdated password is treated like one without a user. If it were refused, the broker could
    // be restarted for no reason.
    if (request.headers.authorization !== undefined || originOf(request.raw.socket)?.certificateName !== undefined)
      await admit(request, 'monitor', broker, authentication, clients).catch(() => undefined)
    return
  }
  const { users } = broker
  if (users === undefined) {
    // Until the broker has read the log, it knows no users and cannot authenticate. It still answers GET and HEAD from
    // this machine, because an operator may need the state of the broker and the cluster.
    if (isOnThisMachine(request) && isRead(request)) return letIn(request, new Requester())
    throw new GomqError(
      'UNAVAILABLE',
      'the broker still reads the log and does not yet know its users; try again in a moment',
    )
  }
  const claim: Claim = token
    ? { credentials: null, token, remote: clientRemoteOf(request) }
    : claimOf(request, users.count > 0 && token !== null)
  // Without users, the client's own address decides whether it is served, not the forwarding broker's.
  const hasAnonymous = users.count === 0 || users.admitsAnonymous
  const remote = hasAnonymous ? `${clientAddressOf(request)}:0` : claim.remote
  const certificateName =
    users.count > 0 && claim.certificateName !== undefined ? clients.certificateNameOf(request) : claim.certificateName
  const name = await authentication?.identify(users, { ...claim, certificateName, remote })
  const authorizer = new UserAuthorizer(users)
  // There are no users, but the requester still gets an authorizer: a user may be added while the body arrives.
  if (users.count === 0) return letIn(request, new Requester(authorizer))
  const identity = name === undefined ? (hasAnonymous ? NOBODY : undefined) : authorizer.identify(name, null)
  if (identity === undefined)
    throw new GomqError('AUTH_FAILED', 'the broker has users, and the request has no credentials')
  const recheck = claim.token === undefined ? undefined : () => authentication?.identify(users, claim)
  const requester = new Requester(authorizer, identity, recheck)
  noteUser(request, requester)
  if (identity === NOBODY && BEYOND_TOKENS.has(permission)) throw anonymousChange()
  if (claim.token !== undefined && BEYOND_TOKENS.has(permission))
    throw new GomqError(
      'NOT_AUTHORIZED',
      'a token is not enough to change users, roles and passwords, or to make tokens; send a user name and its password',
    )
  if (permission === 'login' && claim.credentials === null && !requester.isAdministrator)
    throw new GomqError(
      'NOT_AUTHORIZED',
      'a certificate is not enough for a password or a token of your own; send your password, or ask an administrator',
    )
  if (permission === 'monitor') requester.monitors()
  if (OF_ADMINISTRATORS.has(permission)) requester.administers()
  letIn(request, requester)
}

/** Whether the request changes nothing. */
function isRead({ method }: FastifyRequest): boolean {
  return method === 'GET' || method === 'HEAD'
}

/**
 * @param isNeeded  whether there are users. Without users the header Authorization is ignored, since a proxy may have
 *   set it for its own use.
 */
function claimOf(request: FastifyRequest, isNeeded: boolean): Claim {
  const remote = clientRemoteOf(request)
  const certificateName = originOf(request.raw.socket)?.certificateName
  const { authorization } = request.headers
  if (authorization === undefined || !isNeeded) return { credentials: null, certificateName, remote }
  const [, scheme = '', value = ''] = /^(\S+) +(\S+) *$/.exec(authorization) ?? []
  if (scheme.toLowerCase() === 'bearer') return { credentials: null, token: value, remote }
  if (scheme.toLowerCase() === 'basic') return { credentials: basicCredentials(value), remote }
  throw new GomqError('AUTH_FAILED', "the header Authorization is neither 'Basic ...' nor 'Bearer ...'")
}

/**
 * User name and password of HTTP Basic authentication (RFC 7617).
 * @throws GomqError AUTH_FAILED
 */
function basicCredentials(value: string): PlainCredentials {
  try {
    const text = decodeUtf8(Uint8Array.from(Buffer.from(value, 'base64')))
    const end = text.indexOf(':')
    if (end > 0) return { username: text.slice(0, end), password: text.slice(end + 1) }
  } catch {
    // The bytes are not text; the error is thrown below.
  }
  throw new GomqError(
    'AUTH_FAILED',
    'the credentials are not in the form of Basic: user name, colon, password, in base64',
  )
}
