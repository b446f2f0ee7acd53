import { GomqError, type Offset } from '@gomq/protocol'
import type { Ready } from './core/ready.js'
import type { CleanedStretch, ReplicaLog, SnapshotStore } from './replica-log.js'
import type { ReplicationHandler } from './replication.js'
import { SnapshotReceipt } from './snapshot-transfer.js'

/** Actions of a replica that change the log or a snapshot and take time. */
export type LogChange = Extract<
  Ready,
  { kind: 'truncate' | 'reset' | 'beginCleaned' | 'addCleaned' | 'finishCleaned' | 'finishSnapshot' | 'abandon' }
>

/** Whether the disk was full, so that nothing has changed. */
export function isOutOfSpace(error: unknown): boolean {
  return error instanceof GomqError && error.code === 'DISK_FULL'
}

/**
 * Whether a change was refused without any effect, because the disk was full or the received data was damaged. Always
 * false for a truncation or a reset: if one of these fails, the log has failed.
 */
export function isRefused(change: LogChange, error: unknown): boolean {
  if (change.kind === 'truncate' || change.kind === 'reset' || !(error instanceof GomqError)) return false
  return isOutOfSpace(error) || (change.kind === 'finishSnapshot' && error.code === 'CORRUPT_LOG')
}

/** Executes the changes that a follower makes to its log and its snapshots. The replica requests only one at a time. */
export class LogChanges {
  readonly #log: ReplicaLog
  readonly #snapshots: SnapshotStore
  readonly #handler: ReplicationHandler
  #stretch: CleanedStretch | undefined
  #receipt: { readonly parts: SnapshotReceipt; readonly beginOffset: Offset } | undefined

  constructor(log: ReplicaLog, snapshots: SnapshotStore, handler: ReplicationHandler) {
    this.#log = log
    this.#snapshots = snapshots
    this.#handler = handler
  }

  beginSnapshot(beginOffset: Offset, onTaken: () => void): void {
    this.#receipt = { parts: new SnapshotReceipt(this.#snapshots, beginOffset, onTaken), beginOffset }
  }

  addChunk(bytes: Uint8Array): void {
    this.#receipt?.parts.add(bytes)
  }

  /**
   * Makes a change. The promise settles when the change is on disk and the broker was notified.
   * @throws the error of the log. If {@link isRefused} is false for it, the log has failed
   */
  async carryOut(change: LogChange): Promise<void> {
    switch (change.kind) {
      case 'truncate':
        await this.#log.truncate(change.to)
        return this.#handler.handleTruncated(change.to)
      case 'reset':
        await this.#log.reset(change.to)
        return this.#handler.handleTruncated(change.to)
      case 'beginCleaned': {
        const { endOffset, epochStarts } = change
        this.#stretch = await this.#log.receiveCleaned({ endOffset, epochStarts })
        return
      }
      case 'addCleaned':
        for (const batch of change.batches) await this.#stretch?.add(batch)
        return
      case 'finishCleaned': {
        const stretch = this.#stretch
        this.#stretch = undefined
        return stretch?.finish()
      }
      case 'finishSnapshot':
        return this.#finishSnapshot()
      case 'abandon':
        return this.abandon()
    }
  }

  /** Discards the data that is being received. */
  async abandon(): Promise<void> {
    const stretch = this.#stretch
    const receipt = this.#receipt
    this.#stretch = undefined
    this.#receipt = undefined
    await stretch?.abandon()
    await receipt?.parts.abandon()
  }

  async #finishSnapshot(): Promise<void> {
    const receipt = this.#receipt
    this.#receipt = undefined
    if (receipt === undefined) throw new GomqError('INTERNAL', 'a snapshot ended that had not started')
    await receipt.parts.finish()
    this.#handler.handleSnapshotInstalled(receipt.beginOffset)
  }
}
