import { baseOffsetOf, continuesUnit, invariant, nextOffsetOf, type Offset } from '@gomq/protocol'
import { type EpochStart, epochStartsFrom } from '../format/epoch-start.js'
import type { Log } from '../log.js'

/** A piece of the log for a member of the cluster. */
export interface MemberPiece {
  /**
   * Whole batches in order, and complete atomic units unless {@link cleaned} is set. The memory is shared, so do not
   * write to it.
   */
  readonly batches: readonly Uint8Array[]
  /** Start offset of the next piece. */
  readonly nextOffset: Offset
  /**
   * Set if this part of the log was cleaned, so that offsets may be missing in `[from, endOffset)`. The follower stores
   * the whole range as one cleaned segment with these epochs. The next pieces up to `endOffset` belong to it, too.
   */
  readonly cleaned?: { readonly endOffset: Offset; readonly epochStarts: readonly EpochStart[] }
}

/**
 * Reads whole batches from `from` up to `writtenOffset`, including control batches and batches that are not yet synced
 * or committed. Returns at least one batch, unless `from` is in a cleaned segment that has no further batches. New
 * batches come from memory; older ones are read from disk and verified.
 *
 *     0.1.log [0..9][40..49] gap   100.log [100..109]      log start 0, end 110
 *     from 10  -> [40..49], next 100, cleaned to 100       from 100 -> [100..109], next 110
 *
 * Segments may be cleaned or merged between two calls. Then `from` may now be in a cleaned segment, or in one with
 * another end. Every live batch is in the old and in the new segment, and no batch crosses the end of the old one. So a
 * follower can continue up to the `endOffset` that it received earlier, and stop there.
 *
 * An atomic unit is always returned as a whole, so that a follower never has only a part of it. In a cleaned range this
 * is not necessary: all of it has committed, and the follower stores the range as a whole.
 *
 * @param from      the follower's log end offset; a batch of this log begins there, or did before cleaning
 * @param bytesMax  soft limit; a larger first atomic unit is returned alone
 * @throws GomqError OFFSET_OUT_OF_RANGE  `from` is below the log's start, so the follower must reset its log; or it is
 *   above the written end
 * @throws GomqError CORRUPT_BATCH        a stored batch is damaged
 */
export async function readForMember(log: Log, from: Offset, bytesMax: number): Promise<MemberPiece> {
  if (from < log.highWatermark) log.tombstones.handleCopied(from)
  const { batches, nextOffset, cleanedSegment } = await log.parts.reader.readWritten({ from, bytesMax })
  const [first] = batches
  invariant(first === undefined || baseOffsetOf(first) >= from, `a member's log ends at ${from}, inside a batch`)
  if (cleanedSegment === undefined) {
    if (batches.length === 0 || !continuesUnit(batches.at(-1)!)) return { batches, nextOffset }
    return (await wholeUnits(log, batches, bytesMax)) ?? readForMember(log, from, bytesMax)
  }
  const { endOffset } = cleanedSegment
  return { batches, nextOffset, cleaned: { endOffset, epochStarts: epochStartsFrom(cleanedSegment.epochStarts, from) } }
}

/**
 * Makes a piece from batches that end inside an atomic unit. It drops the incomplete unit, or reads the rest of it if
 * there is no other unit. Returns undefined if the log has changed meanwhile, because cleaning may have removed the end
 * of the unit.
 */
async function wholeUnits(log: Log, read: readonly Uint8Array[], bytesMax: number): Promise<MemberPiece | undefined> {
  const batches = [...read]
  let last = batches.findLastIndex((batch) => !continuesUnit(batch))
  while (last === -1) {
    const from = nextOffsetOf(batches.at(-1)!)
    const more = await log.parts.reader.readWritten({ from, bytesMax })
    if (more.cleanedSegment !== undefined || more.batches.length === 0) return undefined
    const end = more.batches.findIndex((batch) => !continuesUnit(batch))
    if (end !== -1) last = batches.length + end
    batches.push(...more.batches)
  }
  return { batches: batches.slice(0, last + 1), nextOffset: nextOffsetOf(batches[last]!) }
}
