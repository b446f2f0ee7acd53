import type { Figure } from '../figure.js'
import type { System } from '../systems/system.js'

/** A measurement that can be made with any system. */
export interface Workload {
  readonly name: string
  /** Explanation of the figure, in one line. */
  readonly about: string
  /** The compared metric: messages a second, the 99th percentile of the latency, or resident memory. */
  readonly by: 'rate' | 'p99' | 'memory'
  /** Whether the workload runs for every requested message size; otherwise only for the first. */
  readonly hasAllSizes?: true
  /** Largest number of runs, if more would show nothing new; undefined: no limit. */
  readonly runsMax?: number
  /** The systems to measure; by default all, except those whose `only` excludes this workload. */
  readonly systems?: readonly string[]
  /** Measures one system once. */
  run(system: System, context: WorkloadContext): Promise<Figure[]>
}

/** Options of a workload. */
export interface WorkloadContext {
  readonly workDirectory: string
  /** Largest number of messages in one measurement, including the warm-up; some workloads use fewer. */
  readonly messages: number
  readonly messageBytes: number
  /** Duration of fixed-rate measurements, and the approximate time limit of the others. */
  readonly seconds: number
  /** Seconds after which the measurement of one system is ended. */
  readonly timeLimitSec: number
  /** If set, messages are JSON and the client uses this compression. Otherwise they are one repeated byte. */
  readonly compression: 'none' | 'deflate' | undefined
  /** Whether missing programs may be installed. */
  readonly mayInstall: boolean
  /** Whether to profile all event loops. The figures then cannot be compared with others. */
  readonly isProfiled: boolean
  onProgress(done: number): void
}
