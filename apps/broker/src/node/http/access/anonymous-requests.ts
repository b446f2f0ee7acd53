import type { FastifyRequest } from 'fastify'
import type { BrokerLog } from '../../../broker-log.js'
import { clientAddressOf } from './forwarded-identity.js'
import { auditOf, requesterOf } from './requester.js'

/** Largest number of remembered addresses. At this limit all are forgotten, and so are logged again. */
const ADDRESSES_MAX = 1000

/** Logs each address that sends requests without a user, once. */
export class AnonymousRequests {
  readonly #log: BrokerLog
  readonly #logged = new Set<string>()

  constructor(log: BrokerLog) {
    this.#log = log
  }

  /** Called for each request that was accepted. */
  handleRequest(request: FastifyRequest): void {
    const address = clientAddressOf(request)
    if (requesterOf(request).user !== undefined || this.#logged.has(address)) return
    if (this.#logged.size === ADDRESSES_MAX) this.#logged.clear()
    this.#logged.add(address)
    this.#log.info({ audit: 'anonymous', ...auditOf(request), address }, 'a request names no user')
  }
}
