import {
  type Crc32,
  concatBytes,
  type Deflate,
  type Inflate,
  isControl,
  type Offset,
  tableStartOf,
} from '@gomq/protocol'
import type { FileSystem } from '../file-system.js'
import { COMPACTION_KEY_BYTES_DEFAULT, SEGMENT_BYTES_DEFAULT, WALK_CHUNK_BYTES } from '../limits.js'
import type { Log } from '../log.js'
import type { CleanedSegment } from '../segment/cleaned-segment-writer.js'
import type { SegmentView } from '../segment/segment.js'
import { type CleaningWork, LocalCleaningWork, type SurveyResult } from './cleaning-work.js'
import type { Removals } from './compaction.js'
import type { SegmentDamage } from './damaged-segments.js'
import { type CleaningRules, RuleBook, type SurveyRules } from './rules.js'
import { TombstoneHistory } from './tombstone-history.js'

/** The part of a `Log` that a cleaner uses. */
export type CleanableLog = Pick<
  Log,
  | 'sealedSegments'
  | 'logStartOffset'
  | 'highWatermark'
  | 'read'
  | 'replaceSegments'
  | 'advanceStart'
  | 'requireSnapshotFrom'
> &
  Partial<Pick<Log, 'fence' | 'tombstones'>>

/** The result of one cleaning cycle. */
export interface CleaningResult {
  /** Size of the removed files, minus the size of the cleaned files that replaced them. */
  readonly removedBytes: number
  /** Size of the files that were written. The caller subtracts it from the budget of the next cycles. */
  readonly rewrittenBytes: number
  readonly segmentsDropped: number
  /** Number of segments that were replaced by cleaned ones. */
  readonly segmentsRewritten: number
  readonly logStartOffset: Offset
  /** Damaged segments. They were left unchanged. */
  readonly damages: readonly SegmentDamage[]
}

/**
 * Removes dead batches and records from a log. Only one call at a time; each may take minutes. Appends and reads can
 * continue meanwhile.
 *
 *     survey -> new floors -> (the caller appends them to the log, they commit) -> clean by the committed rules
 */
export interface Cleaner {
  /**
   * Computes the floors that result from the policies' limits for age, bytes and count, and how much each policy keeps.
   * Changes nothing, so it can also preview rules that are not in force.
   *
   * Damaged sealed segments are listed in the result and not counted.
   *
   * @throws GomqError CORRUPT_LOG  a batch that is not in a sealed segment yet is damaged; the message names file, byte
   *   and offset
   * @throws Error                  from the operating system
   */
  survey(log: CleanableLog, rules: SurveyRules): Promise<SurveyResult>
  /**
   * Removes dead batches and records from segments that end at or below `cleanableTo`. It drops leading segments,
   * rewrites segments with little live data, and compacts by key. Offsets stay the same. Damaged segments stay as they
   * are, and so do the tombstones after them. After a crash or an error at any moment the log still has all live
   * messages; the next cycle does the rest.
   *
   * @param budgetBytes  how many bytes may be written. Segments with almost no live data are rewritten anyway, and a
   *   compaction pass always runs to its end. So `rewrittenBytes` may be more; the caller subtracts it from its budget
   *   and waits while the budget is negative
   * @throws the errors of {@link survey} and of `Log.replaceSegments`
   */
  clean(log: CleanableLog, rules: CleaningRules, budgetBytes: number): Promise<CleaningResult>
  /**
   * Whether the files may hold a removed message, including the active segment. Changes nothing. A cleaner without this
   * method is not asked to scrub.
   * @throws the errors of {@link survey}
   */
  hasRemoved?(log: CleanableLog, rules: CleaningRules): Promise<boolean>
}

/** Options of a cleaner in this thread. */
export interface CleanerOptions {
  readonly fs: FileSystem
  readonly crc32: Crc32
  /** Needed to compact compressed batches, and to remove single messages from them. */
  readonly inflate?: Inflate
  /** Compresses a batch again after messages were erased from it. Without it, the batch is stored uncompressed. */
  readonly deflate?: Deflate
  /** Segment size of the log in bytes; 128 MiB by default. Merged segments are not larger. */
  readonly segmentBytes?: number
  /**
   * Memory for keys in a compaction pass, in bytes, from 1 byte to 1 GiB; 64 MiB by default. With less memory,
   * compaction takes more passes.
   */
  readonly keyBytesMax?: number
  /** Memory for facts about batches, in bytes; 32 MiB by default. With less, the cleaner reads segments more often. */
  readonly digestCacheBytes?: number
  /**
   * Called after each read of a segment; settles when the cleaner may continue. It lets other work run. By default only
   * microtasks that are already waiting run.
   */
  readonly pause?: () => Promise<void>
}

