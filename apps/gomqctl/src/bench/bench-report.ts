import type { BenchConsumer } from './bench-consumer.js'
import type { LoadPlan, ReadPlan } from './bench-plan.js'
import type { BenchProducer } from './bench-producer.js'
import { Histogram } from './histogram.js'
import { Meter } from './meter.js'
import type { LoadOutcome } from './run-load.js'
import type { ReadOutcome } from './run-read.js'

/** Percentiles of latencies, in ms. */
export interface LatencyReport {
  readonly count: number
  readonly p50: number
  readonly p90: number
  readonly p99: number
  readonly 'p99.9': number
  readonly 'p99.99': number
  readonly max: number
}

/** A rate with the values from which it was computed. */
export interface RateReport {
  /** Measured messages, without those of the warm-up. */
  readonly messages: number
  readonly ms: number
  readonly messagesPerSec: number
  readonly bytesPerSec: number
}

/** The messages of one consumer. */
export interface ConsumerReport extends RateReport {
  /** Number of different messages of this run, including those of the warm-up. */
  readonly received: number
  /** Null if the user pressed Ctrl-C before all messages had arrived. */
  readonly missing: number | null
  readonly doubled: number
  /** Messages of other publishers on the same topics. */
  readonly foreign: number
}

/** What an acknowledgement guarantees, according to the broker. */
export interface AckReport {
  /** `none` for QoS 0; `unknown` if no message was acknowledged. */
  readonly level: 'none' | 'written' | 'synced' | 'replicated' | 'unknown'
  readonly meaning: string
  /** Number of brokers that had to store a message on disk before its acknowledgement; null if unknown. */
  readonly brokers: number | null
}

/** What a benchmark leaves in the broker's log. */
export interface WrittenReport {
  /** A filter that matches the topics. */
  readonly topic: string
  /** Number of acknowledged messages, including the message that marks the end of each producer. */
  readonly messages: number
  /** Number of messages that were not acknowledged, but may be stored anyway. */
  readonly uncertain: number
  readonly payloadBytes: number
}

/** The result of a benchmark as `--json` prints it. Fields that do not apply are missing. */
export interface BenchReport {
  readonly bench: 'pub' | 'sub' | 'e2e' | 'latency'
  readonly versions: { readonly gomqctl: string; readonly gomq: string | null; readonly node: string }
  readonly brokerId: string | null
  readonly acknowledgement: AckReport
  readonly settings: Readonly<Record<string, unknown>>
  /** Messages that were published and acknowledged, and those that failed. */
  readonly published?: RateReport & { readonly handedOver: number; readonly acked: number; readonly failed: number }
  readonly received?: RateReport & { readonly consumers: readonly (ConsumerReport | RateReport)[] }
  /** Whether latencies count from the planned or from the actual publish; missing if none were measured. */
  readonly latencyFrom?: 'schedule' | 'publish'
  readonly ackLatencyMs?: LatencyReport
  readonly deliveryLatencyMs?: LatencyReport
  /** How late this process sent its messages. The latencies include this delay. */
  readonly latenessMs?: LatencyReport
  /** What remains in the broker's log. */
  readonly written?: WrittenReport
  readonly removedSubscriptions?: number
  readonly reconnects: number
  readonly isInterrupted: boolean
  /** Why the benchmark ended early; null if it did not. */
  readonly failure: { readonly code: string; readonly message: string } | null
}

/** Additional data for a report. */
export interface ReportContext {
  readonly gomqctlVersion: string
  readonly nodeVersion: string
  readonly reconnects: number
  readonly compression: string
  /** Number of brokers in sync, if messages are replicated. */
  readonly brokersInSync: number | null
}

/** Creates the report of a benchmark that has published. */
export function loadReport(plan: LoadPlan, outcome: LoadOutcome, context: ReportContext): BenchReport {
  const { producers, consumers } = outcome
  const sum = (of: (producer: BenchProducer) => number) => producers.reduce((all, each) => all + of(each), 0)
  const handedOver = sum(({ published }) => published)
  const acked = sum(({ ackedCount }) => ackedCount)
  const perConsumer = consumers.map((consumer) => ({
    ...rateOf(consumer.received),
    received: consumer.tally.seen,
    missing: outcome.isComplete ? missingOf(consumer, producers) : null,
    doubled: consumer.tally.doubled,
    foreign: consumer.foreign,
  }))
  return {
    ...headOf(plan.kind, outcome, context),
    acknowledgement: ackOf(plan, outcome, context),
    settings: {
      topic: plan.topic,
      topics: plan.topics.length,
      qos: plan.qos,
      payloadBytes: plan.sizeBytes,
      producers: plan.producers,
      consumers: plan.consumers,
      ratePerSec: plan.ratePerSec,
      precise: plan.isPrecise,
      window: plan.window,
      messages: plan.messages ?? null,
      durationMs: plan.messages === undefined ? plan.durationMs : null,
      warmup: plan.warmupShare,
      compression: context.compression,
    },
    published: {
      ...rateOf(metersOf(producers.map((each) => each.acked))),
      handedOver,
      acked,
      failed: handedOver - acked,
    },
    latencyFrom: plan.ratePerSec > 0 ? 'schedule' : 'publish',
    ...latencyOf(
      'ackLatencyMs',
      producers.map(({ latency }) => latency),
    ),
    ...(consumers.length > 0 && {
      received: { ...rateOf(metersOf(consumers.map((each) => each.received))), consumers: perConsumer },
      ...latencyOf(
        'deliveryLatencyMs',
        consumers.map(({ latency }) => latency),
      ),
    }),
    ...latencyOf(
      'latenessMs',
      producers.map(({ lateness }) => lateness),
    ),
    written: writtenOf(plan, acked, handedOver, outcome.endMessages),
    removedSubscriptions: outcome.removedSubscriptions,
  }
}

