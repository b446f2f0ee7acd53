import type { GroupView } from '@gomq/engine'
import { deadLetterTopicOf, GomqError } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { remoteOf } from '../../origin/client-origin.js'
import { type Requester, requesterOf } from '../access/requester.js'
import type { HeldBytes } from '../fields/held-bytes.js'
import { parseQuery } from '../fields/query.js'
import { LagCounter } from '../messages/lag-counter.js'
import { LISTING_QUERY, smallestAbove } from '../operating/listing-page.js'
import { listingRoute } from '../operating/listing-route.js'
import type { Route } from '../route.js'
import { GROUP_FIELDS, groupName, ONE_GROUP, parseGroup } from './group-fields.js'
import { GROUP_SCHEMA, type GroupJson, groupJson, wholeGroupJson } from './group-json.js'
import { firstStoredOf, offsetOf } from './group-start.js'

const LIST_QUERY = {
  ...LISTING_QUERY,
  name: groupName('The group with exactly this name, with its consumers.'),
}
const ONE_QUERY = { name: ONE_GROUP }

/** `GET`, `PUT` and `DELETE /v1/groups`. */
export function groupsRoutes(broker: Broker, held: HeldBytes): Route[] {
  const paths = ['/v1/groups']
  return [
    listingRoute(held, {
      path: '/v1/groups',
      summary: 'Consumer groups and how far each is, by name; or the one with a name.',
      description: 'A page of groups.',
      schema: GROUP_SCHEMA,
      query: LIST_QUERY,
      problems: [404],
      find: async ({ requester, after, countMax, name: only }) => {
        const lags = new LagCounter(broker)
        if (only !== undefined) return [await wholeGroupJson(groupOf(broker, only, requester), lags, requester)]
        const found: GroupJson[] = []
        for (const name of await smallestAbove(visibleNames(broker, requester), after, countMax)) {
          // A group may have been removed since its name was found.
          const view = broker.listing.group(name)
          if (view !== undefined) found.push(await groupJson(view, lags, requester))
        }
        return found
      },
      placeOf: ({ name }) => name,
    }),
    {
      method: 'PUT',
      paths,
      right: 'manage',
      summary: 'Makes a consumer group, or changes the given settings of one. Answers when the change is committed.',
      body: GROUP_FIELDS,
      answers: { 200: { description: 'The group as it is now.', schema: GROUP_SCHEMA } },
      problems: [404, 413, 415, 416, 501, 507],
      handle: async (request) => {
        const { name, change, from } = parseGroup(request.body)
        const requester = requesterOf(request)
        const checkRights = () => {
          const known = broker.listing.group(name)
          if (known !== undefined && !maySee(requester, known))
            throw new GomqError(
              'NOT_AUTHORIZED',
              `the group ${JSON.stringify(name)} has topics that are not yours; choose another name`,
            )
          managesGroup(requester, known?.settings.filters ?? [])
          managesGroup(requester, textsOf(change.filters))
          // Otherwise a user could use dead letters to write to a topic without the right to publish there.
          if (typeof change.deadLetterTopic === 'string' && change.deadLetterTopic !== deadLetterTopicOf(name))
            requester.publishes(change.deadLetterTopic)
        }
        checkRights()
        const position = from === undefined ? undefined : await offsetOf(broker, from)
        const isNew = broker.listing.group(name) === undefined && (from?.kind ?? 'new') === 'new'
        const passedOver = isNew ? await firstStoredOf(broker, textsOf(change.filters)) : null
        const by = `${requester.user ?? 'a request'} over HTTP from ${remoteOf(request.raw.socket)}`
        await broker.command(({ groups }, nowMs) => {
          // The group and the rights may have changed while the position was searched for.
          checkRights()
          return groups.put(name, { ...change, by, passedOver }, position, nowMs)
        })
        return groupJson(groupOf(broker, name), new LagCounter(broker), requester)
      },
    },
    {
      method: 'DELETE',
      paths,
      right: 'manage',
      summary: 'Removes a consumer group that has no consumers. Its messages stay in their topics.',
      query: ONE_QUERY,
      answers: { 200: { description: 'The group as it was.', schema: GROUP_SCHEMA } },
      problems: [404, 409, 507],
      handle: async (request) => {
        const { name } = parseQuery(request, ONE_QUERY)
        const requester = requesterOf(request)
        const view = groupOf(broker, name, requester)
        managesGroup(requester, view.settings.filters)
        const removed = await groupJson(view, new LagCounter(broker), requester)
        await broker.command(({ groups }, nowMs) => groups.remove(name, nowMs))
        return removed
      },
    },
  ]
}

/**
 * The group with this name.
 * @param requester  if given, a group that the requester may not see is treated as missing
 * @throws GomqError NO_SUCH_GROUP
 */
export function groupOf(broker: Broker, name: string, requester?: Requester): GroupView {
  const view = broker.listing.group(name)
  if (view !== undefined && (requester === undefined || maySee(requester, view))) return view
  throw new GomqError('NO_SUCH_GROUP', `no group has the name ${JSON.stringify(name.slice(0, 80))}`)
}

/** @throws GomqError NOT_AUTHORIZED  the requester may not administer all topics of a group */
export function managesGroup(requester: Requester, filters: readonly string[]): void {
  for (const filter of filters) requester.manages(filter)
}

/** Whether the requester may see a group: as a monitor, or because it may see all topics of the group. */
export function maySee(requester: Requester, { settings }: GroupView): boolean {
  return requester.isMonitor || settings.filters.every((filter) => requester.maySee(filter))
}

/** The filters that are strings. The broker refuses the others later. */
function textsOf(filters: unknown): string[] {
  return Array.isArray(filters) ? filters.filter((filter) => typeof filter === 'string') : []
}

/** Yields the group names, and undefined in place of each group that the requester may not see. */
function* visibleNames({ listing }: Broker, requester: Requester): Generator<string | undefined> {
  for (const name of listing.groupNames()) {
    const view = listing.group(name)
    yield view !== undefined && maySee(requester, view) ? name : undefined
  }
}
