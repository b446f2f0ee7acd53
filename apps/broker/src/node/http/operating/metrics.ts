import { readdir } from 'node:fs/promises'
import type { Trouble } from '@gomq/api'
import type { RunOutcome } from '@gomq/protocol'
import { collectDefaultMetrics, Gauge, Registry } from '@prometheus-io/client'
import type { ClientMeasures } from '../../../measuring/client-measures.js'
import type { Histogram } from '../../../measuring/histogram.js'
import type { StatName, Stats } from '../../../measuring/stats.js'
import type { TopicCount } from '../../../measuring/topic-counts.js'
import { BROKER_RULES, GROUP_RULES, SUBSCRIPTION_BEHIND } from '../../operations/alerts/alert-rules.js'
import type { SubscriptionWaits } from '../../operations/clients/subscription-waits.js'
import type { MeasuredGroup } from '../../operations/groups/measured-group.js'
import { LongWork } from '../../operations/long-work.js'
import { GOMQ_VERSION } from '../../version.js'
import type { WorstLags } from '../messages/worst-lags.js'
import { exposition, type LabelledMetric, type Metric, type MetricSample } from './exposition.js'
import { GROUP_METRICS } from './group-metrics.js'
import { JOB_METRICS, type MeasuredJobs } from './job-metrics.js'
import { SCHEDULE_METRICS } from './schedule-metrics.js'
import { SUBSCRIPTION_METRICS } from './subscription-metrics.js'

/** The Prometheus metric for a number of `Broker.stats`. */
interface StatMetric extends Omit<Metric, 'samples'> {
  /** Set if the metric has one value per client protocol. */
  readonly isByProtocol?: true
}

/**
 * The metrics by their names in `Broker.stats`, in the order of the output. Counts of client traffic start when the
 * broker becomes leader, all others when the process starts.
 */