/** Creates the report of a benchmark that has only read. */
export function readReport(plan: ReadPlan, outcome: ReadOutcome, context: ReportContext): BenchReport {
  const meters = outcome.readers.map(({ received }) => received)
  return {
    ...headOf('sub', outcome, context),
    acknowledgement: {
      level: 'none',
      meaning: 'nothing is acknowledged: the subscriptions are not durable, and the broker keeps no cursor for them',
      brokers: null,
    },
    settings: {
      filters: plan.filters,
      from: plan.from,
      qos: plan.qos,
      consumers: plan.consumers,
      messages: plan.messages ?? null,
      durationMs: plan.durationMs ?? null,
      warmup: plan.warmupShare,
    },
    received: {
      ...rateOf(metersOf(meters)),
      consumers: outcome.readers.map(({ received, messages }) => ({ ...rateOf(received), received: messages })),
    },
  }
}

function writtenOf(plan: LoadPlan, acked: number, handedOver: number, endMessages: number): WrittenReport {
  const isStored = plan.qos > 0
  return {
    topic: plan.filter,
    messages: isStored ? acked + endMessages : 0,
    uncertain: isStored ? handedOver - acked : 0,
    payloadBytes: isStored ? acked * plan.sizeBytes : 0,
  }
}

function missingOf({ tally }: BenchConsumer, producers: readonly BenchProducer[]): number {
  return producers.reduce(
    (missing, { published, failed }, producer) => missing + tally.missing(producer, published, failed),
    0,
  )
}

function headOf(
  bench: BenchReport['bench'],
  { broker, isInterrupted, failure }: Pick<LoadOutcome, 'broker' | 'isInterrupted' | 'failure'>,
  { gomqctlVersion, nodeVersion, reconnects }: ReportContext,
) {
  return {
    bench,
    versions: { gomqctl: gomqctlVersion, gomq: broker?.version ?? null, node: nodeVersion },
    brokerId: broker?.id ?? null,
    reconnects,
    isInterrupted,
    failure: failure === undefined ? null : { code: failure.code, message: failure.message },
  }
}

/**
 * Describes the durability that the broker has reported. If the level has changed during the run, the weaker level
 * counts.
 */
function ackOf({ qos }: LoadPlan, { producers }: LoadOutcome, { brokersInSync }: ReportContext): AckReport {
  if (qos === 0)
    return {
      level: 'none',
      meaning: 'QoS 0: there are no acknowledgements; gomqctl counts the messages that this machine has sent',
      brokers: null,
    }
  const seen = new Set(producers.flatMap(({ durabilities }) => [...durabilities]))
  if (seen.has('written'))
    return {
      level: 'written',
      meaning: 'handed to the operating system of the broker, not synced to its disk',
      brokers: null,
    }
  if (seen.has('synced'))
    return { level: 'synced', meaning: "on the broker's disk: synced (fsync) before each acknowledgement", brokers: 1 }
  if (seen.has('replicated'))
    return {
      level: 'replicated',
      meaning: `synced (fsync) on the disks of all brokers in sync${brokersInSync === null ? '; their number is unknown' : `: ${brokersInSync} at the end`}`,
      brokers: brokersInSync,
    }
  return { level: 'unknown', meaning: 'nothing was acknowledged', brokers: null }
}

function metersOf(meters: readonly Meter[]): Meter {
  const all = new Meter()
  for (const meter of meters) all.add(meter)
  return all
}

function rateOf(meter: Meter): RateReport {
  return {
    messages: meter.messages,
    ms: rounded(meter.elapsedMs),
    messagesPerSec: Math.round(meter.messagesPerSec),
    bytesPerSec: Math.round(meter.bytesPerSec),
  }
}

/** An object with the percentiles under the key `name`; empty if no latency was measured. */
function latencyOf<Name extends string>(
  name: Name,
  histograms: readonly Histogram[],
): { readonly [N in Name]?: LatencyReport } {
  const all = new Histogram()
  for (const histogram of histograms) all.add(histogram)
  if (all.count === 0) return {}
  const at = (percent: number) => all.percentileMs(percent)
  const report: LatencyReport = {
    count: all.count,
    p50: at(50),
    p90: at(90),
    p99: at(99),
    'p99.9': at(99.9),
    'p99.99': at(99.99),
    max: all.maxMs,
  }
  return { [name]: report } as { readonly [N in Name]?: LatencyReport }
}

function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000
}
