import { RUN_OUTCOMES, type RunOutcome } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { LabelledMetric } from './exposition.js'

/** Largest number of schedules in the metrics; the first ones by name are taken. Each adds seven series. */
const SCHEDULES_LISTED_MAX = 200

/** The metrics of each schedule, from the outcomes of its last runs. The label `schedule` holds its name. */
export const SCHEDULE_METRICS: readonly LabelledMetric<readonly RunOutcome[]>[] = [
  {
    name: 'gomq_schedule_last_runs',
    help: 'How many of the last ten runs have this outcome: open, done, dead or cancelled for jobs, published for messages, or skipped.',
    label: 'outcome',
    valuesOf: (outcomes) => new Map(RUN_OUTCOMES.map((one) => [one, outcomes.filter((each) => each === one).length])),
  },
  {
    name: 'gomq_schedule_failed',
    help: '1 if the newest of these runs whose job has ended is dead.',
    valuesOf: (outcomes) => Number(outcomes.find((each) => each !== 'open' && each !== 'skipped') === 'dead'),
  },
]

/** The outcomes of each schedule's last runs, the newest first; undefined if this broker does not lead. */
export function measuredSchedules(broker: Broker): Map<string, RunOutcome[]> | undefined {
  if (broker.state !== 'serving') return undefined
  const { listing } = broker
  const first = listing.schedules().take(SCHEDULES_LISTED_MAX)
  return new Map(first.map(({ name }) => [name, listing.scheduleRuns(name).map(({ outcome }) => outcome)]))
}
