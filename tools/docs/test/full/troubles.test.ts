import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { ClientMeasures } from '../../../../apps/broker/src/measuring/client-measures.js'
import { JobTotals } from '../../../../apps/broker/src/measuring/job-measures.js'
import { Metrics } from '../../../../apps/broker/src/node/http/operating/metrics.js'
import {
  BROKER_RULES,
  type BrokerFacts,
  GROUP_RULES,
  type GroupFacts,
  SUBSCRIPTION_BEHIND,
} from '../../../../apps/broker/src/node/operations/alerts/alert-rules.js'
import { missing } from '../../../test-support/src/programs.js'

const ALERTS = fileURLToPath(new URL('../../../../ops/alerts.yml', import.meta.url))
const DAY_SEC = 86_400

/** A broker with one group. What is left out is well. */
interface Scene {
  /** How long it lasts; 25 by default. */
  readonly minutes?: number
  readonly stats?: Readonly<Record<string, number>>
  readonly certificateSec?: number
  readonly group?: Partial<Omit<GroupFacts, 'view' | 'jobs'>>
  readonly view?: Partial<GroupFacts['view']>
  /** Of its subscription. */
  readonly waitSec?: number
  readonly unreadTopic?: string
  readonly hasExpiredJobs?: boolean
  /** What happens in each minute. */
  readonly each?: Partial<
    Record<'done' | 'failed' | 'dead' | 'missed' | 'expired' | 'dropped' | 'quick' | 'slow' | 'bytes', number>
  >
}

const WAITS = { lag: 5, lagMin: 5 }

/** By the kind of its trouble. Those under `well` are just within a limit. */
const SCENES: Readonly<Record<string, readonly Scene[]>> = {
  well: [
    { stats: { clockAheadSec: 60 }, waitSec: 300 },
    { stats: { archiveLagSeconds: 120, lastingJobs: 799, dedupeIds: 799 }, certificateSec: 7 * DAY_SEC + 3600 },
    { stats: { diskLastsSec: 14 * DAY_SEC }, minutes: 370, view: { isPaused: true, isWindowFull: true } },
    { group: { ...WAITS, lagSec: 300, inWorkSec: 3600 }, each: { quick: 995, slow: 5 } },
    { group: { ...WAITS, lagSec: 3600, behindSec: 300 } },
    { view: { waiting: 1 }, each: { failed: 89, done: 11 } },
    { group: { lag: 5, lagSec: 301, isLagExact: false }, view: { members: [] } },
  ],
  noPublishes: [{ stats: { isWriteOutage: 1 } }],
  diskFailing: [{ stats: { isDiskStalled: 1 } }, { stats: { damagedSegments: 1 } }],
  diskFull: [{ stats: { isWriteOutage: 1, isDiskLow: 1 } }],
  noFailover: [{ stats: { isWithoutEtcd: 1 } }],
  cluster: [{ stats: { inSyncBrokers: 2 } }],
  clockAhead: [{ stats: { clockAheadSec: 61 } }],
  etcdAlarm: [{ stats: { etcdAlarms: 1 } }],
  etcdMemberDown: [{ stats: { etcdMembersDown: 1 } }],
  diskFullSoon: [{ stats: { diskLastsSec: 60_000 }, each: { bytes: 1e6 }, minutes: 35 }],
  diskLastsDays: [{ stats: { diskLastsSec: 14 * DAY_SEC - 1 }, minutes: 370 }],
  archive: [{ stats: { isArchiveFailing: 1 } }, { stats: { archiveLagSeconds: 121 } }],
  jobsNearLimit: [{ stats: { lastingJobs: 800 } }],
  jobsDroppedEarly: [{ each: { dropped: 1 } }],
  idsNearLimit: [{ stats: { dedupeIds: 800 } }],
  memoryNearLimit: [{ stats: { memoryFill: 0.8 } }],
  certificate: [{ certificateSec: 7 * DAY_SEC }],
  scrubOverdue: [{ stats: { isScrubOverdue: 1 }, minutes: 35 }],
  publishSlow: [{ each: { quick: 985, slow: 15 } }],
  subscriptionExpired: [{ each: { expired: 1 } }],
  missed: [{ each: { missed: 1 } }],
  jobsExpired: [{ hasExpiredJobs: true }],
  atRisk: [{ group: { isAtRisk: true } }],
  dead: [{ each: { dead: 1 } }],
  windowFull: [{ view: { isWindowFull: true } }],
  failing: [{ view: { waiting: 1 }, each: { failed: 91, done: 9 } }],
  noWorker: [{ group: WAITS, view: { members: [] } }, { view: { members: [], waiting: 1 } }],
  unhandled: [{ group: { waits: [{ reason: 'noWorker', kind: 'k', since: 0, count: 1, isExact: true }] } }],
  unread: [{ unreadTopic: 't' }],
  paused: [
    { group: { ...WAITS, lagSec: 301 }, view: { isPaused: true, members: [] }, minutes: 65 },
    { view: { isPaused: true, waiting: 1 }, minutes: 65 },
  ],
  longRun: [{ group: { inWorkSec: 3601 } }],
  behind: [{ group: { ...WAITS, lagSec: 301 } }],
  subscriptionBehind: [{ waitSec: 301 }],
}

