import { invariant, type Offset } from '@gomq/protocol'
import type { LogParts } from './log-parts.js'
import { indexName, removeSegments, type Segment } from './segment/segment.js'
import { unitStartBefore } from './segment/unit-ends.js'
import { withIndexSpace } from './writing/index-space.js'

/**
 * Truncates the synced part of the log to `to`, where an atomic unit begins. No reads or writes may run meanwhile, and
 * only one change of the log's segments at a time.
 *
 * After a crash between any two steps the log can still be opened. Three rules ensure this. The checkpoint is lowered
 * first. Segments are removed newest first, and each removal is synced before the next. An index is removed before its
 * segment changes.
 */
export async function truncateLog(parts: LogParts, to: Offset): Promise<void> {
  const { context, state, tail, indexes, writer } = parts
  const { fs, folder } = context
  await checkBoundary(parts, to)
  // A running write of an index file reads the index in memory, so it must end before that index changes.
  await writer.indexWrites
  await withIndexSpace(parts, () => writer.checkpoint({ syncedOffset: to }))
  const wasActive = state.active
  while (state.active.baseOffset > to || (state.active.baseOffset === to && isAppendable(state.segments.at(-2))))
    await dropLast(parts)
  const { active } = state
  const index = await indexes.get(active)
  indexes.forget(active)
  if (active !== wasActive) await writer.reopen(active.path)
  await fs.remove(`${folder}/${indexName(active.baseOffset)}`)
  await fs.syncDirectory(folder)
  index.truncate(to)
  await writer.cut(index.bytes)
  tail.truncate(to)
  state.handleTruncated(to)
}

/**
 * Checks `to` before anything is changed. Truncating inside a batch or an atomic unit is a bug. Truncating below the
 * end of a cleaned segment is a bug too, because only committed records are cleaned.
 */
async function checkBoundary(parts: LogParts, to: Offset): Promise<void> {
  const cleaned = parts.state.segments.findLast((segment) => segment.generation > 0)
  invariant(
    cleaned === undefined || cleaned.endOffset <= to,
    `offset ${to} is below what was cleaned, to ${cleaned?.endOffset}`,
  )
  const segment = parts.state.segmentFor(to)
  const index = await parts.indexes.get(segment)
  const entry = index.entryFor(to)
  invariant(index.offsetAt(entry) === to, `offset ${to} is inside a batch`)
  if (segment.generation > 0 || entry === 0) return
  const start = await parts.files.use(segment.path, (file) => unitStartBefore(file, index, entry))
  invariant(start === entry, `offset ${to} is inside an atomic unit that begins at ${index.offsetAt(start)}`)
}

/**
 * Whether batches can be appended to the segment. A cleaned segment never grows again, so the empty segment after it
 * must stay.
 */
function isAppendable(segment: Segment | undefined): boolean {
  return segment !== undefined && segment.generation === 0
}

async function dropLast({ context, state, indexes, files }: LogParts): Promise<void> {
  const gone = state.active
  await files.forget(gone.path)
  await removeSegments(context.fs, context.folder, [gone])
  indexes.forget(gone)
  state.handleLastDropped()
}
