import {
  baseOffsetOf,
  continuesUnit,
  epochOf,
  GomqError,
  markUnitContinues,
  nextOffsetOf,
  type Offset,
  recordCountOf,
  topicOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect } from 'vitest'
import type { LogOptions } from '../../../../src/log-options.js'
import type { SegmentView } from '../../../../src/segment/segment.js'
import { loadSnapshot, writeSnapshot } from '../../../../src/snapshot.js'
import { SimDisk } from '../../../../src/testing/sim-disk.js'
import { writeCleaned } from '../../../support/clean-segments.js'
import { openSimLog, type SimLog, settle } from '../../../support/open-sim-log.js'
import { stampedBatch } from '../../../support/stamped-batch.js'

const STEPS = 60

/** Seeds that have once found an error. They run without cleaning, as they did then. */
export const FOUND_SEEDS: readonly number[] = [2, 5, 47, 181]

/** Seeds that have once found an error in a program with cleaning. */
export const FOUND_CLEANING_SEEDS: readonly number[] = [235]

interface Batch {
  readonly base: number
  readonly next: number
  readonly topic: string
  readonly epoch: number
  /** Whether the next batch belongs to the same atomic unit. */
  readonly continues: boolean
  /** The batch from byte 48 on. The broker writes the header fields before that. */
  readonly body: Uint8Array
}

/** The expected content of the log. After a crash several contents may be possible, one of which must be found. */
interface Contents {
  readonly start: number
  readonly batches: readonly Batch[]
}

/** Simple reference implementation: all appended batches. */
interface Twin {
  start: number
  batches: Batch[]
  /** The possible contents after a crash during an operation: with and without its effect. */
  undecided: Contents[]
  /** All batches, including cleaned ones, since their epochs must still be known. */
  history: Batch[]
  /** Everything below this offset was acknowledged and not truncated since. */
  acked: number
  committed: number
  /** Begin offset of the newest snapshot. Everything below may be cleaned. */
  snapshot: number
}

export interface Counts {
  crashes: number
  insideOperations: number
  truncations: number
  cleanings: number
  advances: number
}

/**
 * A random program for the log alone: appends, reads, truncations, moves of the start, and cleanings that remove random
 * batches, as no real cleaner would. The disk crashes at any moment.
 */