const RULES = [...BROKER_RULES, ...GROUP_RULES, SUBSCRIPTION_BEHIND]

test('each alert has a rule in the broker, unless only Prometheus can see its cause', () => {
  const alerts = [...readFileSync(ALERTS, 'utf8').matchAll(/alert: (\w+)/g)].map(([, name]) => name)
  const fromOutside = ['GomqNoLeader', 'GomqBrokerDown', 'GomqBrokerRestarting']
  // Only the leader lists troubles. It names these disks in its trouble `cluster`.
  const ofFollowers = ['GomqFollowerDiskFull', 'GomqDiskSlow']
  expect(new Set(alerts)).toEqual(new Set([...RULES.map(({ alert }) => alert), ...fromOutside, ...ofFollowers]))
  expect(Object.keys(SCENES)).toEqual(['well', ...RULES.map(({ kind }) => kind)])
})

test.each(Object.entries(SCENES))('the broker finds the trouble of the scenes: %s', (kind, scenes) => {
  for (const scene of scenes) {
    const { broker, group } = factsOf(scene, scene.minutes ?? 25)
    const found = [
      ...BROKER_RULES.filter(({ textOf }) => textOf(broker) !== false),
      ...GROUP_RULES.filter(({ textOf }) => textOf(group) !== false),
      ...[SUBSCRIPTION_BEHIND].filter(({ textOf }) => textOf(subscriptionOf(scene)) !== false),
    ]
    expect(found.map((rule) => rule.kind)).toEqual(kind === 'well' ? [] : [kind])
  }
})

