import { baseOffsetOf, GomqError, type Offset } from '@gomq/protocol'
import { type ArchiveBase, type BaseSegment, partKeysOf, putBase, readBase } from '../archive-base.js'
import { batchesKey, numbersOf } from '../archive-keys.js'
import { type ArchivedObject, type ListedBase, listBases, listParts } from '../archive-listing.js'
import { orDamage } from '../archive-reading.js'
import { addErasures } from '../archived-erasures.js'
import { readBatches } from '../batches-object.js'
import { putSignOfLife } from '../heartbeat.js'
import type { ListedObject } from '../object-store.js'
import { type ArchiveSource, wholeFrom } from './archive-source.js'
import { BaseUpload } from './base-upload.js'
import { earlierLogs } from './earlier-logs.js'
import type { LogCopy } from './log-copy.js'
import { purgeLog, unpurgedIn } from './log-purge.js'
import { coveredObjects, expired, joinedRuns } from './maintenance-plan.js'
import { purgeVersions } from './version-purge.js'

/** The keys in one answer of S3 to a listing. */
const KEYS_PER_PAGE = 1000

/**
 * The work on an archive that can wait: bases, joining, and removing what is old or erased. Each step leaves an archive
 * that can be restored, so a crash or a new leader needs no recovery.
 */
export class ArchiveMaintenance {
  readonly #source: ArchiveSource
  readonly #copy: LogCopy
  readonly #copyTo: (offset: Offset) => Promise<void>
  #upload: BaseUpload | undefined
  #ranAtMs = Number.NEGATIVE_INFINITY
  #tidiedAtMs = Number.NEGATIVE_INFINITY
  /** End of the archive when it was last left with nothing to do. */
  #tidiedTo: Offset | undefined
  /** The last check for lost objects: its time, the end of the archive then, and when the next one may list them. */
  #checked: { readonly atMs: number; readonly to: number; readonly listsAtMs: number }
  #partsBytes = 0
  /** The erasures below this offset are out of all objects. */
  #purgedAt = 0
  /** Whether there may be parts that no base needs. */
  #hasLooseParts = true

  /** @param copyTo  settles when the batches below this offset are copied */
  constructor(source: ArchiveSource, copy: LogCopy, copyTo: (offset: Offset) => Promise<void>) {
    this.#source = source
    this.#copy = copy
    this.#copyTo = copyTo
    this.#checked = { atMs: source.nowMs(), to: copy.endOffset, listsAtMs: 0 }
  }

  /** Whether a restore cannot reach the end of the archive, although the log has nothing that would fill the gap. */
  get lacksBase(): boolean {
    const { restorableTo = -1, endOffset, nextOffset } = this.#copy
    return nextOffset >= endOffset && restorableTo < endOffset
  }

  /** Makes the next {@link run} a whole round. */
  hurry(): void {
    this.#ranAtMs = Number.NEGATIVE_INFINITY
  }