export const METRICS: { readonly [Name in StatName]: StatMetric } = {
  connections: { name: 'gomq_connections', help: 'Clients that are connected.' },
  subscriptions: { name: 'gomq_subscriptions', help: 'Subscriptions of connected clients.' },
  schedules: { name: 'gomq_schedules', help: 'Schedules.' },
  dedupeIds: { name: 'gomq_dedupe_ids', help: 'Remembered deduplication ids.' },
  dedupeIdsMax: { name: 'gomq_dedupe_ids_max', help: 'Limit of `gomq_dedupe_ids`, at which new ids are refused.' },
  durableSubscriptions: { name: 'gomq_durable_subscriptions', help: 'Subscriptions that outlive their connection.' },
  sessions: { name: 'gomq_sessions', help: 'Sessions that outlive their connection.' },
  retainedMessages: { name: 'gomq_retained_messages', help: 'Topics with a retained message.' },
  producers: { name: 'gomq_producers', help: 'Producers tracked for deduplication.' },
  groups: { name: 'gomq_groups', help: 'Consumer groups.' },
  delayedMessages: { name: 'gomq_delayed_messages', help: 'Messages that wait until they are due.' },
  jobs: { name: 'gomq_jobs', help: 'Jobs, including finished ones that are kept.' },
  openJobs: { name: 'gomq_open_jobs', help: 'Unfinished jobs.' },
  lastingJobs: {
    name: 'gomq_lasting_jobs',
    help: 'Non-evictable jobs: unfinished jobs, and the dead jobs of queues.',
  },
  jobsMax: { name: 'gomq_jobs_max', help: 'Limit of `gomq_lasting_jobs`, at which new jobs are refused.' },
  jobsDroppedEarly: {
    name: 'gomq_jobs_dropped_early_total',
    help: 'Finished jobs that were evicted early, with their results, to make room.',
  },
  jobRefusals: {
    name: 'gomq_job_refusals_total',
    help: 'Requests to enqueue or update jobs that a full broker refused.',
  },
  jobNotesDropped: {
    name: 'gomq_job_history_dropped_total',
    help: 'Failed attempts and log lines of jobs that were not stored, for lack of memory.',
  },
  memoryBudgetBytes: {
    name: 'gomq_memory_budget_bytes',
    help: "Memory budget for the broker's tables of jobs, sessions and other client state.",
  },
  memoryUsedBytes: {
    name: 'gomq_memory_used_bytes',
    help: "Memory used by the broker's tables, excluding finished jobs.",
  },
  memoryFill: {
    name: 'gomq_memory_fill_ratio',
    help: 'Used share of the memory for all tables, or for the fullest one. At 1 new entries are refused.',
  },
  policies: { name: 'gomq_policies', help: 'Retention policies.' },
  users: { name: 'gomq_users', help: 'Users.' },
  featureLevel: {
    name: 'gomq_feature_level',
    help: 'Feature level of the log. Versions that know only lower levels cannot read it.',
  },
  clients: { name: 'gomq_clients', help: 'Clients that are connected.', isByProtocol: true },
  acceptedConnections: {
    name: 'gomq_accepted_connections_total',
    help: 'Connections of clients that were accepted.',
    isByProtocol: true,
  },
  publishedMessages: {
    name: 'gomq_messages_published_total',
    help: 'Messages that clients published and that were not refused.',
    isByProtocol: true,
  },
  publishedBytes: {
    name: 'gomq_published_bytes_total',
    help: 'Bytes of published messages, including batch headers.',
    isByProtocol: true,
  },
  deliveredMessages: {
    name: 'gomq_messages_delivered_total',
    help: 'Messages sent to consumers, including redeliveries.',
    isByProtocol: true,
  },
  deliveredBytes: {
    name: 'gomq_delivered_bytes_total',
    help: 'Bytes of delivered messages, including batch headers.',
    isByProtocol: true,
  },
  receivedPackets: { name: 'gomq_received_packets_total', help: 'Packets from clients.' },
  sentPackets: { name: 'gomq_sent_packets_total', help: 'Packets to clients.' },
  receivedBytes: { name: 'gomq_received_bytes_total', help: 'Bytes from clients.' },
  sentBytes: { name: 'gomq_sent_bytes_total', help: 'Bytes to clients.' },
  expiredSubscriptions: {
    name: 'gomq_expired_subscriptions_total',
    help: 'Durable subscriptions that expired with unacknowledged messages.',
  },
  droppedMessages: {
    name: 'gomq_dropped_messages_total',
    help: 'QoS 0 messages that were refused, because of missing permissions or a full disk.',
  },
  missedQos0Messages: {
    name: 'gomq_missed_qos0_messages_total',
    help: 'QoS 0 messages that connected subscriptions missed, because they were too far behind or ended first.',
  },
  deadLetteredMessages: {
    name: 'gomq_mqtt_refused_messages_total',
    help: 'MQTT 3.1.1 messages that went to dead/mqtt/refused, because they were too large or had too many levels.',
  },
  unretainedMessages: {
    name: 'gomq_unretained_messages_total',
    help: 'MQTT 3.1.1 messages and wills that were not retained, because too many topics have a retained message.',
  },
  refusedForDisk: {
    name: 'gomq_refused_for_room_total',
    help: 'Batches that were refused because the disk was nearly full.',
  },
  diskFreeBytes: { name: 'gomq_disk_free_bytes', help: 'Free space of the disk.' },
  diskReserveBytes: { name: 'gomq_disk_reserve_bytes', help: 'Free space below which publishes are refused.' },
  diskLastsSec: {
    name: 'gomq_disk_lasts_seconds',
    help: 'Time until publishes are refused, if the log grows as in the last day or since the start. Missing in the first minute, and if it has not grown.',
  },
  isDiskLow: { name: 'gomq_disk_low', help: '1 while the disk is nearly full. A leader then refuses publishes.' },
  isDiskFull: { name: 'gomq_disk_full', help: '1 while the disk is full and nothing can be stored.' },
  waitingFiles: {
    name: 'gomq_waiting_files',
    help: 'Files that wait to be opened until a file descriptor is free.',
  },
  clockAheadSec: {
    name: 'gomq_clock_ahead_seconds',
    help: "How far the broker's clock is ahead after the system clock was set back.",
  },
  droppedLogLines: {
    name: 'gomq_dropped_log_lines_total',
    help: 'Log lines that could not be written to stderr.',
  },
  cleanedBytes: { name: 'gomq_cleaned_bytes_total', help: 'Bytes that cleaning has freed.' },
  rewrittenBytes: { name: 'gomq_rewritten_bytes_total', help: 'Bytes that cleaning has written.' },
  scrubbedAsOfSeconds: {
    name: 'gomq_scrubbed_timestamp_seconds',
    help: "Messages removed or erased before this time are wiped from this broker's files.",
  },
  isScrubOverdue: {
    name: 'gomq_scrub_overdue',
    help: '1 while the files may hold messages that were removed more than --scrub-within-ms ago.',
  },
  archiveLagSeconds: {
    name: 'gomq_archive_lag_seconds',
    help: 'Age of the oldest committed record that is not archived yet. Only on the leader.',
  },
  archivedTo: { name: 'gomq_archive_offset', help: 'A restore from the archive gets everything below this offset.' },
  archiveBytes: { name: 'gomq_archive_bytes', help: 'Size of this log in the archive.' },
  isArchiveFailing: { name: 'gomq_archive_failing', help: '1 while the last attempt to use the archive has failed.' },
  archiveFailures: { name: 'gomq_archive_failures_total', help: 'Attempts to use the archive that have failed.' },
  archiveGaps: { name: 'gomq_archive_gaps_total', help: 'Times that the log was cleaned before it was archived.' },
  damagedSegments: {
    name: 'gomq_damaged_segments',
    help: 'Segments in which a read has found damage that is not repaired.',
  },
  isDiskStalled: { name: 'gomq_disk_stalled', help: '1 while a write or read of the log has waited for 5 s or more.' },
  isDiskSlow: {
    name: 'gomq_disk_slow',
    help: '1 while the disk counts as much slower than those of the other brokers.',
  },
  isWriteOutage: { name: 'gomq_write_outage', help: '1 while no publish is stored, for whatever reason.' },
  logStartOffset: { name: 'gomq_log_start_offset', help: 'First offset of the log.' },
  highWatermark: { name: 'gomq_high_watermark', help: 'End of the committed records, exclusive.' },
  logEndOffset: { name: 'gomq_log_end_offset', help: 'End of the log, exclusive.' },
  clusterRole: { name: 'gomq_cluster_role', help: '0 joining, 1 follower, 2 leader, 3 suspended leader.' },
  epoch: { name: 'gomq_cluster_epoch', help: 'Epoch of the last known leader.' },
  elections: { name: 'gomq_elections_total', help: 'Elections that this broker has won.' },
  replicas: { name: 'gomq_replicas', help: 'Brokers that should have a complete copy of the log.' },
  inSyncBrokers: { name: 'gomq_in_sync_brokers', help: 'Brokers that have a complete copy of the log.' },
  isWithoutEtcd: { name: 'gomq_leading_without_etcd', help: '1 on a leader that works although etcd is away.' },
  etcdMembersDown: { name: 'gomq_etcd_members_down', help: 'Members of etcd that do not answer while others do.' },
  etcdAlarms: { name: 'gomq_etcd_alarms', help: 'Kinds of alarms that etcd has raised.' },
}

