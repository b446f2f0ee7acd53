import type { Comparison } from '../compare.js'
import type { Figure } from '../figure.js'
import { median } from '../statistics.js'
import type { Results } from './results.js'

/** What a case compares: its unit, and how to read it from a figure. */
export interface Metric {
  readonly unit: string
  readonly isMoreBetter: boolean
  readonly runsOf: (figure: Figure) => readonly number[]
  /** The median of the runs. */
  readonly of: (figure: Figure) => number
}

/** A row of the published tables. */
export interface Case {
  /** `workload` of its figures. */
  readonly name: string
  /** What a program does in this case, for readers who do not know the harness. */
  readonly title: string
  readonly metric: Metric
  /** File name of its chart, if it has one. */
  readonly chart?: string
}

/** A case with what was measured. */
export interface MeasuredCase extends Case {
  readonly comparison: Comparison
  readonly figures: readonly Figure[]
  /** The figure of one GoMQ broker with its defaults. */
  readonly own: Figure
}

const RATE = metricOf('messages/s', true, ({ ratesPerSec }) => ratesPerSec)
const JOBS: Metric = { ...RATE, unit: 'jobs/s' }
const P50 = metricOf('ms', false, ({ latency, p50sUs = [latency!.p50Us] }) => p50sUs.map((us) => us / 1000))
const P99 = metricOf('ms', false, ({ latency, p99sUs = [latency!.p99Us] }) => p99sUs.map((us) => us / 1000))
const MEMORY = metricOf('MiB', false, ({ idle, idleMiBs = [idle!.rssMiB] }) => idleMiBs)

function metricOf(unit: string, isMoreBetter: boolean, runsOf: Metric['runsOf']): Metric {
  return { unit, isMoreBetter, runsOf, of: (figure) => median(runsOf(figure)) }
}

/** All published cases, in order. The list is fixed before measuring, so that it shows the losses too. */
const CASES: readonly Case[] = [
  { name: 'mix', title: 'mixed workload, 1,000 producers', metric: JOBS },
  { name: 'add 1000', title: '1,000 concurrent producers', metric: JOBS },
  { name: 'everyday ten', title: '10 producers and a worker in one process', metric: JOBS },
  { name: 'everyday warm', title: 'one producer and a worker in one process', metric: JOBS },
  { name: 'everyday new', title: 'one producer, after a cold start', metric: JOBS },
  { name: 'everyday results', title: 'one producer that awaits each result', metric: JOBS },
  { name: 'results 100', title: '100 producers that await each result', metric: JOBS },
  { name: 'service', title: '1,000 publishers and a consumer', metric: RATE },
  { name: 'service ids', title: 'these messages, each with a dedupeId', metric: RATE },
  { name: 'service topics', title: 'these messages, over 10,000 topics', metric: RATE },
  { name: 'service delays', title: 'these messages, each with a delay', metric: RATE },
  { name: 'service failures', title: 'these messages, of which 5 % fail once', metric: RATE },
  { name: 'publish', title: 'publish many at a time', metric: RATE, chart: 'publish.svg' },
  { name: 'awaited', title: 'publish one, await it, repeat', metric: RATE, chart: 'awaited.svg' },
  { name: 'worker 1', title: 'a consumer, one message at a time', metric: RATE },
  { name: 'worker 10', title: 'a consumer, 10 messages at a time', metric: RATE, chart: 'worker.svg' },
  { name: 'large', title: 'messages of 1 MiB to a consumer', metric: RATE, chart: 'large.svg' },
  { name: 'mqtt qos 0', title: 'MQTT, QoS 0', metric: RATE },
  { name: 'mqtt qos 1', title: 'MQTT, QoS 1', metric: RATE },
  { name: 'latency 1000/s', title: 'median latency at 1,000/s', metric: P50 },
  { name: 'latency 1000/s', title: 'p99 latency at 1,000/s', metric: P99, chart: 'latency.svg' },
  { name: 'latency 10000/s', title: 'median latency at 10,000/s', metric: P50 },
  { name: 'latency 10000/s', title: 'p99 latency at 10,000/s', metric: P99 },
  { name: 'idle', title: 'memory when idle', metric: MEMORY },
]

