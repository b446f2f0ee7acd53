import type { Commands } from '@gomq/engine'
import type { JobCounts, JobQuery, QueueInfo } from '@gomq/protocol/api/internal'
import {
  isOfQueue,
  JOB_STATES,
  type JobSelection,
  LISTED_JOBS_MAX,
  QUEUES_PREFIX,
  queueOf,
} from '@gomq/protocol/internal'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import { visibleGroupNames } from '../groups/group-lookup.js'
import type { Handlers } from '../handler.js'
import { answerPage, nameOf, onlyIf, smallestAbove } from '../listing-page.js'
import type { Requester } from '../requester.js'
import { storedChange } from '../stored-change.js'
import { addressOf, groupNamedBy } from './job-address.js'
import { jobDetailsJson, jobJson } from './job-json.js'

type JobPage = Exclude<Parameters<Parameters<NonNullable<Commands['jobQueries']>['list']>[3]>[0], Error>

/** How far a removal has come. */
interface Removal {
  readonly count: number
  /** Where it goes on; null: it is complete. */
  readonly next: number | null
}

/** The lists and counts of jobs, and the changes that operators make to jobs. The engine checks the rights to jobs. */
export function queueHandlers(
  broker: Broker,
): Pick<Handlers, 'listQueues' | 'countJobs' | 'listJobs' | 'retryJob' | 'runJob' | 'removeJob' | 'removeJobs'> {
  const change =
    (command: 'retry' | 'runNow' | 'remove'): Handlers['retryJob'] =>
    async (choice, { requester, memory }) => {
      const { answer } = await storedChange(
        broker,
        memory,
        (_: Removal) => ({ answer: { isChanged: true as const } }),
        ({ jobCommands }, _, reply) => jobCommands![command](requester, addressOf(choice), reply),
      )
      return answer
    }
  return {
    listQueues: ({ after, limit }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const all = onlyIf(visibleGroupNames(broker, requester), isOfQueue)
        const names = await smallestAbove(all, after === undefined ? undefined : QUEUES_PREFIX + after, countMax)
        const queues = await Promise.all(names.map((name) => queueJson(broker, requester, name)))
        return queues.filter((queue) => queue !== undefined)
      }),

    countJobs: (owner, { requester }) => countsOf(broker, requester, groupNamedBy(owner)),

    listJobs: async ({ order, after = null, limit, ...query }, { requester, hold }) => {
      const group = groupNamedBy(query)
      const selection = {
        ...selectionOf(query, after),
        isNewestFirst: order === 'newest',
        limit: Math.min(limit, LISTED_JOBS_MAX),
      }
      const { jobs, next } = await broker.whileServing(
        commandAnswer<JobPage>(broker, ({ jobQueries }, _, then) =>
          jobQueries!.list(requester, group, selection, then),
        ),
      )
      hold(jobs.reduce((bytes, { job, message }) => bytes + (job.result?.length ?? 0) + (message?.length ?? 0), 0))
      const items = jobs.map((described) => ({ ...jobJson(described.job), ...jobDetailsJson(described) }))
      return next === null ? { items } : { items, next: String(next) }
    },

    retryJob: change('retry'),
    runJob: change('runNow'),
    removeJob: change('remove'),

    removeJobs: async (query, { requester, memory }) => {
      const group = groupNamedBy(query)
      let removal = memory?.progress as Removal | undefined
      while (removal?.next !== null) {
        const [before, selection] = [removal?.count ?? 0, selectionOf(query, removal?.next ?? null)]
        const { progress } = await storedChange(
          broker,
          memory,
          ({ count, next }: Removal) => ({ progress: { count: before + count, next } }),
          ({ jobCommands }, _, reply) => jobCommands!.removeAll(requester, group, selection, reply),
        )
        removal = progress
      }
      return { removed: removal.count }
    },
  }
}

/** Undefined: the queue was deleted meanwhile. */
async function queueJson(broker: Broker, requester: Requester, group: string): Promise<QueueInfo | undefined> {
  const counts = await countsOf(broker, requester, group)
  const view = broker.listing.group(group)
  if (view === undefined) return undefined
  const isPaused = view.isPaused || view.pausedUntilMs !== undefined
  return { name: queueOf(group)!, group, isPaused, workers: view.members.length, counts }
}

async function countsOf(broker: Broker, requester: Requester, group: string): Promise<JobCounts> {
  const counts = await broker.whileServing(
    commandAnswer<number[]>(broker, ({ jobQueries }, _, then) => jobQueries!.counts(requester, group, then)),
  )
  return Object.fromEntries(JOB_STATES.map((state, i) => [state, counts[i]])) as JobCounts
}

function selectionOf({ states = [], kind, tenant }: JobQuery, after: number | null): JobSelection {
  return {
    states: [...states],
    kind: kind ?? null,
    tenant: tenant ?? null,
    isNewestFirst: false,
    after,
    limit: LISTED_JOBS_MAX,
  }
}
