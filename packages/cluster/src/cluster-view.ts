import type { Epoch, Offset } from '@gomq/protocol'

/**
 * One copy of the log, identified by the broker's id and the identity of its data directory. A broker with a new disk
 * is another copy (R10).
 */
export interface Replica {
  /** Id of the broker in its cluster. */
  readonly id: string
  readonly storeId: string
}

/** Addresses of a broker, each as `host:port`. */
export interface BrokerAddresses {
  /** Native protocol, for clients. */
  readonly tcp: string
  /** Native protocol, for clients inside the brokers' own network; only set if it differs from `tcp`. */
  readonly tcpInside?: string | undefined
  readonly http: string
  /** For other brokers. */
  readonly replication: string
}

/**
 * What a running broker stores about itself in the coordinator, under its lease. Other brokers use it to find this
 * broker and to see whether it is alive; the safety rules never rely on it.
 */
export interface RegisteredBroker extends Replica {
  readonly addresses: BrokerAddresses
  /** Version of the software. */
  readonly version: string
  /**
   * The highest feature level to which the broker lets the log be raised. Undefined for release 0.1.0, which reads
   * level 1.
   */
  readonly featureLevelMax?: number | undefined
  /** The highest feature level that the broker can read; undefined: `featureLevelMax`, because it is not held. */
  readonly featureLevelReadable?: number | undefined
  /**
   * Start time of the broker's process by its own clock, ms since 1970; undefined if the broker does not publish it.
   */
  readonly startedAtMs?: number | undefined
  /** Whether its log has never had any records. Only such brokers can form a cluster. */
  readonly isEmpty: boolean
}

/** A broker's process that waits for its turn to stop. */
export type StoppingBroker = Pick<RegisteredBroker, 'id' | 'startedAtMs'>

/** The current leader, stored under a lease. */
export interface LeaderKey extends Replica {
  readonly epoch: Epoch
  readonly addresses: BrokerAddresses
  /**
   * The coordinator's revision at which the leader was elected. The leader's writes succeed only while this key has
   * this revision (R7).
   */
  readonly createRevision: number
}

/** The in-sync set. Only a leader changes it, by compare-and-set. It is not stored under a lease. */
export interface InSyncKey {
  readonly epoch: Epoch
  readonly members: readonly Replica[]
  /** Revision of its last change. */
  readonly modRevision: number
}

/**
 * The last mark of a copy of the log, stored in the coordinator without a lease. A data directory with an older mark is
 * outdated (R25), like a restored backup or a snapshot of the volume.
 */
export interface CopyMark extends Replica {
  /** Increases with each mark. */
  readonly count: number
  /** Unique id of the process that has set the mark. */
  readonly run: string
  /**
   * Records below this offset had committed when the mark was set. This copy had them, and so does each in-sync copy.
   */
  readonly highWatermark: Offset
  /**
   * The process's address for other brokers, which outlives its lease here. Releases before 0.10.0 set marks without
   * it.
   */
  readonly address?: string | undefined
  /** As the process has registered it. Releases before 0.10.0 set marks without it. */
  readonly featureLevelMax?: number | undefined
  /** Revision of its last change. */
  readonly modRevision: number
}

/** The coordinator's data about a cluster, read in one linearizable request. */
export interface ClusterView {
  /**
   * Identity of the coordinator itself (etcd's cluster id). If it changes, the coordinator was wiped or restored (R2).
   */
  readonly coordinatorId: string
  /** Revision of the coordinator's whole store. It never decreases (R2). */
  readonly revision: number
  /** Undefined until the cluster has been formed, which happens once. */
  readonly cluster:
    | {
        readonly uuid: string
        readonly replicas: number
        /** The feature level that all brokers allowed when the cluster began; undefined if that was before 0.10.0. */
        readonly foundersLevel?: number | undefined
      }
    | undefined
  readonly inSync: InSyncKey | undefined
  readonly leader: LeaderKey | undefined
  readonly brokers: readonly RegisteredBroker[]
  /** The mark of a replaced disk stays until the new copy is in sync. */
  readonly copies: readonly CopyMark[]
  /** In the order of their announcements; left out if there are none. Only the wait before a stop reads it. */
  readonly stopping?: readonly StoppingBroker[]
}