/** The published workloads that have tables of their own. Each runs with these `--entries`, or 0 if it takes none. */
export const REPORTED_TABLES: Readonly<Record<string, readonly number[]>> = {
  network: [0],
  recovery: [0],
  'flows-and-queues': [0],
  steps: [0],
  'python-workers': [2_000],
  features: [100_000],
  'cold-backlog': [20_000],
  // The fastest system needs more than a second for these.
  'long-replay': [750_000],
  'job-output': [0],
  outbox: [10_000],
  sqs: [100_000],
  'waiting-memory': [100_000, 1_000_000],
  'waiting-jobs': [1_000_000, 10_000_000],
  'waiting-tenants': [1_000_000],
}

/** All published workloads. */
export const REPORTED_WORKLOADS: readonly string[] = [
  ...new Set(CASES.map(({ name }) => name.split(' ')[0]!)),
  ...Object.keys(REPORTED_TABLES),
]

/** The systems that are published beside GoMQ and the relay. */
export const REPORTED_PEERS: readonly string[] = [
  'gomq-3',
  'gomq-mqtt',
  'nats-default',
  'redis-always',
  'bullmq-default',
  'bullmq-always',
  'pg-boss',
  'rabbitmq',
  'mosquitto',
]

/** The names of systems for readers. */
const LABELS: Readonly<Record<string, string>> = {
  floor: 'bare relay',
  gomq: 'GoMQ',
  'gomq-mqtt': 'GoMQ',
  'gomq-3': 'GoMQ, three brokers',
  nats: 'NATS',
  redis: 'Redis Streams',
  bullmq: 'BullMQ',
  'bullmq-default': 'BullMQ on default Redis',
  'pg-boss': 'pg-boss',
  rabbitmq: 'RabbitMQ',
  mosquitto: 'Mosquitto',
  aedes: 'Aedes',
}

/** The published cases in which GoMQ was measured, each with the smallest messages that were measured. */
export function measuredCases({ comparisons }: Results): MeasuredCase[] {
  const bySize = comparisons.toSorted((a, b) => a.messageBytes - b.messageBytes)
  return CASES.flatMap((each) => {
    for (const comparison of bySize) {
      const figures = comparison.figures.filter(({ workload }) => workload === each.name)
      const own = figures.find(({ system }) => labelOf(system) === 'GoMQ')
      if (own !== undefined) return { ...each, comparison, figures, own }
    }
    return []
  })
}

/** `Redis Streams` for `redis-always`. */
export function labelOf(system: string): string {
  return LABELS[system] ?? LABELS[system.split('-')[0]!] ?? system
}

/** Whether a system or figure has the message on disk before it acknowledges. */
export function syncs({ durability }: { readonly durability: string }): boolean {
  return !durability.startsWith('none')
}

/** The best of the figures by the metric; undefined if there is none. */
export function bestBy({ of, isMoreBetter }: Metric, figures: readonly Figure[]): Figure | undefined {
  return figures.toSorted((a, b) => (isMoreBetter ? of(b) - of(a) : of(a) - of(b)))[0]
}

/** A number with two significant digits. Runs differ by more than a third digit would say. */
export function roughly(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 2 })
}

/** The lowest and the highest run: `1,800 to 2,500`. */
export function rangeOf({ runsOf }: Metric, figure: Figure): string {
  return `${roughly(Math.min(...runsOf(figure)))} to ${roughly(Math.max(...runsOf(figure)))}`
}

/**
 * How a figure stands to another one, as a ratio of at least 1 with its direction: `2.5 × better`. It has no ratio if
 * their runs overlap.
 */
export function comparisonOf({ of, runsOf, isMoreBetter }: Metric, figure: Figure, other: Figure): string {
  const [own, theirs] = [runsOf(figure), runsOf(other)]
  if (Math.min(...own) < Math.max(...theirs) && Math.min(...theirs) < Math.max(...own)) return 'within the noise'
  const ratio = isMoreBetter ? of(figure) / of(other) : of(other) / of(figure)
  const times = roughly(Math.max(ratio, 1 / ratio))
  return times === '1' ? 'the same' : `${times} × ${ratio > 1 ? 'better' : 'worse'}`
}
