import { countsAsInSync, durationText, type Trouble } from '@gomq/api'
import type { ClusterStatus, Outage } from '@gomq/cluster'
import type { AbsentReader, JobsView } from '@gomq/engine'
import { isOfQueue, isUnplannedWait } from '@gomq/protocol'
import type { Stats } from '../../../measuring/stats.js'
import { BEHIND_SEC, type SubscriptionWait } from '../clients/subscription-waits.js'
import type { MeasuredGroup } from '../groups/measured-group.js'
import { unhandledJobs } from '../waits/unhandled-jobs.js'
import { waitWords } from '../waits/wait-explanations.js'

const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000]

/** Share of a limit from which on it is near. */
const NEAR_SHARE = 0.8
/** Fewer failed attempts say nothing about a group. */
const FAILURES_MIN = 3
const FAILING_SHARE = 0.9
/** A new leader has counted no attempts yet. Then this many waiting retries show that a group fails. */
const RETRIES_MIN = 10

/** What the rules know of the broker. */
export interface BrokerFacts {
  readonly nowMs: number
  /** `Broker.stats`. */
  readonly stats: Stats
  readonly outage: Outage | undefined
  readonly cluster: Pick<ClusterStatus, 'problem' | 'replicas' | 'brokers' | 'etcd'>
  readonly logFault?: string | undefined
  readonly archiveError: string | undefined
  readonly certificateEndMs: number | undefined
  /** Of the last minutes: all batches that were published, and those that took over half a second. */
  readonly publishes: { readonly all: number; readonly slow: number }
  /** Durable subscriptions that have expired with messages within the last hour. */
  readonly expired: number
  /** Finished jobs that were removed for lack of capacity within the last hour. */
  readonly droppedEarly: number
  /** The absent subscription that holds back a policy most. It costs a pass over all subscriptions. */
  absentReader?(): AbsentReader | undefined
}

/** What the rules know of a group. */
export interface GroupFacts extends MeasuredGroup, Pick<BrokerFacts, 'logFault'> {
  readonly nowMs: number
  readonly jobs: JobsView | undefined
  /** The attempts of the last minutes. */
  readonly attempts: { readonly done: number; readonly failed: number }
}

/** What is an alert. The alert has the same limits, and a test compares the two. */
export interface AlertRule<Facts> extends Pick<Trouble, 'kind' | 'alert'> {
  readonly isCritical?: true
  /** Says what is wrong, without a full stop; false: nothing. */
  textOf(facts: Facts): string | false
}

/** A rule about the broker. */
export interface BrokerRule extends AlertRule<BrokerFacts> {
  readonly subject: Trouble['subject']
  /** For how long it must have held, because a forecast or a short delay is often wrong; missing: not at all. */
  readonly forMs?: number
}

