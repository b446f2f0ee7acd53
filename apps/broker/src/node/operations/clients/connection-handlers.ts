import type { Page } from '@gomq/api'
import { partsOfSessionKey, sessionKeyOf } from '@gomq/engine'
import { type Broker, clientHistoryOf } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { orderOf, pageOf, smallestAbove } from '../listing-page.js'
import { clientMatcher } from './client-filter.js'
import { ConnectedClients } from './connected-clients.js'
import { ambiguousClientId, chooseSession } from './session-choice.js'

/** The operations on present and past connections. */
export function connectionHandlers(
  broker: Broker,
): Pick<
  Handlers,
  'listClients' | 'getClientSummary' | 'disconnectClient' | 'listClientHistory' | 'listClientSubscriptions'
> {
  return {
    listClients: async (input, { requester, hold }) => {
      const clients = [...broker.listing.clients()].filter(clientMatcher(requester, input))
      const connected = new ConnectedClients(broker, requester)
      return sortedPage(
        clients,
        ({ clientId, remote }) => `${clientId} ${remote}`,
        (client) => connected.clientJson(client),
        input,
        hold,
      )
    },

    getClientSummary: (_, { requester }) => new ConnectedClients(broker, requester).summary(),

    disconnectClient: async ({ clientId, user }, { requester }) => {
      const named = [...broker.listing.clients()].filter(clientMatcher(requester, { clientId }))
      if (user === undefined && named.length > 1) throw ambiguousClientId(named.length)
      const key = chooseSession([], clientId, user ?? named[0]?.user ?? undefined, requester)
      await broker.command((commands, nowMs) => commands.disconnectClient(key, nowMs))
      return { clientId }
    },

    listClientHistory: async (input, { requester, hold }) => {
      const matches = clientMatcher(requester, input)
      const { isMonitor } = requester
      const below = Number(input.after ?? Number.POSITIVE_INFINITY)
      const history = clientHistoryOf(broker)
      const shown = history
        .ranked()
        .filter(({ isAuthenticated, event }) => (isAuthenticated || isMonitor) && matches(event))
      const found = (input.grouped ? history.grouped(shown) : shown).filter(({ rank }) => rank < below)
      const page = pageOf(found, input.limit, ({ rank }) => String(rank), hold)
      return { ...page, items: page.items.map(({ event }) => event) }
    },

    listClientSubscriptions: async (input, { requester, hold }) => {
      const clients = [...broker.listing.clients()].filter(clientMatcher(requester, input))
      const keys = new Set(clients.map(({ user, clientId }) => sessionKeyOf(user, clientId)))
      const connected = new ConnectedClients(broker, requester)
      return sortedPage(
        broker.listing.openSubscriptions(keys),
        ({ sessionKey, id, group }) =>
          `${group ?? ''} ${String(id).padStart(16, '0')} ${partsOfSessionKey(sessionKey).user ?? ''}`,
        (open) => connected.subscriptionJson(open),
        input,
        hold,
      )
    },
  }
}

/** Sorts in several turns of the event loop. */
async function sortedPage<Entry, Json>(
  entries: Iterable<Entry>,
  placeOf: (entry: Entry) => string,
  jsonOf: (entry: Entry) => Promise<Json>,
  input: { readonly after?: string | undefined; readonly limit: number; readonly natural?: boolean | undefined },
  hold: (bytes: number) => void,
): Promise<Page<Json>> {
  const { after, limit } = input
  const byPlace = new Map<string, Entry>()
  function* places() {
    for (const entry of entries) {
      const place = placeOf(entry)
      byPlace.set(place, entry)
      yield place
    }
  }
  const found: (readonly [place: string, json: Json])[] = []
  for (const place of await smallestAbove(places(), after, limit + 1, orderOf(input)))
    found.push([place, await jsonOf(byPlace.get(place)!)])
  const page = pageOf(found, limit, ([place]) => place, hold)
  return { ...page, items: page.items.map(([, json]) => json) }
}
