import { baseOffsetOf, epochOf, type Random, randomIdentity } from '@gomq/protocol'
import { writeCheckpoint } from '../checkpoint.js'
import { EpochStarts } from '../epoch-starts.js'
import { withFile } from '../file-access.js'
import type { EpochStart } from '../format/epoch-start.js'
import type { SegmentIndex } from '../format/segment-index.js'
import { createSegment } from '../log-recovery.js'
import { REPLICA_RECORD } from '../replication/replica-record.js'
import { readCleanedHead, scanCleanedSegment } from '../segment/cleaned-segment-file.js'
import { CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { writeIndex } from '../segment/index-file.js'
import { removeSegments } from '../segment/segment.js'
import { scanSegment } from '../segment/segment-scan.js'
import { writeSkipped } from '../skipped-offsets.js'
import { copyFile } from './file-copy.js'
import { openWalk } from './open-walk.js'
import { type DecidedRepair, decideRepair, type RepairPlan, type RepairStep } from './repair-plan.js'
import type { SegmentInspection } from './segment-inspection.js'
import { walkSegment } from './segment-walk.js'
import { checkIsDataDirectory, inspectDirectory, type VerifyOptions } from './verification.js'

/** Options of a repair. No broker may have the directory open. */
type RepairOptions = Omit<VerifyOptions, 'isLive'> & {
  /**
   * Current time, ms since 1970. It determines the offset at which a log with a lost end continues. If it is left out,
   * a plan shows the lowest possible offset.
   */
  readonly nowMs?: number
}

/**
 * Plans a repair and lists what is lost. Changes nothing.
 *
 * @throws GomqError CORRUPT_LOG  the directory cannot be repaired; the message says why and what to do
 * @throws GomqError              the errors of `verifyDirectory`
 */
export function planRepair(options: RepairOptions): Promise<RepairPlan> {
  return decided(options, async (repair) => repair)
}

/**
 * Repairs a data directory so that a broker can start on it. Intact batches keep their offsets, and lost offsets become
 * a gap. The damaged files are kept in `repaired-<time>` in the directory. If a repair is interrupted at any point, the
 * log is no more damaged than before, and running the repair again gives the same result.
 *
 *     damaged files copied and synced
 *     -> new checkpoint with a new identity, and the old offsets
 *     -> segments, the oldest first: the new file is written, then the old one removed
 *     -> snapshots -> indexes
 *
 * @throws GomqError  the errors of {@link planRepair}
 */
export function repairDirectory(
  options: RepairOptions & { readonly random: Random; readonly nowMs: number },
): Promise<RepairPlan> {
  return decided(options, async (repair) => {
    if (repair.steps.length > 0) await new Repair(options, repair).run()
    return repair
  })
}

async function decided(
  options: RepairOptions,
  use: (repair: DecidedRepair) => Promise<RepairPlan>,
): Promise<RepairPlan> {
  const { fs, directory, nowMs = 0 } = options
  await checkIsDataDirectory(fs, directory)
  const lock = await fs.lock(directory)
  try {
    return await use(decideRepair(directory, await inspectDirectory(options), nowMs))
  } finally {
    await lock.release()
  }
}

class Repair {
  readonly #options: VerifyOptions & { readonly random: Random; readonly nowMs: number }
  readonly #repair: DecidedRepair

  constructor(options: VerifyOptions & { readonly random: Random; readonly nowMs: number }, repair: DecidedRepair) {
    this.#options = options
    this.#repair = repair
  }

  async run(): Promise<void> {
    const { fs, directory, crc32, random } = this.#options
    const { checkpoint, actions } = this.#repair
    await this.#copyAside()
    // The checkpoint keeps the old offsets until the segments are complete again, so that a start on a partly repaired
    // log is refused.
    if (checkpoint !== undefined) {
      // The replica record says what this copy has confirmed to its cluster. That is false after a loss of records.
      await fs.remove(`${directory}/${REPLICA_RECORD}`)
      await writeCheckpoint(fs, directory, { ...checkpoint, storeId: randomIdentity(random).toString(36) }, crc32)
    }
    for (const action of actions) await this.#do(action)
    await fs.syncDirectory(`${directory}/log`)
    if (actions.some(({ kind }) => kind === 'removeSnapshot')) await fs.syncDirectory(`${directory}/snapshots`)
  }

  async #copyAside(): Promise<void> {
    const { fs, directory, crc32, nowMs } = this.#options
    if (this.#repair.aside.length === 0) return
    const folder = `${directory}/repaired-${new Date(nowMs).toISOString().replace(/[-:]|\.\d+/g, '')}`
    await fs.makeDirectory(folder)
    for (const name of this.#repair.aside)
      await copyFile(fs, `${directory}/${name}`, `${folder}/${name.replace(/^.*\//, '')}`, crc32)
    await fs.syncDirectory(folder)
  }

  async #do(action: RepairStep): Promise<void> {
    const { fs, directory, crc32 } = this.#options
    const folder = `${directory}/log`
    switch (action.kind) {
      case 'rewrite':
        return this.#rewrite(action)
      case 'skip':
        return this.#skip(action)
      case 'rebuildIndex':
        return writeIndex(fs, folder, await this.#scan(action.segment), crc32)
      case 'removeIndex':
        return fs.remove(action.segment.file.indexPath)
      case 'removeSnapshot':
        return fs.remove(`${directory}/${action.name}`)
    }
  }

  async #rewrite({ segment, endOffset, newActive }: Extract<RepairStep, { kind: 'rewrite' }>): Promise<void> {
    const { fs, directory, crc32 } = this.#options
    const folder = `${directory}/log`
    const { file } = segment
    // Created first, because a cleaned segment must always be followed by another one.
    if (newActive) await (await createSegment(fs, folder, endOffset)).file.close()
    const range = {
      baseOffset: file.baseOffset,
      endOffset,
      generation: file.generation + 1,
      epochStarts: await this.#epochStarts(segment),
    }
    const writer = await CleanedSegmentWriter.create(fs, folder, range, crc32)
    try {
      await this.#eachBatch(segment, (batch) => writer.add(batch))
      await writer.finish()
    } catch (error) {
      await writer.abandon().catch(() => undefined)
      throw error
    }
    await removeSegments(fs, folder, [file])
  }

  async #skip({ from, to, newActive }: Extract<RepairStep, { kind: 'skip' }>): Promise<void> {
    const { fs, directory, crc32 } = this.#options
    const folder = `${directory}/log`
    if (newActive) await (await createSegment(fs, folder, to)).file.close()
    await writeSkipped(fs, folder, { from, to }, crc32)
  }

  /** Collects the epochs of the segment from its intact batches and from its head or index. */
  async #epochStarts(segment: SegmentInspection): Promise<readonly EpochStart[]> {
    const found = [...segment.epochStarts]
    await this.#eachBatch(segment, async (batch) => {
      const epoch = epochOf(batch)
      if (!found.some((start) => start.epoch === epoch)) found.push({ epoch, startOffset: baseOffsetOf(batch) })
    })
    const epochs = new EpochStarts()
    for (const { epoch, startOffset } of found.sort((a, b) => a.epoch - b.epoch)) epochs.add(epoch, startOffset)
    return epochs.all
  }

  async #eachBatch(segment: SegmentInspection, visit: (batch: Uint8Array) => Promise<void>): Promise<void> {
    const { fs, crc32 } = this.#options
    const walk = await openWalk(fs, crc32, segment.extent)
    try {
      for await (const piece of walkSegment(walk)) if (piece.kind === 'batch') await visit(piece.batch)
    } finally {
      await walk.window.file.close()
    }
  }

  #scan({ file: { path, baseOffset, generation } }: SegmentInspection): Promise<SegmentIndex> {
    const { fs, crc32 } = this.#options
    return withFile(fs, path, 'read', async (file) => {
      if (generation === 0) return (await scanSegment(file, baseOffset, crc32)).index
      const head = await readCleanedHead(file, path, { baseOffset, generation }, crc32)
      return scanCleanedSegment(file, path, head, crc32)
    })
  }
}
