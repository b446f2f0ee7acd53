import { appendTimeMsOf, baseOffsetOf, GomqError } from '@gomq/protocol'
import { SEGMENT_SPAN_MAX } from '../../limits.js'
import { type ArchivedObject, listLogs, listObjects } from '../archive-listing.js'
import { orDamage } from '../archive-reading.js'
import type { ArchivedLog } from '../archive-record.js'
import { readBatches } from '../batches-object.js'
import type { ArchiveSource } from './archive-source.js'

/** Pairs of objects that are compared to find out whether two logs have a common past. */
const COMPARED_MAX = 16

/** The other logs at the broker's address that matter to an erasure. */
export interface EarlierLogs {
  /** Those from which the broker's log was restored. A restore uses no offset twice, so its erasures apply to them. */
  readonly logs: readonly ArchivedLog[]
  /** A text for each log that may have the broker's messages, but perhaps other ones at the same offsets. */
  readonly problems: readonly string[]
}

/** Finds the logs that were written before `own`. Logs of other brokers at the same address are left out. */
export async function earlierLogs({ log, store }: ArchiveSource, own: ArchivedLog): Promise<EarlierLogs> {
  const [logs, problems]: [ArchivedLog[], string[]] = [[], []]
  // A restore skips more offsets than a segment can have.
  const mayBeRestored = log.highWatermark > SEGMENT_SPAN_MAX
  for (const logId of await listLogs(store)) {
    const isOfSameDisk = logId.split('.')[0] === own.logId.split('.')[0]
    if (logId === own.logId || !(mayBeRestored || isOfSameDisk)) continue
    const other = { ...own, logId }
    const objects = await listObjects(other)
    if (!isOfSameDisk && (objects.at(-1)?.to ?? 0) > log.highWatermark) continue
    const isEarlier = isOfSameDisk ? undefined : await sharesBatch(own, other, objects)
    if (isEarlier) logs.push(other)
    else if (isEarlier === undefined)
      problems.push(`the log ${logId} in ${store.address} may be an earlier one of this broker, and is left as it is`)
  }
  return { logs, problems }
}

/** Whether two logs have the same batch at some offset; undefined if no offset was found that both have. */
async function sharesBatch(
  own: ArchivedLog,
  other: ArchivedLog,
  objects: readonly ArchivedObject[],
): Promise<boolean | undefined> {
  const timesIn = async (log: ArchivedLog, { key }: ArchivedObject) => {
    const batches = await orDamage(readBatches(log, key))
    return new Map(batches instanceof GomqError ? [] : batches.map((one) => [baseOffsetOf(one), appendTimeMsOf(one)]))
  }
  let left = COMPARED_MAX
  for (const ours of (await listObjects(own)).filter(({ lastTimeMs }) => lastTimeMs > 0)) {
    const overlapping = objects.filter(({ from, to }) => from < ours.to && ours.from < to)
    if (overlapping.length === 0) continue
    const times = await timesIn(own, ours)
    for (const theirs of overlapping) {
      if (left-- === 0) return undefined
      const common = [...(await timesIn(other, theirs))].filter(([offset]) => times.has(offset))
      if (common.length > 0) return common.every(([offset, timeMs]) => times.get(offset) === timeMs)
    }
  }
  return undefined
}
