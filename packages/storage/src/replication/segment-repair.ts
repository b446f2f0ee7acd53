import {
  appendTimeMsOf,
  baseOffsetOf,
  HEADER_BYTES,
  hasHoles,
  isBatchIntact,
  isHeaderIntact,
  type Offset,
  presentRanges,
} from '@gomq/protocol'
import { unlessGone, withFile } from '../file-access.js'
import type { FileHandle } from '../file-system.js'
import { encodeCleanedHead } from '../format/cleaned-head.js'
import { CONTROL_TOPIC, type SegmentIndex } from '../format/segment-index.js'
import { WALK_CHUNK_BYTES } from '../limits.js'
import type { Log } from '../log.js'
import { isUnreadable } from '../reading/log-damage.js'
import { cleanedHeadAt } from '../segment/cleaned-segment-file.js'
import { CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { corruptAt, type Segment } from '../segment/segment.js'

/** Verified, committed batches of another broker. Its cleaner has removed those below `nextOffset` that are missing. */
interface Copy {
  readonly batches: readonly Uint8Array[]
  readonly nextOffset: Offset
  /** That broker has removed no tombstone from this offset on. */
  readonly tombstonesTo: Offset
}

/** Calls {@link readCopy} on another broker. Undefined if that broker cannot help now. */
export type CopySource = (from: Offset, bytesMax: number) => Promise<Copy | undefined>

/** Stands for a batch that the other brokers have cleaned away. */
const REMOVED = new Uint8Array(0)

/** Reads committed batches for a broker whose own are damaged. Undefined if this log cannot give them. */
export async function readCopy(log: Log, from: Offset, bytesMax: number): Promise<Copy | undefined> {
  const copyOf = ({ batches, nextOffset }: Omit<Copy, 'tombstonesTo'>) => ({
    batches,
    nextOffset,
    tombstonesTo: log.tombstones.removed.to,
  })
  if (from < log.logStartOffset) return copyOf({ batches: [], nextOffset: log.logStartOffset })
  if (from >= log.highWatermark) return undefined
  return log.read({ from, bytesMax: Math.min(bytesMax, WALK_CHUNK_BYTES) }).then(copyOf, () => undefined)
}

/**
 * Verifies a whole segment, and replaces each damaged batch by that of another broker (R28). Intact batches are never
 * overwritten, so a crash leaves no more damage than there was. No cleaning or reset may run meanwhile.
 *
 * @param cleanableTo  if the others have cleaned a damaged batch, the segment is rewritten as a cleaned one. That
 *   waits until the segment ends at or below this offset; meanwhile its damage is marked `isCleanedElsewhere`
 * @returns whether the segment is intact now
 * @throws the errors of the disk; CORRUPT_LOG if the index is lost too
 */
export async function repairFromCopy(
  log: Log,
  segment: Segment,
  sources: readonly CopySource[],
  cleanableTo: Offset,
): Promise<boolean> {
  const { context, coldReads, indexes, damage, state } = log.parts
  const { fs } = context
  if (!state.segments.includes(segment)) return true
  if (sources.length > 0 && segment !== state.active) {
    const file = (await unlessGone(() => fs.open(segment.path, 'read'))) ?? (await fs.open(segment.path, 'create'))
    await file.close()
    await fs.syncDirectory(context.folder)
  }
  const index = await coldReads.run(() => indexes.get(segment))
  const isIntact = await new SegmentRepair(log, segment, index, sources).run(cleanableTo)
  if (isIntact) damage.handleMended(segment)
  return isIntact
}

class SegmentRepair {
  readonly #log: Log
  readonly #segment: Segment
  readonly #index: SegmentIndex
  readonly #sources: readonly CopySource[]
  /** The last answer of each source. */
  readonly #copies = new Map<CopySource, Copy & { readonly byOffset: Map<Offset, Uint8Array> }>()
  /** By index entry, the copies that have fewer records than the batch that they replace. */
  readonly #thinned = new Map<number, Uint8Array>()
  /** For each source, the topics in which its thinned copies may lack a tombstone. */
  readonly #lostTombstones = new Map<CopySource, Set<string>>()

  constructor(log: Log, segment: Segment, index: SegmentIndex, sources: readonly CopySource[]) {
    this.#log = log
    this.#segment = segment
    this.#index = index
    this.#sources = sources
  }

  async run(cleanableTo: Offset): Promise<boolean> {
    const { context, writer, state, damage } = this.#log.parts
    const hasAll = await withFile(context.fs, this.#segment.path, 'write', async (file) => {
      await this.#patchHead(file)
      const isPatched = await this.#patchBatches(file)
      await file.sync().catch((error) => writer.failUnlessRefused(error))
      return isPatched
    })
    const found = damage.at(this.#segment.baseOffset)
    if (found !== undefined) found.isCleanedElsewhere = hasAll && this.#thinned.size > 0
    if (!hasAll) return false
    if (this.#thinned.size > 0) {
      if (this.#segment === state.active || this.#segment.endOffset > cleanableTo) return false
      return (await this.#dropDeletedValues()) && this.#rewrite()
    }
    for await (const [, batch] of this.#batches()) if (batch === undefined) return false
    return true
  }

  /** The index has all that the head of a cleaned segment says. */
  async #patchHead(file: FileHandle): Promise<void> {
    const { fs, crc32 } = this.#log.parts.context
    const { path, generation, summary } = this.#segment
    if (generation === 0 || (await cleanedHeadAt(fs, path, this.#segment, crc32).catch(() => undefined))) return
    const head = { ...summary, generation, batches: this.#index.count, headBytes: this.#index.positionAt(0) }
    await file.writev([encodeCleanedHead(head, crc32)], 0)
  }

  /** @returns whether there is a copy of each damaged batch */
  async #patchBatches(file: FileHandle): Promise<boolean> {
    // Little more than the damage is asked for, because the source may be damaged next to it.
    let damagedBytes = 0
    for await (const [entry, batch] of this.#batches()) {
      damagedBytes = batch === undefined ? damagedBytes + this.#bytesAt(entry) : 0
      if (batch !== undefined) continue
      if (!(await this.#patchBatch(file, entry, damagedBytes))) return false
    }
    return true
  }

  /** Writes an equal copy over a batch. Else notes the largest copy without records that were cleaned away here. */
  async #patchBatch(file: FileHandle, entry: number, bytesMax: number): Promise<boolean> {
    const offset = this.#index.offsetAt(entry)
    // Above the high watermark the logs may differ.
    if (offset >= this.#log.highWatermark) return false
    let best: { copy: Uint8Array; source: CopySource } | undefined
    for (const source of this.#sources) {
      const copy = await this.#fetch(source, offset, bytesMax)
      if (copy === undefined || (copy !== REMOVED && appendTimeMsOf(copy) !== this.#index.timeAt(entry))) continue
      // A compressed batch may grow when it loses records.
      const isThinned = copy.byteLength < this.#bytesAt(entry) || (hasHoles(copy) && (await this.#hadAllRecords(entry)))
      if (!isThinned && copy.byteLength === this.#bytesAt(entry)) {
        await file.writev([copy], this.#index.positionAt(entry))
        return true
      }
      if (isThinned && copy.byteLength >= (best?.copy.byteLength ?? 0)) best = { copy, source }
    }
    if (best === undefined) return false
    const { copy, source } = best
    const topic = this.#topicAt(entry)
    this.#thinned.set(entry, copy)
    if (topic !== undefined && offset < this.#copies.get(source)!.tombstonesTo)
      this.#lostTombstones.set(source, (this.#lostTombstones.get(source) ?? new Set<string>()).add(topic))
    return true
  }

  async #hadAllRecords(entry: number): Promise<boolean> {
    if (this.#segment.generation === 0) return true
    const at = this.#index.positionAt(entry)
    const header = await this.#read(at, at + HEADER_BYTES)
    return isHeaderIntact(header, this.#log.parts.context.crc32) && !hasHoles(header)
  }

  /**
   * A lost tombstone cannot remove its older values, and its key is unknown. So up to this segment, its topic loses all
   * records that the source has removed. The oldest go first, as in a compaction pass.
   */
  async #dropDeletedValues(): Promise<boolean> {
    const { state, coldReads, indexes } = this.#log.parts
    for (const [source, topics] of this.#lostTombstones) {
      for (const segment of state.segments.slice(0, state.segments.indexOf(this.#segment))) {
        const index = await coldReads.run(() => indexes.get(segment))
        if (![...topics].some((topic) => index.holdsFrom(topic, segment.baseOffset))) continue
        const older = new SegmentRepair(this.#log, segment, index, [])
        if (!(await older.#thinLike(source, topics))) return false
        if (older.#thinned.size > 0 && !(await older.#rewrite())) return false
      }
      if (!(await this.#thinLike(source, topics))) return false
    }
    return true
  }

  /** Notes the source's copies of those batches of `topics` that have lost records there. @returns whether it could */
  async #thinLike(source: CopySource, topics: ReadonlySet<string | undefined>): Promise<boolean> {
    const { path } = this.#segment
    this.#copies.clear()
    for await (const [entry, stored] of this.#batches()) {
      const offset = this.#index.offsetAt(entry)
      const own = this.#thinned.get(entry) ?? stored
      if (own === undefined) {
        this.#log.parts.damage.add(path, corruptAt(path, this.#index.positionAt(entry), offset).message)
        return false
      }
      if (own === REMOVED || !topics.has(this.#topicAt(entry))) continue
      const copy = await this.#fetch(source, offset, WALK_CHUNK_BYTES)
      if (copy === undefined) return false
      if (copy !== REMOVED && hasRecordsOf(copy, own)) continue
      if (copy !== REMOVED && !hasRecordsOf(own, copy)) return false
      this.#thinned.set(entry, copy)
    }
    return true
  }

  async #fetch(source: CopySource, offset: Offset, bytesMax: number): Promise<Uint8Array | undefined> {
    let known = this.#copies.get(source)
    if (known === undefined || known.nextOffset <= offset) {
      const copy = await source(offset, bytesMax)
      if (copy === undefined || copy.nextOffset <= offset) return undefined
      known = {
        byOffset: new Map(copy.batches.map((batch) => [baseOffsetOf(batch), batch])),
        ...copy,
      }
      this.#copies.set(source, known)
    }
    return known.byOffset.get(offset) ?? REMOVED
  }

  /** Replaces the segment by a cleaned one with the thinned copies. @returns false if there is new damage */
  async #rewrite(): Promise<boolean> {
    const log = this.#log
    const { fs, folder, crc32 } = log.parts.context
    const { baseOffset, endOffset, generation, epochStarts } = this.#segment.view
    log.tombstones.handleCleanedElsewhere(baseOffset, endOffset)
    await log.requireSnapshotFrom(endOffset)
    const range = { baseOffset, endOffset, generation: generation + 1, epochStarts }
    const writer = await CleanedSegmentWriter.create(fs, folder, range, crc32)
    try {
      for await (const [entry, own] of this.#batches()) {
        const batch = this.#thinned.get(entry) ?? own
        if (batch === undefined) return false
        if (batch !== REMOVED) await writer.add(batch)
      }
      await log.replaceSegments(await writer.finish())
      return true
    } finally {
      if (log.sealedSegments.some(({ path }) => path === this.#segment.path)) await writer.abandon()
    }
  }

  /** Each entry of the index with its batch from the disk; undefined if that is damaged. */
  async *#batches(): AsyncGenerator<[entry: number, batch: Uint8Array | undefined]> {
    const index = this.#index
    const { crc32 } = this.#log.parts.context
    let start = 0
    let chunk: Uint8Array = new Uint8Array(0)
    // The active segment may grow or be truncated meanwhile.
    for (let entry = 0, count = index.count; entry < Math.min(count, index.count); entry++) {
      const [from, to, offset] = [index.positionAt(entry), index.positionAt(entry + 1), index.offsetAt(entry)]
      if (to > start + chunk.byteLength) {
        start = from
        chunk = await this.#read(from, Math.max(to, Math.min(index.bytes, from + WALK_CHUNK_BYTES)))
      }
      const batch = chunk.subarray(from - start, to - start)
      yield [entry, isBatchIntact(batch, crc32) && baseOffsetOf(batch) === offset ? batch : undefined]
    }
  }

  /** Bytes that cannot be read are zeros. */
  async #read(from: number, to: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(to - from)
    try {
      await this.#log.parts.coldReads.run(() =>
        this.#log.parts.files.use(this.#segment.path, (file) => file.read(bytes, from)),
      )
    } catch (error) {
      if (!isUnreadable(error)) throw error
    }
    return bytes
  }

  /** Undefined for a control batch. */
  #topicAt(entry: number): string | undefined {
    const topic = this.#index.topicAt(entry)
    return topic === CONTROL_TOPIC ? undefined : this.#index.names.at(topic)
  }

  #bytesAt(entry: number): number {
    return this.#index.positionAt(entry + 1) - this.#index.positionAt(entry)
  }
}

/** Whether a batch still has all records that another copy of it has. */
function hasRecordsOf(batch: Uint8Array, other: Uint8Array): boolean {
  const [ranges, wanted] = [presentRanges(batch), presentRanges(other)]
  for (let i = 0, at = 0; i < wanted.length; i += 2) {
    while (at < ranges.length && ranges[at + 1]! < wanted[i + 1]!) at += 2
    if (at === ranges.length || ranges[at]! > wanted[i]!) return false
  }
  return true
}
