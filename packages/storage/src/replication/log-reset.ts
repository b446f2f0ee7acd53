import type { Epoch, Offset } from '@gomq/protocol'
import { emptyDirectory } from '../empty-directory.js'
import type { LogParts } from '../log-parts.js'
import { createSegment } from '../log-recovery.js'
import { withIndexSpace } from '../writing/index-space.js'

/**
 * Removes all segments and snapshots. The log then begins and ends at `offset`. No reads or writes may run meanwhile.
 *
 *     checkpoint: emptying, begins at offset -> snapshots, segments -> a new segment -> checkpoint: begins at offset
 *
 * If a crash happens before the first checkpoint, the old log is unchanged. If it happens later, the next start
 * finishes the removal. The second checkpoint must be written before anything is appended, otherwise the next start
 * would remove the new batches.
 */
export async function resetLog(parts: LogParts, offset: Offset): Promise<void> {
  const { context, state, tail, indexes, files, writer } = parts
  const { fs, directory, folder } = context
  await withIndexSpace(parts, () =>
    writer.checkpoint({
      syncedOffset: offset,
      epoch: 0 as Epoch,
      logStartOffset: offset,
      snapshotNeededFrom: offset,
      tombstones: [offset, []],
      isEmptying: true,
    }),
  )
  await files.close()
  for (const segment of state.segments) indexes.forget(segment)
  await emptyDirectory(fs, directory)
  const { segment, file } = await createSegment(fs, folder, offset)
  await file.close()
  await writer.reopen(segment.path)
  tail.truncate(0 as Offset)
  state.handleReset(segment)
  await writer.checkpoint()
}
