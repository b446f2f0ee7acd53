import type { Crc32, Epoch } from '@gomq/protocol'
import { type FileSystem, type Log, offsetAfterLoss, offsetWithoutLoss, replicaLog, writeSnapshot } from '@gomq/storage'
import type { Roles } from './roles.js'

/**
 * Moves the end of a cluster's log above every offset that other copies may have used. `epoch` is recorded as starting
 * at the old log end offset, so that a copy with more records is truncated there.
 *
 * The snapshot is written first, because a log with skipped offsets needs a snapshot that begins after them. After a
 * crash between the two steps the snapshot is ahead of the log, and the next start ignores it.
 */
export async function skipOffsets(
  parts: {
    readonly fs: FileSystem
    readonly directory: string
    readonly crc32: Crc32
    readonly log: Log
    readonly roles: Roles
    readonly nowMs: number
  },
  epoch: Epoch,
  isLossless = false,
): Promise<void> {
  const { fs, directory, crc32, log, roles, nowMs } = parts
  const startOffset = log.logEndOffset
  const endOffset = (isLossless ? offsetWithoutLoss : offsetAfterLoss)(startOffset, nowMs)
  const entries = await roles.wholeState()
  await writeSnapshot({ fs, directory, crc32, beginOffset: endOffset, endOffset: () => endOffset, entries })
  const skipped = await replicaLog(log).receiveCleaned({ endOffset, epochStarts: [{ epoch, startOffset }] })
  await skipped.finish()
}