  /** Does what is due. One call at a time. */
  async run(): Promise<void> {
    const { brokerId, limits, nowMs } = this.#source
    await this.#check()
    if (this.#upload !== undefined || this.lacksBase || this.#isBaseDue()) await this.makeBase()
    const atMs = nowMs()
    if (atMs - this.#ranAtMs < limits.upkeepMs) return
    this.#ranAtMs = atMs
    try {
      await putSignOfLife(this.#copy.archived, { brokerId, atMs })
      if (this.#tidiedTo !== this.#copy.endOffset || atMs - this.#tidiedAtMs >= limits.baseMs) await this.#tidy()
    } catch (error) {
      this.hurry()
      throw error
    }
  }

  /** Stores a new base, unless the archive gets a gap meanwhile. */
  async makeBase(): Promise<void> {
    const copy = this.#copy
    this.#upload ??= new BaseUpload(this.#source, copy, await this.#sharedSegments())
    this.#hasLooseParts = true
    const base = await this.#upload.run()
    await this.#copyTo(base.endOffset)
    if (copy.replayableTo(base.batchesFrom) < base.endOffset) return
    copy.checkGoesOn()
    await putBase(copy.archived, base)
    const { endOffset, timeMs, batchesFrom } = base
    copy.base = { endOffset, timeMs, batchesFrom }
    copy.bytesSinceBase = 0
    this.#upload = undefined
    this.#tidiedTo = undefined
    this.#source.notes.info({ logId: copy.archived.logId, endOffset }, 'the archive has a new base')
  }

  /**
   * Gets the erased messages out of the objects, also out of those of earlier logs. Not beside {@link run}.
   * @returns a text for each place that it could not reach
   */
  async purge(): Promise<string[]> {
    const [source, copy] = [this.#source, this.#copy]
    // An unfinished base has parts that no manifest names yet.
    if (this.#upload !== undefined) await this.makeBase()
    if (this.#hasLooseParts && this.#upload === undefined) await this.#removeLooseParts(await listBases(copy.archived))
    const { archived, erasures } = copy
    const { erasedAt } = erasures
    if (erasedAt <= this.#purgedAt) return []
    const checkGoesOn = () => copy.checkGoesOn()
    const problems = await purgeLog(source, archived, erasures, checkGoesOn)
    const earlier = await earlierLogs(source, archived)
    problems.push(...earlier.problems)
    for (const log of earlier.logs) {
      const all = await orDamage(addErasures(log, erasures))
      problems.push(...(all instanceof GomqError ? [all.message] : await purgeLog(source, log, all, checkGoesOn)))
    }
    for (const log of earlier.branches) problems.push(...(await unpurgedIn(log, erasures)))
    if (problems.length > 0) source.notes.warn({ problems }, 'erased messages may still be in the archive')
    else {
      this.#purgedAt = erasedAt
      source.notes.info({ erasedAt }, 'all erased messages are out of the archive')
    }
    return problems
  }

  /** Deletes the old versions that {@link purge} and earlier work have left. Only an erasure may ask for that. */
  async purgeVersions(): Promise<string[]> {
    const { archived } = this.#copy
    if (archived.store.versions === undefined) return []
    const logIds = [archived, ...(await earlierLogs(this.#source, archived)).logs].map(({ logId }) => logId)
    return purgeVersions(archived.store, logIds, () => this.#copy.checkGoesOn())
  }

  /**
   * Checks whether the store still has what the newest restore needs. Each check notices an emptied one. A listing
   * of many pages is made more rarely, so that the cost stays the same as the archive grows.
   */
  async #check(): Promise<void> {
    const copy = this.#copy
    const [atMs, to, { checkMs }] = [this.#source.nowMs(), copy.endOffset, this.#source.limits]
    let { listsAtMs } = this.#checked
    if (to === this.#checked.to || atMs - this.#checked.atMs < checkMs) return
    if (atMs >= listsAtMs || !(await copy.hasBase())) {
      const { keyCount } = await copy.survey(copy.base?.batchesFrom ?? 0)
      listsAtMs = atMs + Math.floor(keyCount / KEYS_PER_PAGE + 1) * checkMs
      await this.#copyTo(to)
    }
    this.#checked = { atMs, to, listsAtMs }
  }

  #isBaseDue(): boolean {
    const { log, limits, nowMs } = this.#source
    const { base, bytesSinceBase } = this.#copy
    if (base === undefined) return false
    if (bytesSinceBase >= limits.baseBytes && bytesSinceBase >= 2 * log.bytes) return true
    const hasChanged = log.highWatermark > base.endOffset || wholeFrom(log) > base.batchesFrom
    return hasChanged && nowMs() - base.timeMs >= limits.baseMs
  }

  /** The segments of the newest base that a new one can use again. */
  async #sharedSegments(): Promise<readonly BaseSegment[]> {
    const listed = (await listBases(this.#copy.archived)).at(-1)
    const base = listed && (await this.#readBase(listed))
    const { storeId, tombstones, epochStarts } = this.#source.log
    if (base?.storeId !== storeId) return []
    // Another leader may have rebuilt this log since. Then segments of the same name have other content.
    if (tombstones.removed.to > base.endOffset && epochStarts.at(-1)!.startOffset >= base.endOffset) return []
    const stored = new Set((await listParts(this.#copy.archived)).map(({ key }) => key))
    return base.segments.filter(({ parts }) => parts.every(({ key }) => stored.has(key)))
  }

  async #tidy(): Promise<void> {
    const copy = this.#copy
    const { keepMs = Number.POSITIVE_INFINITY, limits, nowMs } = this.#source
    const { endOffset, erasures, storedBytes } = copy
    const { objects, bases } = await copy.survey(0)
    const old = expired(bases, objects, nowMs() - keepMs)
    // Joined objects are removed only now, one round later, because a restore may have listed them.
    const removed = new Set([...old.objects, ...coveredObjects(objects)])
    await this.#delete([...old.bases, ...removed])
    const [keptBases, kept] = [bases.slice(old.bases.length), objects.filter((object) => !removed.has(object))]
    // An unfinished base has parts that no manifest names yet.
    if (this.#upload === undefined) {
      if (this.#hasLooseParts || old.bases.length > 0) await this.#removeLooseParts(keptBases)
      if (erasures.erasedAt > this.#purgedAt) await this.purge()
    }
    const runs = joinedRuns(kept, limits.joinedBytes)
    for (const run of runs) await this.#join(run)
    copy.storedBytes += bytesOf(kept) + this.#partsBytes - storedBytes
    this.#tidiedAtMs = nowMs()
    this.#tidiedTo = runs.length === 0 ? endOffset : undefined
  }

  async #join(run: readonly ArchivedObject[]): Promise<void> {
    const batches: Uint8Array[] = []
    let from = run[0]!.from
    for (const object of run) {
      const read = await this.#read(object)
      if (read === undefined) return this.#copy.handleLost(object.from, object.to)
      for (const batch of read) if (baseOffsetOf(batch) >= from) batches.push(batch)
      from = object.to
    }
    const { to, lastTimeMs } = run.at(-1)!
    await this.#copy.put(batchesKey(this.#copy.archived.logId, { ...run[0]!, to, lastTimeMs }), batches)
  }

  async #removeLooseParts(bases: readonly ListedBase[]): Promise<void> {
    const loose = new Map((await listParts(this.#copy.archived)).map((part) => [part.key, part]))
    const allBytes = bytesOf([...loose.values()])
    let newestMs = 0
    for (const listed of bases) {
      const base = await this.#readBase(listed)
      // It is unknown which parts a damaged manifest names.
      if (base === undefined) return
      newestMs = base.createdAtMs
      for (const key of partKeysOf(base)) loose.delete(key)
    }
    // Newer parts may belong to a base that the next leader is making.
    const removed = [...loose.values()].filter(({ key }) => numbersOf(key)[0]! <= newestMs)
    await this.#delete(removed)
    this.#partsBytes = allBytes - bytesOf(removed)
    this.#hasLooseParts = false
  }

  async #delete(objects: readonly { readonly key: string }[]): Promise<void> {
    for (const { key } of objects) {
      this.#copy.checkGoesOn()
      await this.#source.store.delete(key)
    }
  }

  #read({ key }: { readonly key: string }): Promise<Uint8Array[] | undefined> {
    return this.#unlessDamaged(readBatches(this.#copy.archived, key))
  }

  #readBase({ key }: ListedBase): Promise<ArchiveBase | undefined> {
    return this.#unlessDamaged(readBase(this.#copy.archived, key))
  }

  /** One bad object must not stop the work on all others. */
  async #unlessDamaged<T>(read: Promise<T>): Promise<T | undefined> {
    try {
      return await read
    } catch (error) {
      if (!(error instanceof GomqError && error.code === 'CORRUPT_LOG')) throw error
      this.#source.notes.warn({ reason: error.message }, "the archive is damaged; 'gomqctl log verify' says where")
      return undefined
    }
  }
}

function bytesOf(objects: readonly ListedObject[]): number {
  return objects.reduce((sum, { bytes }) => sum + bytes, 0)
}
