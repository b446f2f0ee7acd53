import type { Epoch, Offset } from '@gomq/protocol'
import type { Compaction } from './core/compaction.js'
import type { DiskCondition, DiskReport, MajorityDisks } from './core/disk-condition.js'
import type { EpochStart } from './replica-log.js'

/** The reason why no publish is stored at the moment. */
export interface Outage {
  /** `waiting`: publishers get no answer until the outage is over. `refused`: they get an error at once. */
  readonly publishes: 'waiting' | 'refused'
  /** The cause and what to do, as text for people. */
  readonly reason: string
}

/** The messages between brokers. The leader opens the link and sends the first message. */
export type ReplicaMessage =
  /** From the leader: its identity. All further messages of the link belong to this epoch. */
  | {
      readonly kind: 'hello'
      readonly clusterUuid: string
      readonly id: string
      readonly storeId: string
      readonly epoch: Epoch
    }
  /** From the follower: the state of its log. */
  | {
      readonly kind: 'welcome'
      readonly id: string
      readonly storeId: string
      readonly logStartOffset: Offset
      readonly logEndOffset: Offset
      readonly highWatermark: Offset
      readonly epochStarts: readonly EpochStart[]
      /**
       * Offset up to which the follower's state has applied the log. If the leader's cleaner has removed control
       * records at or above this offset, the follower needs a snapshot.
       */
      readonly appliedOffset: Offset
      /** Whether the follower knows that it lacks records it had confirmed (R25). */
      readonly isBehind?: boolean
    }
  /**
   * From the follower: it follows a higher epoch, belongs to another cluster, or has committed records that the leader
   * lacks. From the leader: the follower lacks records that it had confirmed. The link is closed afterwards.
   */
  | { readonly kind: 'refuse'; readonly epoch: Epoch; readonly reason: string }
  /** From the leader: truncate the log at this offset, where the two logs diverge, and continue from there (R13). */
  | {
      readonly kind: 'cut'
      readonly offset: Offset
      readonly highWatermark: Offset
      /** Other copies may have removed tombstones below this offset, so compact before answering (R21). */
      readonly tombstonesTo?: Offset
    }
  /** From the leader: empty the log and begin again at this offset. */
  | { readonly kind: 'reset'; readonly offset: Offset }
  /** From the leader: a snapshot follows in chunks, of which the last one is empty. */
  | { readonly kind: 'snapshot'; readonly beginOffset: Offset; readonly bytes: number }
  | { readonly kind: 'chunk'; readonly bytes: Uint8Array }
  /**
   * From the leader: the next batches for the follower's log. Without batches it is a heartbeat. `outage` says why
   * nothing commits.
   */
  | {
      readonly kind: 'append'
      readonly highWatermark: Offset
      readonly batches: readonly Uint8Array[]
      readonly outage?: Outage | undefined
    }
  /** From the leader: the batches of the following `cleanedBatches` become one cleaned segment up to `endOffset`. */
  | { readonly kind: 'cleaned'; readonly endOffset: Offset; readonly epochStarts: readonly EpochStart[] }
  | { readonly kind: 'cleanedBatches'; readonly batches: readonly Uint8Array[] }
  | { readonly kind: 'cleanedEnd' }
  /**
   * From the follower: its log below `offset` is on disk and matches the leader's (R4). Also answers a heartbeat.
   * `scrubbedTo` names the last request for a scrub that the follower has carried out. `disk` is left out while its
   * disk is quick and sound.
   */
  | {
      readonly kind: 'synced'
      readonly offset: Offset
      readonly scrubbedTo?: number
      readonly disk?: DiskCondition
      readonly compaction?: Compaction
    }
  /** From the leader, only to a follower that has sent its `compaction`: that of the in-sync set. */
  | ({ readonly kind: 'compacted' } & Compaction)
  /** From a leader that has lost the coordinator (R29). `askedMs` counts from its election. */
  | { readonly kind: 'askPromise'; readonly askedMs: number }
  /** The answer: the follower does not stand for election for `forMs`. */
  | { readonly kind: 'promise'; readonly askedMs: number; readonly forMs: number }
  /** From the follower, at each tick (R28). `isBusy`: it can answer nothing else until its disk has finished. */
  | ({ readonly kind: 'disk'; readonly isBusy: boolean } & DiskReport)
  /** The answer. */
  | ({ readonly kind: 'majorityDisks' } & MajorityDisks)
  /** From the leader: it has resigned, so the follower may try to become the leader at once. */
  | { readonly kind: 'handover' }
  /** From any broker, on a link of its own: it needs committed batches of this copy to repair its own (R28). */
  | {
      readonly kind: 'fetch'
      readonly clusterUuid: string
      readonly storeId: string
      readonly from: Offset
      readonly bytesMax: number
    }
  /** The answer. Batches below `nextOffset` that are missing were cleaned away. */
  | {
      readonly kind: 'fetched'
      readonly batches: readonly Uint8Array[]
      readonly nextOffset: Offset
      /** The sender has removed no tombstone from this offset on. */
      readonly tombstonesTo: Offset
    }
