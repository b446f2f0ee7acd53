import type { Backlog } from '@gomq/api'
import type { GroupView, JobsView } from '@gomq/engine'
import type { Offset, QueueWait } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { LagCounter } from '../lag-counter.js'
import { groupBacklog } from './group-json.js'

/** The data of a group from which its metrics and its alerts are computed. */
export interface MeasuredGroup extends Backlog {
  readonly view: GroupView
  /** Seconds since the oldest message that a consumer still has was dispatched; 0 if there is none. */
  readonly inWorkSec: number
  readonly isAtRisk: boolean
  /** Like `lagSec`, without the waits that the application has asked for. */
  readonly behindSec: number
  /** Only for a queue. */
  readonly waits?: readonly QueueWait[]
}

/** A name that a group or a job has. */
export interface MeasuredName {
  readonly name: string
  /** Undefined: no group has the name. */
  readonly group: MeasuredGroup | undefined
  /** Undefined: it is no queue, and no job names it. */
  readonly jobs: JobsView | undefined
}

/** Measures a group and its jobs. It waits for no commit. @throws GomqError NOT_LEADER, NO_LEADER */
export async function measure(broker: Broker, name: string, lags: LagCounter): Promise<MeasuredName> {
  const [view, jobs, nowMs] = [broker.listing.group(name), broker.listing.jobsOf(name), broker.nowMs()]
  if (view === undefined) return { name, group: undefined, jobs }
  const ofQueue = await lags.waitsOf(name)
  // A job keeps its start when another broker leads.
  const startedMs = ofQueue?.waits.find(({ reason }) => reason === 'running')?.since ?? nowMs
  const inWorkSec = Math.max(0, nowMs - Math.min(startedMs, view.inWorkSinceMs ?? nowMs)) / 1000
  const isAtRisk = await lags.isAtRisk(view.places)
  const backlog = await groupBacklog(view, lags)
  const behindSec = ofQueue?.behindSec ?? (await behindSecOf(broker, view, backlog.lagSec, lags))
  return { name, group: { view, inWorkSec, isAtRisk, behindSec, ...backlog, ...ofQueue }, jobs }
}

/** For a group that is no queue. */
async function behindSecOf(broker: Broker, view: GroupView, lagSec: number, lags: LagCounter): Promise<number> {
  const from = lagSec === 0 ? 0 : (broker.listing.firstUnplannedOf(view.name) as Offset)
  if (from === 0) return lagSec
  if (from === Number.POSITIVE_INFINITY) return 0
  return Math.min(lagSec, await lags.lagSecOf(view.places.map((place) => ({ ...place, position: from }))))
}
