import type { LoopProfile } from './profile/profiler.js'
import type { LatencySummary } from './statistics.js'

/** Result of one system in one workload: the median of several runs. */
export interface Figure {
  /** The workload, or one of its cases, such as `fan-out 10`. */
  readonly workload: string
  readonly system: string
  /** What an acknowledgement guarantees. */
  readonly durability: string
  /** Number of measured messages, without the warm-up. */
  readonly messages: number
  readonly messageBytes: number
  /** Number of messages divided by the time until the last one is done. */
  readonly ratePerSec: number
  /** The rate of each run, in order. */
  readonly ratesPerSec: readonly number[]
  /** The percentiles of {@link latency}, and the memory of {@link idle}, of each run. */
  readonly p50sUs?: readonly number[]
  readonly p99sUs?: readonly number[]
  readonly idleMiBs?: readonly number[]
  /**
   * Time from publish to arrival, or to the acknowledgement if each publish is awaited. At a fixed rate, it is measured
   * from the message's scheduled time.
   */
  readonly latency?: LatencySummary
  /** Time from a message's scheduled time to its acknowledgement. */
  readonly ackLatency?: LatencySummary
  /** CPU microseconds per message, of all clients and of all server processes. */
  readonly clientCpuUs: number
  readonly serverCpuUs: number
  /** Peak resident memory of all server processes together. */
  readonly serverRssMiB: number
  /** Growth of the resident memory since the warm-up. A value near 0 shows that memory use is bounded. */
  readonly serverRssGrowthMiB: number
  /** Lost and duplicated messages; the highest count of any run. */
  readonly lost: number
  readonly duplicated: number
  /** Resident memory of an idle server, and its CPU use in percent of one core. */
  readonly idle?: { readonly rssMiB: number; readonly cpuPercent: number }
  /** Log bytes per byte of message values; only set when compression is measured. */
  readonly storedShare?: number
  /** Only set for profiling runs. */
  readonly profile?: Profile
}

/** Where the time was spent. */
export interface Profile {
  /** One profile per event loop, the server's first. */
  readonly loops: readonly LoopProfile[]
  /** Fraction of the server's CPU time, over all threads, that was spent in the kernel. */
  readonly serverKernelShare: number
}

/** A system without a result in a workload, and why. */
export interface Gap {
  readonly workload: string
  readonly system: string
  readonly reason: string
}
