import type { ClientFilter, ClientOwner, Consequence, SessionInfo, SubscriptionInfo } from '@gomq/api'
import { countOf, maySeeGroup, partsOfSessionKey, sessionKeyOf } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { LagCounter, placeOf } from '../lag-counter.js'
import { answerPage, byCodeUnit, onlyIf, orderOf, smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { countAckedRemovals } from '../plans/acked-removals.js'
import { carryOut } from '../plans/effect.js'
import type { Requester } from '../requester.js'
import { clientMatcher } from './client-filter.js'
import { chooseSession } from './session-choice.js'
import { decodeCursor, encodeCursor } from './subscription-cursor.js'
import { isStuck } from './subscription-waits.js'

/** The lag shown for topics that the requester may no longer see. */
const HIDDEN_LAG = { lag: 0, lagSec: 0, isLagExact: false }

/** The operations on the sessions of clients, and on their durable subscriptions. */
export function clientHandlers(
  broker: Broker,
): Pick<Handlers, 'listSessions' | 'deleteSession' | 'listSubscriptions' | 'deleteSubscription'> {
  return {
    listSessions: ({ after, limit, absent, ...filter }, { requester, hold }) =>
      answerPage(limit, hold, keyOf, async (countMax) => {
        const own = ownKeys(broker.listing.sessionIds(), requester, filter)
        const wanted = absent ? onlyIf(own, (key) => !broker.listing.session(key)?.isConnected) : own
        const keys = await smallestAbove(wanted, after, countMax, orderOf(filter))
        return keys.map((key) => sessionJson(broker, key))
      }),

    deleteSession: async ({ clientId, user, dryRun }, { requester }) => {
      const keys = [...broker.listing.sessionIds(), ...broker.listing.subscriberIds()]
      const key = chooseSession(new Set(keys), clientId, user, requester)
      await broker.command(({ sessions }) => sessions.checkForgets(key))
      return carryOut(dryRun, {
        effect: await countUnread(broker, requester, [key]),
        commit: async (answerWith) => {
          await broker.command(({ sessions }, nowMs) => sessions.forget(key, nowMs))
          return answerWith({ clientId })
        },
      })
    },

    listSubscriptions: ({ after, limit, ...filter }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfSubscription, (countMax) =>
        subscriptionsFor(broker, requester, filter, after, countMax),
      ),

    deleteSubscription: async ({ clientId, name, user, dryRun }, { requester }) => {
      const key = chooseSession(broker.listing.subscriberIds(), clientId, user, requester)
      await broker.command(({ subscriptions }) => subscriptions.checkForgets(key, name))
      return carryOut(dryRun, {
        effect: await countUnread(broker, requester, [key], name),
        commit: async (answerWith) => {
          await broker.command(({ subscriptions }, nowMs) => subscriptions.forget(key, name, nowMs))
          return answerWith({ clientId, name })
        },
      })
    },
  }
}

/** The messages that sessions lose with their durable subscriptions. @param only  the name of one subscription */
export async function countUnread(
  broker: Broker,
  requester: Requester,
  keys: readonly string[],
  only?: string,
): Promise<Consequence[]> {
  const [lags, work, effect] = [new LagCounter(broker), new LongWork(), [] as Consequence[]]
  const released: string[] = []
  for (const key of keys) {
    if (work.isPauseDue) await work.pause()
    for (const { clientId, name, filters, lag, unacked, isLagExact } of await subscriptionsOfClient(
      requester,
      broker,
      key,
      lags,
    )) {
      if (name !== (only ?? name)) continue
      released.push(...filters)
      const bound = isLagExact ? {} : ({ bound: 'up to' } as const)
      effect.push({
        fate: 'skipped',
        noun: 'message',
        count: lag + unacked,
        ...bound,
        state: 'unread',
        of: 'subscriber',
        owner: clientId,
      })
    }
  }
  return [
    ...effect,
    ...(await countAckedRemovals(broker, requester, released, { sessions: { keys: new Set(keys), only } })),
  ]
}

/**
 * Yields the keys that the requester may see, and undefined for each other key. Administrators and the role `monitor`
 * see all keys, other users only their own.
 */
export function ownKeys(
  keys: Iterable<string>,
  requester: Requester,
  filter: ClientFilter = {},
): Iterable<string | undefined> {
  const matches = clientMatcher(requester, filter)
  return onlyIf(keys, (key) => matches(partsOfSessionKey(key)))
}

function keyOf({ user, clientId }: ClientOwner): string {
  return sessionKeyOf(user ?? null, clientId)
}

/** The client id and the user in a session key. */
export function ownerOf(key: string): ClientOwner {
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

async function subscriptionsFor(
  broker: Broker,
  requester: Requester,
  filter: ClientFilter & { readonly natural?: boolean | undefined },
  after: string | undefined,
  countMax: number,
) {
  const { listing } = broker
  const lags = new LagCounter(broker)
  const cursor = after === undefined ? { clientId: '', name: '' } : decodeCursor(after)
  const subscriptionsOf = (clientId: string) => subscriptionsOfClient(requester, broker, clientId, lags)
  const isVisible = [...ownKeys([cursor.clientId], requester, filter)].includes(cursor.clientId)
  const found = isVisible ? (await subscriptionsOf(cursor.clientId)).filter(({ name }) => name > cursor.name) : []
  if (found.length >= countMax) return found
  for (const clientId of await smallestAbove(
    ownKeys(listing.subscriberIds(), requester, filter),
    cursor.clientId,
    countMax,
    orderOf(filter),
  )) {
    found.push(...(await subscriptionsOf(clientId)))
    if (found.length >= countMax) break
  }
  return found
}

async function subscriptionsOfClient(requester: Requester, broker: Broker, clientId: string, lags: LagCounter) {
  const found: SubscriptionInfo[] = []
  for (const progress of [...broker.listing.routing.durablesOf(clientId)]) {
    const { name, filters, qos, position, unacked, attachedMs } = progress
    const isShown = maySeeGroup(requester, filters)
    const { lag, isLagExact, lagSec } = isShown ? await lags.backlogOf([placeOf(progress)], progress.lag) : HIDDEN_LAG
    found.push({
      ...ownerOf(clientId),
      ...{ name: name!, filters, qos, position, lag, unacked: countOf(unacked), isLagExact, lagSec },
      unackedSec: isShown ? await lags.unackedSecOf(progress) : 0,
      attached: attachedMs !== undefined,
      ...((await isStuck(broker, lags, progress)) && { isStuck: true }),
    })
  }
  return found.sort((a, b) => byCodeUnit(a.name, b.name))
}
