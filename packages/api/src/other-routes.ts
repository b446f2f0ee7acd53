import type { Endpoint } from './operation.js'

/** The stream of messages. It is no operation, because its answer does not end. */
export const SUBSCRIBE_ENDPOINT: Endpoint = { method: 'GET', path: '/v1/subscribe' }

/** Publishes a message. It is no operation, because a message's producer recognises its idempotency key. */
export const PUBLISH_ENDPOINT: Endpoint = { method: 'POST', path: '/v1/publish' }

/** Publishes a copy of a stored message, in the same way. */
export const PUBLISH_COPY_ENDPOINT: Endpoint = { method: 'POST', path: '/v1/publish/copy' }

/** The health check. It is no operation, because it needs no user. */
export const HEALTH_ENDPOINT: Endpoint = { method: 'GET', path: '/healthz' }

/** The answer of a broker that works. */
export interface Health {
  readonly status: 'ok'
  /** Present only while no publish is stored. */
  readonly publishes?: 'refused' | 'waiting'
  /** Why not. If the broker has users, only those who may monitor get it. */
  readonly reason?: string
  /** Seconds until the disk is nearly full, if the log grows; for those who may monitor. */
  readonly diskLastsSec?: number
  /** Number of the alerts that this broker knows; for those who may monitor. */
  readonly troubles?: number
}

/** Says whether the console offers single sign-on. Like the next two it is no operation, because it needs no user. */
export const SIGN_IN_ENDPOINT: Endpoint = { method: 'GET', path: '/v1/sign-in' }

/** Answers with a {@link StartedSignIn}. */
export const SIGN_IN_START_ENDPOINT: Endpoint = { method: 'POST', path: '/v1/sign-in/start' }

/** Takes a {@link StartedSignIn} with the address to which the browser has returned. */
export const SIGN_IN_FINISH_ENDPOINT: Endpoint = { method: 'POST', path: '/v1/sign-in/finish' }

/** A sign-in at an OpenID provider. Only the page keeps it, so it survives a restart or failover of the broker. */
export interface StartedSignIn {
  /** Where the browser goes. */
  readonly url: string
  readonly state: string
  readonly nonce: string
  /** The code verifier of PKCE (RFC 7636). */
  readonly verifier: string
}

/** A session of the console. */
export interface FinishedSignIn {
  readonly user: string
  /** Name of the token, by which it is revoked. */
  readonly name: string
  readonly token: string
}
