import { type Broker, refusalsOf } from '../../../broker.js'
import { JobTotals } from '../../../measuring/job-measures.js'
import { statsOf } from '../../../measuring/stats.js'
import type { AlertMonitor } from '../../operations/alerts/alert-monitor.js'
import { subscriptionWaits } from '../../operations/clients/subscription-waits.js'
import type { ServerCertificates } from '../../tls/server-certificates.js'
import { lateModule } from '../late-module.js'
import { worstLags } from '../messages/worst-lags.js'
import type { Route } from '../route.js'
import { measuredNames } from './group-metrics.js'
import type { MeasuredJobs } from './job-metrics.js'
import type { Metrics } from './metrics.js'
import { measuredSchedules } from './schedule-metrics.js'

const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** `GET /metrics` for Prometheus. */
export function metricsRoute(broker: Broker, certificates?: ServerCertificates, watch?: AlertMonitor): Route {
  const metricsModule = lateModule(() => import('./metrics.js'))
  let metrics: Metrics | undefined
  return {
    method: 'GET',
    paths: ['/metrics'],
    permission: 'monitor',
    summary: 'The counts of /healthz, those of consumer groups and those of the process, for Prometheus.',
    answers: {
      200: { description: "Prometheus' text format.", contentType: 'text/plain', schema: { type: 'string' } },
    },
    handle: async (_request, reply) => {
      const { Metrics } = await metricsModule()
      metrics ??= new Metrics()
      const stats = statsOf(broker)
      const { clientMeasures: clients, syncSeconds, logBytes } = broker
      const [names, lags, subscriptions] = await Promise.all([
        measuredNames(broker),
        worstLags(broker),
        broker.state === 'serving' ? subscriptionWaits(broker) : undefined,
      ])
      const schedules = measuredSchedules(broker)
      const groups = names?.flatMap(({ group }) => group ?? [])
      const jobs = new Map<string, MeasuredJobs>()
      for (const { name, group, jobs: view } of names ?? [])
        if (view !== undefined)
          jobs.set(name, { ...view, waits: group?.waits, totals: clients?.jobs.of(name) ?? new JobTotals() })
      const groupsUnlisted = groups && Math.max(0, (stats.groups ?? 0) - groups.length)
      const certificateEndMs = certificates?.endMs
      const measures = {
        refusals: refusalsOf(broker),
        clients,
        syncSeconds,
        logBytes,
        certificateEndMs,
        groups,
        groupsUnlisted,
        lags,
        subscriptions,
        jobs,
        schedules,
        alerts: watch?.known(),
      }
      return reply.type(CONTENT_TYPE).send(await metrics.text(stats, measures))
    },
  }
}
