import { appendTimeMsOf, baseOffsetOf, GomqError, nextOffsetOf, type Offset } from '@gomq/protocol'
import { SKIPPED_OFFSETS_MIN } from '../../limits.js'
import { type ArchivedObject, listLogs, listObjects } from '../archive-listing.js'
import type { ArchivedLog } from '../archive-record.js'
import type { ArchiveSource } from './archive-source.js'

/** The newest log in the archive that has the broker's identity: `id`, `id.2`, `id.3` and so on. */
export async function newestLog(source: ArchiveSource): Promise<ArchivedLog> {
  const { store, crc32, log } = source
  const id = source.clusterId() ?? log.storeId
  if (id === '') throw new GomqError('NO_LEADER', 'this broker does not know its cluster yet')
  let newest = 1
  for await (const { key } of store.list(`${id}.`, { isShallow: true }))
    newest = Math.max(newest, Number(key.slice(id.length + 1, -1)) || 0)
  return { store, crc32, logId: newest === 1 ? id : `${id}.${newest}` }
}

/**
 * The log in the archive that the broker continues, with its objects. A disk that went back in time, or a recovered
 * cluster, has lost batches that the archive has. It begins a new log, so that both histories stay whole.
 */
export async function continuedLog(source: ArchiveSource): Promise<[ArchivedLog, ArchivedObject[]]> {
  const archived = await newestLog(source)
  const objects = await listObjects(archived)
  if (objects.length === 0) await warnOfOtherLogs(source)
  if (objects.length === 0 || (await continues(source, objects.at(-1)!))) return [archived, objects]
  const [id, number = 1] = archived.logId.split('.')
  const logId = `${id}.${Number(number) + 1}`
  source.notes.warn(
    { before: archived.logId, logId },
    'the archive has messages that this log has lost; they stay there, and this log is archived under a new id',
  )
  return [{ ...archived, logId }, []]
}

/** A broker that has lost its disk looks like a new one. A restored log has skipped offsets, and is meant to be new. */
async function warnOfOtherLogs({ log, store, notes }: ArchiveSource): Promise<void> {
  const logs = log.highWatermark < SKIPPED_OFFSETS_MIN ? await listLogs(store) : []
  if (logs.length > 0)
    notes.warn(
      { address: store.address, logs },
      "the archive already has a log, and this broker begins another one without its messages; if the disk was lost, stop the broker, empty its data directory, and run 'gomqctl log restore' with one of these logs",
    )
}

async function continues(source: ArchiveSource, { to, lastTimeMs, isThinned }: ArchivedObject): Promise<boolean> {
  const { log } = source
  if (to > log.highWatermark) {
    if (source.clusterId() === undefined) return false
    // A cluster loses no committed batch without skipping offsets.
    throw new GomqError('NOT_LEADER', 'the archive is ahead of this broker, so another broker has led meanwhile')
  }
  if (log.skippedOffsets.some((skipped) => skipped.from < to && to < skipped.to)) return false
  if (isThinned || to <= log.logStartOffset) return true
  const [batch] = (await log.read({ from: (to - 1) as Offset, bytesMax: 1 })).batches
  const isCleaned = batch === undefined || baseOffsetOf(batch) >= to
  return isCleaned || (nextOffsetOf(batch) === to && appendTimeMsOf(batch) === lastTimeMs)
}
