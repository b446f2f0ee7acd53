import {
  appendTimeMsOf,
  baseOffsetOf,
  continuesUnit,
  type Epoch,
  GomqError,
  type Inflate,
  nextOffsetOf,
  type Offset,
  type Random,
  randomIdentity,
} from '@gomq/protocol'
import { createFile } from '../inspection/file-copy.js'
import type { OnProgress } from '../inspection/finding.js'
import { offsetAfterLoss } from '../skipped-offsets.js'
import { folderOf, snapshotName } from '../snapshot.js'
import { type ArchiveBase, type BaseSegment, readBase, readSnapshotPart } from './archive-base.js'
import {
  type ArchivedObject,
  type ChainLink,
  type ListedBase,
  listBases,
  listLogs,
  listObjects,
} from './archive-listing.js'
import { fetchAhead, missingText, orDamage, readChain } from './archive-reading.js'
import type { ArchivedLog } from './archive-record.js'
import { type ArchivedErasures, type ErasureCodecs, readErasures, withoutErased } from './archived-erasures.js'
import { readBatches } from './batches-object.js'
import { EMPTY_BASE, firstBase, isBefore, lastMoment, linksTo, type Moment } from './restore-plan.js'
import { checkIsFree, RestoredLog, type RestoreProgress, type RestoreTarget, readProgress } from './restored-log.js'

/** Options of a restore from an archive. */
export interface ArchiveRestoreOptions extends RestoreTarget {
  readonly log: ArchivedLog
  /** The log ends before the atomic unit that reaches this moment. */
  readonly to: Moment
  readonly inflate: Inflate
  readonly redact?: ErasureCodecs['redact']
  readonly random: Random
  readonly nowMs: number
  /**
   * Returns control batches that tell the restored state about erasures after its moment. The directory has all
   * segments and the snapshot then. Not called if there are no such erasures.
   * @param ranges  all erased offsets of the restored log, as half-open ranges
   */
  readonly recordErasures: (ranges: readonly number[]) => Promise<readonly Uint8Array[]>
  readonly onProgress?: OnProgress
  /** Called when the archive ends before the moment, and when an older base is tried. */
  readonly onWarning?: (text: string) => void
}

/** The result of a restore from an archive. */
export interface RestoredArchive {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Append time of the last batch, ms since 1970. */
  readonly timeMs: number
  /** Offset of the next message. It is above all offsets that the log may have used. */
  readonly nextOffset: Offset
  /** Where an interrupted restore was continued. */
  readonly resumedAt: Offset | undefined
}

type Base = Pick<ArchiveBase, 'logStartOffset' | 'snapshotNeededFrom' | 'snapshot' | 'segments'>

const NOTHING: Base = {
  logStartOffset: 0 as Offset,
  snapshotNeededFrom: 0 as Offset,
  snapshot: undefined,
  segments: [],
}

/**
 * Creates a data directory with a new identity from the newest base before the moment, and the batches after that base.
 * No broker starts on the directory of an unfinished restore, and the next call continues it.
 *
 * @throws GomqError INVALID_ARGUMENT  the directory is not empty, or the archive does not reach back to the moment
 * @throws GomqError CORRUPT_LOG       an object is missing or damaged; the message names it, and the last moment before
 */
export async function restoreArchive(options: ArchiveRestoreOptions): Promise<RestoredArchive> {
  const { fs, directory, log } = options
  await checkIsFree(options)
  // Bases first: each has its objects before it is listed.
  const bases = await listBases(log)
  const objects = await listObjects(log)
  const restore = new Restore(options, bases, objects, await readErasures(log))
  const candidates = restore.usableBases()
  warnOfEarlyEnd(options, objects)
  const lock = await fs.lock(directory)
  try {
    // Another restore, or a broker, may have used the directory meanwhile.
    await checkIsFree(options)
    return await restore.run(candidates)
  } finally {
    await lock.release()
  }
}

/** It is no error: the broker may have been idle since, and then the restore has all that it had at the moment. */
function warnOfEarlyEnd({ to, onWarning }: ArchiveRestoreOptions, objects: readonly ArchivedObject[]): void {
  const endOffset = objects.at(-1)?.to ?? 0
  const timeMs = objects.findLast(({ lastTimeMs }) => lastTimeMs > 0)?.lastTimeMs ?? 0
  if ((to.offset ?? 0) > endOffset || (to.timeMs ?? 0) > timeMs + 1)
    onWarning?.(
      `--to is beyond the end of the archive, which is offset ${endOffset} at ${new Date(timeMs).toISOString()}; everything is restored`,
    )
}

