import type { Broker } from '../../../broker.js'
import { type MeasuredGroup, type MeasuredName, measure } from '../../operations/groups/measured-group.js'
import { LagCounter } from '../../operations/lag-counter.js'
import { onlyIf, smallestAbove } from '../../operations/listing-page.js'
import { LongWork } from '../../operations/long-work.js'
import type { Metric } from './exposition.js'

/**
 * Largest number of groups in the metrics; the first ones by name are taken. The limit protects the metrics database:
 * each group adds 19 series, or 62 with jobs, and the database keeps every name that it has ever seen.
 */
export const GROUPS_LISTED_MAX = 200
/** The same for groups that do not exist, and for which jobs wait. */
const MISSING_LISTED_MAX = 20

interface GroupMetric extends Omit<Metric, 'samples'> {
  numberOf(group: MeasuredGroup): number
}

/** The metrics of each group. The label `group` holds the group's name. Counts begin when the broker begins to lead. */
export const GROUP_METRICS: readonly GroupMetric[] = [
  {
    name: 'gomq_group_members',
    help: 'Consumers of the group that are connected.',
    numberOf: ({ view }) => view.members.length,
  },
  {
    name: 'gomq_group_lag',
    help: 'Undelivered messages; an upper bound if an exact count would cost too much.',
    numberOf: ({ lag }) => lag,
  },
  {
    name: 'gomq_group_lag_min',
    help: 'Lower bound of undelivered messages. Equals `gomq_group_lag` when that is exact.',
    numberOf: ({ lagMin }) => lagMin,
  },
  {
    name: 'gomq_group_lag_seconds',
    help: 'Age of the oldest undelivered message, even if it waits for its key; an upper bound if `gomq_group_lag` is one. For a queue: the longest wait of a job that is due.',
    numberOf: ({ lagSec }) => lagSec,
  },
  {
    name: 'gomq_group_behind_seconds',
    help: 'Like `gomq_group_lag_seconds`, without waits that the application has asked for, such as for a budget.',
    numberOf: ({ behindSec }) => behindSec,
  },
  { name: 'gomq_group_in_work', help: 'Messages that consumers are processing.', numberOf: ({ view }) => view.inWork },
  {
    name: 'gomq_group_oldest_in_work_seconds',
    help: 'How long the oldest running message has been running; 0 if there is none.',
    numberOf: ({ inWorkSec }) => inWorkSec,
  },
  {
    name: 'gomq_group_waiting',
    help: 'Messages that failed and wait for their next delivery.',
    numberOf: ({ view }) => view.waiting,
  },
  {
    name: 'gomq_group_dead_messages',
    help: 'Dead letters that can be redriven.',
    numberOf: ({ view }) => view.dead,
  },
  {
    name: 'gomq_group_at_risk',
    help: '1 while an undelivered message is more than halfway to a retention limit.',
    numberOf: ({ isAtRisk }) => Number(isAtRisk),
  },
  {
    name: 'gomq_group_missed_messages',
    help: 'Messages that retention removed before they were delivered, since the group was created, and QoS 0 messages that a short disk kept out under this leader.',
    numberOf: ({ view }) => (view.missed?.count ?? 0) + (view.qos0KeptMs > 0 ? (view.missedQos0 ?? 0) : 0),
  },
  {
    name: 'gomq_group_window_full',
    help: '1 while delivery has stopped because too many messages are unfinished.',
    numberOf: ({ view }) => Number(view.isWindowFull),
  },
  {
    name: 'gomq_group_paused',
    help: '1 while the group is paused.',
    numberOf: ({ view }) => Number(view.isPaused),
  },
  {
    name: 'gomq_group_handed_out_total',
    help: 'Deliveries to consumers.',
    numberOf: ({ view }) => view.counts.dispatched,
  },
  {
    name: 'gomq_group_done_total',
    help: 'Messages that were processed successfully.',
    numberOf: ({ view }) => view.counts.done,
  },
  {
    name: 'gomq_group_work_seconds_total',
    help: 'Total processing time of successful messages.',
    numberOf: ({ view }) => view.counts.workMs / 1000,
  },
  {
    name: 'gomq_group_cost_total',
    help: 'Cost that consumers have charged, such as tokens. Prepayments are not included.',
    numberOf: ({ view }) => view.counts.cost ?? 0,
  },
  {
    name: 'gomq_group_failed_total',
    help: 'Deliveries that failed.',
    numberOf: ({ view }) => view.counts.failed,
  },
  {
    name: 'gomq_group_dead_letters_total',
    help: 'Messages that became dead letters.',
    numberOf: ({ view }) => view.counts.dead,
  },
]

/** The groups in the metrics, and some that only jobs name; undefined if this broker does not lead. */
export async function measuredNames(broker: Broker): Promise<MeasuredName[] | undefined> {
  if (broker.state !== 'serving') return undefined
  const { listing } = broker
  const missing = onlyIf(listing.groupNamesOfJobs(), (name) => listing.jobsWithoutGroup(name) !== undefined)
  // A group may be made between the two searches.
  const names = new Set([
    ...(await smallestAbove(missing, undefined, MISSING_LISTED_MAX)),
    ...(await smallestAbove(listing.groupNames(), undefined, GROUPS_LISTED_MAX)),
  ])
  const [lags, work] = [new LagCounter(broker), new LongWork()]
  const measured: MeasuredName[] = []
  for (const name of names) {
    if (work.isPauseDue) await work.pause()
    measured.push(await measure(broker, name, lags))
  }
  return measured
}
