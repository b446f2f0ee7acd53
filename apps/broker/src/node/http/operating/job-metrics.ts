import type { JobsView } from '@gomq/engine/internal'
import type { Metric, MetricSample } from './exposition.js'

/** The data from which the metrics of a group's jobs are computed. */
export type MeasuredJobs = JobsView

interface JobMetric extends Omit<Metric, 'samples'> {
  /** Name of its second label, if it has one. */
  readonly label?: string
  /** Returns undefined if the broker does not know the value. */
  valuesOf(jobs: MeasuredJobs): MetricSample['value'] | ReadonlyMap<string, number> | undefined
}

/** The metrics of each queue, and of each group that has jobs. The label `group` holds the group's name. */
export const JOB_METRICS: readonly JobMetric[] = [
  {
    name: 'gomq_group_jobs',
    help: 'Jobs in each state; ended ones as long as they are kept. Missing until a new leader has looked at all jobs.',
    label: 'state',
    valuesOf: ({ counts, isComplete }) => (isComplete ? new Map(Object.entries(counts)) : undefined),
  },
  {
    name: 'gomq_group_jobs_unread',
    help: '1 while the oldest queued job waits for a group that does not exist, or that does not read its topic.',
    valuesOf: ({ unreadTopic }) => Number(unreadTopic !== undefined),
  },
]
