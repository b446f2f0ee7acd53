import type { JobInfo, QueueWaitInfo } from '@gomq/api'
import {
  isDueWait,
  isJobEnd,
  isOfQueue,
  isUnplannedWait,
  type JobWaitFacts,
  jobTopicOf,
  type QueueWait,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Requester } from '../requester.js'
import { faultWords, waitWords } from './wait-explanations.js'

/** Why the jobs of a queue wait, and for how many seconds the oldest has been due. */
export interface MeasuredWaits {
  readonly waits: readonly QueueWait[]
  readonly lagSec: number
  /** The same without planned waits. */
  readonly behindSec: number
  readonly logFault?: string | undefined
}

/** Undefined: the group is no queue. @param jobsWanted  see `QueueWaitReasons.ofQueue` */
export function measureWaits(broker: Broker, group: string, jobsWanted?: number): MeasuredWaits | undefined {
  if (!isOfQueue(group)) return undefined
  const nowMs = broker.nowMs()
  const waits = broker.listing.waits.ofQueue(group, nowMs, jobsWanted)
  const secOf = (wait: QueueWait | undefined) => Math.max(0, Math.floor((nowMs - (wait?.since ?? nowMs)) / 1000))
  return {
    waits,
    logFault: broker.logFault,
    lagSec: secOf(waits.find(isDueWait)),
    behindSec: secOf(waits.find(isUnplannedWait)),
  }
}

/** The waits of a queue, as far as the requester may see them. */
export function waitsJson(requester: Requester, group: string, { waits, logFault }: MeasuredWaits): QueueWaitInfo[] {
  return waits.map((wait) => waitJson(requester, group, wait, wait.job, logFault))
}

/** Adds its wait to each open job of a queue. */
export function withWaits(broker: Broker, requester: Requester, jobs: readonly JobInfo[]): JobInfo[] {
  const open = jobs.filter(({ state, group }) => !isJobEnd(state) && isOfQueue(group))
  const waits = new Map(
    [...new Set(open.map(({ group }) => group))].flatMap((group) => {
      const ids = open.filter((job) => job.group === group).map(({ id }) => id)
      return [...broker.listing.waits.ofJobs(group, ids, broker.nowMs())]
    }),
  )
  return jobs.map((job) =>
    waits.has(job.id)
      ? { ...job, wait: waitJson(requester, job.group, waits.get(job.id)!, job.id, broker.logFault) }
      : job,
  )
}

/** A monitor, or a user who only adds jobs, learns no tenant, no kind, no error and no id of other jobs. */
function waitJson<Wait extends JobWaitFacts>(
  requester: Requester,
  group: string,
  wait: Wait,
  id: string | undefined,
  logFault: string | undefined,
) {
  const topic = jobTopicOf(group, {})
  const seesJobs = requester.maySee(topic)
  const shown = {
    ...wait,
    since: Math.floor(wait.since),
    until: wait.until && Math.ceil(wait.until),
    ...(!seesJobs && { heldBy: undefined, job: undefined, error: undefined }),
    ...(!requester.isMonitor && !requester.mayManage([topic]) && { worker: undefined }),
  }
  return {
    ...shown,
    ...waitWords(group, { ...shown, heldBy: wait.heldBy }, !seesJobs, seesJobs ? id : undefined),
    ...(logFault !== undefined && faultWords(wait.reason, requester.isMonitor ? logFault : undefined)),
    ...(!seesJobs && { tenant: undefined, kind: undefined }),
  }
}

/** Number of a queue's due jobs that wait only for a worker. @param inWork  how many of its jobs run */
export async function startableJobs(broker: Broker, group: string, inWork: number): Promise<number> {
  const { waits } = measureWaits(broker, group)!
  const countOf = (...reasons: QueueWait['reason'][]) =>
    waits.reduce((sum, { reason, count }) => sum + (reasons.includes(reason) ? count : 0), 0)
  const { inWorkMax, rate, ratePerSec, tenants } = broker.listing.settingsOf(group) ?? {}
  const withoutWorker = countOf('noWorker', 'lostWorker')
  // The waits name these limits only while there is a worker, so ask for one worker first.
  const isLimited = rate || ratePerSec || tenants?.rate || tenants?.inWorkMax
  const count = countOf('busy') + (isLimited ? Math.min(1, withoutWorker) : withoutWorker)
  const allowed = inWorkMax ? Math.min(count, Math.max(0, inWorkMax - inWork)) : count
  if (allowed === 0) return 0
  // The waits name a key only after a worker with a free slot has made the broker read the job.
  const keys = commandAnswer<number>(broker, ({ freeKeys }, _, then) => freeKeys.count(group, allowed, then))
  return Math.min(allowed, await broker.whileServing(keys))
}
