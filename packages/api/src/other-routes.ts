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
  /** Number of the troubles that this broker knows; for those who may monitor. */
  readonly troubles?: number
}
