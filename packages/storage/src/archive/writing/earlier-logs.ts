import { appendTimeMsOf, baseOffsetOf, GomqError } from '@gomq/protocol'
import { SEGMENT_SPAN_MAX } from '../../limits.js'
import { type ArchivedObject, listLogs, listObjects } from '../archive-listing.js'
import { orDamage } from '../archive-reading.js'
import type { ArchivedLog } from '../archive-record.js'
import { readBatches } from '../batches-object.js'
import type { ArchiveSource } from './archive-source.js'

/** Pairs of objects that are compared to find out whether two logs have a common past. */
const COMPARED_MAX = 16

/** Equal batches that settle it. The first ones of two brokers that were started together may have the same time. */
const EQUAL_MIN = 8

/** The other logs at the broker's address that matter to an erasure. */
export interface EarlierLogs {
  /** Those from which the broker's log was restored. A restore uses no offset twice, so its erasures apply to them. */
  readonly logs: readonly ArchivedLog[]
  /** Those with a common past that another broker has written since this log began. They are not ours to change. */
  readonly branches: readonly ArchivedLog[]
  /** A text for each log that may have the broker's messages, but perhaps other ones at the same offsets. */
  readonly problems: readonly string[]
}

interface ListedLog {
  readonly log: ArchivedLog
  readonly objects: readonly ArchivedObject[]
  readonly end: number
}

/** Finds the logs that have a common past with `own`. Logs of unrelated brokers at the same address are left out. */
export async function earlierLogs({ log, store }: ArchiveSource, own: ArchivedLog): Promise<EarlierLogs> {
  const [logs, branches, problems]: [ArchivedLog[], ArchivedLog[], string[]] = [[], [], []]
  const others: ListedLog[] = []
  for (const logId of await listLogs(store)) if (logId !== own.logId) others.push(await listed({ ...own, logId }))
  if (others.length === 0) return { logs, branches, problems }
  const related = [await listed(own)]
  const beganAtMs = restoredAtMs(related[0]!.objects)
  // The newest first: retention may have left a log nothing in common with the one before the last.
  for (const other of others.sort((a, b) => b.end - a.end)) {
    const { logId } = other.log
    const isOfSameDisk = logId.split('.')[0] === own.logId.split('.')[0]
    // A restore skips more offsets than a segment can have.
    if (!isOfSameDisk && Math.max(log.highWatermark, other.end) <= SEGMENT_SPAN_MAX) continue
    let isRelated: boolean | undefined
    for (const known of isOfSameDisk ? [] : related) isRelated ??= await sharesBatches(known, other)
    if (isRelated === undefined)
      problems.push(`the log ${logId} in ${store.address} may have messages of this broker, and is left as it is`)
    if (!isRelated) continue
    related.push(other)
    const isBranch = other.end > log.highWatermark || other.objects.some(({ lastTimeMs }) => lastTimeMs > beganAtMs)
    if (isBranch) branches.push(other.log)
    else logs.push(other.log)
  }
  return { logs, branches, problems }
}

async function listed(log: ArchivedLog): Promise<ListedLog> {
  const objects = await listObjects(log)
  return { log, objects, end: objects.at(-1)?.to ?? 0 }
}

/** The first time that a restored log has of its own. What the restore itself appends has the time before it. */
function restoredAtMs(objects: readonly ArchivedObject[]): number {
  const timesOf = (some: readonly ArchivedObject[]) => some.flatMap((one) => [one.firstTimeMs, one.lastTimeMs])
  const after = objects.findLastIndex(({ from, to }) => to - from > SEGMENT_SPAN_MAX) + 1
  const beforeMs = timesOf(objects.slice(0, after)).findLast(Boolean) ?? 0
  return timesOf(objects.slice(after)).find((timeMs) => timeMs > beforeMs) ?? Number.POSITIVE_INFINITY
}

/** Whether two logs have the same batches at some offsets; undefined if no offset was found that both have. */
async function sharesBatches(known: ListedLog, other: ListedLog): Promise<boolean | undefined> {
  const timesIn = async ({ log }: ListedLog, { key }: ArchivedObject) => {
    const batches = await orDamage(readBatches(log, key))
    return new Map(batches instanceof GomqError ? [] : batches.map((one) => [baseOffsetOf(one), appendTimeMsOf(one)]))
  }
  const hasBatches = ({ lastTimeMs }: ArchivedObject) => lastTimeMs > 0
  let [left, equal] = [COMPARED_MAX, 0]
  for (const ours of known.objects.filter(hasBatches)) {
    const overlapping = other.objects.filter((one) => hasBatches(one) && one.from < ours.to && ours.from < one.to)
    if (overlapping.length === 0) continue
    const times = await timesIn(known, ours)
    const offsets = [...times.keys()]
    for (const theirs of overlapping) {
      // A cleaned part of the log has few batches in a wide range.
      if (!offsets.some((offset) => theirs.from <= offset && offset < theirs.to)) continue
      const common = [...(await timesIn(other, theirs))].filter(([offset]) => times.has(offset))
      if (common.some(([offset, timeMs]) => times.get(offset) !== timeMs)) return false
      equal += common.length
      if (equal >= EQUAL_MIN || --left === 0) return equal > 0 || undefined
    }
  }
  return equal > 0 || undefined
}
