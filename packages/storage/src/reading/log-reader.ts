import {
  baseOffsetOf,
  type Crc32,
  GomqError,
  invariant,
  isBatchIntact,
  isControl,
  nextOffsetOf,
  type Offset,
  topicOf,
} from '@gomq/protocol'
import { CONTROL_TOPIC, type SegmentIndex } from '../format/segment-index.js'
import { BATCHES_PASSED_MAX, READ_RUN_BYTES_MAX } from '../limits.js'
import type { LogState } from '../log-state.js'
import type { IndexCache } from '../segment/index-cache.js'
import { corruptAt, type Segment, type SegmentView } from '../segment/segment.js'
import type { SegmentFiles } from '../segment/segment-files.js'
import type { ColdReads } from './cold-reads.js'
import type { LogDamage } from './log-damage.js'
import type { ReadBuffer } from './read-buffer.js'
import { entriesWith, readStretches, stretchesOf } from './scattered-read.js'
import { type TailCache, unpinned } from './tail-cache.js'

/** What to read. */
export interface ReadRequest {
  /** First offset wanted; `logStartOffset <= from <= to`. */
  readonly from: Offset
  /**
   * Offset to stop before: the start of a batch, even if that batch was cleaned away; at most `syncedOffset`. The high
   * watermark by default.
   */
  readonly to?: Offset
  /** Soft limit of the bytes returned. A larger first batch is still returned, alone. */
  readonly bytesMax: number
  /**
   * Selects topics; not called if the batches are found through `filters` or `offsets`. By default all topics are read,
   * and control batches too.
   */
  readonly wants?: (topic: string) => boolean
  /**
   * Valid topic filters that select the same topics as `wants`. With them, a read can find a few batches among many
   * without checking each one. If the lookup is not possible, only `wants` applies.
   */
  readonly filters?: readonly string[]
  /**
   * Restricts the read to the batches that hold these offsets. The offsets ascend, begin with `from`, and may be far
   * apart. Other wanted batches may be returned, too.
   */
  readonly offsets?: readonly Offset[]
  /**
   * Memory for batches that come from disk. Without it, each read allocates memory. The batches stay valid until the
   * caller resets the buffer.
   */
  readonly buffer?: ReadBuffer
}

/** The result of a read. */
export interface ReadResult {
  /** Whole batches, in order. They are shared with other readers, so do not write to them. */
  readonly batches: Uint8Array[]
  /**
   * Where the next read begins; every batch before it was returned or skipped. Above `from`, unless `from` was `to`.
   */
  readonly nextOffset: Offset
  /** Whether the range was cleaned: offsets that are missing from `batches` may once have had records. */
  readonly isThinned: boolean
  /** The cleaned segment that was read; undefined if the segment was never cleaned. */
  readonly cleanedSegment?: SegmentView
}

/** Reads a log: new batches from memory, older ones from disk through the indexes. */
export class LogReader {
  readonly #state: LogState
  readonly #tail: TailCache
  readonly #indexes: IndexCache
  readonly #files: SegmentFiles
  readonly #coldReads: ColdReads
  readonly #damage: LogDamage
  readonly #crc32: Crc32
  readonly #checkAlive: () => void

  constructor(parts: {
    readonly state: LogState
    readonly tail: TailCache
    readonly indexes: IndexCache
    readonly files: SegmentFiles
    readonly coldReads: ColdReads
    readonly damage: LogDamage
    readonly crc32: Crc32
    /** Throws if the log is closed or has failed. Called again after a read has waited for its turn. */
    readonly checkAlive: () => void
  }) {
    this.#state = parts.state
    this.#tail = parts.tail
    this.#indexes = parts.indexes
    this.#files = parts.files
    this.#coldReads = parts.coldReads
    this.#damage = parts.damage
    this.#crc32 = parts.crc32
    this.#checkAlive = parts.checkAlive
  }