export class SegmentProgram {
  readonly #random: SeededRandom
  readonly #disk: SimDisk
  /** In every second program the log writes zeros ahead of its end. */
  readonly #options: Partial<LogOptions>
  /**
   * Probability that a batch belongs to the same atomic unit as the next one. 0 for seeds that found an error before
   * there were atomic units.
   */
  readonly #continues: number
  /**
   * The probabilities of the operations, in percent. Seeds that found an error before there was cleaning run without
   * it.
   */
  readonly #weights: readonly [number, number, number, number, number, number, number, number]
  readonly #counts: Counts
  readonly #twin: Twin = {
    start: 0,
    batches: [],
    undecided: [],
    history: [],
    acked: 0,
    committed: 0,
    snapshot: 0,
  }
  #open!: SimLog
  #epoch = 1
  /** Number of disk operations until the next crash. */
  #crashIn = Number.POSITIVE_INFINITY

  constructor(seed: number, counts: Counts) {
    this.#random = new SeededRandom(seed)
    this.#disk = new SimDisk(this.#random)
    this.#options = { zeroAheadBytes: seed % 2 === 0 && !FOUND_SEEDS.includes(seed) ? 1500 : 0 }
    this.#continues = [...FOUND_SEEDS, ...FOUND_CLEANING_SEEDS].includes(seed) ? 0 : 0.4
    this.#weights = FOUND_SEEDS.includes(seed) ? [48, 58, 68, 80, 88, 92, 92, 92] : [44, 52, 62, 72, 79, 83, 89, 92]
    this.#counts = counts
    this.#disk.onOperation = () => {
      if (--this.#crashIn === 0) this.#disk.crash()
      return this.#random.chance(0.3) ? settleSome(this.#random.below(5)) : undefined
    }
  }

  async run(): Promise<void> {
    this.#open = await openSimLog(this.#disk, this.#options)
    for (let step = 0; step < STEPS; step++) {
      if (this.#random.chance(0.08)) this.#crashIn = 1 + this.#random.below(12)
      try {
        await this.#step()
      } catch (error) {
        if (this.#crashIn > 0) throw error
      }
      if (this.#crashIn <= 0) {
        this.#counts.insideOperations++
        await this.#crash()
      }
      this.#twin.acked = Math.max(this.#twin.acked, this.#open.synced())
    }
  }

  async #step(): Promise<void> {
    const { log } = this.#open
    const operation = this.#random.below(100)
    const [append, wait, commit, read, truncate, snapshot, clean, advance] = this.#weights
    if (operation < append) this.#append()
    else if (operation < wait) await settle()
    else if (operation < commit) this.#commit()
    else if (operation < read) await this.#read()
    else if (operation < truncate) await this.#truncate()
    else if (operation < snapshot) await this.#snapshot()
    else if (operation < clean) await this.#clean()
    else if (operation < advance) await this.#advanceStart()
    else if (operation < 96) {
      await log.close()
      this.#twin.acked = log.logEndOffset
      await this.#reopen()
    } else {
      this.#disk.crash()
      await this.#crash()
    }
  }

  /** Crashes the machine and starts it again, perhaps with another crash during the start. */
  async #crash(): Promise<void> {
    this.#counts.crashes++
    this.#twin.acked = Math.max(this.#twin.acked, this.#open.synced())
    for (let again = this.#random.below(3); again > 0; again--) {
      this.#crashIn = 1 + this.#random.below(25)
      await openSimLog(this.#disk, this.#options).catch((error) => {
        if (this.#crashIn > 0) throw error
      })
      if (this.#crashIn > 0) this.#disk.crash()
    }
    this.#crashIn = Number.POSITIVE_INFINITY
    await this.#reopen()
  }

  async #reopen(): Promise<void> {
    const twin = this.#twin
    this.#open = await openSimLog(this.#disk, this.#options)
    const { log } = this.#open
    expect(log.logEndOffset, 'what was acked is there').toBeGreaterThanOrEqual(twin.acked)
    const stored: Batch[] = []
    await log.replay(log.logStartOffset, (batch) => stored.push(described(batch)))
    const found = { start: log.logStartOffset, batches: stored }
    const possible = [{ start: twin.start, batches: twin.batches }, ...twin.undecided]
    expect(
      possible.some((contents) => isBeginningOf(found, contents)),
      'what is there is what was appended and not cleaned away, up to some batch',
    ).toBe(true)
    // After the last remaining batch there may be offsets of cleaned batches, all of which have committed.
    expect(log.logEndOffset).toBe(Math.max(stored.at(-1)?.next ?? 0, Math.min(log.logEndOffset, twin.committed)))
    const last = twin.history.find((batch) => batch.next === log.logEndOffset)
    expect(last?.continues, 'an atomic unit is there as a whole').not.toBe(true)
    twin.start = log.logStartOffset
    twin.batches = stored
    twin.undecided = []
    twin.history = twin.history.filter((batch) => batch.next <= log.logEndOffset)
    twin.acked = log.logEndOffset
    this.#compareEpochs()
    const snapshot = await loadSnapshot({ fs: this.#disk.mount(), directory: 'data', crc32, log })
    expect(snapshot?.beginOffset ?? 0).toBeLessThanOrEqual(log.logEndOffset)
    if (this.#random.chance(0.5)) log.setHighWatermark(log.syncedOffset)
    else log.setHighWatermark(Math.max(twin.committed, log.logStartOffset) as Offset)
    twin.committed = log.highWatermark
    this.#epoch++
  }

  #append(): void {
    const { log } = this.#open
    const random = this.#random
    for (let i = random.below(6); i >= 0; i--) {
      const batch = stampedBatch({
        baseOffset: log.logEndOffset,
        records: 1 + random.below(5),
        valueBytes: 10 + random.below(random.chance(0.05) ? 6000 : 300),
        topic: random.pick(['a', 'b', 'c/d']),
        appendTimeMs: log.lastAppendTimeMs + (random.chance(0.01) ? 3_000_000_000 : random.below(3)),
        epoch: this.#epoch,
      })
      if (i > 0 && this.#continues > 0 && random.chance(this.#continues)) markUnitContinues(batch, crc32)
      this.#twin.batches.push(described(batch))
      this.#twin.history.push(described(batch))
      log.append(batch)
    }
  }

  #commit(): void {
    const { log, synced } = this.#open
    const upTo = log.highWatermark + this.#random.below(Math.max(1, synced() - log.highWatermark + 1))
    const boundary = this.#twin.batches.findLast((batch) => batch.next <= upTo && !batch.continues)?.next ?? 0
    if (boundary > log.highWatermark) log.setHighWatermark(boundary as Offset)
    this.#twin.committed = log.highWatermark
  }

  async #read(): Promise<void> {
    const { log } = this.#open
    const random = this.#random
    const to = log.highWatermark
    const { start } = this.#twin
    const from = start + random.below(to - start + 1)
    if (start > 0) await expect(log.read({ from: 0 as Offset, bytesMax: 1 })).rejects.toThrow('is outside the log')
    const topic = random.chance(0.5) ? random.pick(['a', 'b', 'c/d', 'none']) : undefined
    const seen: number[] = []
    for (let at = from; at < to;) {
      const bytesMax = 1 + random.below(3000)
      const { batches, nextOffset } = await log.read({
        from: at as Offset,
        bytesMax,
        ...(topic !== undefined && { wants: (name: string) => name === topic }),
        // Uses no random number, so that the programs of the seeds do not change.
        ...(topic !== undefined && bytesMax % 2 === 0 && { filters: [topic, `${topic}/no/+`] }),
      })
      expect(nextOffset, 'a reader always advances').toBeGreaterThan(at)
      for (const batch of batches) seen.push(baseOffsetOf(batch), recordCountOf(batch))
      at = nextOffset
    }
    const expected = this.#twin.batches
      .filter((batch) => batch.next > from && batch.base < to && (topic === undefined || batch.topic === topic))
      .flatMap((batch) => [batch.base, batch.next - batch.base])
    expect(seen).toEqual(expected)
  }

  async #truncate(): Promise<void> {
    const twin = this.#twin
    const { log } = this.#open
    const isFirst = (i: number) => i === 0 || !twin.batches[i - 1]!.continues
    const candidates = twin.batches.filter((batch, i) => batch.base >= log.highWatermark && isFirst(i))
    if (candidates.length === 0) return
    this.#counts.truncations++
    const to = this.#random.pick(candidates).base
    twin.undecided = [{ start: twin.start, batches: twin.batches }]
    const history = twin.history
    twin.batches = twin.batches.filter((batch) => batch.base < to)
    twin.acked = Math.min(Math.max(twin.acked, this.#open.synced()), to)
    this.#open.handleTruncated(to)
    await log.truncate(to as Offset)
    twin.undecided = []
    twin.history = history.filter((batch) => batch.base < to)
    this.#compareEpochs()
    expect([log.syncedOffset, log.logEndOffset]).toEqual([to, to])
    // The next leader has a new epoch, as after an election.
    this.#epoch++
  }

  async #snapshot(): Promise<void> {
    const { log } = this.#open
    const begin = log.highWatermark
    await writeSnapshot({
      fs: this.#disk.mount(),
      directory: 'data',
      crc32,
      beginOffset: begin,
      endOffset: () => log.highWatermark,
      entries: Array.from({ length: this.#random.below(5) }, (_, i) => new Uint8Array(300).fill(i)),
    })
    this.#twin.snapshot = begin
  }

  /** Replaces some sealed segments by one with a random part of their batches, while the log is being read. */
  async #clean(): Promise<void> {
    const { log } = this.#open
    const random = this.#random
    const twin = this.#twin
    if (random.chance(0.7)) await this.#snapshot()
    const views = log.sealedSegments.filter((view) => view.endOffset <= twin.snapshot)
    if (views.length === 0) return
    this.#counts.cleanings++
    if (random.chance(0.5)) await log.requireSnapshotFrom(twin.snapshot as Offset)
    const first = random.below(views.length)
    const chosen = views.slice(first, first + 1 + random.below(3)).filter((view, _, [one]) => isNear(view, one!))
    const { baseOffset } = chosen[0]!
    const { endOffset } = chosen.at(-1)!
    const lives = random.pick([0, 0.3, 0.9])
    const gone = new Set(
      twin.batches.filter((batch) => batch.base >= baseOffset && batch.base < endOffset && !random.chance(lives)),
    )
    const left = twin.batches.filter((batch) => !gone.has(batch))
    twin.undecided = [{ start: twin.start, batches: left }]
    const bases = new Set(left.map((batch) => batch.base))
    const { cleaned } = await writeCleaned(this.#disk.mount(), log, chosen, (batch) => bases.has(baseOffsetOf(batch)))
    const reader = random.chance(0.5) ? this.#readDuring(bases) : undefined
    await Promise.all([log.replaceSegments(cleaned), reader])
    twin.batches = left
    twin.undecided = []
    await this.#read()
  }

  async #advanceStart(): Promise<void> {
    const { log } = this.#open
    const twin = this.#twin
    const bases = log.sealedSegments.map((view) => view.endOffset).filter((end) => end <= twin.snapshot)
    if (bases.length === 0) return
    this.#counts.advances++
    const to = this.#random.pick(bases)
    const left = twin.batches.filter((batch) => batch.base >= to)
    twin.undecided = [{ start: to, batches: left }]
    const reader = this.#random.chance(0.5) ? this.#readDuring(new Set(left.map((batch) => batch.base))) : undefined
    await Promise.all([log.advanceStart(to), reader])
    twin.start = to
    twin.batches = left
    twin.undecided = []
    this.#compareEpochs()
  }

  /**
   * Reads while batches are being removed. The result must contain the remaining batches, and only batches that existed
   * before.
   */
  async #readDuring(stay: ReadonlySet<number>): Promise<void> {
    const { log } = this.#open
    const to = log.highWatermark
    const were = new Set(this.#twin.batches.map((batch) => batch.base))
    const from = this.#twin.start + this.#random.below(to - this.#twin.start + 1)
    const seen = new Set<number>()
    for (let at = from; at < to;) {
      const bytesMax = 1 + this.#random.below(3000)
      const read = await log.read({ from: at as Offset, to, bytesMax }).catch((error) => error)
      if (read instanceof GomqError && read.code === 'OFFSET_OUT_OF_RANGE') return
      if (read instanceof Error) throw read
      for (const batch of read.batches) seen.add(baseOffsetOf(batch))
      expect(read.nextOffset, 'a reader always advances').toBeGreaterThan(at)
      at = read.nextOffset
    }
    const invented = [...seen].filter((base) => !were.has(base))
    const missed = [...stay].filter((base) => base >= from && base < to && !seen.has(base))
    expect({ invented, missed }).toEqual({ invented: [], missed: [] })
  }

  #compareEpochs(): void {
    const { log } = this.#open
    const { history, start } = this.#twin
    const left = history.filter((batch) => batch.next > start)
    if (left.length === 0) return
    const epochs: object[] = []
    for (const [i, { base, epoch }] of left.entries())
      if (epoch !== left[i - 1]?.epoch) epochs.push({ epoch, startOffset: Math.max(base, start) })
    expect(log.epochStarts).toEqual(epochs)
  }
}

/** Whether both segments fit into one index, whose append times span at most 49 days. */
function isNear(view: SegmentView, first: SegmentView): boolean {
  return view.lastTimeMs - first.firstTimeMs < 0xffff_ffff
}

function isBeginningOf(found: Contents, contents: Contents): boolean {
  return (
    found.start === contents.start &&
    found.batches.length <= contents.batches.length &&
    found.batches.every((batch, i) => {
      const expected = contents.batches[i]!
      return batch.base === expected.base && Buffer.compare(batch.body, expected.body) === 0
    })
  )
}

function described(batch: Uint8Array): Batch {
  return {
    base: baseOffsetOf(batch),
    next: nextOffsetOf(batch),
    topic: topicOf(batch),
    epoch: epochOf(batch),
    continues: continuesUnit(batch),
    body: batch.slice(48),
  }
}

async function settleSome(turns: number): Promise<void> {
  for (let i = 0; i < turns; i++) await Promise.resolve()
}