/** The highest end of a log at the address, or `from`. Another restore of the same log may have gone on above it. */
async function usedTo(log: ArchivedLog, from: number): Promise<Offset> {
  let end = from
  for (const logId of await listLogs(log.store)) end = (await listObjects({ ...log, logId }, end)).at(-1)?.to ?? end
  return end as Offset
}

class Restore {
  readonly #options: ArchiveRestoreOptions
  readonly #bases: readonly ListedBase[]
  readonly #objects: readonly ArchivedObject[]
  #erasures: ArchivedErasures
  #doneBytes = 0
  #totalBytes = 0

  constructor(
    options: ArchiveRestoreOptions,
    bases: readonly ListedBase[],
    objects: readonly ArchivedObject[],
    erasures: ArchivedErasures,
  ) {
    this.#options = options
    this.#bases = bases
    this.#objects = objects
    this.#erasures = erasures
  }

  /** The bases from which the listed objects lead to the moment, newest first; at least one. */
  usableBases(): ListedBase[] {
    const { log, to } = this.#options
    const before = [EMPTY_BASE, ...this.#bases].filter((base) => isBefore(base, to)).reverse()
    const gapAfter = (base: ListedBase) => linksTo(to, base, this.#objects).find(({ object }) => object === undefined)
    const first = firstBase(this.#bases, this.#objects)
    if (first !== undefined && !isBefore(first, to))
      throw new GomqError(
        'INVALID_ARGUMENT',
        `${log.store.address} cannot restore such an early moment; the earliest is --to ${first.endOffset} (${new Date(first.timeMs).toISOString()})`,
      )
    const gap = gapAfter(before[0]!)
    if (gap !== undefined) throw this.#damage(missingText(log, gap.from, gap.to), gap.from)
    const broken = before.findIndex((base) => gapAfter(base) !== undefined)
    return broken < 0 ? before : before.slice(0, broken)
  }

  async run(candidates: readonly ListedBase[]): Promise<RestoredArchive> {
    const { log, to, random, nowMs, onWarning } = this.#options
    const sourceOf = ({ key }: ListedBase) => `${log.logId} ${key}`
    const found = await readProgress(this.#options)
    const started = candidates.find((base) => found?.source === sourceOf(base) && isBefore(found, to))
    const ordered = started === undefined ? candidates : [started, ...candidates.filter((base) => base !== started)]
    for (let i = 0; ; i++) {
      const listed = ordered[i]!
      const progress = listed === started ? found : undefined
      const links = linksTo(to, listed, this.#objects)
      const written = await orDamage(this.#writeBase(listed, sourceOf(listed), progress, links))
      if (written instanceof GomqError) {
        if (i + 1 === ordered.length) throw this.#damage(written.message, listed.endOffset - 1)
        onWarning?.(`${written.message}; the restore begins again with another base`)
        continue
      }
      const [{ logStartOffset, snapshotNeededFrom }, restored] = written
      await this.#writeBatches(restored, listed, links)
      const { endOffset, timeMs } = restored.progress
      if (endOffset === 0)
        throw new GomqError('INVALID_ARGUMENT', `${log.store.address} has nothing before this moment; name a later one`)
      // The old broker may have erased more while this restore ran.
      const { erasedAt, offsets } = await readErasures(log)
      const erased = erasedAt > endOffset ? offsets.within(0, endOffset) : []
      const nextOffset = await restored.finish(
        { storeId: randomIdentity(random).toString(36), logStartOffset, snapshotNeededFrom },
        offsetAfterLoss(await usedTo(log, Math.max(endOffset, this.#objects.at(-1)?.to ?? 0)), nowMs),
        erased.length > 0 ? await this.#options.recordErasures(erased) : [],
        { address: log.store.address, logId: log.logId, to },
      )
      return { logStartOffset, logEndOffset: endOffset, timeMs, nextOffset, resumedAt: progress?.endOffset }
    }
  }

  async #writeBase(
    listed: ListedBase,
    source: string,
    progress: RestoreProgress | undefined,
    links: readonly ChainLink[],
  ): Promise<[Base, RestoredLog]> {
    const base = listed === EMPTY_BASE ? NOTHING : await readBase(this.#options.log, listed.key)
    const doneTo = progress?.endOffset ?? base.logStartOffset
    const sized = [
      ...base.segments.flatMap(({ endOffset: to, parts }) => parts.map(({ bytes }) => ({ to, bytes }))),
      ...links.map(({ to, object }) => ({ to, bytes: object!.bytes })),
    ]
    this.#totalBytes = sized.reduce((sum, { bytes }) => sum + bytes, 0)
    this.#doneBytes = sized.reduce((sum, { to, bytes }) => sum + (to <= doneTo ? bytes : 0), 0)
    const restored = await (progress === undefined
      ? RestoredLog.begin(this.#options, { source, endOffset: doneTo, timeMs: 0, epoch: 0 as Epoch })
      : RestoredLog.resume(this.#options, progress))
    if (progress === undefined) await this.#writeSnapshot(base)
    for (const segment of base.segments.filter(({ baseOffset }) => baseOffset >= doneTo))
      await restored.addCleaned({ ...segment, generation: Math.max(1, segment.generation) }, this.#batchesOf(segment))
    return [base, restored]
  }

  async #writeSnapshot({ snapshot }: Base): Promise<void> {
    if (snapshot === undefined) return
    const { fs, directory, crc32, log } = this.#options
    await createFile(fs, `${folderOf(directory)}/${snapshotName(snapshot.beginOffset)}`, crc32, async (writer) => {
      for (const part of snapshot.parts) await writer.add(await readSnapshotPart(log, part))
    })
    await fs.syncDirectory(folderOf(directory))
  }

  async *#batchesOf({ parts }: BaseSegment): AsyncGenerator<readonly Uint8Array[], void> {
    const read = ({ key }: { key: string }) => readBatches(this.#options.log, key)
    for await (const [{ bytes }, batches] of fetchAhead(parts, ({ bytes }) => bytes, read)) {
      yield withoutErased(batches, this.#erasures, this.#options)
      this.#advance(bytes)
    }
  }

  /** Appends whole atomic units up to the moment. */
  async #writeBatches(restored: RestoredLog, base: ListedBase, links: readonly ChainLink[]): Promise<void> {
    const { log, to: moment } = this.#options
    let end = restored.progress.endOffset
    const seal = (at: Offset) =>
      restored.seal(at, this.#erasures.offsets.within(restored.progress.endOffset, at).length > 0)
    const left = links.filter(({ to }) => to > end).map((link) => (link.from < end ? { ...link, from: end } : link))
    const read = ({ key }: ArchivedObject) => readBatches(log, key)
    for await (const link of readChain(log, left, read, ({ isThinned }) => !isThinned)) {
      if ('problem' in link) throw this.#damage(link.problem, link.from)
      // The broker may have purged messages that it erased after the list was read.
      if (!this.#isComplete(link)) this.#erasures = await readErasures(log)
      if (!this.#isComplete(link)) throw this.#damage(`the object ${link.object.key} lacks batches`, link.from)
      for (const unit of unitsOf(link.batches, base.endOffset)) {
        const [from, last] = [baseOffsetOf(unit[0]!), unit.at(-1)!]
        const endOffset = nextOffsetOf(last)
        if (endOffset > base.endOffset && !isBefore({ endOffset, timeMs: appendTimeMsOf(last) }, moment))
          return seal(from)
        if (restored.isFullFor(unit)) await seal(from)
        restored.add(withoutErased(unit, this.#erasures, this.#options))
      }
      end = link.to
      this.#advance(link.object.bytes)
    }
    await seal(end)
  }

  /** Whether all offsets without a batch were erased. */
  #isComplete({ from, to, batches }: { from: Offset; to: Offset; batches: readonly Uint8Array[] }): boolean {
    const isErased = (start: number, end: number) =>
      start === end || this.#erasures.offsets.gaps(start, end).length === 0
    let at = from
    for (const batch of batches) {
      if (!isErased(at, baseOffsetOf(batch))) return false
      at = nextOffsetOf(batch)
    }
    return isErased(at, to)
  }

  #advance(bytes: number): void {
    this.#doneBytes = Math.min(this.#doneBytes + bytes, this.#totalBytes)
    this.#options.onProgress?.(this.#doneBytes, this.#totalBytes)
  }

  /** @param offset  the log cannot be restored beyond it */
  #damage(problem: string, offset: number): GomqError {
    const last = lastMoment(offset, this.#bases, this.#objects)
    const offer =
      last === undefined
        ? 'no earlier moment can be restored'
        : `add --to ${last.endOffset} to restore the last moment before it (${new Date(last.timeMs).toISOString()})`
    return new GomqError('CORRUPT_LOG', `${problem}; ${offer}`)
  }
}

/**
 * The atomic units of one object. A unit whose last batch was erased is joined with the next one.
 * @param knownEnd  a unit is known to end here
 */
function* unitsOf(batches: readonly Uint8Array[], knownEnd: Offset): Generator<Uint8Array[], void> {
  let start = 0
  for (const [i, batch] of batches.entries()) {
    const next = batches[i + 1]
    const isAtKnownEnd = next === undefined || (baseOffsetOf(batch) < knownEnd && baseOffsetOf(next) >= knownEnd)
    if (continuesUnit(batch) && !isAtKnownEnd) continue
    yield batches.slice(start, i + 1)
    start = i + 1
  }
}
