import type { Outage, Replication, ReplicationHandler, WatchedLog } from '@gomq/cluster'
import type { Authorizer, NextRun, ReadCron, TableLimits } from '@gomq/engine'
import type { Crc32, Epoch, Inflate, Offset, Random } from '@gomq/protocol'
import type { Cleaner, FileSystem, Log, LogOptions } from '@gomq/storage'
import type { Archiver, ArchiverOptions } from '@gomq/storage/archive'
import type { BrokerLog } from './broker-log.js'
import type { Authentication } from './clients/authentication.js'
import type { Scheduler } from './scheduler.js'

/** The parts of a broker that its replication uses. */
export interface ReplicationParts {
  readonly log: Log
  readonly handler: ReplicationHandler
  /** The first offset that is not yet applied to the broker's state; 0 if there is no state. */
  appliedOffset(): Offset
  /** The last request for a scrub that this broker has carried out; 0: none. */
  readonly scrubbedTo?: () => number
  /** Compacts the log below `offset`. */
  readonly compactUpTo?: (offset: Offset) => Promise<void>
  /** Whether the log can be written and read. */
  readonly health?: WatchedLog
  /** The outage that this broker would have as the leader, because its disk is full or hangs. */
  ownOutage(): Outage | undefined
  /** Moves the log end above all offsets that other copies of the log may have used; see `ClusterRecovery`. */
  skipOffsets(epoch: Epoch, isLossless?: boolean): Promise<void>
  /** Runs `work` while no cleaning or snapshot is running. Needed to empty the log or to install a snapshot. */
  quietly<T>(work: () => Promise<T>): Promise<T>
}

/** The part that connects a broker to its cluster. */
export interface ClusterMembership {
  /** Whether the log was emptied to be copied from the leader, and has not yet reached the end of its snapshot. */
  readonly isFilling: boolean
  /** Creates the replication of the broker's log; called once. */
  replicate(parts: ReplicationParts): Replication
}

/** Creates the archiver of a broker's log; called once. */
export type ArchiveOf = (parts: Omit<ArchiverOptions, 'store' | 'intervalMs' | 'keepMs'>) => Archiver

/** Options and dependencies of a broker. */
export interface BrokerOptions extends TableLimits {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  /** Decompresses batches for clients that cannot do it. Without it no client may use compression. */
  readonly inflate?: Inflate
  /** Computes the runs of schedules with cron expressions. Without it schedules can only have intervals. */
  readonly nextRun?: NextRun
  /** Translates the cron expressions that users give. Without it they are stored as they are. */
  readonly readCron?: ReadCron
  readonly scheduler: Scheduler
  /**
   * Settles when the data already received on all sockets has been handled, so that one sync covers all of it. See
   * {@link LogOptions.gather}.
   */
  readonly gather?: () => Promise<void>
  /** Generates ids: for the store, and for clients that connect without one. */
  readonly random: Random
  readonly log: BrokerLog
  readonly brokerId: string
  readonly brokerVersion: string
  /**
   * The highest feature level that the broker can read; by default this version's. Tests set a higher level to act as a
   * later version.
   */
  readonly featureLevelMax?: number
  /** The level of the log is not raised above this one. The broker still reads a log that has a higher level. */
  readonly featureLevelHeld?: number
  readonly messageBytesMax: number
  /** Largest output of one job, in bytes; 32 MiB by default. */
  readonly jobOutputBytesMax?: number | undefined
  readonly retainedTopicsMax: number
  /**
   * Largest number of topic filters of a connection, and of durable subscriptions of a client id; 10,000 by default.
   */
  readonly subscriptionsPerClientMax?: number
  /** Largest number of message ids that are remembered to find duplicates; 10,000,000 by default. */
  readonly dedupeIdsMax?: number
  /** Memory for remembered answers, errors, progress and names of publishers; by default it follows `memoryBytes`. */
  readonly notesBytesMax?: number | undefined
  /** Memory that the process may use; no limit by default. The limits of the tables follow from it. */
  readonly memoryBytes?: number | undefined
  /** For an embedded broker: whether the group member with this key runs in the broker's process. */
  readonly isLocalMember?: ((memberId: number) => boolean) | undefined
  /** For tests: limits that make small groups behave like large ones. */
  readonly groupLimits?: {
    readonly groupMessagesPerTurn?: number
    readonly groupQueueRangesMax?: number
    readonly groupCrowdedRanges?: number
    readonly budgetBytes?: number
  }
  /** 16 secret random bytes, the key for the hashes of these ids. Zeros by default, which is only safe in tests. */
  readonly dedupeKey?: Uint8Array
  readonly segmentBytes: number
  readonly tailCacheBytes: number
  /** Segment files kept open for readers; see {@link LogOptions.openFilesMax}. */
  readonly openFilesMax?: number
  readonly snapshotIntervalBytes: number
  readonly unsyncedBytesMax: number
  /** The cluster that the broker belongs to. Without one it leads alone. */
  readonly cluster?: ClusterMembership
  /** Bytes of free disk space that publishes must not use; undefined: two segments and two snapshots. */
  readonly diskReserveBytes?: number | undefined
  /**
   * Removes messages as the retention policies say. The broker closes it when it stops. Without one nothing is removed.
   */
  readonly cleaner?: Cleaner & { close?(): Promise<void> }
  /** Milliseconds from the end of one cleaning to the start of the next. */
  readonly cleanIntervalMs: number
  /** Milliseconds within which a removed message leaves all files; a day by default. */
  readonly scrubWithinMs?: number
  /** Copies the log to an object store. Without it nothing is archived. */
  readonly archive?: ArchiveOf | undefined
  /** Topic filters that get their own metrics; none by default. */
  readonly countedTopics?: readonly string[]
  /** Counts of the process, such as descriptors and log lines, which are reported with those of the broker. */
  machineStats?(): Readonly<Record<string, number>>
  /** Decides what each user may do; by default the users in the log decide. */
  readonly authorizer?: Authorizer
  /** Authenticates clients. Without it no client can connect once there are users. */
  readonly authentication?: Authentication
  /**
   * Called at most once, when the broker has failed and can no longer give its guarantees. It has closed every
   * connection and acknowledges nothing more. The process must end without {@link Broker.shutdown}.
   */
  onFailure(error: Error): void
}
