import { checkManagesGroup, maySeeGroup } from '@gomq/engine/internal'
import { deadLetterTopicOf, type Offset } from '@gomq/protocol'
import type { GroupInfo } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'
import { GroupHistories } from '../../../measuring/group-histories.js'
import type { Handlers } from '../handler.js'
import { jobsReviewed } from '../jobs-reviewed.js'
import { LagCounter } from '../lag-counter.js'
import { answerPage, nameOf, smallestAbove } from '../listing-page.js'
import type { Requester } from '../requester.js'
import { changeOnce, storedChange } from '../stored-change.js'
import { groupJson, wholeGroupJson } from './group-json.js'
import { groupOf, managedGroupOf } from './group-lookup.js'
import { checkSeekLosesNothing, firstStoredOf, offsetOf } from './group-start.js'

/** The operations on whole groups. */
export function groupHandlers(
  broker: Broker,
  histories: GroupHistories = new GroupHistories(),
): Pick<Handlers, 'listGroups' | 'getGroupStats' | 'setGroup' | 'deleteGroup' | 'seekGroup'> {
  return {
    listGroups: ({ name: only, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const lags = new LagCounter(broker)
        if (only !== undefined) return [await wholeGroupJson(groupOf(broker, only, requester), lags, requester)]
        const found: GroupInfo[] = []
        for (const name of await smallestAbove(visibleNames(broker, requester), after, countMax)) {
          // A group may have been removed since its name was found.
          const view = broker.listing.group(name)
          if (view !== undefined) found.push(await groupJson(view, lags, requester))
        }
        return found
      }),

    getGroupStats: ({ name }, { requester }) => histories.of(groupOf(broker, name, requester).name),

    setGroup: async ({ name, from, ...change }, { requester, remote, memory }) => {
      const filters = textsOf(change.filters)
      const checkRights = () => {
        const known = broker.listing.group(name)
        if (known !== undefined) checkManagesGroup(requester, known)
        for (const filter of filters) requester.manages(filter)
        // Otherwise a user could use dead letters to write to a topic without the right to publish there.
        if (typeof change.deadLetterTopic === 'string' && change.deadLetterTopic !== deadLetterTopicOf(name))
          requester.publishes(change.deadLetterTopic)
        const { deadLetterTopic = known?.settings.deadLetterTopic } = change
        const isRerouted =
          deadLetterTopic !== known?.settings.deadLetterTopic ||
          filters.some((filter) => !known?.settings.filters.includes(filter))
        // Otherwise a user could read messages without the right, as dead letters in a topic of its own choice.
        if (isRerouted && isChosenToRead(requester, name, deadLetterTopic))
          for (const filter of change.filters === undefined ? (known?.settings.filters ?? []) : filters)
            requester.reads(filter)
      }
      checkRights()
      const position = from === undefined ? undefined : await offsetOf(broker, from)
      const isNew = broker.listing.group(name) === undefined && (from ?? 'new') === 'new'
      const passedOver = isNew ? await firstStoredOf(broker, filters) : null
      const by = `${requester.user ?? 'a request'} over HTTP from ${remote}`
      await changeOnce<void>(broker, memory, ({ groups }, nowMs, reply) => {
        // The group and the rights may have changed while the position was searched for.
        checkRights()
        groups.put(name, { ...change, by, passedOver }, position, nowMs, reply)
      })
      return groupJson(groupOf(broker, name), new LagCounter(broker), requester)
    },

    deleteGroup: async ({ name }, { requester, memory }) => {
      const removed = await groupJson(managedGroupOf(broker, name, requester), new LagCounter(broker), requester)
      await storedChange(
        broker,
        memory,
        (_: undefined) => ({ answer: removed }),
        ({ groups }, nowMs, reply) => groups.remove(name, nowMs, reply),
      )
      histories.forget(name)
      return removed
    },

    seekGroup: async ({ name, to, dryRun }, { requester, memory }) => {
      managedGroupOf(broker, name, requester)
      const movedTo = memory?.progress as Offset | undefined
      const position = movedTo ?? (await offsetOf(broker, to))
      if (movedTo === undefined && to !== 'new') await checkSeekLosesNothing(broker, name, position)
      if (movedTo === undefined && !dryRun) {
        await jobsReviewed(broker)
        await storedChange(
          broker,
          memory,
          (_: undefined) => ({ progress: position }),
          ({ groups }, nowMs, reply) => groups.seek(name, position, nowMs, reply),
        )
      }
      const places = groupOf(broker, name).places.map((place) => ({ ...place, position }))
      const backlog = await new LagCounter(broker).backlogOf(places, Math.max(0, broker.highWatermark - position))
      return { name, position, ...backlog, ...(dryRun && { dryRun }) }
    },
  }
}

/**
 * Whether the dead letters of a group go to another topic than the usual one, and the requester may read them there.
 */
function isChosenToRead(requester: Requester, name: string, topic: unknown): boolean {
  if (typeof topic !== 'string' || topic === deadLetterTopicOf(name)) return false
  return requester.mayRead(topic) && !requester.isAdministrator
}

/** The filters that are strings. The engine refuses the others later. */
function textsOf(filters: unknown): string[] {
  return Array.isArray(filters) ? filters.filter((filter) => typeof filter === 'string') : []
}

/** Yields the group names, and undefined in place of each group that the requester may not see. */
function* visibleNames({ listing }: Broker, requester: Requester): Generator<string | undefined> {
  for (const name of listing.groupNames()) {
    const view = listing.group(name)
    yield view !== undefined && maySeeGroup(requester, view.settings.filters) ? name : undefined
  }
}
