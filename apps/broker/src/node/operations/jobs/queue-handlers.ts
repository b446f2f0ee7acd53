import { setTimeout as sleep } from 'node:timers/promises'
import {
  type AnswerOf,
  errorKindOf,
  type JobCounts,
  type JobInfo,
  type JobOwner,
  type JobParent,
  type JobQuery,
  type JobsToChange,
  type JobUpdateInput,
  type QueueInfo,
  refuse,
} from '@gomq/api'
import {
  type BulkChange,
  type ChangedJobs,
  type Commands,
  type JobConsequence,
  JobEffect,
  type JobFilter,
  type JobPage,
  type Reply,
} from '@gomq/engine'
import type { GomqError, JobUpdate } from '@gomq/protocol'
import {
  type DelayOptions,
  isJobEnd,
  isOfQueue,
  JOB_STATES,
  jobUpdateOf,
  LISTED_JOBS_MAX,
  packValue,
  QUEUES_PREFIX,
  queueOf,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { GroupHistories } from '../../../measuring/group-histories.js'
import { commandAnswer } from '../command-answer.js'
import { givenBy } from '../given-by.js'
import { groupOf, visibleGroupNames } from '../groups/group-lookup.js'
import type { Caller, Handlers } from '../handler.js'
import { LagCounter } from '../lag-counter.js'
import { answerPage, nameOf, onlyIf, smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { contentOf, MSGPACK_HEADERS } from '../messages/publish-request.js'
import { hasKey, searchedText } from '../messages/searched-text.js'
import { TextPattern } from '../messages/text-pattern.js'
import { jobConsequences, withEffect } from '../plans/effect.js'
import type { Requester } from '../requester.js'
import { storedChange } from '../stored-change.js'
import { startableJobs, waitsJson, withWaits } from '../waits/wait-json.js'
import { addressOf, groupNamedBy } from './job-address.js'
import { wholeJobJson, withShortValues } from './job-json.js'

/** Most steps for a page of a search. Each reads the errors or payloads of {@link LISTED_JOBS_MAX} jobs. */
const SEARCH_STEPS_MAX = 100
/** A search of payloads, which may be large, begins no further step after this time. */
const SEARCH_MS_MAX = 500
/** Queues that a list counts in one step. Each step may wait for a commit. */
const QUEUES_AT_ONCE = 100

/** Milliseconds between two counts of a request that waits. */
const COUNT_AGAIN_MS = 100

/** A cursor of a list by end begins with the sum of this and the time of the last job, which has 15 digits. */
const END_MARK = 9e14

/** How far a change of many jobs has come. It is stored with each step, so that a resent request goes on from there. */
interface Progress extends ChangedJobs {
  /** Where it has started. */
  readonly before: number
  readonly effect?: readonly JobConsequence[]
}

/**
 * The lists and counts of jobs, and the changes that operators make to jobs. The engine checks the permissions to jobs.
 */
export function queueHandlers(
  broker: Broker,
  histories: GroupHistories | undefined,
): Pick<
  Handlers,
  | 'listQueues'
  | 'countJobs'
  | 'listJobs'
  | 'retryJob'
  | 'runJob'
  | 'removeJob'
  | 'updateJob'
  | 'completeJob'
  | 'retryJobs'
  | 'runJobs'
  | 'cancelJobs'
  | 'removeJobs'
> {
  return {
    listQueues: ({ after, limit, recent }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const all = onlyIf(visibleGroupNames(broker, requester), isOfQueue)
        const names = await smallestAbove(all, after === undefined ? undefined : QUEUES_PREFIX + after, countMax)
        const [queues, work] = [[] as (QueueInfo | undefined)[], new LongWork()]
        for (let at = 0; at < names.length; at += QUEUES_AT_ONCE) {
          await work.pause()
          const some = names.slice(at, at + QUEUES_AT_ONCE)
          queues.push(...(await Promise.all(some.map((name) => queueJson(broker, requester, name)))))
        }
        const items: QueueInfo[] = []
        const lags = new LagCounter(broker)
        for (const queue of queues) {
          if (queue)
            items.push({
              ...queue,
              waits: waitsJson(requester, queue.group, (await lags.waitsOf(queue.group))!),
              ...(recent && { recent: histories?.recentOf(queue.group, broker.nowMs()) }),
            })
        }
        return items
      }),

    countJobs: async ({ waitMs = 0, startable, ...query }, { requester, whenGone, willWait }) => {
      if (startable && String(Object.keys(query).filter((name) => Object(query)[name] !== undefined)) !== 'queue')
        refuse('startable counts a whole queue; give queue, and no filter')
      if (query.key !== undefined && query.parent !== undefined) refuse('children cannot be counted by key; list them')
      if (waitMs > 0) willWait?.('watch')
      const endMs = broker.nowMs() + waitMs
      for (let gone: Promise<never>[] | undefined; ; requester.askAgain()) {
        const counts = await countsOf(broker, requester, ownerOf(query), query)
        const leftMs = endMs - broker.nowMs()
        if (leftMs <= 0 || openCountOf(counts) === 0)
          return startable
            ? { ...counts, queued: await startableJobs(broker, QUEUES_PREFIX + query.queue, counts.inWork) }
            : counts
        gone ??= whenGone ? [whenGone()] : []
        await Promise.race([sleep(Math.min(leftMs, COUNT_AGAIN_MS)), ...gone])
      }
    },

    listJobs: async ({ order, sortBy, valueLength, after, limit, skip, id, ...query }, { requester, hold }) => {
      const isSearch = (query.payload ?? query.key ?? query.error ?? query.errorKind) !== undefined
      if (skip && isSearch)
        refuse('skip does not work with error or errorKind, nor with payload or key; go on with after')
      const endMs =
        (query.payload ?? query.key) === undefined ? Number.POSITIVE_INFINITY : broker.nowMs() + SEARCH_MS_MAX
      const [owner, work] = [ownerOf(query), new LongWork()]
      const wanted = Math.min(limit, LISTED_JOBS_MAX)
      const items: JobInfo[] = []
      const isByEnd = sortBy === 'ended' && id === undefined
      if (id !== undefined && 'parent' in owner) refuse('give only one of id and parent')
      if (isByEnd && 'parent' in owner) refuse('children are sorted by their states; leave sortBy out')
      let [afterMs, place] = isByEnd && after !== undefined ? endIn(String(after)) : [undefined, after]
      let [from, before] = cursorIn(place)
      for (let steps = 1, searched = 0; ; steps++) {
        const filter = {
          ...filterOf(query, from, requester),
          ids: id === undefined ? undefined : [id],
          before,
          isByEnd,
          afterMs,
          isNewestFirst: order === 'newest',
          limit: wanted - items.length,
          skip: from === null ? skip : 0,
        }
        const { jobs, next, ...page } = await broker.whileServing(
          commandAnswer<JobPage>(broker, ({ jobQueries }, _, then) =>
            'parent' in owner
              ? jobQueries.listChildren(requester, owner.parent, filter, then)
              : jobQueries.list(requester, owner.group, filter, then),
          ),
        )
        hold(jobs.reduce((bytes, { job, message }) => bytes + (job.result?.length ?? 0) + (message?.length ?? 0), 0))
        const shown = jobs.map((job) => withShortValues(wholeJobJson(job, broker.nowMs()), valueLength))
        items.push(...withWaits(broker, requester, shown))
        searched += page.searched ?? 0
        const found = { items, ...(isSearch && { searched }) }
        if (next === null) return found
        if (order !== 'newest') before = page.before
        if (!isSearch || items.length > 0 || steps === SEARCH_STEPS_MAX || broker.nowMs() >= endMs)
          return { ...found, next: (isByEnd ? String(END_MARK + page.nextMs!) : '') + cursorOf(next, before) }
        from = next
        afterMs = page.nextMs
        await work.pause()
      }
    },

    updateJob: async ({ receipt, sequence, ...input }, { requester, memory }) => {
      const { answer } = await storedChange(
        broker,
        memory,
        (_: ChangedJobs) => ({ answer: { isChanged: true as const } }),
        ({ jobUpdating }, _, reply) =>
          receipt === undefined
            ? jobUpdating.update(requester, addressOf(input), updateOf(input), reply)
            : jobUpdating.save(requester, addressOf(input), updateOf(input), receipt, reply, sequence),
      )
      return answer
    },
    completeJob: async ({ result, ...choice }, caller) => {
      const { requester, memory } = caller
      const packed = result === undefined ? null : packValue(result, { name: 'result', mendsText: true })
      const { answer } = await storedChange(
        broker,
        memory,
        (_: ChangedJobs) => ({ answer: { isChanged: true as const } }),
        ({ jobUpdating }, _, reply) =>
          jobUpdating.complete(requester, addressOf(choice), packed, givenBy(caller, reply)),
      )
      return answer
    },
    retryJob: async ({ clearCheckpoint, fromStep, dryRun = false, ...choice }, caller) =>
      changeOne(broker, caller, dryRun, ({ jobCommands }, reply, effect) =>
        jobCommands.retry(
          caller.requester,
          addressOf(choice),
          reply,
          { clearsCheckpoint: clearCheckpoint, fromStep },
          effect,
        ),
      ),
    runJob: async (choice, caller) => {
      const { answer } = await storedChange(
        broker,
        caller.memory,
        (_: ChangedJobs) => ({ answer: { isChanged: true as const } }),
        ({ jobCommands }, _, reply) => jobCommands.runNow(caller.requester, addressOf(choice), givenBy(caller, reply)),
      )
      return answer
    },
    removeJob: async ({ children, dryRun = false, ...choice }, caller) =>
      changeOne(broker, caller, dryRun, ({ jobCommands }, reply, effect) =>
        jobCommands.remove(caller.requester, addressOf(choice), reply, children, effect),
      ),

    retryJobs: async (input, caller) => {
      const { count, ...rest } = await changeAll(broker, 'retry', input, caller)
      return { retried: count, ...rest }
    },
    runJobs: async (input, caller) => {
      const { count, ...rest } = await changeAll(broker, 'runNow', input, caller)
      return { hurried: count, ...rest }
    },
    cancelJobs: async (input, caller) => {
      const { count, ...rest } = await changeAll(broker, 'cancel', input, caller)
      return { cancelled: count, ...rest }
    },
    removeJobs: async (input, caller) => {
      const { count, ...rest } = await changeAll(broker, 'remove', input, caller)
      return { removed: count, ...rest }
    },
  }
}

async function changeOne(
  broker: Broker,
  caller: Caller,
  dryRun: boolean,
  run: (commands: Commands, reply: Reply<ChangedJobs | GomqError>, effect: JobEffect) => void,
) {
  const effect = new JobEffect(caller.requester, dryRun)
  const { answer } = await storedChange(
    broker,
    caller.memory,
    (_: ChangedJobs) => ({
      answer: withEffect(dryRun ? {} : { isChanged: true }, jobConsequences(effect.consequences), dryRun),
    }),
    (commands, _, reply) => run(commands, givenBy(caller, reply), effect),
  )
  return answer as AnswerOf<'retryJob' | 'removeJob'>
}

async function changeAll(broker: Broker, action: BulkChange['action'], input: JobsToChange, caller: Caller) {
  const { ids, allQueues, dryRun, before = broker.highWatermark } = input
  if (allQueues && (input.queue ?? input.group) !== undefined) refuse('give only one of queue, group and allQueues')
  const [group, work] = [allQueues ? undefined : groupNamedBy(input), new LongWork()]
  const { memory } = caller
  let progress = (memory?.progress ?? { count: 0, next: before, before }) as Progress
  const effect = new JobEffect(caller.requester, dryRun === true, progress.effect)
  for (; progress.next !== null; await work.pause()) {
    const last = progress
    const change = { ...filterOf(input, last.next, caller.requester), effect, action, ids }
    const outcome = await storedChange(
      broker,
      memory,
      ({ count, next }: ChangedJobs) => ({
        progress: { ...last, count: last.count + count, next, effect: effect.counted },
      }),
      ({ jobCommands }, _, reply) => jobCommands.changeAll(caller.requester, group, change, givenBy(caller, reply)),
    )
    progress = outcome.progress
  }
  // A queue that is not made yet has no jobs, but an operator has probably misspelt its name.
  if (progress.count === 0 && group !== undefined && isOfQueue(group)) groupOf(broker, group)
  return withEffect({ count: progress.count, before: progress.before }, jobConsequences(effect.consequences), dryRun)
}

/** Undefined: the queue was deleted meanwhile. */
async function queueJson(broker: Broker, requester: Requester, group: string): Promise<QueueInfo | undefined> {
  const counts = await countsOf(broker, requester, { group })
  const view = broker.listing.group(group)
  if (view === undefined) return undefined
  const isPaused = view.isPaused || view.pausedUntilMs !== undefined
  return {
    name: queueOf(group)!,
    group,
    isPaused,
    workers: view.members.length,
    counts,
    mayChange: requester.mayManage(view.settings.filters),
  }
}

/** The jobs of a group, or the children of a job. The empty group stands for all queues. */
type Owner = { readonly group: string } | { readonly parent: string }

/** @throws GomqError INVALID_ARGUMENT */
function ownerOf({ parent, queue, group }: JobOwner & JobParent): Owner {
  if (parent === undefined) return { group: (queue ?? group) === undefined ? '' : groupNamedBy({ queue, group }) }
  return (queue ?? group) === undefined ? { parent } : refuse('give only one of queue, group and parent')
}

/** The number of jobs in each state. @throws GomqError NO_SUCH_GROUP, NO_SUCH_JOB, NOT_AUTHORIZED */
export async function countsOf(
  broker: Broker,
  requester: Requester,
  owner: Owner,
  query: JobQuery = {},
): Promise<JobCounts> {
  const counts = await broker.whileServing(
    commandAnswer<number[]>(broker, ({ jobQueries }, _, then) =>
      'parent' in owner
        ? jobQueries.countChildren(requester, owner.parent, then, filterOf(query, null, requester))
        : jobQueries.counts(requester, owner.group, then, filterOf(query, null, requester)),
    ),
  )
  return Object.fromEntries(JOB_STATES.map((state, i) => [state, counts[i]])) as JobCounts
}

/** The number of jobs that have not ended. */
export function openCountOf(counts: JobCounts): number {
  return JOB_STATES.reduce((sum, state) => sum + (isJobEnd(state) ? 0 : counts[state]), 0)
}

function updateOf({ body, encoding, headers, priority, checkpoint, ...time }: JobUpdateInput): JobUpdate {
  const isMsgpack = ([name, value]: [string, string]) => encoding === 'base64' && MSGPACK_HEADERS[name] === value
  if (!Object.entries(headers ?? {}).every(isMsgpack)) refuse('an update keeps the headers of its job; leave them out')
  const content =
    body === undefined ? undefined : contentOf({ body, encoding, headers } as Parameters<typeof contentOf>[0])
  const packed = checkpoint === undefined ? undefined : packValue(checkpoint, { name: 'checkpoint' })
  return { ...jobUpdateOf(content, time as DelayOptions, priority), checkpoint: packed }
}

function filterOf(
  { states = [], kind, tenant, since, until, error, errorKind, payload, key }: JobQuery,
  after: number | null,
  requester: Requester,
): JobFilter {
  const pattern = payload === undefined ? undefined : new TextPattern(payload)
  const part = error?.toLowerCase()
  const hasError: JobFilter['hasError'] = (text, all, topic) => {
    const causes = requester.maySee(topic) ? all : null
    return (
      (part === undefined || [text, causes].some((each) => each?.toLowerCase().includes(part))) &&
      (errorKind === undefined || errorKindOf(text, causes) === errorKind)
    )
  }
  const hasMessage: JobFilter['hasMessage'] = (record) =>
    (key === undefined || hasKey(record, key)) &&
    (pattern === undefined || pattern.indexIn(searchedText(record), false) >= 0)
  return {
    states: [...states],
    kind: kind ?? null,
    tenant: tenant ?? null,
    sinceMs: since as number | undefined,
    untilMs: until as number | undefined,
    isNewestFirst: false,
    after,
    limit: LISTED_JOBS_MAX,
    ...((error ?? errorKind) !== undefined && { hasError }),
    ...((payload ?? key) !== undefined && { hasMessage }),
  }
}

/**
 * Where a list of jobs goes on and where it ends, as one integer that no offset reaches.
 *
 *     after 812, before 1500     8 03 812 0000000688     a mark, the length of `after`, `after`, the distance
 */
function cursorOf(after: number, before: number | undefined): string {
  if (before === undefined) return String(after)
  const head = `${800 + String(after).length}${after}`
  return head + String(before - after).padStart(16 - head.length, '0')
}

/** Splits the cursor of a list by end. */
function endIn(cursor: string): [endMs: number, rest: string] {
  const [, head, rest] = /^(9\d{14})(\d+)$/.exec(cursor) ?? refuse('after is not the next of a page with this sortBy')
  return [Number(head) - END_MARK, rest!]
}

/** The reverse of {@link cursorOf}. */
function cursorIn(cursor: string | number | undefined): [after: number | null, before?: number] {
  const [, length, rest] = /^8(\d\d)(\d{13,})$/.exec(String(cursor)) ?? []
  if (rest === undefined) return [cursor === undefined ? null : Number(cursor)]
  const after = Number(rest.slice(0, Number(length)))
  return [after, after + Number(rest.slice(Number(length)))]
}