/** The rules about the broker, the worst first. */
export const BROKER_RULES: readonly BrokerRule[] = [
  {
    kind: 'noPublishes',
    alert: 'GomqNothingStored',
    subject: 'cluster',
    isCritical: true,
    textOf: ({ outage, stats, logFault }) =>
      outage !== undefined &&
      !(stats.isDiskLow && outage.publishes === 'refused') &&
      (outage.reason === logFault ? 'no publish is stored while the disk hangs' : outage.reason),
  },
  {
    kind: 'diskFailing',
    alert: 'GomqDiskFailing',
    subject: 'disk',
    isCritical: true,
    textOf: ({ logFault }) => logFault ?? false,
  },
  {
    kind: 'diskFull',
    alert: 'GomqPublishesRefused',
    subject: 'disk',
    isCritical: true,
    textOf: (facts) =>
      facts.stats.isDiskLow === 1 &&
      facts.outage?.publishes === 'refused' &&
      `${facts.outage.reason}; jobs whose results do not fit wait until then${absentReaderText(facts)}`,
  },
  {
    kind: 'noFailover',
    alert: 'GomqCannotFailOver',
    subject: 'cluster',
    isCritical: true,
    textOf: ({ outage, stats, cluster }) =>
      stats.isWithoutEtcd === 1 && ((!outage && cluster.problem) || 'the cluster cannot fail over without etcd'),
  },
  {
    kind: 'cluster',
    alert: 'GomqCopyMissing',
    subject: 'cluster',
    textOf: ({ outage, stats, cluster: { problem: alert, replicas, brokers } }) => {
      if (outage === undefined && alert !== undefined && !stats.isWithoutEtcd) return alert
      const inSync = brokers.filter(countsAsInSync).length
      return (
        replicas > 1 && inSync < replicas && `${inSync} of ${replicas} brokers ${inSync === 1 ? 'is' : 'are'} in sync`
      )
    },
  },
  {
    kind: 'clockAhead',
    alert: 'GomqClockAhead',
    subject: 'broker',
    textOf: ({ stats: { clockAheadSec = 0 } }) =>
      clockAheadSec > 60 &&
      `the broker's clock is ${spanText(1000 * clockAheadSec)} ahead of its machine's, so schedules and jobs with a set time run early; it needs ${spanText(4000 * clockAheadSec)} to correct itself`,
  },
  {
    kind: 'etcdAlarm',
    alert: 'GomqEtcdAlarm',
    subject: 'cluster',
    textOf: ({ cluster: { etcd } }) =>
      !!etcd?.alarms.length && `an alarm of etcd (${etcd.alarms.join(', ')}) prevents the election of a new leader`,
  },
  {
    kind: 'etcdMemberDown',
    alert: 'GomqEtcdMemberDown',
    subject: 'cluster',
    textOf: ({ cluster: { etcd } }) =>
      !!etcd?.down.length &&
      `no answer from ${etcd.down.length} of ${etcd.members} members of etcd (${etcd.down.join(', ')}); without a majority the cluster cannot fail over`,
  },
  {
    kind: 'diskFullSoon',
    alert: 'GomqDiskFullSoon',
    subject: 'disk',
    forMs: 30 * MINUTE_MS,
    textOf: (facts) => lastsText(facts, 0, DAY_MS),
  },
  {
    kind: 'diskLastsDays',
    alert: 'GomqDiskLastsDays',
    subject: 'disk',
    forMs: 6 * HOUR_MS,
    textOf: (facts) => lastsText(facts, DAY_MS, 14 * DAY_MS),
  },
  {
    kind: 'archive',
    alert: 'GomqArchiveBehind',
    subject: 'archive',
    textOf: ({ archiveError, stats: { archiveLagSeconds = 0 } }) =>
      archiveError !== undefined
        ? `the archive fails: ${archiveError}`
        : archiveLagSeconds > 120 && `the archive is ${spanText(1000 * archiveLagSeconds)} behind`,
  },
  {
    kind: 'jobsNearLimit',
    alert: 'GomqJobsNearLimit',
    subject: 'broker',
    textOf: ({ stats: { lastingJobs = 0, jobsMax = Number.POSITIVE_INFINITY } }) =>
      lastingJobs / jobsMax >= NEAR_SHARE &&
      `${counted(lastingJobs, 'job')} are unfinished or dead; at ${countText(jobsMax)} new ones are refused`,
  },
  {
    kind: 'jobsDroppedEarly',
    alert: 'GomqJobsDroppedEarly',
    subject: 'broker',
    textOf: ({ droppedEarly }) =>
      droppedEarly > 0 &&
      `the memory for jobs is full, so the broker has removed ${counted(droppedEarly, 'finished job')} earlier than keep says, with results and output; keep fewer, or add memory`,
  },
  {
    kind: 'idsNearLimit',
    alert: 'GomqIdsNearLimit',
    subject: 'broker',
    textOf: ({ stats: { dedupeIds = 0, dedupeIdsMax = Number.POSITIVE_INFINITY } }) =>
      dedupeIds / dedupeIdsMax >= NEAR_SHARE &&
      `the broker remembers ${counted(dedupeIds, 'message id')}; at ${countText(dedupeIdsMax)} new ones are refused`,
  },
  {
    kind: 'memoryNearLimit',
    alert: 'GomqMemoryNearLimit',
    subject: 'broker',
    textOf: ({ stats: { memoryFill = 0 } }) =>
      memoryFill >= NEAR_SHARE &&
      `clients have filled ${Math.floor(100 * memoryFill)} % of the memory for a table; at 100 % new entries are refused`,
  },
  {
    kind: 'certificate',
    alert: 'GomqCertificateExpires',
    subject: 'broker',
    textOf: ({ certificateEndMs: endMs = Number.POSITIVE_INFINITY, nowMs }) =>
      endMs - nowMs < 7 * DAY_MS &&
      `the certificate of the broker ${endMs > nowMs ? `expires in ${spanText(endMs - nowMs)}` : 'has expired'}`,
  },
  {
    kind: 'scrubOverdue',
    alert: 'GomqScrubOverdue',
    subject: 'disk',
    forMs: 30 * MINUTE_MS,
    textOf: ({ stats }) => stats.isScrubOverdue === 1 && 'the files may hold removed messages past their deadline',
  },
  {
    kind: 'publishSlow',
    alert: 'GomqPublishSlow',
    subject: 'broker',
    forMs: 10 * MINUTE_MS,
    textOf: ({ publishes: { all, slow } }) =>
      slow > 0.01 * all && `${countText(slow)} of the last ${countText(all)} publishes took over half a second`,
  },
  {
    kind: 'subscriptionExpired',
    alert: 'GomqSubscriptionExpired',
    subject: 'broker',
    textOf: ({ expired }) =>
      expired > 0 && `${counted(expired, 'durable subscription')} expired with unacknowledged messages`,
  },
]