  /** See `Log.read`. */
  async read(request: ReadRequest): Promise<ReadResult> {
    this.#checkAlive()
    const to = request.to ?? this.#state.highWatermark
    invariant(to <= this.#state.syncedOffset, `reading to ${to}, above what is on disk, ${this.#state.syncedOffset}`)
    return this.#read(request, to, () => this.#state.syncedOffset)
  }

  /**
   * Like {@link read}, but reads everything that was written, even if it is not synced yet. This broker may lose such
   * batches in a crash, so use this only for replication. It is safe there, because members confirm only what they have
   * synced themselves.
   */
  async readWritten(request: Omit<ReadRequest, 'to'>): Promise<ReadResult> {
    this.#checkAlive()
    return this.#read(request, this.#state.writtenOffset, () => this.#state.writtenOffset)
  }

  /**
   * @param bound  returns the offset up to which reading is allowed now; the log may be truncated while a read waits
   */
  #read(request: ReadRequest, to: Offset, bound: () => Offset): ReadResult | Promise<ReadResult> {
    this.#checkRange(request.from, to)
    if (request.from === to) return { batches: [], nextOffset: to, isThinned: false }
    const cachedFrom = this.#tail.startOffset ?? Number.POSITIVE_INFINITY
    const segment = this.#state.segmentFor(request.from)
    const found = segment.index && findEntries(segment.index, request, to)
    if (found !== undefined && (found.length === 0 || cachedFrom <= segment.index!.offsetAt(found[0]!)))
      return this.#takeCached(segment, segment.index!, found, request, to)
    if (cachedFrom <= request.from) return this.#readTail(request, to)
    return this.#coldReads.run(() => {
      this.#checkAlive()
      const end = Math.min(to, bound()) as Offset
      this.#checkRange(request.from, end)
      const current = this.#state.segmentFor(request.from)
      return this.#readDisk(current, request, end).catch((error) => this.#damage.rethrow(current, error))
    })
  }

  /** See `Log.offsetForTime`. */
  async offsetForTime(timeMs: number): Promise<Offset> {
    return this.#coldReads.run(async () => {
      this.#checkAlive()
      for (const segment of this.#state.segments) {
        if (segment.summary.lastTimeMs < timeMs) continue
        const index = await this.#indexes.get(segment)
        const entry = index.entryForTime(timeMs)
        // A cleaned segment may have no batches.
        if (entry < index.count) return Math.min(index.offsetAt(entry), this.#state.highWatermark) as Offset
      }
      return this.#state.highWatermark
    })
  }

  #checkRange(from: Offset, to: Offset): void {
    const { logStartOffset } = this.#state
    if (from >= logStartOffset && from <= to) return
    throw new GomqError(
      'OFFSET_OUT_OF_RANGE',
      `offset ${from} is outside the log, ${logStartOffset} to ${to}; start from one in it or from 'earliest'`,
    )
  }

  /** Returns the batches of the found entries, which are all in the tail cache. */
  #takeCached(
    segment: Segment,
    index: SegmentIndex,
    found: readonly number[],
    { bytesMax }: ReadRequest,
    to: Offset,
  ): ReadResult {
    const batches: Uint8Array[] = []
    let bytes = 0
    let nextOffset = Math.min(index.endOffset, to) as Offset
    for (const entry of found) {
      bytes += index.positionAt(entry + 1) - index.positionAt(entry)
      if (batches.length > 0 && bytes > bytesMax) {
        nextOffset = index.offsetAt(entry)
        break
      }
      this.#tail.from(index.offsetAt(entry), (batch) => {
        batches.push(batch)
        return false
      })
    }
    return { batches, nextOffset, ...cleanedView(segment) }
  }

  #readTail(request: ReadRequest, to: Offset): ReadResult {
    const batches: Uint8Array[] = []
    let nextOffset = request.from
    let bytes = 0
    let passed = 0
    this.#tail.from(request.from, (batch) => {
      if (baseOffsetOf(batch) >= to) return false
      const isWanted = request.wants === undefined || (!isControl(batch) && request.wants(topicOf(batch)))
      if (isWanted) {
        if (bytes > 0 && bytes + batch.byteLength > request.bytesMax) return false
        bytes += batch.byteLength
        batches.push(batch)
      }
      nextOffset = nextOffsetOf(batch)
      return isWanted || ++passed < BATCHES_PASSED_MAX
    })
    return { batches, nextOffset, isThinned: false }
  }

  async #readDisk(segment: Segment, request: ReadRequest, to: Offset): Promise<ReadResult> {
    const index = await this.#indexes.get(segment)
    const found = findEntries(index, request, to)
    if (found !== undefined && request.offsets !== undefined)
      return this.#readScattered(segment, index, found, request, to)
    const wanted = found === undefined ? wantedEntries(index, request.wants) : foundEntries(found, index.entryFor(to))
    const isWanted = (entry: number) => wanted(entry) === entry
    const isOver = (entry: number) => entry >= index.count || index.offsetAt(entry) >= to
    const runs: Run[] = []
    let entry = index.entryFor(request.from)
    let bytes = 0
    let passed = 0
    while (!isOver(entry) && passed < BATCHES_PASSED_MAX) {
      if (!isWanted(entry)) {
        entry = wanted(entry)
        passed++
        continue
      }
      const start = index.positionAt(entry)
      let end = entry
      while (!isOver(end) && isWanted(end)) {
        const runBytes = index.positionAt(end + 1) - start
        const isFirst = runs.length === 0 && end === entry
        if (!isFirst && bytes + runBytes > request.bytesMax) break
        if (end > entry && runBytes > READ_RUN_BYTES_MAX) break
        end++
      }
      if (end === entry) break
      runs.push({ from: entry, to: end })
      bytes += index.positionAt(end) - start
      entry = end
      if (bytes >= request.bytesMax) break
    }
    const batches = await this.#readRuns(segment, index, runs, request.buffer)
    // In a cleaned segment the next read skips the gap after the last batch, but only up to `to`.
    const lookedTo = entry === 0 ? segment.baseOffset : index.endAt(entry - 1)
    const nextOffset = Math.max(lookedTo, Math.min(index.offsetAt(entry), to)) as Offset
    return { batches, nextOffset, ...cleanedView(segment) }
  }

  /** Reads entries that may be far apart. */
  async #readScattered(
    segment: Segment,
    index: SegmentIndex,
    found: readonly number[],
    { bytesMax }: ReadRequest,
    to: Offset,
  ): Promise<ReadResult> {
    let bytes = 0
    const end = found.findIndex((entry, i) => {
      bytes += index.positionAt(entry + 1) - index.positionAt(entry)
      return i > 0 && bytes > bytesMax
    })
    const entries = end < 0 ? found : found.slice(0, end)
    const batches = await readStretches(stretchesOf(index, entries), async ({ start, end, entries }) => {
      const stretch = new Uint8Array(end - start)
      const count = await this.#files.use(segment.path, (file) => file.read(stretch, start))
      return entries.map((entry) => {
        const [from, to] = [index.positionAt(entry) - start, index.positionAt(entry + 1) - start]
        const batch = stretch.subarray(from, Math.min(to, count))
        verify(segment, index, entry, batch, this.#crc32)
        return unpinned(batch)
      })
    })
    const nextOffset = end < 0 ? Math.min(index.endOffset, to) : index.offsetAt(found[end]!)
    return { batches: batches.flat(), nextOffset: nextOffset as Offset, ...cleanedView(segment) }
  }

  /** Reads runs of neighbouring entries. Each run is one read, and is verified while the next one is being read. */
  async #readRuns(
    segment: Segment,
    index: SegmentIndex,
    runs: readonly Run[],
    buffer: ReadBuffer | undefined,
  ): Promise<Uint8Array[]> {
    const read = ({ from, to }: Run): Promise<Uint8Array> => {
      const start = index.positionAt(from)
      const bytes = index.positionAt(to) - start
      const run = buffer?.take(bytes) ?? new Uint8Array(bytes)
      const reading = this.#files
        .use(segment.path, (file) => file.read(run, start))
        .then((count) => run.subarray(0, count))
      // Prevents an unhandled rejection: the promise may be awaited late, or never.
      reading.catch(() => undefined)
      return reading
    }
    const batches: Uint8Array[] = []
    let next = runs[0] && read(runs[0])
    try {
      for (let i = 0; next !== undefined; i++) {
        const bytes: Uint8Array = await next
        next = runs[i + 1] && read(runs[i + 1]!)
        takeVerified(segment, index, runs[i]!, bytes, this.#crc32, batches)
      }
    } finally {
      await next?.catch(() => undefined)
    }
    return batches
  }
}

