import { GomqError, type Offset, type OffsetRanges } from '@gomq/protocol'
import { type BaseName, batchesKey } from '../archive-keys.js'
import { type ArchivedObject, listBases, replayableOffsets } from '../archive-listing.js'
import type { ArchivedLog } from '../archive-record.js'
import { type ArchivedErasures, erasuresOf, putErasures, withoutErased } from '../archived-erasures.js'
import { encodeBatches } from '../batches-object.js'
import { type ArchiveSource, wholeFrom } from './archive-source.js'
import { continuedLog } from './log-identity.js'
import { readPiece } from './log-piece.js'

/**
 * The copy of the log in the archive, as a leader knows it. The broker stores nothing about it: each new leader lists
 * the objects, and copies what they lack.
 */
export class LogCopy {
  readonly #source: ArchiveSource
  readonly archived: ArchivedLog
  /** The offsets in objects that are not thinned. */
  readonly #replayable: OffsetRanges
  /** End of the last object; 0 if there is none. */
  #endOffset: Offset
  #isOver = false
  /** The erasures that the archive has. No upload that begins now has their messages. */
  erasures: ArchivedErasures = erasuresOf(0, [])
  /** The newest base. */
  base: BaseName | undefined
  /** Bytes of batches that were copied after that base. */
  bytesSinceBase = 0
  /** Bytes of all objects at the last listing, and of those that were stored since. */
  storedBytes = 0

  private constructor(source: ArchiveSource, archived: ArchivedLog, objects: readonly ArchivedObject[]) {
    this.#source = source
    this.archived = archived
    this.#replayable = replayableOffsets(objects)
    this.#endOffset = objects.at(-1)?.to ?? (0 as Offset)
  }

  /** Finds out what the archive has. */
  static async open(source: ArchiveSource): Promise<LogCopy> {
    const [archived, objects] = await continuedLog(source)
    const copy = new LogCopy(source, archived, objects)
    copy.base = (await listBases(archived)).at(-1)
    for (const { to, bytes } of objects) {
      copy.storedBytes += bytes
      if (to > (copy.base?.endOffset ?? 0)) copy.bytesSinceBase += bytes
    }
    return copy
  }

  /** End of the last object; 0 if there is none. */
  get endOffset(): Offset {
    return this.#endOffset
  }

  /** The first offset that the log has and the archive lacks. */
  get nextOffset(): Offset {
    const { log } = this.#source
    return Math.min(Math.max(this.#endOffset, log.logStartOffset), this.replayableTo(wholeFrom(log))) as Offset
  }

  /** How far a restore from the newest base gets; undefined if there is none that it can use. */
  get restorableTo(): Offset | undefined {
    if (this.base === undefined) return undefined
    const to = this.replayableTo(this.base.batchesFrom)
    return to >= this.base.endOffset ? to : undefined
  }

  /** How far a restore can replay the objects from an offset on. */
  replayableTo(from: Offset): Offset {
    return this.#replayable.gaps(from, Number.MAX_SAFE_INTEGER)[0] as Offset
  }

  /** Called with offsets whose object is missing or damaged. They are copied again if the log still has them. */
  handleLost(from: number, to: number): void {
    this.#replayable.remove(from, to)
  }

  /** Makes running work end at its next {@link checkGoesOn}. */
  end(): void {
    this.#isOver = true
  }

  /** @throws GomqError CLOSED  the broker no longer writes the archive */
  checkGoesOn(): void {
    if (this.#isOver) throw new GomqError('CLOSED', 'this broker no longer writes the archive')
  }

  /** Encodes batches without the erased messages, and stores them. Returns the size of the object. */
  async put(key: string, batches: readonly Uint8Array[]): Promise<number> {
    this.checkGoesOn()
    const bytes = encodeBatches(key, withoutErased(batches, this.erasures, this.#source), this.#source.crc32)
    await this.archived.store.put(key, bytes)
    return bytes.byteLength
  }

  /**
   * Copies the next object, if the archive lacks anything below `to`. One call at a time.
   * @param to  has committed
   * @returns whether there was anything to copy
   */
  async copyNext(to: Offset): Promise<boolean> {
    const { log, limits } = this.#source
    await this.#copyErasures()
    const from = this.nextOffset
    if (from >= to) return false
    const [, holeEnd] = this.#replayable.gaps(from, to)
    const piece = await readPiece(log, from, holeEnd as Offset, limits.objectBytes)
    const bytes = await this.put(batchesKey(this.archived.logId, piece), piece.batches)
    this.storedBytes += bytes
    this.bytesSinceBase += bytes
    if (!piece.isThinned) this.#replayable.add(from, piece.to)
    this.#endOffset = Math.max(this.#endOffset, piece.to) as Offset
    return true
  }

  async #copyErasures(): Promise<void> {
    this.checkGoesOn()
    const known = this.#source.committed()?.erasures
    if (known === undefined) throw new GomqError('NO_LEADER', 'the broker has no state at the moment')
    if (known.erasedAt <= this.erasures.erasedAt) return
    const erasures = erasuresOf(known.erasedAt, known.ranges)
    await putErasures(this.archived, erasures)
    this.erasures = erasures
  }
}
