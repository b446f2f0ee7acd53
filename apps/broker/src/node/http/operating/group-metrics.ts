import type { GroupView } from '@gomq/engine'
import type { Backlog } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'
import { groupBacklog } from '../../admin/groups/group-json.js'
import { LagCounter } from '../../admin/lag-counter.js'
import { smallestAbove } from '../../admin/listing-page.js'
import type { Metric } from './exposition.js'

/**
 * Largest number of groups in the metrics; the first ones by name are taken. The limit protects the metrics database:
 * each group adds about a dozen series, and the database keeps every name that it has ever seen.
 */
export const GROUPS_TOLD_MAX = 200

/** The data of a group from which its metrics are computed. */
export interface MeasuredGroup extends Backlog {
  readonly view: GroupView
  /** Seconds since the oldest message that a consumer still has was handed out; 0 if there is none. */
  readonly inWorkSec: number
  readonly isAtRisk: boolean
}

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
    help: 'Messages that were not delivered yet; an upper bound where counting would cost too much.',
    numberOf: ({ lag }) => lag,
  },
  {
    name: 'gomq_group_lag_min',
    help: 'Those of these messages that were counted; fewer only where `gomq_group_lag` is an upper bound.',
    numberOf: ({ lagMin }) => lagMin,
  },
  {
    name: 'gomq_group_lag_seconds',
    help: 'Age of the oldest message that was not delivered yet, with the same exception.',
    numberOf: ({ lagSec }) => lagSec,
  },
  { name: 'gomq_group_in_work', help: 'Messages in progress at consumers.', numberOf: ({ view }) => view.inWork },
  {
    name: 'gomq_group_oldest_in_work_seconds',
    help: 'For how long a consumer has had the first of these messages; 0 without any.',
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
    help: '1 while a message that was not delivered yet is past half of a limit of its retention policy.',
    numberOf: ({ isAtRisk }) => Number(isAtRisk),
  },
  {
    name: 'gomq_group_missed_messages',
    help: 'Messages that retention removed before they were delivered, since the group was created.',
    numberOf: ({ view }) => view.missed?.count ?? 0,
  },
  {
    name: 'gomq_group_window_full',
    help: '1 while nothing new is delivered because too many messages are not done.',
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
    numberOf: ({ view }) => view.counts.handedOut,
  },
  {
    name: 'gomq_group_done_total',
    help: 'Messages that consumers were done with.',
    numberOf: ({ view }) => view.counts.done,
  },
  {
    name: 'gomq_group_work_seconds_total',
    help: 'Time for which consumers had these messages, all added up.',
    numberOf: ({ view }) => view.counts.workMs / 1000,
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

/** The groups in the metrics; undefined if this broker does not lead. */
export async function measuredGroups(broker: Broker): Promise<MeasuredGroup[] | undefined> {
  if (broker.state !== 'serving') return undefined
  const { listing } = broker
  const names = await smallestAbove(listing.groupNames(), undefined, GROUPS_TOLD_MAX)
  const lags = new LagCounter(broker)
  const groups: MeasuredGroup[] = []
  for (const name of names) {
    const view = listing.group(name)
    if (view === undefined) continue
    const nowMs = broker.nowMs()
    const inWorkSec = Math.max(0, nowMs - (view.inWorkSinceMs ?? nowMs)) / 1000
    groups.push({ view, inWorkSec, isAtRisk: await lags.isAtRisk(view.places), ...(await groupBacklog(view, lags)) })
  }
  return groups
}