/** Prefix of the statistics that say how far each broker is behind. */
const LAG = 'lag.'

/** The metric for the lag of each broker. The label `broker` holds the broker's id. */
export const LAG_METRIC: Omit<Metric, 'samples'> = {
  name: 'gomq_replica_lag',
  help: 'Replication lag of each broker in offsets, as reported by the leader.',
}

/** The inputs of the metrics other than `Broker.stats`. */
export interface Measures {
  /** Undefined: the broker does not lead. */
  readonly clients?: ClientMeasures | undefined
  readonly refusals?: ReadonlyMap<string, number>
  readonly syncSeconds?: Histogram
  readonly logBytes?: number
  /** When the broker's certificate expires; undefined: it has none. */
  readonly certificateEndMs?: number | undefined
  /** The groups that get their own metrics; undefined: the broker does not lead. */
  readonly groups?: readonly MeasuredGroup[] | undefined
  readonly groupsUnlisted?: number | undefined
  readonly lags?: WorstLags | undefined
  readonly subscriptions?: SubscriptionWaits | undefined
  /** By the name of their group. */
  readonly jobs?: ReadonlyMap<string, MeasuredJobs> | undefined
  readonly schedules?: ReadonlyMap<string, readonly RunOutcome[]> | undefined
  readonly alerts?: readonly Trouble[] | undefined
}

