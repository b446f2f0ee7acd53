import type { ClientInfo, ClientOwner, ClientSubscription, ClientSummary } from '@gomq/api'
import {
  type ClientView,
  type ConnectionDetails,
  maySeeGroup,
  type OpenSubscription,
  type SubscriptionProgress,
  sessionKeyOf,
} from '@gomq/engine'
import { sharedParts, topicOf } from '@gomq/protocol'
import { type Broker, clientHistoryOf } from '../../../broker.js'
import { LagCounter, placeOf } from '../lag-counter.js'
import { byCodeUnit } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { messageJson, withShortValue } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { clientMatcher } from './client-filter.js'
import { ownerOf } from './client-handlers.js'
import { inFlightOf, isLongAgo, isStuck } from './subscription-waits.js'

/** Characters of a will's value. */
const VALUE_LENGTH_MAX = 200
/** Clients in each list of a summary. */
const NAMED_MAX = 10

interface Held {
  readonly unacked?: number
  readonly hasStuck?: boolean
}

/** Describes connected clients and their subscriptions for one answer. */
export class ConnectedClients {
  readonly #broker: Broker
  readonly #requester: Requester
  readonly #lags: LagCounter
  readonly #work = new LongWork()
  /** By session key, so that a connection is visited once for all its subscriptions. */
  readonly #attached = new Map<string, ReadonlyMap<number, SubscriptionProgress>>()
  /** What the consumers of groups hold, by session key; undefined until it is needed. */
  #held: Map<string, Held> | undefined

  constructor(broker: Broker, requester: Requester) {
    this.#broker = broker
    this.#requester = requester
    this.#lags = new LagCounter(broker)
  }

  async clientJson({ user, connectedAtMs, protocol = 'other', ...client }: ClientView): Promise<ClientInfo> {
    const key = sessionKeyOf(user, client.clientId)
    const details = this.#broker.listing.routing.detailsOf(key)
    return {
      ...client,
      ...(user !== null && { user }),
      connectedAt: connectedAtMs,
      protocol,
      ...(details && this.#detailsJson(details)),
      ...(await this.#inFlightOfClient(key)),
    }
  }

  async subscriptionJson({
    sessionKey,
    id,
    heldCount,
    unansweredMs,
    ...open
  }: OpenSubscription): Promise<ClientSubscription> {
    const json = { ...ownerOf(sessionKey), ...open }
    if (heldCount !== undefined)
      return { ...json, unacked: heldCount, ...(isLongAgo(this.#broker, unansweredMs) && { isStuck: true }) }
    // Such a subscription gets no messages itself. The entry of its group has the numbers.
    if (open.filters.every(sharedParts)) return json
    if (!this.#attached.has(sessionKey))
      this.#attached.set(sessionKey, this.#broker.listing.routing.attachedOf(sessionKey))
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
    const troubled = clientHistoryOf(this.#broker).troubled(this.#broker.nowMs())
    const [dropping, refused] = [troubled.dropping.filter(isShown), troubled.refused.filter(isShown)]
    const stuck: ClientOwner[] = []
    for (const { user, clientId } of clients) {
      const key = sessionKeyOf(user, clientId)
      if ((await this.#inFlightOfClient(key)).isStuck) stuck.push(ownerOf(key))
    }
    return {
      connected: clients.length,
      dropping: firstById(dropping),
      droppingCount: dropping.length,
      refused: firstById(refused),
      refusedCount: refused.length,
      stuck: firstById(stuck),
      stuckCount: stuck.length,
    }
  }

  async #inFlightOfClient(sessionKey: string): Promise<Pick<ClientInfo, 'unacked' | 'isStuck'>> {
    if (this.#work.isPauseDue) await this.#work.pause()
    let { unacked, hasStuck } = (this.#held ??= this.#findHeld()).get(sessionKey) ?? {}
    for (const progress of this.#broker.listing.routing.attachedOf(sessionKey).values()) {
      if (progress.inFlight !== null) unacked = (unacked ?? 0) + progress.inFlight
      hasStuck ||= await isStuck(this.#broker, this.#lags, progress)
    }
    return { ...(unacked !== undefined && { unacked }), ...(hasStuck && { isStuck: true }) }
  }

  #findHeld(): Map<string, Held> {
    const { listing } = this.#broker
    const consuming = [...listing.clients()].filter(({ consumers }) => consumers > 0)
    const keys = new Set(consuming.map(({ user, clientId }) => sessionKeyOf(user, clientId)))
    const held = new Map<string, Held>()
    for (const { sessionKey, heldCount = 0, unansweredMs } of listing.openSubscriptions(keys)) {
      const { unacked = 0, hasStuck } = held.get(sessionKey) ?? {}
      held.set(sessionKey, {
        unacked: unacked + heldCount,
        hasStuck: hasStuck || isLongAgo(this.#broker, unansweredMs),
      })
    }
    return held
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

function firstById<Client extends ClientOwner>(clients: Client[]): Client[] {
  return clients.sort((a, b) => byCodeUnit(a.clientId, b.clientId)).slice(0, NAMED_MAX)
}
