import { type GroupInfo, type MissingGroup, refuse } from '@gomq/api'
import { checkSetsGroup, isTeamOf, maySeeGroup } from '@gomq/engine'
import { isOfQueue, queueTopics, withZeroForNone } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { GroupHistories } from '../../../measuring/group-histories.js'
import { chartsOf } from '../../../measuring/stored-charts.js'
import { commandAnswer } from '../command-answer.js'
import { givenBy } from '../given-by.js'
import type { Handlers } from '../handler.js'
import { jobsReviewed } from '../jobs/jobs-reviewed.js'
import { openCountOf } from '../jobs/queue-handlers.js'
import { LagCounter } from '../lag-counter.js'
import { answerPage, nameOf, onlyIf, smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { carryOut, withEffect } from '../plans/effect.js'
import { countDeletion, countNewSettings, countSeek } from '../plans/group-plans.js'
import type { Requester } from '../requester.js'
import { earlierEffectOf, storedAnswer, storedChange } from '../stored-change.js'
import { changeGroupOnce } from './group-change.js'
import { groupJson, wholeGroupJson } from './group-json.js'
import { checkManages, groupOf, groupViewOf, visibleGroupNames } from './group-lookup.js'
import { checkSeekLosesNothing, firstStoredOf, offsetOf } from './group-start.js'
import { checkRedrivePermissions } from './redrive-permissions.js'
import { unappliedWarning } from './unapplied-warning.js'
import { checkZeroLimits } from './zero-limits.js'

/** Largest number of missing groups that a list names. */
const MISSING_GROUPS_MAX = 100

/** The operations on whole groups. */
export function groupHandlers(
  broker: Broker,
  histories: GroupHistories = new GroupHistories(),
): Pick<Handlers, 'listGroups' | 'getGroupStats' | 'setGroup' | 'deleteGroup' | 'seekGroup'> {
  return {
    listGroups: async ({ name: only, after, limit }, { requester, hold }) => {
      const page = await answerPage<GroupInfo>(limit, hold, nameOf, async (countMax) => {
        const lags = new LagCounter(broker)
        if (only !== undefined) return [await wholeGroupJson(groupViewOf(broker, only, requester), lags, requester)]
        const [found, work] = [[] as GroupInfo[], new LongWork()]
        for (const name of await smallestAbove(visibleGroupNames(broker, requester), after, countMax)) {
          if (work.isPauseDue) await work.pause()
          // A group may have been removed since its name was found.
          const view = broker.listing.group(name)
          if (view !== undefined) found.push(await groupJson(view, lags, requester))
        }
        return found
      })
      const missing = (only ?? after) === undefined ? await missingGroups(broker, requester) : []
      return missing.length === 0 ? page : { ...page, missing }
    },

    getGroupStats: ({ name, last = '1h' }, { requester }) => {
      const group = groupOf(broker, name, requester).name
      const recent = histories.of(group, last === '7d' ? '24h' : last)
      return chartsOf(broker.listing.charts, group, last, broker.nowMs(), recent)
    },

    setGroup: async ({ name, from, dryRun, ...given }, { requester, remote, memory, warn }) => {
      const change = withZeroForNone(given)
      const filters = isOfQueue(name) ? queueTopics(name).filters : textsOf(change.filters)
      const checkPermissions = () => checkSetsGroup(requester, name, broker.listing.settingsOf(name), change, filters)
      checkPermissions()
      checkZeroLimits(broker, name, given)
      await checkRedrivePermissions(broker, requester, name, change)
      const position = from === undefined ? undefined : await offsetOf(broker, from)
      const { settings } = await broker.command(({ groups }, nowMs) => groups.settingsAfter(name, change, nowMs))
      const effect = earlierEffectOf(memory) ?? (await countNewSettings(broker, requester, name, settings, position))
      if (dryRun) return withEffect({}, effect, true)
      const isNew = broker.listing.settingsOf(name) === undefined && (from ?? 'new') === 'new'
      const passedOver = isNew && !isOfQueue(name) ? await firstStoredOf(broker, filters) : null
      if (change.filters !== undefined && broker.listing.filtersOf(name)?.some((had) => !filters.includes(had)))
        await commandAnswer<void>(broker, ({ groups }, _nowMs, then) => groups.whenMembersAreKnown(name, then))
      const by = `${requester.user ?? 'a request'} over HTTP from ${remote}`
      await changeGroupOnce<void>(
        broker,
        name,
        memory,
        ({ groups }, nowMs, reply) => {
          // The group and the permissions may have changed while the position was searched for.
          checkPermissions()
          const isByTeam = isTeamOf(requester, broker.listing.filtersOf(name) ?? filters)
          groups.put(name, { ...change, by, passedOver, isByTeam }, position, nowMs, reply)
        },
        effect,
      )
      const view = groupViewOf(broker, name)
      const warning = unappliedWarning(view, change)
      if (warning !== undefined) warn?.(warning)
      return withEffect(await groupJson(view, new LagCounter(broker), requester), effect)
    },

    deleteGroup: async ({ name, dryRun }, caller) => {
      const { requester, memory } = caller
      checkManages(broker, name, requester)
      const view = groupViewOf(broker, name)
      return carryOut(dryRun, {
        effect: await countDeletion(broker, requester, view),
        commit: async (answerWith) => {
          const removed = answerWith(await groupJson(view, new LagCounter(broker), requester))
          await storedAnswer(broker, memory, removed, ({ groups }, nowMs, reply) =>
            groups.remove(name, nowMs, givenBy(caller, reply)),
          )
          histories.forget(name)
          return removed
        },
      })
    },

    seekGroup: async ({ name, to, dryRun }, caller) => {
      const { requester, memory } = caller
      checkManages(broker, name, requester)
      if (isOfQueue(name)) refuse('a queue has no position to move; retry or remove its jobs')
      const position = await offsetOf(broker, to)
      if (to !== 'new') await checkSeekLosesNothing(broker, name, position)
      await jobsReviewed(broker)
      const view = groupViewOf(broker, name)
      const places = view.places.map((place) => ({ ...place, position }))
      const backlog = await new LagCounter(broker).backlogOf(places, Math.max(0, broker.highWatermark - position))
      const effect = await countSeek(broker, requester, view, position, backlog)
      const answer = withEffect({ name, position, ...backlog }, effect, dryRun)
      if (dryRun) return answer
      let movedTo = position
      const outcome = await storedChange(
        broker,
        memory,
        (_: undefined) => ({ answer: { ...answer, position: movedTo } }),
        ({ groups }, nowMs, reply) => {
          // The group may have passed `position` during the count, and would then move back.
          if (to === 'new') movedTo = broker.highWatermark
          groups.seek(name, movedTo, nowMs, givenBy(caller, reply))
        },
      )
      return outcome.answer
    },
  }
}

/** The filters that are strings. The engine refuses the others later. */
function textsOf(filters: unknown): string[] {
  return Array.isArray(filters) ? filters.filter((filter) => typeof filter === 'string') : []
}

/** The names that open jobs have as their group, and no group has. A misspelt name is found this way. */
async function missingGroups({ listing }: Broker, requester: Requester): Promise<MissingGroup[]> {
  const isShown = (name: string) => {
    const topic = listing.jobsWithoutGroup(name)?.someTopic
    return topic !== undefined && maySeeGroup(requester, [topic])
  }
  const names = await smallestAbove(onlyIf(listing.groupNamesOfJobs(), isShown), undefined, MISSING_GROUPS_MAX)
  const [work, missing] = [new LongWork(), [] as MissingGroup[]]
  for (const name of names) {
    if (work.isPauseDue) await work.pause()
    const counts = listing.jobsOf(name, requester)?.counts
    if (counts !== undefined) missing.push({ name, jobs: openCountOf(counts) })
  }
  return missing
}
