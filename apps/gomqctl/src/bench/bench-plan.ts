import type { SubscribeFrom } from '@gomq/client'

/** The plan of a benchmark that publishes. */
export interface LoadPlan {
  readonly kind: 'pub' | 'e2e' | 'latency'
  /** Random number in each message. It distinguishes this run's messages from those of other runs. */
  readonly run: number
  /** The given topic or a new one. If there are several topics, their common prefix. */
  readonly topic: string
  readonly topics: readonly string[]
  /** A filter that matches all topics. */
  readonly filter: string
  readonly qos: 0 | 1 | 2
  readonly sizeBytes: number
  readonly producers: number
  /** Each consumer gets every message. */
  readonly consumers: number
  /** Messages a second of all producers together; 0: as fast as they are acknowledged. */
  readonly ratePerSec: number
  /** Whether to poll the clock for each message's planned time, instead of waiting for a timer. */
  readonly isPrecise: boolean
  /** How many messages of a producer may be unacknowledged. */
  readonly window: number
  /** Number of messages of all producers together; undefined: publish until `durationMs` is over. */
  readonly messages: number | undefined
  readonly durationMs: number
  /** Share of the messages, or of the time, that is not measured. */
  readonly warmupShare: number
}

/** The plan of a benchmark that only reads. */
export interface ReadPlan {
  readonly kind: 'sub'
  readonly filters: readonly string[]
  readonly from: SubscribeFrom
  readonly qos: 0 | 1 | 2
  readonly consumers: number
  /** Number of messages for each consumer; undefined: no limit. */
  readonly messages: number | undefined
  /** Undefined: until the end of the stored messages, or until `messages` have arrived. */
  readonly durationMs: number | undefined
  readonly warmupShare: number
}