/** The metrics with a label of their own or with buckets, and those that only `/metrics` computes. */
export const MEASURED_METRICS: readonly LabelledMetric<Measures>[] = [
  {
    name: 'gomq_build_info',
    help: 'The version of the broker. The value is always 1.',
    label: 'version',
    valuesOf: () => new Map([[GOMQ_VERSION, 1]]),
  },
  {
    name: 'gomq_troubles',
    help: 'Active alerts by rule, including those of groups without their own metrics.',
    label: 'kind',
    valuesOf: ({ alerts }) => alerts && countsByKind(alerts),
  },
  {
    name: 'gomq_topic_messages_total',
    help: 'Messages published to the topics of each filter of --count-topics.',
    label: 'filter',
    valuesOf: ({ clients }) => topicCounts(clients, 'messages'),
  },
  {
    name: 'gomq_topic_bytes_total',
    help: 'Bytes published to the topics of each filter of --count-topics.',
    label: 'filter',
    valuesOf: ({ clients }) => topicCounts(clients, 'bytes'),
  },
  {
    name: 'gomq_publish_duration_seconds',
    help: 'Time from the arrival of a batch of messages until it is stored and acknowledged.',
    type: 'histogram',
    valuesOf: ({ clients }) => clients?.publishTimes.seconds,
  },
  {
    name: 'gomq_disk_sync_duration_seconds',
    help: 'Time that the disk takes to sync what was written to the log.',
    type: 'histogram',
    valuesOf: ({ syncSeconds }) => syncSeconds,
  },
  {
    name: 'gomq_log_bytes',
    help: 'Size of the log on this disk.',
    valuesOf: ({ logBytes }) => logBytes,
  },
  {
    name: 'gomq_refusals_total',
    help: 'Requests and connections that were refused, by error code.',
    label: 'code',
    valuesOf: ({ refusals }) => refusals,
  },
  {
    name: 'gomq_clients_lost_total',
    help: 'Clients that ended without a clean disconnect: gone, silent, too slow, replaced by a newer connection, or refused.',
    label: 'reason',
    valuesOf: ({ clients }) => clients?.lost,
  },
  {
    name: 'gomq_group_wait_seconds',
    help: 'Time from the moment when a message is stored until a consumer group first delivers it.',
    type: 'histogram',
    valuesOf: ({ clients }) => clients?.groupWaitSeconds,
  },
  {
    name: 'gomq_group_lag_seconds_max',
    help: 'Age of the oldest message that a group has yet to deliver, of all groups that are not paused.',
    valuesOf: ({ lags }) => lags?.groupSec,
  },
  {
    name: 'gomq_subscription_lag_seconds_max',
    help: 'Age of the oldest message that a durable subscription of a connected client has yet to get.',
    valuesOf: ({ lags }) => lags?.subscriptionSec,
  },
  {
    name: 'gomq_groups_unlisted',
    help: 'Groups without metrics of their own, because there are too many.',
    valuesOf: ({ groupsUnlisted }) => groupsUnlisted,
  },
  {
    name: 'gomq_certificate_expiry_timestamp_seconds',
    help: 'When the certificate of the broker expires, in seconds since 1970.',
    valuesOf: ({ certificateEndMs }) => certificateEndMs && certificateEndMs / 1000,
  },
]

/** The metrics of the broker and of its process, for Prometheus. */
export class Metrics {
  readonly #process = new Registry()

