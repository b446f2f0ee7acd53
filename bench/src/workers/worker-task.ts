import type { LoopProfile } from '../profile/profiler.js'
import type { LatencySummary } from '../statistics.js'
import type { JobVariant, ServiceVariant } from '../systems/system.js'
import type { Warmed } from './warm-up.js'

/** The task of a worker process, and the system to use. */
export type WorkerTask = {
  readonly system: string
  readonly address: string
  readonly messageBytes: number
  /** If set, messages are JSON and the client uses this compression. Otherwise they are one repeated byte. */
  readonly compression?: 'none' | 'deflate' | undefined
  readonly isProfiled: boolean
} & Role

/** What a worker does. */
export type Role = ProduceTask | ConsumeTask | ShareTask | CrowdTask | AwaitedTask | PacedTask | CallTask | EverydayTask

/** Publishes as fast as it can. */
export interface ProduceTask {
  readonly kind: 'produce'
  /** Number of connections, each of which publishes a part of the messages. */
  readonly connections: number
  /** Number of topics, which are used in turn. If 1, it is the topic that consumers read. */
  readonly topics: number
  readonly qos: 0 | 1
  /** Imitates a program that is not optimized for speed; undefined means the system's fastest way. */
  readonly style?: PublishStyle
  /** For the style `service`. */
  readonly variant?: ServiceVariant
  /** For the styles `tasks` and `service`: another number of tasks. */
  readonly callers?: number
}

/**
 * - `promises`: one call and one promise per message, with thousands in flight.
 * - `each`: the same, with as many in flight as the client recommends.
 * - `tasks`: 100 tasks each publish one message after another, and await each.
 * - `objects`: the values are objects.
 * - `ids`: each message has a deduplication id of its own.
 * - `service`: 1,000 tasks each add one object after another as a job, and await each.
 */
export type PublishStyle = 'promises' | 'tasks' | 'each' | 'objects' | 'ids' | 'service'

/** Consumes, and counts how often each message arrives. */
export interface ConsumeTask {
  readonly kind: 'consume'
  readonly subscribers: readonly string[]
  /**
   * For stored messages: the subscriber that reads them in the warm-up. Undefined: messages are published while the
   * subscribers consume.
   */
  readonly stored?: { readonly warmUpAs: string }
  readonly qos: 0 | 1
  /** Whether the messages contain their scheduled times. */
  readonly isTimed: boolean
  /** Whether to read one message at a time, even if the system can deliver many at once. */
  readonly isLoop?: boolean
}

/** Works as one member of a group, and acknowledges each message separately, until no more arrive. */
export interface ShareTask {
  readonly kind: 'share'
  readonly member: string
  /** How many messages the handler processes at once; undefined means the system's fastest setting. */
  readonly concurrency?: number
  /** Set if the messages are the objects of the workload `service`. */
  readonly variant?: ServiceVariant
}

/** Opens connections and keeps them open. The order `start` gives their number in `messages`. */
export interface CrowdTask {
  readonly kind: 'crowd'
}

/** Publishes one message at a time and awaits each, as many as the time allows. */
export interface AwaitedTask {
  readonly kind: 'awaited'
  readonly sec: number
}

/** Adds jobs and awaits their results for `sec` seconds, and also works on them. */
export interface CallTask {
  readonly kind: 'call'
  readonly callers: number
  readonly variant: JobVariant
  readonly sec: number
}

/** Adds a fixed number of jobs, and handles them in the same process. */
export interface EverydayTask {
  readonly kind: 'everyday'
  readonly callers: number
  readonly concurrency: number
  readonly awaitsResults: boolean
}

/** Publishes at a fixed rate, however fast the broker is. */
export interface PacedTask {
  readonly kind: 'paced'
  readonly ratePerSec: number
}

/**
 * The commands ("orders") that the harness, the benchmark's main process, sends to a worker, in this sequence:
 *
 * - `warm-up`: a producer publishes as fast as it can, up to `messages` and for about `sec` at most. A consumer
 *   receives these messages.
 * - `start`: measure this number of messages per subscriber. For a worker that awaits each message, it is a maximum.
 * - `finish`: publishing has ended. Messages that do not arrive soon count as lost.
 */
export type WorkerOrder =
  | { readonly kind: 'warm-up'; readonly messages: number; readonly sec: number }
  | { readonly kind: 'start'; readonly messages: number }
  | { readonly kind: 'finish' }

/** An order of one kind. */
export type OrderOf<K extends WorkerOrder['kind']> = Extract<WorkerOrder, { kind: K }>

/** The harness from the point of view of a worker. */
export interface Orders {
  /** Reports that the worker is connected, and waits for the order to warm up. */
  warmUp(): Promise<OrderOf<'warm-up'>>
  /**
   * Reports that the warm-up has ended, and waits for the order to start. CPU time is counted from that order.
   * @param warmed  result of the warm-up; a consumer reports a rate of 0
   * @returns the number of messages to measure
   */
  start(warmed: Warmed): Promise<number>
  /** Settles when no more messages are published. */
  readonly finished: Promise<unknown>
}

/** Result of a worker. */
export interface WorkerResult {
  /** Number of measured messages, of all connections or subscribers together, and their rate. */
  readonly messages: number
  readonly ratePerSec: number
  /** CPU seconds since the order to start. */
  readonly cpuSec: number
  readonly latency?: LatencySummary
  /** Only for consumers: numbers of lost and duplicated messages. */
  readonly lost?: number
  readonly duplicated?: number
  /** Only for members of a group: how many messages of each slot the member received. */
  readonly counts?: readonly number[]
  /** Profile since the order to start. */
  readonly profile?: LoopProfile
}

/** A message from a worker to the harness. */
export type WorkerReport =
  | { readonly kind: 'ready' }
  | ({ readonly kind: 'warm' } & Warmed)
  | { readonly kind: 'progress'; readonly messages: number }
  | ({ readonly kind: 'done' } & WorkerResult)

/** Sends a message to the harness. */
export function report(message: WorkerReport): void {
  process.send!(message)
}

/** Number of progress reports in a measurement. */
const REPORTS = 50

/** Returns a function to call with each number of newly handled messages. It reports the progress at intervals. */
export function progressOf(total: number): (count: number) => void {
  const step = Math.ceil(total / REPORTS)
  let [seen, reportAt] = [0, step]
  return (count) => {
    seen += count
    if (seen < reportAt) return
    reportAt = seen + step
    report({ kind: 'progress', messages: seen })
  }
}
