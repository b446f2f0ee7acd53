import type { Epoch, Offset } from '@gomq/protocol'
import type { BrokerAddresses, CopyMark, Replica } from '../cluster-view.js'
import type { ReplicaMessage } from '../messages.js'
import type { EpochStart, ReplicaRecord } from '../replica-log.js'

/** Identifies a link between the replica and its driver. */
export type LinkId = number

/** The current leader, as a broker reports it to clients. */
export interface KnownLeader {
  readonly id: string
  readonly addresses: BrokerAddresses
  readonly epoch: Epoch
}

/**
 * The actions that the driver must execute, in the given order. Actions that take time are started in this order. When
 * one has ended, the driver calls the `handle*` method named in the action's comment. At most one change of the log is
 * in progress at a time.
 */
export type Ready =
  /** Save the replica record; then `handlePersisted`. One at a time. */
  | { readonly kind: 'persist'; readonly record: ReplicaRecord }
  /** Form the cluster; then `handleFormOutcome`. */
  | { readonly kind: 'form'; readonly replicas: number; readonly members: readonly Replica[] }
  /**
   * Ask for leadership under the lease with this id; then `handleCampaignOutcome`. If the outcome is unknown, the
   * driver first reads the view until a read succeeds.
   */
  | {
      readonly kind: 'campaign'
      readonly token: number
      readonly leaseId: string
      readonly epoch: Epoch
      readonly members: readonly Replica[]
      readonly inSyncRevision: number
    }
  /** Change the in-sync set; then `handleInSyncOutcome` with the same token. */
  | {
      readonly kind: 'changeInSync'
      readonly token: number
      readonly epoch: Epoch
      readonly members: readonly Replica[]
      readonly leaderRevision: number
      readonly inSyncRevision: number
    }
  /** Remove the leader's key; then `handleRemoveOutcome`. */
  | { readonly kind: 'removeLeader'; readonly leaderRevision: number }
  /** Set the mark of this copy; then `handleMarkOutcome`. */
  | {
      readonly kind: 'markCopy'
      readonly mark: Omit<CopyMark, 'modRevision'>
      readonly revision: number
      readonly gone: readonly Replica[]
    }
  /** Read the view as soon as possible; then `handleView`. */
  | { readonly kind: 'readView' }
  /** Revoke the lease with this id. The next round requests another one. */
  | { readonly kind: 'dropLease'; readonly leaseId: string }
  /** Open a link only to find out whether a process listens; then `handleProbed`. */
  | { readonly kind: 'probe'; readonly address: string; readonly leaderRevision: number }
  /** Open a link; then `handleLinkOpened` or `handleLinkClosed`. */
  | { readonly kind: 'openLink'; readonly link: LinkId; readonly address: string }
  | { readonly kind: 'closeLink'; readonly link: LinkId }
  | { readonly kind: 'send'; readonly link: LinkId; readonly message: ReplicaMessage }
  /** Read the log for a follower; then `handleLogRead` of the leadership, or `handleLinkClosed` if the read failed. */
  | { readonly kind: 'readLog'; readonly link: LinkId; readonly from: Offset; readonly bytesMax: number }
  /** Open the newest snapshot; then `handleSnapshotOpened` of the leadership. */
  | { readonly kind: 'openSnapshot'; readonly link: LinkId }
  /** Read a part of the snapshot; then `handleSnapshotRead` of the leadership, or `handleLinkClosed`. */
  | { readonly kind: 'readSnapshot'; readonly link: LinkId; readonly position: number; readonly length: number }
  | { readonly kind: 'closeSnapshot'; readonly link: LinkId }
  | { readonly kind: 'append'; readonly batch: Uint8Array }
  /** Truncate the log and notify the broker; then `handleLogChanged`. */
  | { readonly kind: 'truncate'; readonly to: Offset }
  /** Remove the values that records below `to` have replaced; then `handleLogChanged`. */
  | { readonly kind: 'compact'; readonly to: Offset }
  /** Empty the log and notify the broker; then `handleLogChanged`. */
  | { readonly kind: 'reset'; readonly to: Offset }
  /**
   * Begin to receive a cleaned stretch; then `handleLogChanged`. For this and the actions below, `handleLogChanged`
   * also reports a failure because of a full disk or damaged data.
   */
  | { readonly kind: 'beginCleaned'; readonly endOffset: Offset; readonly epochStarts: readonly EpochStart[] }
  /** Then `handleLogChanged`. */
  | { readonly kind: 'addCleaned'; readonly batches: readonly Uint8Array[] }
  /** Then `handleLogChanged`. */
  | { readonly kind: 'finishCleaned' }
  /** Discard the cleaned stretch or the snapshot that is being received; then `handleLogChanged`. */
  | { readonly kind: 'abandon' }
  /** Begin to receive a snapshot. */
  | { readonly kind: 'beginSnapshot'; readonly beginOffset: Offset }
  /** Store a part of the snapshot; then `handleChunkTaken`. */
  | { readonly kind: 'addChunk'; readonly bytes: Uint8Array }
  /** Install the snapshot and notify the broker; then `handleLogChanged`. */
  | { readonly kind: 'finishSnapshot' }
  /** Raise the high watermark and notify the broker. */
  | { readonly kind: 'commit'; readonly offset: Offset }
  /** Notify the broker that it leads. */
  | { readonly kind: 'lead'; readonly epoch: Epoch }
  | { readonly kind: 'follow'; readonly leader: KnownLeader | undefined }
  | { readonly kind: 'suspend'; readonly isSuspended: boolean }
  /** Report a problem to the operator. The broker continues. */
  | { readonly kind: 'warn'; readonly reason: string }
  | { readonly kind: 'fail'; readonly error: Error }

/** Adds an action. Actions are executed in the order in which they were added. */
export type Emit = (ready: Ready) => void