test('the metrics of each scene fire the alert of its trouble, and no other', async ({ skip }) => {
  const reason = missing('promtool')
  if (reason !== undefined) skip(reason)
  const metrics = new Metrics()
  const tests = []
  for (const [kind, scenes] of Object.entries(SCENES))
    for (const scene of scenes) {
      const { minutes = 25 } = scene
      const [first, second] = [await samplesOf(metrics, scene, 0), await samplesOf(metrics, scene, 1)]
      const series = [...first].map(([name, value]) => {
        const step = second.get(name)! - value
        return { series: name, values: `${value}${step < 0 ? '' : '+'}${step}x${minutes}` }
      })
      const samples = RULES.flatMap((rule) =>
        rule.kind === kind ? { labels: `{alertname="${rule.alert}"}`, value: 1 } : [],
      )
      const expr = 'count by (alertname) (ALERTS{alertstate="firing"})'
      const check = { expr, eval_time: `${minutes}m`, exp_samples: samples }
      tests.push({ name: JSON.stringify(scene), interval: '1m', input_series: series, promql_expr_test: [check] })
    }
  const directory = mkdtempSync(join(tmpdir(), 'gomq-alerts-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'test.yml'), JSON.stringify({ rule_files: [ALERTS], tests }))
  const { stdout, stderr, status } = spawnSync('promtool', ['test', 'rules', 'test.yml'], {
    cwd: directory,
    encoding: 'utf8',
  })
  expect(status, stdout + stderr).toBe(0)
})

async function samplesOf(metrics: Metrics, scene: Scene, minute: number): Promise<Map<string, number>> {
  const { broker, group } = factsOf(scene, minute)
  const clients = new ClientMeasures(Date.now, Date.now, [])
  const { all, slow } = broker.publishes
  clients.publishTimes.seconds.observe(0.5, all - slow)
  clients.publishTimes.seconds.observe(0.6, slow)
  const { stats, certificateEndMs } = broker
  const text = await metrics.text(stats, {
    clients,
    certificateEndMs,
    groups: [group],
    subscriptions: { behind: [subscriptionOf(scene)], waitSecMax: 0, unacked: 0 },
    jobs: new Map([['g', { ...group.jobs!, waits: group.waits, totals: new JobTotals() }]]),
  })
  return new Map([...text.matchAll(/^(gomq_\S+) (\S+)$/gm)].map(([, name, value]) => [name!, Number(value)]))
}

function subscriptionOf({ waitSec = 0 }: Scene) {
  return { clientId: 'c', user: 'u', name: 's', filters: ['t'], unacked: 1, waitSec }
}

function factsOf(scene: Scene, minute: number): { readonly broker: BrokerFacts; readonly group: GroupFacts } {
  const total = (what: keyof NonNullable<Scene['each']>) => minute * (scene.each?.[what] ?? 0)
  const nowMs = 60_000 * minute
  const stats: Record<string, number> = {
    ...{ clusterRole: 2, replicas: 3, inSyncBrokers: 3, jobsMax: 1000, dedupeIdsMax: 1000 },
    ...{ diskFreeBytes: 1e9 - total('bytes'), diskReserveBytes: 1, expiredSubscriptions: total('expired') },
    jobsDroppedEarly: total('dropped'),
    ...scene.stats,
  }
  const brokers = Array.from({ length: stats['inSyncBrokers']! }, () => ({ role: 'member', isInSync: true }))
  const etcd = {
    members: 3,
    down: stats['etcdMembersDown'] ? ['e1'] : [],
    alarms: stats['etcdAlarms'] ? ['NOSPACE'] : [],
  }
  const broker: BrokerFacts = {
    ...{ nowMs, stats, expired: total('expired'), droppedEarly: total('dropped') },
    outage: stats['isWriteOutage'] ? { publishes: 'refused', reason: 'why' } : undefined,
    cluster: { trouble: undefined, replicas: 3, brokers, etcd } as unknown as BrokerFacts['cluster'],
    logFault: scene.stats?.['isDiskStalled'] || scene.stats?.['damagedSegments'] ? 'the disk fails' : undefined,
    archiveError: stats['isArchiveFailing'] ? 'why' : undefined,
    certificateEndMs: scene.certificateSec && 1000 * scene.certificateSec,
    publishes: { all: total('quick') + total('slow'), slow: total('slow') },
  }
  const attempts = { done: total('done'), failed: total('failed') }
  const view = {
    ...{ name: 'g', members: [{}], isPaused: false, isWindowFull: false, inWork: 0, waiting: 0, dead: total('dead') },
    missed: scene.each?.missed && { count: total('missed'), atMs: nowMs },
    counts: { ...attempts, failedBeforeDone: attempts.failed, dead: total('dead'), dispatched: 0, workMs: 0 },
    ...scene.view,
  }
  const group = {
    ...{
      nowMs,
      view,
      attempts,
      jobs: { counts: {}, unreadTopic: scene.unreadTopic, hasExpiredJobs: scene.hasExpiredJobs },
    },
    ...{ lag: 0, lagMin: 0, lagSec: 0, isLagExact: true, inWorkSec: 0, isAtRisk: false },
    ...{ behindSec: scene.group?.lagSec ?? 0, ...scene.group },
  }
  return { broker, group: group as unknown as GroupFacts }
}
