import type { ClientInfo, ClientOwner, SessionInfo, SubscriptionInfo } from '@gomq/api/internal'
import { type ClientView, partsOfSessionKey, sessionKeyOf } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { LagCounter } from '../lag-counter.js'
import { answerPage, byCodeUnit, onlyIf, smallestAbove, sortedAbove } from '../listing-page.js'
import type { Requester } from '../requester.js'
import { chooseSession } from './session-choice.js'
import { decodeCursor, encodeCursor } from './subscription-cursor.js'

/** The lag shown for topics that the requester may no longer see. */
const HIDDEN_LAG = { lag: 0, isLagExact: false }

/** The operations on clients, their sessions and their durable subscriptions. */
export function clientHandlers(
  broker: Broker,
): Pick<Handlers, 'listClients' | 'listSessions' | 'deleteSession' | 'listSubscriptions' | 'deleteSubscription'> {
  return {
    listClients: ({ after, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfClient, (countMax) => clientsFor(broker, requester, after, countMax)),

    listSessions: ({ after, limit }, { requester, hold }) =>
      answerPage(limit, hold, keyOf, async (countMax) => {
        const keys = await smallestAbove(ownKeys(broker.listing.sessionIds(), requester), after, countMax)
        return keys.map((key) => sessionJson(broker, key))
      }),

    deleteSession: async ({ clientId, user }, { requester }) => {
      const keys = [...broker.listing.sessionIds(), ...broker.listing.subscriberIds()]
      const key = chooseSession(new Set(keys), clientId, user, requester)
      await broker.command(({ sessions }, nowMs) => sessions.forget(key, nowMs))
      return { clientId }
    },

    listSubscriptions: ({ after, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfSubscription, (countMax) => subscriptionsFor(broker, requester, after, countMax)),

    deleteSubscription: async ({ clientId, name, user }, { requester }) => {
      const key = chooseSession(broker.listing.subscriberIds(), clientId, user, requester)
      await broker.command(({ subscriptions }, nowMs) => subscriptions.forget(key, name, nowMs))
      return { clientId, name }
    },
  }
}

/** Sorts all clients at once, because there are at most about 10,000. */
function clientsFor(broker: Broker, requester: Requester, after: string | undefined, countMax: number): ClientInfo[] {
  const isShown = (client: ClientView) => requester.isMonitor || client.user === (requester.user ?? null)
  return sortedAbove([...broker.listing.clients()].filter(isShown), after, cursorOfClient)
    .slice(0, countMax)
    .map(({ user, connectedAtMs, ...client }) => ({
      ...client,
      ...(user !== null && { user }),
      connectedAt: connectedAtMs,
    }))
}

function cursorOfClient({ clientId, remote }: Pick<ClientView, 'clientId' | 'remote'>): string {
  return `${clientId} ${remote}`
}

/**
 * Yields the keys that the requester may see, and undefined for each other key. Administrators and the role `monitor`
 * see all keys, other users only their own.
 */
export function ownKeys(keys: Iterable<string>, requester: Requester): Iterable<string | undefined> {
  return requester.isMonitor ? keys : onlyIf(keys, (key) => partsOfSessionKey(key).user === (requester.user ?? null))
}

function keyOf({ user, clientId }: ClientOwner): string {
  return sessionKeyOf(user ?? null, clientId)
}

function ownerOf(key: string): ClientOwner {
  const { user, clientId } = partsOfSessionKey(key)
  return user === null ? { clientId } : { clientId, user }
}

/** A session that was removed after its key was listed is shown as one that has just expired. */
function sessionJson(broker: Broker, key: string): SessionInfo {
  const session = broker.listing.session(key)
  return {
    ...ownerOf(key),
    connected: session?.isConnected ?? false,
    expirySec: session?.expirySec ?? 0,
    closedAt: session === undefined ? broker.nowMs() : session.closedAtMs,
    subscriptions: session?.durableSubscriptions ?? 0,
    hasWill: session?.hasWill ?? false,
  }
}

function cursorOfSubscription(entry: SubscriptionInfo): string {
  return encodeCursor({ clientId: keyOf(entry), name: entry.name })
}

async function subscriptionsFor(broker: Broker, requester: Requester, after: string | undefined, countMax: number) {
  const { listing } = broker
  const lags = new LagCounter(broker)
  const cursor = after === undefined ? { clientId: '', name: '' } : decodeCursor(after)
  const subscriptionsOf = (clientId: string) => subscriptionsOfClient(requester, broker, clientId, lags)
  const isVisible = [...ownKeys([cursor.clientId], requester)].includes(cursor.clientId)
  const found = isVisible ? (await subscriptionsOf(cursor.clientId)).filter(({ name }) => name > cursor.name) : []
  if (found.length >= countMax) return found
  for (const clientId of await smallestAbove(ownKeys(listing.subscriberIds(), requester), cursor.clientId, countMax)) {
    found.push(...(await subscriptionsOf(clientId)))
    if (found.length >= countMax) break
  }
  return found
}

async function subscriptionsOfClient(requester: Requester, broker: Broker, clientId: string, lags: LagCounter) {
  const found: SubscriptionInfo[] = []
  for (const { isAttached, ...view } of broker.listing.subscriptionsOf(clientId)) {
    const isShown = requester.isMonitor || view.filters.every((filter) => requester.maySee(filter))
    const lag = isShown ? await lags.lagOf(view) : HIDDEN_LAG
    found.push({ ...view, ...ownerOf(view.clientId), ...lag, attached: isAttached })
  }
  return found.sort((a, b) => byCodeUnit(a.name, b.name))
}
