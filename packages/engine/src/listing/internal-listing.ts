import type { OpenSubscription } from '../delivery/open-subscription.js'
import type { Listing } from './listing.js'
import type { Routing } from './routing.js'

/** What the connected clients with these session keys read. It checks no permissions. */
export function openSubscriptionsOf(listing: Listing, sessionKeys: ReadonlySet<string>): Iterable<OpenSubscription> {
  return listing.openSubscriptions(sessionKeys)
}

/** Where the messages of an engine go. */
export function routingOf(listing: Listing): Routing {
  return listing.routing
}
