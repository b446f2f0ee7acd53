import { baseOffsetOf, GomqError, isControl, isHole, nextOffsetOf } from '@gomq/protocol'
import { readBase } from '../archive-base.js'
import { logPrefix } from '../archive-keys.js'
import { listBases, listObjects } from '../archive-listing.js'
import { orDamage } from '../archive-reading.js'
import { type ArchivedLog, getRecord, putRecord } from '../archive-record.js'
import { searchLog } from '../archive-search.js'
import { type ArchivedErasures, erasuresOf, listErasures, withoutErased } from '../archived-erasures.js'
import { encodeBatches, readBatches } from '../batches-object.js'
import type { ArchiveSource } from './archive-source.js'
import { purgeSnapshot } from './snapshot-purge.js'

/**
 * Writes the objects of a log again that have, or may quote, messages which were erased since the last time. A purge
 * that is interrupted begins again.
 *
 * @param erasures     the newest list of the log. No upload that ends later has these messages
 * @param checkGoesOn  called before each change
 * @returns a text for each object that is damaged or missing, and so may still have erased bytes
 */
export async function purgeLog(
  source: ArchiveSource,
  log: ArchivedLog,
  erasures: ArchivedErasures,
  checkGoesOn: () => void,
): Promise<string[]> {
  const purgedKey = `${logPrefix(log.logId)}purged`
  const purged = await orDamage(getRecord(log, purgedKey))
  const [ranges = [], purgedAt] = (Array.isArray(purged) ? purged : []) as [number[]?, number?]
  const { erasedAt, offsets } = erasures
  const { offsets: fresh } = erasuresOf(0, offsets.toArray())
  // A release that stored no `purgedAt` has left the control records as they were.
  if (purgedAt !== undefined) for (let i = 0; i < ranges.length; i += 2) fresh.remove(ranges[i]!, ranges[i + 1]!)
  const [first = purgedAt ?? erasedAt] = fresh.toArray()
  if (first >= erasedAt) return []
  const problems: string[] = []
  const touched = new Set<string>()
  for (const { key, from } of await listObjects(log, first)) if (from < erasedAt) touched.add(key)
  for (const { key } of await listBases(log)) {
    const base = await orDamage(readBase(log, key))
    if (base instanceof GomqError) {
      problems.push(base.message)
      continue
    }
    for (const { key, from, to } of base.segments.flatMap(({ parts }) => parts))
      if (from < erasedAt && to > first) touched.add(key)
    checkGoesOn()
    const damage = base.endOffset > first && (await orDamage(purgeSnapshot(source, log, base, erasures)))
    if (damage instanceof GomqError) problems.push(damage.message)
  }
  for (const key of touched) {
    const batches = await orDamage(readBatches(log, key))
    checkGoesOn()
    if (batches instanceof GomqError) {
      problems.push(batches.message)
      continue
    }
    const kept = withoutErased(batches, erasures, source)
    if (batches.some((batch, i) => batch !== kept[i])) await log.store.put(key, encodeBatches(key, kept, log.crc32))
  }
  checkGoesOn()
  await log.store.removeUnfinished?.(logPrefix(log.logId))
  for (const key of (await listErasures(log)).slice(0, -1)) await log.store.delete(key)
  if (problems.length === 0) await putRecord(log, purgedKey, [offsets.toArray(), erasedAt])
  return problems
}

/**
 * Looks for erased messages in the log of another broker, and changes nothing.
 * @returns a text if it has some, or one for each object that cannot be read
 */
export async function unpurgedIn(log: ArchivedLog, { offsets }: ArchivedErasures): Promise<string[]> {
  const problems: string[] = []
  for await (const batch of searchLog(log, Number.POSITIVE_INFINITY, {
    wantsTopic: (topic) => topic !== '',
    wantsRange: (from, to) => offsets.within(from, to).length > 0,
    onProblem: (text) => void problems.push(text),
  })) {
    const [base, end] = [baseOffsetOf(batch), nextOffsetOf(batch)]
    for (let offset = base; offset < end && !isControl(batch); offset++)
      if (offsets.has(offset) && !isHole(batch, offset - base))
        return [`the log ${log.logId} in ${log.store.address} has erased messages, and another broker has written it`]
  }
  return problems
}