/** Neighbouring entries, from `from` up to, not including, `to`. */
interface Run {
  readonly from: number
  readonly to: number
}

/**
 * Verifies the batches of a run and adds them to `batches`.
 * @throws GomqError CORRUPT_BATCH
 */
function takeVerified(
  segment: Segment,
  index: SegmentIndex,
  { from, to }: Run,
  run: Uint8Array,
  crc32: Crc32,
  batches: Uint8Array[],
): void {
  const start = index.positionAt(from)
  for (let entry = from; entry < to; entry++) {
    const batch = run.subarray(index.positionAt(entry) - start, index.positionAt(entry + 1) - start)
    verify(segment, index, entry, batch, crc32)
    batches.push(batch)
  }
}

/** @throws GomqError CORRUPT_BATCH  these bytes are not the batch of the entry */
function verify(segment: Segment, index: SegmentIndex, entry: number, batch: Uint8Array, crc32: Crc32): void {
  if (isBatchIntact(batch, crc32) && baseOffsetOf(batch) === index.offsetAt(entry)) return
  const { message } = corruptAt(segment.path, index.positionAt(entry), index.offsetAt(entry))
  throw new GomqError('CORRUPT_BATCH', message)
}

function cleanedView(segment: Segment): Pick<ReadResult, 'isThinned' | 'cleanedSegment'> {
  return segment.generation === 0 ? { isThinned: false } : { isThinned: true, cleanedSegment: segment.view }
}

