import {
  appendTimeMsOf,
  baseOffsetOf,
  GomqError,
  isControl,
  isDelayed,
  isOfQueue,
  type Offset,
  publishedTopicOf,
  RESULTS_PREFIX,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { dumpLog, readLogOrigin } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { ExportWriter } from '../../messages/export-writer.js'
import { exportedSchedule } from '../../messages/exported-schedule.js'
import { withSteps } from '../../messages/exported-steps.js'
import { SavedValues } from '../../messages/saved-values.js'
import { storedRecordsOf } from '../../messages/stored-records.js'
import { WaitingMessages } from '../../messages/waiting-messages.js'
import type { Reporter } from '../../output/reporter.js'
import type { LogPoint } from '../../program/options.js'
import { unixTimeAmong } from '../../program/unix-times.js'

/** Cleaning leaves gaps, so a number counts as an offset of the log if a record is within this distance. */
const NEAR_OFFSETS = 1_000_000

/** Options of `log export`. */
export interface ExportFlags {
  /** First message to export. */
  readonly from?: LogPoint
  /** Message to stop before. */
  readonly to?: LogPoint
  /** Read while a broker uses the directory. */
  readonly live?: boolean
}

/**
 * Prints the messages and schedules of a data directory or a backup, one per line, for `log import`. Reports what
 * cannot be read, and then exits with code 65.
 */
export async function exportMessages(
  {
    directory,
    topics,
    from,
    to,
    live = false,
  }: { readonly directory: string; readonly topics: readonly string[] } & ExportFlags,
  reporter: Reporter,
): Promise<void> {
  const writer = new ExportWriter(reporter, topics, await readLogOrigin(nodeFileSystem(), directory, crc32))
  const mistake = await unixTimeAmong({ from, to }, (offset) => hasRecordNear(directory, live, offset))
  // A script may write 2147483647 for "no end", so it is not refused.
  if (mistake !== undefined) reporter.warn(mistake)
  const range = {
    ...(from?.offset !== undefined && { from: from.offset as Offset }),
    ...(to?.offset !== undefined && { to: to.offset as Offset }),
  }
  /** Loaded at the first batch that is delayed or has wanted jobs; null: it cannot be loaded. */
  let waiting: WaitingMessages | null | undefined
  let saved: SavedValues | undefined
  const savedAt = (source: number) =>
    (saved ??= new SavedValues(directory, waiting!.sources)).recordAt(source as Offset)
  for await (const piece of dumpLog({ fs: nodeFileSystem(), directory, crc32, isLive: live, ...range })) {
    if (piece.kind === 'damage') {
      writer.warn(
        `offsets ${piece.offsets[0]} to ${piece.offsets[1] ?? '?'} cannot be read; see gomqctl log verify ${directory}`,
      )
      continue
    }
    const { batch } = piece
    if (to?.timeMs !== undefined && appendTimeMsOf(batch) >= to.timeMs) break
    const topic = isControl(batch) ? '' : publishedTopicOf(batch)
    const isWanted = !isControl(batch) && writer.selects(topic)
    const hasJobs = isWanted && isOfQueue(topic)
    if ((isDelayed(batch) || hasJobs) && waiting === undefined) waiting = await loadWaiting(directory, writer)
    waiting?.handleRead(batch)
    // Later batches of a running broker may hold messages that were just exported as waiting.
    if (waiting && baseOffsetOf(batch) >= waiting.endOffset) break
    if (isControl(batch) || appendTimeMsOf(batch) < (from?.timeMs ?? 0)) continue
    if (!isWanted || topic.startsWith(RESULTS_PREFIX)) continue
    for (const record of storedRecordsOf(batch)) {
      if (record.offset < (from?.offset ?? 0) || record.offset >= (to?.offset ?? Number.POSITIVE_INFINITY)) continue
      const found = hasJobs ? waiting?.jobAt(record.offset) : undefined
      const dueMs = !hasJobs && isDelayed(batch) ? waiting?.dueMsOf(batch, record.offset) : found?.dueMs
      if (hasJobs ? found === undefined : isDelayed(batch) && dueMs === undefined) continue
      const content = found && found.source !== record.offset ? await savedAt(found.source) : record
      const checkpoint = found?.checkpointAt === undefined ? undefined : await savedAt(found.checkpointAt)
      const whole = found?.stepsAt ? await withSteps(found, found.stepsAt, savedAt) : found
      const drained = writer.write(batch, content, dueMs, whole, checkpoint)
      if (drained !== undefined) await drained
    }
    if (!writer.hasReader) return
  }
  // Schedules have no place among the messages, so a range has none.
  if (from === undefined && to === undefined) {
    if (waiting === undefined) waiting = await loadWaiting(directory, writer)
    for (const schedule of waiting?.schedules ?? []) await writer.writeSchedule(exportedSchedule(schedule))
  }
  await writer.flush()
  const missing = live ? (waiting?.countMissing() ?? 0) : 0
  if (missing > 0)
    writer.warn(`the broker cleaned away up to ${missing} delayed messages meanwhile; export a backup instead`)
  writer.report()
}

async function hasRecordNear(directory: string, isLive: boolean, offset: number): Promise<boolean> {
  const [from, to] = [offset - NEAR_OFFSETS, offset + NEAR_OFFSETS] as [Offset, Offset]
  for await (const _ of dumpLog({ fs: nodeFileSystem(), directory, crc32, isLive, from, to })) return true
  return false
}

/** The other messages can be exported without the state, which matters when a damaged log is rescued. */
async function loadWaiting(directory: string, writer: ExportWriter): Promise<WaitingMessages | null> {
  try {
    return await WaitingMessages.load(directory)
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    writer.warn(
      `jobs, schedules and delayed messages are left out, because it is not known which of them still wait: ${error.message}`,
    )
    return null
  }
}
