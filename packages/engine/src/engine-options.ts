import type { Crc32, Durability, Epoch, Inflate, LogRun, Offset, Random, ReadableLevel } from '@gomq/protocol'
import type { Authorizer } from './access/authorizer.js'
import type { Outbox } from './outbox.js'
import type { CommittedState } from './state/committed-state.js'
import type { SkippedOffsets } from './state/skipped-offsets.js'
import type { TableLimits } from './state/tables.js'
import type { NextRun, ReadCron } from './time/run-times.js'

/** Options and dependencies of an engine. */
export interface EngineOptions {
  readonly brokerId: string
  readonly brokerVersion: string
  /** Epoch of this leader; greater than every epoch in the log. */
  readonly epoch: Epoch
  readonly crc32: Crc32
  /** Decompresses batches for clients that cannot. Without it no client is granted compression. */
  readonly inflate?: Inflate
  /** Computes the runs of schedules with cron expressions. Without it schedules can only have intervals. */
  readonly nextRun?: NextRun | undefined
  /** Translates the cron expressions that users give. Without it they are stored as they are. */
  readonly readCron?: ReadCron | undefined
  /** Whether a test moves the clock. Then the runs of schedules that a jump passes do not count as missed. */
  readonly isClockMoved?: boolean | undefined
  /** Generates ids for clients that connect without one. */
  readonly random: Random
  readonly limits: TableLimits & {
    /** Largest size of a message's value, in bytes. */
    readonly messageBytesMax: number
    /** Largest output of one job, in bytes; 32 MiB by default. */
    readonly jobOutputBytesMax?: number | undefined
    /** Largest number of topics with a retained message. Keeps random topics from filling the memory. */
    readonly retainedTopicsMax: number
    /** Number of topic filters of a connection, and of durable subscriptions of a client id; 10,000 by default. */
    readonly subscriptionsPerClientMax?: number | undefined
    /**
     * Bytes of memory for the tables that clients fill; no limit by default. If it is too small for the default of a
     * table's limit, that default is lower.
     */
    readonly budgetBytes?: number | undefined
    /** Bytes of new messages that all groups together hold ready for their members; 32 MiB by default. */
    readonly groupsBufferBytesMax?: number | undefined
    /** The same for the next messages of all tenants. Default: half as much. */
    readonly tenantsBufferBytesMax?: number | undefined
    /** Number of messages of a group that are handled in one turn of the event loop; 5,000 by default. */
    readonly groupMessagesPerTurn?: number | undefined
    /** Number of ranges of offsets that a group keeps in memory for one tenant or key; 256 by default. */
    readonly groupQueueRangesMax?: number | undefined
    /** Number of ranges of unfinished messages from which the keys of a group get backlogs; 75,000 by default. */
    readonly groupCrowdedRanges?: number | undefined
    /** @internal Number of ranges of unfinished messages that fill a group's window. Only tests set it. */
    readonly groupOpenRangesMax?: number | undefined
    /** @internal Number of tenants of a group that have a backlog at one time. Only tests set it. */
    readonly groupTenantsMax?: number | undefined
    /**
     * Milliseconds after a start in which group members may reconnect and claim their messages; 2,000 by default. Only
     * tests set it.
     */
    readonly groupReturnMs?: number | undefined
  }
  /** What an acknowledgement guarantees about a committed batch. */
  readonly durability: Durability
  /** Start of the log. {@link Engine.handleLogStart} reports when it moves. */
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Ranges of offsets that the log has skipped, ascending; none by default. */
  readonly skippedOffsets?: readonly SkippedOffsets[]
  /** For an embedded broker: whether the group member with this id runs in the broker's process. */
  readonly isLocalMember?: ((memberId: number) => boolean) | undefined
  readonly lastAppendTimeMs: number
  /** No batch gets an earlier append time than this, ms since 1970; 0 by default. */
  readonly appendTimeMsMin?: number
  /** Runs of the log, by which reconnecting clients recognize it; none by default. */
  readonly logRuns?: readonly LogRun[]
  readonly outbox: Outbox
  /** The state that results from the whole log. The engine continues with it. Empty by default. */
  readonly state?: CommittedState
  /**
   * The highest feature level that every broker with a copy of the log can read. Only called if a feature needs a
   * level above the log's. Without this function, the highest level of this version is used.
   */
  readableLevel?(): ReadableLevel
  /**
   * Decides what each user may do. By default the users in the log decide, and everything is allowed while there are
   * none.
   */
  readonly authorizer?: Authorizer
}