/** Creates a cleaner that works in this thread: for simulation, tests, and small logs. */
export function createCleaner(options: CleanerOptions): Cleaner {
  const { fs, crc32, inflate, deflate, pause = () => Promise.resolve() } = options
  const work = new LocalCleaningWork(
    { fs, crc32, inflate, deflate, pause },
    options.keyBytesMax ?? COMPACTION_KEY_BYTES_DEFAULT,
    options.digestCacheBytes,
  )
  return new LogCleaner(work, options.segmentBytes ?? SEGMENT_BYTES_DEFAULT)
}

/**
 * The part of a cleaner that uses the log. The other part, {@link CleaningWork}, reads and writes files, perhaps in
 * another thread.
 */
export class LogCleaner implements Cleaner {
  readonly #work: CleaningWork
  readonly #segmentBytes: number
  /** How far `#work` has read the log after the sealed segments, and with which filters. Undefined: it starts again. */
  #open: { readonly baseOffset: Offset; readonly nextOffset: Offset; readonly filters: string } | undefined
  /** The history of the log at the last call. A log gets a new one when it is emptied. */
  #tombstones = new TombstoneHistory()
  /** Number of erased messages that the log's history covers. */
  #erasedCount = 0
  /** The damaged files that were skipped when the log was compacted for those messages. */
  #skippedFiles: readonly string[] = []

  /** @param segmentBytes  largest size of a merged segment */
  constructor(work: CleaningWork, segmentBytes: number) {
    this.#work = work
    this.#segmentBytes = segmentBytes
  }

  async survey(log: CleanableLog, rules: SurveyRules): Promise<SurveyResult> {
    const segments = committedSegments(log)
    await this.#begin(log, segments, rules)
    const baseOffset = segments.at(-1)?.endOffset ?? log.logStartOffset
    const { filters } = new RuleBook(rules)
    const known = this.#open
    // Cleared first: if the survey fails, it is unknown how far `#work` has read.
    this.#open = undefined
    const isKnown = known?.baseOffset === baseOffset && known.filters === filters
    const to = log.highWatermark
    if (!isKnown) await this.#work.addOpen({ baseOffset, isAnew: true, heads: new Uint8Array(0) })
    // Without policies no floors are needed.
    if (rules.rules.length > 0) await this.#addOpen(log, baseOffset, isKnown ? known.nextOffset : baseOffset, to)
    const result = await this.#work.survey()
    this.#open = { baseOffset, nextOffset: to, filters }
    return result
  }

