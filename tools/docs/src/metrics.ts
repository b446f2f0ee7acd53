import { type Metric, typeOf } from '../../../apps/broker/src/node/http/operating/exposition.js'
import { GROUP_METRICS } from '../../../apps/broker/src/node/http/operating/group-metrics.js'
import { JOB_METRICS } from '../../../apps/broker/src/node/http/operating/job-metrics.js'
import { LAG_METRIC, MEASURED_METRICS, METRICS } from '../../../apps/broker/src/node/http/operating/metrics.js'
import { SCHEDULE_METRICS } from '../../../apps/broker/src/node/http/operating/schedule-metrics.js'
import { SUBSCRIPTION_METRICS } from '../../../apps/broker/src/node/http/operating/subscription-metrics.js'
import { markdownTable } from './printed-block.js'

/** A metric as the documentation shows it. */
interface ShownMetric extends Omit<Metric, 'samples'> {
  /** Name of its label, if it has one. */
  readonly label?: string | undefined
}

/** All metrics that begin with `gomq_`. */
export const ALL_METRICS: readonly ShownMetric[] = [
  ...Object.values(METRICS).map((metric) => ({ ...metric, label: metric.isByProtocol && 'protocol' })),
  { ...LAG_METRIC, label: 'broker' },
  ...MEASURED_METRICS,
  ...GROUP_METRICS.map((metric) => ({ ...metric, label: 'group' })),
  ...JOB_METRICS.map((metric) => ({ ...metric, label: metric.label ? `group,${metric.label}` : 'group' })),
  ...SUBSCRIPTION_METRICS,
  ...SCHEDULE_METRICS.map((metric) => ({ ...metric, label: metric.label ? `schedule,${metric.label}` : 'schedule' })),
]

/** A table of all metrics. */
export function printMetrics(): string {
  const rows = ALL_METRICS.map((metric) => {
    const { name, help, label } = metric
    return [`\`${name}${label === undefined ? '' : `{${label}}`}\``, typeOf(metric), help]
  })
  return markdownTable(['metric', 'type', 'meaning'], rows)
}
