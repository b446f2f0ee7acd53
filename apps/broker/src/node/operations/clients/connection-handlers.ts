import type { Page } from '@gomq/api/internal'
import { partsOfSessionKey, sessionKeyOf } from '@gomq/engine'
import { openSubscriptionsOf } from '@gomq/engine/internal'
import { type Broker, clientHistoryOf } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { pageOf, smallestAbove } from '../listing-page.js'
import { clientMatcher } from './client-filter.js'

/** The operations on present and past connections. */
export function connectionHandlers(
  broker: Broker,
): Pick<Handlers, 'listClients' | 'listClientHistory' | 'listClientSubscriptions'> {
  return {
    listClients: async (input, { requester, hold }) => {
      const clients = [...broker.listing.clients()].filter(clientMatcher(requester, input))
      const page = await sortedPage(clients, ({ clientId, remote }) => `${clientId} ${remote}`, input, hold)
      const items = page.items.map(({ user, connectedAtMs, protocol = 'other', ...client }) => ({
        ...client,
        ...(user !== null && { user }),
        connectedAt: connectedAtMs,
        protocol,
      }))
      return { ...page, items }
    },

    listClientHistory: async (input, { requester, hold }) => {
      const matches = clientMatcher(requester, input)
      const { isMonitor } = requester
      const below = Number(input.after ?? Number.POSITIVE_INFINITY)
      const found = clientHistoryOf(broker)
        .ranked()
        .filter(({ rank, isAuthenticated, event }) => rank < below && (isAuthenticated || isMonitor) && matches(event))
      const page = pageOf(found, input.limit, ({ rank }) => String(rank), hold)
      return { ...page, items: page.items.map(({ event }) => event) }
    },

    listClientSubscriptions: async (input, { requester, hold }) => {
      const clients = [...broker.listing.clients()].filter(clientMatcher(requester, input))
      const keys = new Set(clients.map(({ user, clientId }) => sessionKeyOf(user, clientId)))
      const page = await sortedPage(
        openSubscriptionsOf(broker.listing, keys),
        ({ sessionKey, id, group }) =>
          `${group ?? ''} ${String(id).padStart(16, '0')} ${partsOfSessionKey(sessionKey).user ?? ''}`,
        input,
        hold,
      )
      const items = page.items.map(({ sessionKey, filters, qos, name, group }) => {
        const { clientId, user } = partsOfSessionKey(sessionKey)
        return { clientId, ...(user !== null && { user }), filters, qos, name, group }
      })
      return { ...page, items }
    },
  }
}

/** Sorts in several turns of the event loop. */
async function sortedPage<Entry>(
  entries: Iterable<Entry>,
  placeOf: (entry: Entry) => string,
  { after, limit }: { readonly after?: string | undefined; readonly limit: number },
  hold: (bytes: number) => void,
): Promise<Page<Entry>> {
  const byPlace = new Map<string, Entry>()
  function* places() {
    for (const entry of entries) {
      const place = placeOf(entry)
      byPlace.set(place, entry)
      yield place
    }
  }
  const found = (await smallestAbove(places(), after, limit + 1)).map((place) => byPlace.get(place)!)
  return pageOf(found, limit, placeOf, hold)
}