/** The rule for jobs that no worker can get. It is the only one that also applies to a group which does not exist. */
export const UNREAD: AlertRule<{ readonly view?: object; readonly jobs: JobsView | undefined }> = {
  kind: 'unread',
  alert: 'GomqJobsUnread',
  textOf: ({ view, jobs }) =>
    jobs?.unreadTopic !== undefined &&
    (view === undefined
      ? `does not exist, and ${waitText(jobs.counts.queued, 'job')} for its first worker`
      : 'has jobs in a topic that it does not read'),
}

/** The rules about a group, the worst first. Their texts follow the name of the group. */
export const GROUP_RULES: readonly AlertRule<GroupFacts>[] = [
  {
    kind: 'missed',
    alert: 'GomqGroupMissedMessages',
    isCritical: true,
    textOf: ({ view: { missed }, nowMs }) =>
      missed !== undefined &&
      nowMs - missed.atMs < HOUR_MS &&
      `has missed ${counted(missed.count, 'message')}, which the broker removed before their delivery`,
  },
  {
    kind: 'jobsExpired',
    alert: 'GomqJobsExpired',
    textOf: ({ jobs }) =>
      jobs?.hasExpiredJobs === true && 'has cancelled jobs that expired before a worker finished them',
  },
  {
    kind: 'atRisk',
    alert: 'GomqGroupAtRisk',
    textOf: ({ isAtRisk }) => isAtRisk && 'is so far behind that a policy may remove its messages',
  },
  {
    kind: 'dead',
    alert: 'GomqDeadLetters',
    textOf: ({ view: { name, dead } }) =>
      dead > 0 && `has ${counted(dead, isOfQueue(name) ? 'dead job' : 'dead letter')}`,
  },
  {
    kind: 'windowFull',
    alert: 'GomqGroupStuck',
    textOf: ({ view }) =>
      view.isWindowFull && !view.isPaused && `has so many unfinished ${nounOf(view)}s that it delivers no new ones`,
  },
  { kind: 'failing', alert: 'GomqGroupFailing', textOf: failingText },
  {
    kind: 'noWorker',
    alert: 'GomqGroupStuck',
    textOf: (group) =>
      group.view.members.length === 0 &&
      // An HTTP or SQS worker is no member between two polls.
      !group.waits?.some(({ reason }) => reason === 'busy') &&
      !group.view.isPaused &&
      // A failed read disconnects the workers.
      andWaiting(
        group.logFault === undefined
          ? `has no ${isOfQueue(group.view.name) || group.jobs ? 'worker' : 'consumer'}`
          : "is not served while the broker's disk fails",
        group,
      ),
  },
  {
    kind: 'unhandled',
    alert: 'GomqJobsUnhandled',
    textOf: ({ waits = [] }) =>
      unhandledJobs(waits) > 0 &&
      `has ${waits[0]!.isExact ? '' : 'about '}${counted(unhandledJobs(waits), 'job')} whose kind no worker handles`,
  },
  UNREAD,
  {
    kind: 'paused',
    alert: 'GomqGroupPaused',
    textOf: (group) => group.view.isPaused && andWaiting('is paused', group),
  },
  {
    kind: 'longRun',
    alert: 'GomqJobRunsLong',
    textOf: ({ view, inWorkSec }) =>
      inWorkSec > 3600 && `has a ${nounOf(view)} that has been running for ${spanText(1000 * inWorkSec)}`,
  },
  {
    kind: 'behind',
    alert: 'GomqGroupBehind',
    textOf: behindText,
  },
]

