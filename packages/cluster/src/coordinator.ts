import type { Epoch } from '@gomq/protocol'
import type { BrokerAddresses, ClusterView, CopyMark, RegisteredBroker, Replica } from './cluster-view.js'

/** A lease of the coordinator. If it is not renewed in time, the data stored under it is removed. */
export interface Lease {
  readonly id: string
  /** Granted duration. The coordinator may have a minimum (etcd: 2 s). */
  readonly ttlMs: number
}

/**
 * Outcome of a conditional write. `unknown` means that there was no answer in time: the write may have been made, may
 * still be made, or may never be made (R9). A read cannot settle the outcome, because the write may still arrive after
 * it. Only another write can.
 */
export type WriteOutcome =
  | { readonly kind: 'done'; readonly view: ClusterView }
  | { readonly kind: 'refused'; readonly view: ClusterView }
  | { readonly kind: 'unknown' }

/** What is wrong inside a coordinator that still answers. */
export interface CoordinatorHealth {
  readonly members: number
  /** The names of the members that are down, hang, or are cut off. */
  readonly down: readonly string[]
  /** Such as `NOSPACE`. */
  readonly alarms: readonly string[]
}

/**
 * Decides which broker leads and which copies are in sync; etcd in a real cluster. Each attempt ends within its
 * deadline (1.5 s). A write is never retried automatically, because it might then be made twice.
 *
 * Each write is a single transaction. Writes do not throw; an error gives `unknown`.
 */
export interface Coordinator {
  /**
   * Why calls fail at the moment, as text for the operator. Undefined if all kinds of calls work, or if the cause is
   * unknown.
   */
  readonly error?: string | undefined
  /** Null while it is not known; undefined if it is not monitored. */
  readonly health?: CoordinatorHealth | null | undefined
  /** Reads all data of the cluster (linearizable). @throws GomqError COORDINATOR_UNAVAILABLE */
  read(): Promise<ClusterView>
  /** Requests a lease and registers the broker under it. @throws GomqError COORDINATOR_UNAVAILABLE */
  register(broker: RegisteredBroker, ttlMs: number): Promise<Lease>
  /**
   * Renews the lease once.
   * @returns the new duration in ms; 0 if the lease no longer exists
   * @throws GomqError COORDINATOR_UNAVAILABLE
   */
  keepAlive(lease: Lease): Promise<number>
  /** Ends the lease and removes all data under it. Never throws: a lease that cannot be revoked expires. */
  revoke(lease: Lease): Promise<void>
  /** Forms the cluster if there is none: writes its identity and the first in-sync set (epoch 0) in one transaction. */
  form(cluster: { uuid: string; replicas: number }, members: readonly Replica[]): Promise<WriteOutcome>
  /**
   * Elects a leader (R1). If there is no leader and the in-sync set has the revision `inSyncRevision`, this stores the
   * leader's key under `lease` and writes the new epoch to the in-sync set. The set's members stay the same.
   */
  campaign(request: CampaignRequest): Promise<WriteOutcome>
  /**
   * Changes the in-sync set if the leader is still the one that was elected at `leaderRevision`, and the set has the
   * revision `inSyncRevision` (R7).
   */
  changeInSync(request: InSyncRequest): Promise<WriteOutcome>
  /**
   * Makes one copy the only member of the in-sync set, with this epoch, and writes the cluster's identity. Used when an
   * operator has decided so (R19). Requires that there is no leader and that the set has the revision `inSyncRevision`
   * (0: there is none).
   */
  appoint(request: AppointRequest): Promise<WriteOutcome>
  /** Changes the number of brokers, if the leader is still the one that was elected at `leaderRevision`. */
  resize(request: ResizeRequest): Promise<WriteOutcome>
  /**
   * Replaces the mark of a copy if it has the given `revision` (0: there is none), and removes the marks of the copies
   * in `gone`. Watches need not report this change.
   */
  markCopy(request: MarkRequest): Promise<WriteOutcome>
  /**
   * Removes the leader's key if that leader was elected at `leaderRevision`. Used for a leader that resigns, or whose
   * process is known to have ended.
   */
  removeLeader(leaderRevision: number): Promise<WriteOutcome>
  /**
   * Calls `onChange` when something may have changed. It is only a hint: the call may be late, repeated or missing.
   * @returns function that ends the watch
   */
  watch(onChange: () => void): () => void
  /** Closes the connections. Nothing is called afterwards. */
  close(): Promise<void>
}

/** Argument of {@link Coordinator.campaign}. */
export interface CampaignRequest {
  readonly lease: Lease
  readonly leader: Replica & { readonly epoch: Epoch; readonly addresses: BrokerAddresses }
  readonly members: readonly Replica[]
  readonly inSyncRevision: number
}

/** Argument of {@link Coordinator.changeInSync}. */
export interface InSyncRequest {
  readonly epoch: Epoch
  readonly members: readonly Replica[]
  readonly leaderRevision: number
  readonly inSyncRevision: number
}

/** Argument of {@link Coordinator.appoint}. */
export interface AppointRequest {
  readonly cluster: { readonly uuid: string; readonly replicas: number }
  readonly epoch: Epoch
  readonly member: Replica
  readonly inSyncRevision: number
}

/** Argument of {@link Coordinator.resize}. */
export interface ResizeRequest {
  readonly cluster: { readonly uuid: string; readonly replicas: number }
  readonly leaderRevision: number
}

/** Argument of {@link Coordinator.markCopy}. */
export interface MarkRequest {
  readonly mark: Omit<CopyMark, 'modRevision'>
  readonly revision: number
  readonly gone: readonly Replica[]
}
