import type { JobsView } from '@gomq/engine'
import type { QueueWait } from '@gomq/protocol'
import type { JobTotals } from '../../../measuring/job-measures.js'
import { unhandledJobs } from '../../operations/waits/unhandled-jobs.js'
import type { LabelledMetric } from './exposition.js'

/** The data from which the metrics of a group's jobs are computed. */
export interface MeasuredJobs extends JobsView {
  readonly totals: JobTotals
  readonly waits?: readonly QueueWait[] | undefined
}

/** The metrics of each queue, and of each group that has jobs. The label `group` holds the group's name. */
export const JOB_METRICS: readonly LabelledMetric<MeasuredJobs>[] = [
  {
    name: 'gomq_group_jobs',
    help: 'Jobs by state, including finished ones that are kept. Missing until a new leader has scanned all jobs.',
    label: 'state',
    valuesOf: ({ counts, isComplete }) => (isComplete ? new Map(Object.entries(counts)) : undefined),
  },
  {
    name: 'gomq_group_open_jobs',
    help: 'Unfinished jobs of a queue by wait reason; an estimate for a long queue. Reasons without jobs are omitted.',
    label: 'reason',
    valuesOf: ({ waits }) =>
      waits?.reduce(
        (sums, { reason, count }) => sums.set(reason, count + (sums.get(reason) ?? 0)),
        new Map<string, number>(),
      ),
  },
  {
    name: 'gomq_group_jobs_unhandled',
    help: 'Due jobs of a queue whose kind none of its workers handles; an estimate for a long queue.',
    valuesOf: ({ waits }) => waits && unhandledJobs(waits),
  },
  {
    name: 'gomq_group_jobs_expired',
    help: '1 for an hour after a job of a queue was cancelled by its `ttlMs` or the retention period.',
    valuesOf: ({ hasExpiredJobs = false }) => Number(hasExpiredJobs),
  },
  {
    name: 'gomq_group_jobs_unread',
    help: '1 while the oldest queued job waits for a group that does not exist, or that does not read its topic.',
    valuesOf: ({ unreadTopic }) => Number(unreadTopic !== undefined),
  },
  {
    name: 'gomq_group_jobs_added_total',
    help: 'Enqueued jobs, including those from schedules. Duplicates do not count.',
    valuesOf: ({ totals }) => totals.added,
  },
  {
    name: 'gomq_group_jobs_ended_total',
    help: 'Jobs that finished as done, dead or cancelled. A retried dead job counts again.',
    label: 'state',
    valuesOf: ({ totals }) => new Map(Object.entries(totals.ended)),
  },
  {
    name: 'gomq_group_job_wait_seconds',
    help: 'Wait time from when a job is queued until it first starts, excluding any delay.',
    type: 'histogram',
    valuesOf: ({ totals }) => totals.waited,
  },
  {
    name: 'gomq_group_job_run_seconds',
    help: 'Run time of attempts whose worker reported success or failure.',
    type: 'histogram',
    valuesOf: ({ totals }) => totals.ran,
  },
]
