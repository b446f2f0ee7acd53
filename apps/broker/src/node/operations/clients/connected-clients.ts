import type { ClientInfo, ClientOwner, ClientSubscription, ClientSummary } from '@gomq/api/internal'
import { sessionKeyOf } from '@gomq/engine'
import {
  type ClientView,
  type ConnectionDetails,
  maySeeGroup,
  type OpenSubscription,
  routingOf,
  type SubscriptionProgress,
} from '@gomq/engine/internal'
import { topicOf } from '@gomq/protocol'
import { type Broker, clientHistoryOf } from '../../../broker.js'
import { LagCounter, placeOf } from '../lag-counter.js'
import { byCodeUnit } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { messageJson, withShortValue } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { clientMatcher } from './client-filter.js'
import { ownerOf } from './client-handlers.js'
import { inFlightOf, isStuck } from './subscription-waits.js'

/** Characters of a will's value. */
const VALUE_LENGTH_MAX = 200
/** Clients in each list of a summary. */
const NAMED_MAX = 10

/** Describes connected clients and their subscriptions for one answer. */
export class ConnectedClients {
  readonly #broker: Broker
  readonly #requester: Requester
  readonly #lags: LagCounter
  readonly #work = new LongWork()
  /** By session key, so that a connection is visited once for all its subscriptions. */
  readonly #attached = new Map<string, ReadonlyMap<number, SubscriptionProgress>>()

  constructor(broker: Broker, requester: Requester) {
    this.#broker = broker
    this.#requester = requester
    this.#lags = new LagCounter(broker)
  }

  async clientJson({ user, connectedAtMs, protocol = 'other', ...client }: ClientView): Promise<ClientInfo> {
    const key = sessionKeyOf(user, client.clientId)
    const details = routingOf(this.#broker.listing).detailsOf(key)
    return {
      ...client,
      ...(user !== null && { user }),
      connectedAt: connectedAtMs,
      protocol,
      ...(details && this.#detailsJson(details)),
      ...(await this.#inFlightOfClient(key)),
    }
  }

  async subscriptionJson({ sessionKey, id, heldCount, ...open }: OpenSubscription): Promise<ClientSubscription> {
    const json = { ...ownerOf(sessionKey), ...open }
    if (heldCount !== undefined) return { ...json, unacked: heldCount }
    if (!this.#attached.has(sessionKey))
      this.#attached.set(sessionKey, routingOf(this.#broker.listing).attachedOf(sessionKey))
    const progress = this.#attached.get(sessionKey)!.get(id)
    if (progress === undefined) return json
    const inFlight = await inFlightOf(this.#broker, this.#lags, progress)
    if (!maySeeGroup(this.#requester, open.filters)) return { ...json, ...inFlight }
    const { lag, lagSec, isLagExact } = await this.#lags.backlogOf(
      [{ ...placeOf(progress), wants: progress.wants }],
      progress.lag,
    )
    return { ...json, ...inFlight, lag, lagSec, isLagExact }
  }

  async summary(): Promise<ClientSummary> {
    const isShown = clientMatcher(this.#requester, {})
    const clients = [...this.#broker.listing.clients()].filter(isShown)
    const dropping = [...clientHistoryOf(this.#broker).dropping(this.#broker.nowMs())].filter(isShown)
    const stuck: ClientOwner[] = []
    for (const { user, clientId, subscriptions } of clients) {
      const key = sessionKeyOf(user, clientId)
      if (subscriptions > 0 && (await this.#inFlightOfClient(key)).isStuck) stuck.push(ownerOf(key))
    }
    return {
      connected: clients.length,
      dropping: firstById(dropping),
      droppingCount: dropping.length,
      stuck: firstById(stuck),
      stuckCount: stuck.length,
    }
  }

  async #inFlightOfClient(sessionKey: string): Promise<Pick<ClientInfo, 'unacked' | 'isStuck'>> {
    if (this.#work.isPauseDue) await this.#work.pause()
    let [unacked, hasStuck] = [0, false]
    for (const progress of routingOf(this.#broker.listing).attachedOf(sessionKey).values()) {
      unacked += progress.inFlight ?? 0
      hasStuck ||= await isStuck(this.#broker, this.#lags, progress)
    }
    return { unacked, ...(hasStuck && { isStuck: true }) }
  }

  #detailsJson({ will, willDelaySec, ...details }: ConnectionDetails): Partial<ClientInfo> {
    if (will === null) return { ...details, will: null }
    const topic = topicOf(will)
    if (!this.#requester.mayRead(topic)) return details
    const { qos, retain, value, encoding } = messageJson(will, storedRecords(will), 0)
    return {
      ...details,
      will: withShortValue({ topic, qos, retain, delaySec: willDelaySec, value, encoding }, VALUE_LENGTH_MAX),
    }
  }
}

function firstById(clients: ClientOwner[]): ClientOwner[] {
  return clients.sort((a, b) => byCodeUnit(a.clientId, b.clientId)).slice(0, NAMED_MAX)
}