  async clean(log: CleanableLog, rules: CleaningRules, budgetBytes: number): Promise<CleaningResult> {
    const cycle = new CleaningCycle(log, this.#work, rules, log.tombstones ?? this.#tombstones)
    cycle.tombstones.handleTurn(rules.nowMs)
    await this.#begin(log, committedSegments(log), rules)
    await this.#compactErased(cycle, rules)
    const plan = await this.#work.plan({ segments: cycle.segments, budgetBytes, segmentBytes: this.#segmentBytes })
    if (plan.dropTo !== undefined) await cycle.drop(plan.dropTo, plan.dropped)
    for (const segments of plan.groups) {
      await cycle.prepare()
      const cleaned = await this.#work.rewrite({ segments })
      if (cleaned !== undefined) await cycle.replace(segments, cleaned)
    }
    if (rules.isScrub) while (await this.#compact(cycle));
    else if (cycle.rewrittenBytes < budgetBytes) await this.#compact(cycle)
    cycle.tombstones.handleCompacted(await this.#work.compacted({ segments: committedSegments(log) }))
    return { ...cycle.result, damages: await this.#work.damages() }
  }

  async hasRemoved(log: CleanableLog, rules: CleaningRules): Promise<boolean> {
    const segments = committedSegments(log)
    await this.#begin(log, segments, { ...rules, isScrub: true })
    const baseOffset = segments.at(-1)?.endOffset ?? log.logStartOffset
    this.#open = undefined
    await this.#work.addOpen({ baseOffset, isAnew: true, heads: new Uint8Array(0) })
    await this.#addOpen(log, baseOffset, baseOffset, log.highWatermark)
    return (rules.erasedAt ?? 0) > baseOffset || this.#work.hasRemoved()
  }

  async #begin(log: CleanableLog, segments: readonly SegmentView[], rules: SurveyRules | CleaningRules): Promise<void> {
    const { tombstones = this.#tombstones } = log
    if (tombstones !== this.#tombstones) {
      await this.#work.forget()
      this.#tombstones = tombstones
      this.#open = undefined
      this.#erasedCount = 0
    }
    await this.#work.begin({ segments, rules })
  }

  /** Sends header and topic of each batch in [from, to) to `#work`, except for control batches. */
  async #addOpen(log: CleanableLog, baseOffset: Offset, from: Offset, to: Offset): Promise<void> {
    for (let at = from; at < to;) {
      const { batches, nextOffset } = await log.read({ from: at, to, bytesMax: WALK_CHUNK_BYTES })
      const heads = concatBytes(
        batches.filter((batch) => !isControl(batch)).map((batch) => batch.subarray(0, tableStartOf(batch))),
      )
      if (heads.byteLength > 0) await this.#work.addOpen({ baseOffset, isAnew: false, heads })
      at = nextOffset
    }
  }

  /**
   * Treats erased messages of compacted topics as tombstones. An erasure names only the older values that the leader
   * still had. This log may have more, which must go while their key is known.
   */
  async #compactErased(cycle: CleaningCycle, { rules, erased = new Float64Array(0) }: CleaningRules): Promise<void> {
    if (!rules.some(({ policy }) => policy.isCompacted)) return
    const end = cycle.segments.at(-1)?.endOffset ?? 0
    let count = 0
    for (let i = 0; erased[i]! < end; i += 2) count += Math.min(erased[i + 1]!, end) - erased[i]!
    const damaged = await this.#damagedFiles()
    if (count === this.#erasedCount && this.#skippedFiles.every((file) => damaged.includes(file))) return
    const to = await this.#work.findErasedKeys({ segments: cycle.segments })
    if (to !== undefined) {
      while (await this.#compact(cycle, to));
      await cycle.announce({ tombstonesTo: to })
    }
    this.#erasedCount = count
    this.#skippedFiles = await this.#damagedFiles()
  }

  async #damagedFiles(): Promise<string[]> {
    return (await this.#work.damages()).map(({ file }) => file)
  }

  /** @returns whether a pass was due */
  async #compact(cycle: CleaningCycle, neededTo?: Offset): Promise<boolean> {
    const { segments } = cycle
    let isWhole = false
    try {
      if (!(await this.#work.beginCompaction({ segments, holds: cycle.tombstones.holds, neededTo }))) return false
      await cycle.prepare()
      for (const segment of segments) {
        const removals = await this.#work.examine({ segment })
        if (removals === undefined) continue
        await cycle.announce(removals)
        const cleaned = await this.#work.compact({ segment })
        if (cleaned !== undefined) await cycle.replace([segment], cleaned)
      }
      isWhole = true
      return true
    } finally {
      await this.#work.endCompaction({ isWhole })
    }
  }
}

/** Changes the log in one cleaning cycle, and adds up the results. */
class CleaningCycle {
  readonly tombstones: TombstoneHistory
  readonly #log: CleanableLog
  readonly #work: CleaningWork
  readonly #cleanableTo: Offset
  #isPrepared = false
  #removedBytes = 0
  #segmentsDropped = 0
  #segmentsRewritten = 0
  rewrittenBytes = 0

  constructor(log: CleanableLog, work: CleaningWork, rules: CleaningRules, tombstones: TombstoneHistory) {
    this.tombstones = tombstones
    this.#log = log
    this.#work = work
    this.#cleanableTo = Math.min(rules.cleanableTo, log.highWatermark) as Offset
  }

  /** The segments that may be cleaned, at this moment. */
  get segments(): readonly SegmentView[] {
    return this.#log.sealedSegments.filter(({ endOffset }) => endOffset <= this.#cleanableTo)
  }

  get result(): Omit<CleaningResult, 'damages'> {
    return {
      removedBytes: this.#removedBytes,
      rewrittenBytes: this.rewrittenBytes,
      segmentsDropped: this.#segmentsDropped,
      segmentsRewritten: this.#segmentsRewritten,
      logStartOffset: this.#log.logStartOffset,
    }
  }

  /** Writes `snapshotNeededFrom` to the checkpoint. This must happen before control records are removed. */
  async prepare(): Promise<void> {
    if (this.#isPrepared) return
    await this.#log.requireSnapshotFrom(this.#cleanableTo)
    this.#isPrepared = true
  }

  /** Writes to the checkpoint what compaction is about to remove. */
  async announce({ replacedFrom, tombstonesTo }: Removals): Promise<void> {
    if (replacedFrom !== undefined) this.tombstones.handleValuesRemoved(replacedFrom)
    if (tombstonesTo !== undefined) this.tombstones.handleTombstonesRemoved(tombstonesTo)
    await this.#log.requireSnapshotFrom(this.#cleanableTo)
  }

  async drop(to: Offset, segments: readonly SegmentView[]): Promise<void> {
    await this.prepare()
    await this.#log.advanceStart(to)
    this.#segmentsDropped += segments.length
    this.#removedBytes += bytesOf(segments)
  }

  async replace(segments: readonly SegmentView[], cleaned: CleanedSegment): Promise<void> {
    try {
      await this.#log.replaceSegments(cleaned)
    } catch (error) {
      const isTaken = this.#log.sealedSegments.some(({ path }) => path === cleaned.path)
      if (!isTaken) await this.#work.discard(cleaned).catch(() => undefined)
      throw error
    }
    this.#segmentsRewritten += segments.length
    this.#removedBytes += bytesOf(segments) - cleaned.summary.bytes
    this.rewrittenBytes += cleaned.summary.bytes
  }
}

function committedSegments(log: CleanableLog): SegmentView[] {
  return log.sealedSegments.filter(({ endOffset }) => endOffset <= log.highWatermark)
}

function bytesOf(segments: readonly SegmentView[]): number {
  return segments.reduce((sum, { bytes }) => sum + bytes, 0)
}
