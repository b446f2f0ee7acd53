import type { Epoch, Offset, ReadableLevel } from '@gomq/protocol'
import type { BrokerAddresses, Replica } from './cluster-view.js'
import type { CoordinatorHealth } from './coordinator.js'
import type { Outage } from './messages.js'

/**
 * The role of a broker. `joining`: it does not know its role yet, or the cluster has not been formed. `suspended`: it
 * leads, but its lease has expired, so nothing is acknowledged or delivered until the lease is valid again (R18).
 */
export type ReplicaRole = 'joining' | 'member' | 'leader' | 'suspended'

/** A broker in the status of the cluster. */
export interface BrokerStatus extends Replica {
  readonly role: ReplicaRole | 'gone'
  readonly addresses: BrokerAddresses | undefined
  readonly version: string
  /** The highest feature level that it can read; undefined if it is gone. */
  readonly featureLevelMax?: number | undefined
  /** The lower level above which it does not let the log be raised; undefined if it is not held. */
  readonly featureLevelHeld?: number | undefined
  /** Start time by its own clock, ms since 1970; undefined if unknown. */
  readonly startedAtMs: number | undefined
  readonly isInSync: boolean
  /** End of that broker's log; undefined if unknown. Only the leader knows it for other brokers. */
  readonly logEndOffset: Offset | undefined
  /** Number of offsets behind the end of the leader's log. */
  readonly lag: number | undefined
  /**
   * The last request for a scrub that another broker has carried out. Only the leader knows it, while they are linked.
   */
  readonly scrubbedTo?: number
}

/** The cluster as one broker sees it. */
export interface ClusterStatus {
  readonly clusterUuid: string
  readonly replicas: number
  readonly epoch: Epoch
  readonly role: ReplicaRole
  readonly leaderId: string | undefined
  readonly highWatermark: Offset
  readonly brokers: readonly BrokerStatus[]
  /** Why no publish is stored at the moment; undefined if publishes commit. */
  readonly outage?: Outage | undefined
  /** The most important problem, as text for the operator; undefined if all is well. An outage takes priority. */
  readonly problem: string | undefined
  /** True on a leader that has lost etcd, and works because its followers have promised not to replace it (R29). */
  readonly isWithoutEtcd?: boolean
  /** Undefined without etcd. Null just after the start, and while none of its members answers. */
  readonly etcd?: CoordinatorHealth | null | undefined
}

/** Receives the events of replication, synchronously and in order. The role changes only through these calls. */
export interface ReplicationHandler {
  /**
   * Called when this broker becomes the leader in `epoch`. The broker applies its whole log to its state and appends
   * the first record of the epoch. When that record has committed, the broker accepts clients.
   */
  handleLeading(epoch: Epoch): void
  /**
   * Called when this broker does not lead, and again whenever the leader changes. `leader` is undefined if no leader is
   * known.
   */
  handleFollowing(
    leader: { readonly id: string; readonly addresses: BrokerAddresses; readonly epoch: Epoch } | undefined,
  ): void
  /**
   * Called when a member's log was truncated or emptied to `to`, before new records are appended. State built from
   * records at or above `to` is invalid.
   */
  handleTruncated(to: Offset): void
  /** Called when a snapshot was installed. The broker must load its state from the snapshot. */
  handleSnapshotInstalled(beginOffset: Offset): void
  /**
   * Called when the high watermark has risen: everything below has committed. A leader gets this call only while its
   * lease is valid (R17).
   */
  handleCommitted(highWatermark: Offset): void
  /** Called when the lease has expired or is valid again. A broker without a lease must send nothing to clients. */
  handleSuspended(isSuspended: boolean): void
  /** Called when replication cannot continue. The process must end. */
  handleFailure(error: Error): void
}

/** Replicates one log. A single broker uses an implementation that always leads. */
export interface Replication {
  readonly role: ReplicaRole
  readonly status: ClusterStatus
  /** The highest feature level that all brokers with a copy of the log can read. */
  readonly readableLevel: ReadableLevel
  /**
   * Joins the cluster. The handler is called when the role is known. The promise settles when other brokers can reach
   * this one.
   * @throws GomqError CONFIG_INVALID  its address is taken, so other brokers could never reach it. Nothing was started,
   *   and the handler is not called
   */
  start(): Promise<void>
  /**
   * Called from the log's `onWritten`. The returned promise settles when the batches have been sent to the members. The
   * sync should begin only then, because it may block the event loop.
   */
  handleWritten(): Promise<void> | void
  /** Called from the log's `onSynced`, when more of the log is on disk. */
  handleSynced(syncedOffset: Offset): void
  /**
   * Whether publishes may be acknowledged and messages delivered at this moment: this broker leads, and its lease is
   * valid (R17). Cheap, because it is called for each acknowledgement.
   */
  mayAcknowledge(): boolean
  /**
   * Resigns as leader when every member in sync has the whole log. Settles when another broker may lead, or after
   * `timeoutMs`. Nothing may be appended meanwhile.
   */
  resign(timeoutMs: number): Promise<void>
  /**
   * Changes n, the number of brokers that keep the log. Settles when the change is in effect. New brokers first get the
   * whole log, and no acknowledged message is lost meanwhile.
   * @throws GomqError INVALID_ARGUMENT         too few brokers have the whole log, or the broker is not in a cluster
   * @throws GomqError NO_LEADER                this broker is not the leader
   * @throws GomqError COORDINATOR_UNAVAILABLE  it is unknown whether n has changed
   */
  resize(replicas: number): Promise<void>
  /**
   * Leaves the cluster: revokes the lease and closes the links.
   * @param leaveMs  how long to wait then for the leader to remove this copy from the in-sync set; 0 by default
   */
  stop(leaveMs?: number): Promise<void>
}
