import type { EngineAnswer, EngineRequest, ErrorCode, GomqError, Packet } from '@gomq/protocol'
import type { Authorizer } from '../access/authorizer.js'
import type { IdempotentCalls } from '../calls/idempotent-calls.js'
import type { Connection } from '../connections/connection.js'
import type { Connections } from '../connections/connections.js'
import type { Delivery } from '../delivery/delivery.js'
import type { LiveTopics } from '../delivery/live-topics.js'
import type { EngineOptions } from '../engine-options.js'
import type { JobPort } from '../job-table/job-port.js'
import type { JobTable } from '../job-table/job-table.js'
import type { AwaitedRecord } from '../log/awaited-record.js'
import type { CommitQueue } from '../log/commit-queue.js'
import type { DiskReserve } from '../log/disk-reserve.js'
import type { MemoryBudget } from '../memory/memory-budget.js'
import type { CommittedState } from '../state/committed-state.js'
import type { EventLoopTurns } from '../time/event-loop-turns.js'

/** What the parts of the engine share: the three layers of state, and functions for output. */
export interface EngineContext {
  readonly options: EngineOptions
  readonly authorizer: Authorizer
  /** The committed layer: the state that results from the committed records. */
  readonly state: CommittedState
  /** The pending layer: batches that are appended and have not committed. */
  readonly queue: CommitQueue
  /** The volatile layer, which is not stored: connections and deliveries. */
  readonly connections: Connections
  readonly delivery: Delivery
  /** @internal */
  readonly liveTopics: LiveTopics
  /** @internal */
  readonly failFast: FailFastPort
  readonly turns: EventLoopTurns
  readonly reserve: DiskReserve
  readonly budget: MemoryBudget
  /** The jobs with their pending changes. */
  readonly jobs: JobTable
  /** The jobs as groups know them. */
  readonly jobPort: JobPort
  /** Runs requests that change something once, however often they are sent. */
  readonly calls: IdempotentCalls
  /**
   * Whether retention has removed the batch of the topic, or will remove it when all pending records have committed.
   */
  isRemoved(topic: string, batch: Uint8Array): boolean
  /** Sends a packet to a connection. Does nothing if it has closed. @param record  must be stored first */
  send(connectionId: number, packet: EngineAnswer, record?: AwaitedRecord): void
  /** For how long the topic's QoS 0 messages are stored for groups; 0: not at all. */
  qos0KeptMsOf(topic: string): number
  /** How many QoS 0 messages the group has missed under this leader, and when it missed the last. @internal */
  missedQos0(group: string): { readonly count: number; readonly atMs: number } | undefined
  /** Counts an expired transient batch as missed by the group that passes it. */
  countExpired(group: string, topic: string, batch: Uint8Array): void
  /** Passes an unlogged batch to the groups of its topic. */
  shareUnlogged(batch: Uint8Array, topic: string): void
  /** Ends a connection with a reason. Its will is published. */
  disconnect(connection: Connection, code: ErrorCode, message: string, nowMs: number): void
  /** See `Outbox.requestEnded`. */
  notifyEnded(connection: Connection, request: EngineRequest, error?: GomqError, answer?: Packet): void
}

/** What the parts need of `FailFastRequests`. */
interface FailFastPort {
  has(offset: number): boolean
  handleInterest(): void
  withoutEarlyReports(batch: Uint8Array, topic: string): Uint8Array | undefined
}
