import { performance } from 'node:perf_hooks'
import {
  objectSchema,
  type RequiredField,
  refuse,
  SIGN_IN_ENDPOINT,
  SIGN_IN_FINISH_ENDPOINT,
  SIGN_IN_START_ENDPOINT,
} from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import type { BrokerLog } from '../../../broker-log.js'
import { pacedLog } from '../../../paced-log.js'
import { printable } from '../../../printable.js'
import { parseBody } from '../../operations/request-body.js'
import type { SingleSignOn } from '../../users/sign-on/single-sign-on.js'
import type { Route } from '../route.js'
import { clientRemoteOf } from './forwarded-identity.js'
import { auditOf } from './requester.js'

const TEXT = { type: 'string' }
const PROBLEMS = [401, 413, 415]

/** It must not be empty, which would turn the library's check off. */
const FROM_START: RequiredField<string> = {
  schema: { ...TEXT, minLength: 1, description: 'From the answer to the start.' },
  isRequired: true,
  parse: (value, name) =>
    typeof value === 'string' && value !== '' ? value : refuse(`${name} is empty or not text; send that of the start`),
}

const START = { redirectUri: webAddress("The console's address, as it is registered at the provider.") }

const FINISH = {
  url: webAddress('The address to which the provider has sent the browser, with its query.'),
  state: FROM_START,
  nonce: FROM_START,
  verifier: FROM_START,
}

/** The routes of the console's single sign-on. @param signOn  undefined: there is no provider */
export function signInRoutes(signOn: SingleSignOn | undefined, hasUsers: () => boolean, log: BrokerLog): Route[] {
  const outages = pacedLog(log, () => performance.now())
  const attempt = <T>(request: FastifyRequest, step: (signOn: SingleSignOn) => Promise<T>): Promise<T> => {
    if (signOn === undefined)
      throw new GomqError('AUTH_FAILED', 'single sign-on is off; start every broker with --oidc-issuer')
    return step(signOn).catch((error: GomqError) => {
      const { code, message: reason } = error
      // The server logs the other refusals.
      if (code === 'UNAVAILABLE')
        outages.warn({ audit: 'refused', ...auditOf(request), code, reason }, 'a sign-in failed')
      throw error
    })
  }
  return [
    {
      method: SIGN_IN_ENDPOINT.method,
      paths: [SIGN_IN_ENDPOINT.path],
      permission: 'open',
      summary: 'Whether the console offers to sign in, and how.',
      answers: {
        200: {
          description: 'Whether there is an OpenID provider, and whether the broker has users.',
          schema: objectSchema({ hasProvider: { type: 'boolean' }, hasUsers: { type: 'boolean' } }),
        },
      },
      handle: () => ({ hasProvider: signOn !== undefined, hasUsers: hasUsers() }),
    },
    {
      method: SIGN_IN_START_ENDPOINT.method,
      paths: [SIGN_IN_START_ENDPOINT.path],
      permission: 'open',
      summary: 'Starts a sign-in at the OpenID provider. The broker stores nothing.',
      body: START,
      answers: {
        200: {
          description: "The provider's URL, and what the page keeps until it returns.",
          schema: objectSchema({ url: TEXT, state: TEXT, nonce: TEXT, verifier: TEXT }),
        },
      },
      problems: PROBLEMS,
      handle: (request) => {
        const { redirectUri } = parseBody(START, request.body, '{"redirectUri": ...}')
        return attempt(request, (signOn) => signOn.start(redirectUri))
      },
    },
    {
      method: SIGN_IN_FINISH_ENDPOINT.method,
      paths: [SIGN_IN_FINISH_ENDPOINT.path],
      permission: 'open',
      summary: "Exchanges the provider's code for a token, and adds the user or replaces its roles.",
      body: FINISH,
      answers: {
        200: {
          description: 'A token for twelve hours, with its user and its name.',
          schema: objectSchema({ user: TEXT, name: TEXT, token: TEXT }),
        },
      },
      problems: [...PROBLEMS, 507],
      handle: async (request) => {
        const returned = parseBody(FINISH, request.body, '{"url": ...}')
        const session = await attempt(request, (signOn) => signOn.finish(returned, clientRemoteOf(request)))
        log.info({ audit: 'connected', ...auditOf(request), user: printable(session.user) }, 'a user signed in')
        return session
      },
    },
  ]
}

function webAddress(description: string): RequiredField<string> {
  return {
    schema: { ...TEXT, description },
    isRequired: true,
    parse: (value, name) =>
      typeof value === 'string' && /^https?:\/\//.test(value) && URL.canParse(value)
        ? value
        : refuse(`${name} is not an http or https URL`),
  }
}