/**
 * The wanted entries before `to`, ascending. Undefined if the index cannot find them quickly; each entry must be
 * checked then.
 */
function findEntries(
  index: SegmentIndex,
  { filters, from, offsets }: ReadRequest,
  to: Offset,
): readonly number[] | undefined {
  if (offsets !== undefined) return entriesWith(index, offsets, to)
  const found = filters && index.find(filters, index.entryFor(from))
  while (found !== undefined && found.length > 0 && index.offsetAt(found.at(-1)!) >= to) found.pop()
  return found
}

/**
 * Returns a function that maps an entry to the first found entry at or after it. Its calls must have ascending
 * arguments.
 * @param end  returned if no found entry is left; the first entry after the range of the read
 */
function foundEntries(found: readonly number[], end: number): (entry: number) => number {
  let at = 0
  return (entry) => {
    while (at < found.length && found[at]! < entry) at++
    return found[at] ?? end
  }
}

/**
 * Returns a function that maps an entry to itself if its topic is wanted, and to the next entry if not. `wants` is
 * called once for each topic.
 */
function wantedEntries(index: SegmentIndex, wants: ReadRequest['wants']): (entry: number) => number {
  if (wants === undefined) return (entry) => entry
  const answers = new Map<number, boolean>([[CONTROL_TOPIC, false]])
  return (entry) => {
    const topic = index.topicAt(entry)
    let answer = answers.get(topic)
    if (answer === undefined) {
      answer = wants(index.names.at(topic))
      answers.set(topic, answer)
    }
    return answer ? entry : entry + 1
  }
}
