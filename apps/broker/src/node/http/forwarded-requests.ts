import type { ClientRequest } from 'node:http'
import type { Epoch } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'

/** Interval between checks of which broker leads. */
const CHECK_INTERVAL_MS = 500

/** A request that a leader has not answered completely. */
interface ForwardedRequest {
  readonly upstream: ClientRequest
  /** Epoch of the leader that has the request. */
  readonly epoch: Epoch
  /** Whether it is ended when this broker stops, because it may wait for long and is safe to repeat. */
  readonly endsAtStop: boolean
  /** Whether the last check found that the leader has changed. */
  isOutdated: boolean
}

/**
 * The requests that this broker has forwarded to a leader, including streams. After a change of leader, it ends the
 * requests to the former leader, so that clients send them again. Otherwise they could hang: if the leader's machine is
 * gone, its connections do not close by themselves. A former leader that still runs has one check interval to answer.
 */
export class ForwardedRequests {
  readonly #broker: Pick<Broker, 'state' | 'leader'>
  readonly #requests = new Set<ForwardedRequest>()
  #timer: NodeJS.Timeout | undefined

  constructor(broker: Pick<Broker, 'state' | 'leader'>) {
    this.#broker = broker
  }

  get size(): number {
    return this.#requests.size
  }

  /** Watches a request until it is closed. */
  add(upstream: ClientRequest, epoch: Epoch, endsAtStop: boolean): void {
    const request = { upstream, epoch, endsAtStop, isOutdated: false }
    this.#requests.add(request)
    upstream.once('close', () => this.#requests.delete(request))
    this.#timer ??= setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref()
  }

  /** While no leader is known, the former one may still lead, so its requests stay. */
  #check(): void {
    if (this.#requests.size === 0) {
      clearInterval(this.#timer)
      this.#timer = undefined
      return
    }
    const { state, leader } = this.#broker
    for (const request of this.#requests) {
      const wasOutdated = request.isOutdated
      request.isOutdated = state === 'serving' || (leader !== undefined && leader.epoch !== request.epoch)
      const isStopped = request.endsAtStop && (state === 'stopping' || state === 'stopped')
      if (isStopped || (wasOutdated && request.isOutdated)) request.upstream.destroy()
    }
  }
}