/** The rule about a durable subscription that a client has open. */
export const SUBSCRIPTION_BEHIND: AlertRule<SubscriptionWait> = {
  kind: 'subscriptionBehind',
  alert: 'GomqSubscriptionBehind',
  textOf: ({ clientId, name, unacked, waitSec }) =>
    waitSec > BEHIND_SEC &&
    `the subscription ${name} of the client ${clientId} is behind: its oldest message has waited for ${spanText(1000 * waitSec)}${unacked > 0 ? `, and it has not acknowledged ${counted(unacked, 'message')}` : ''}`,
}

function behindText({ view, lagMin, behindSec, waits = [] }: GroupFacts): string | false {
  const oldest = waits.find(isUnplannedWait)
  if (behindSec <= BEHIND_SEC || view.isPaused || (lagMin === 0 && oldest === undefined)) return false
  const cause = oldest && `, and waits for ${waitWords(view.name, { ...oldest, worker: undefined }, true).text}`
  return `is behind: its oldest ${nounOf(view)} has waited for ${spanText(1000 * behindSec)}${cause ?? ''}`
}

function failingText({ view, attempts }: GroupFacts): string | false {
  const { waiting, inWork, counts } = view
  if (counts.done + counts.failed === 0)
    return (
      waiting >= RETRIES_MIN &&
      `has ${counted(waiting, nounOf(view))} to retry, and has finished none since the last restart or failover`
    )
  if (waiting + inWork === 0) return false
  const [inRow, all] = [counts.failed - counts.failedBeforeDone, attempts.done + attempts.failed]
  const isMostly = attempts.failed >= FAILURES_MIN && attempts.failed / all >= FAILING_SHARE
  if (isMostly && attempts.done > 0)
    return `is failing: ${countText(attempts.failed)} of its last ${countText(all)} attempts have failed`
  return inRow >= FAILURES_MIN && `is failing: its last ${countText(inRow)} attempts have all failed`
}

/** False if nothing waits for its first attempt or for a retry. */
function andWaiting(text: string, { view, lag, lagMin, isLagExact }: GroupFacts): string | false {
  const waits = waitText(lag + view.waiting, nounOf(view))
  return lagMin + view.waiting > 0 && `${text}, and ${isLagExact ? '' : 'up to '}${waits}`
}

function lastsText(facts: BrokerFacts, fromMs: number, toMs: number): string | false {
  const lastsMs = 1000 * (facts.stats.diskLastsSec ?? Number.POSITIVE_INFINITY)
  return (
    lastsMs >= fromMs &&
    lastsMs < toMs &&
    `at the present rate the disk lasts ${spanText(lastsMs)}${absentReaderText(facts)}`
  )
}

function absentReaderText({ absentReader, nowMs }: BrokerFacts): string {
  const reader = absentReader?.()
  if (reader === undefined) return ''
  const { name, clientId, policy, closedAtMs } = reader
  return `; the policy ${policy} keeps messages for the subscription ${name} of the client ${clientId}, which has been away for ${spanText(nowMs - closedAtMs)}`
}

function nounOf({ name }: GroupFacts['view']): string {
  return isOfQueue(name) ? 'job' : 'message'
}

function waitText(count: number, noun: string): string {
  return `${counted(count, noun)} ${count === 1 ? 'waits' : 'wait'}`
}

function counted(count: number, noun: string): string {
  return `${countText(count)} ${noun}${count === 1 ? '' : 's'}`
}

function countText(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',')
}

/** A time, rounded down to its largest unit. */
function spanText(ms: number): string {
  const unitMs = [DAY_MS, HOUR_MS, MINUTE_MS].find((each) => ms >= each) ?? 1000
  return durationText(Math.max(unitMs, ms - (ms % unitMs)))
}