  constructor() {
    collectDefaultMetrics({ register: this.#process })
    const name = 'process_open_fds'
    if (this.#process.getSingleMetric(name) === undefined) return
    // The library lists the descriptors synchronously, which holds a broker with thousands of clients.
    this.#process.removeSingleMetric(name)
    new Gauge({
      name,
      help: 'Number of open file descriptors.',
      registers: [this.#process],
      async collect() {
        const open = await readdir('/proc/self/fd').catch(() => undefined)
        // The list has the descriptor that reads it.
        if (open !== undefined) this.set(open.length - 1)
      },
    })
  }

  /**
   * All metrics in the text format of Prometheus.
   * @param stats  numbers that are not in {@link METRICS} are left out
   */
  async text(stats: Stats, measures: Measures): Promise<string> {
    const metrics = [
      ...statMetrics(stats, measures.clients),
      ...MEASURED_METRICS.map((metric) => ({ ...metric, samples: samplesOf(metric.valuesOf(measures), metric.label) })),
      ...groupMetrics(measures),
      ...subscriptionMetrics(measures),
      ...metricsOfEach(JOB_METRICS, 'group', measures.jobs),
      ...metricsOfEach(SCHEDULE_METRICS, 'schedule', measures.schedules),
    ]
    const [work, texts] = [new LongWork(), [] as string[]]
    for (const metric of metrics) {
      if (work.isPauseDue) await work.pause()
      if (metric.samples.length > 0) texts.push(exposition([metric]))
    }
    return [...texts, await this.#process.metrics()].join('\n')
  }
}

function statMetrics(stats: Stats, clients: ClientMeasures | undefined): Metric[] {
  const metrics = Object.entries(METRICS).flatMap(([stat, { name, help, isByProtocol }]): Metric[] => {
    const value = stats[stat as StatName]
    // Not every broker has every number: without a cluster, for example, the cluster's numbers are missing.
    if (value === undefined) return []
    const samples = isByProtocol
      ? [...(clients?.traffic ?? [])].map(([protocol, { stats }]) => ({ labels: { protocol }, value: stats[stat]! }))
      : [{ value }]
    return [{ name, help, samples }]
  })
  const lags = Object.entries(stats).filter(([stat]) => stat.startsWith(LAG))
  return [
    ...metrics,
    {
      ...LAG_METRIC,
      samples: lags.map(([stat, value]) => ({ labels: { broker: stat.slice(LAG.length) }, value })),
    },
  ]
}

function topicCounts(clients: ClientMeasures | undefined, what: keyof TopicCount): ReadonlyMap<string, number> {
  return new Map([...(clients?.topics.counts ?? [])].map(([filter, count]) => [filter, count[what]]))
}

function countsByKind(alerts: readonly Trouble[]): ReadonlyMap<string, number> {
  const counts = new Map([...BROKER_RULES, ...GROUP_RULES, SUBSCRIPTION_BEHIND].map(({ kind }) => [kind, 0]))
  for (const { kind } of alerts) counts.set(kind, counts.get(kind)! + 1)
  return counts
}

function samplesOf(
  value: ReturnType<LabelledMetric<never>['valuesOf']>,
  label: string | undefined,
  labels: Readonly<Record<string, string>> = {},
): MetricSample[] {
  if (value === undefined) return []
  if (!(value instanceof Map)) return [{ labels, value: value as MetricSample['value'] }]
  return [...value].map(([text, of]) => ({ labels: { ...labels, [label!]: text }, value: of }))
}

/** The metrics of several groups or schedules. @param label  holds the name of each */
function metricsOfEach<Data>(
  metrics: readonly LabelledMetric<Data>[],
  label: string,
  byName: ReadonlyMap<string, Data> = new Map(),
): Metric[] {
  return metrics.map((metric) => ({
    ...metric,
    samples: [...byName].flatMap(([name, data]) => samplesOf(metric.valuesOf(data), metric.label, { [label]: name })),
  }))
}

function subscriptionMetrics({ subscriptions: waits }: Measures): Metric[] {
  return waits ? SUBSCRIPTION_METRICS.map((metric) => ({ ...metric, samples: metric.samplesOf(waits) })) : []
}

function groupMetrics({ groups = [] }: Measures): Metric[] {
  return GROUP_METRICS.map(({ name, help, numberOf }) => ({
    name,
    help,
    samples: groups.map((group) => ({ labels: { group: group.view.name }, value: numberOf(group) })),
  }))
}
