import { GomqError, type Offset, type OffsetRanges } from '@gomq/protocol'
import { partKeysOf, readBase } from '../archive-base.js'
import { type BaseName, baseKey, batchesKey, numbersOf } from '../archive-keys.js'
import {
  type ArchivedObject,
  type ListedBase,
  listBases,
  listObjects,
  listParts,
  replayableOffsets,
} from '../archive-listing.js'
import { orDamage } from '../archive-reading.js'
import type { ArchivedLog } from '../archive-record.js'
import {
  type ArchivedErasures,
  addErasures,
  erasuresOf,
  listErasures,
  putErasures,
  withoutErased,
} from '../archived-erasures.js'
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
  /** The newest base; undefined if there is none, or a restore cannot read it. */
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
    await copy.#checkBase(await listBases(archived))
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

  /**
   * Lists the store, and notes what it has lost from an offset on, so that this is stored again. Not while a base is
   * stored or changed.
   *
   * @returns the listings, and the number of keys that it took
   */
  async survey(from: number): Promise<{ objects: ArchivedObject[]; bases: ListedBase[]; keyCount: number }> {
    const { archived, endOffset, erasures, restorableTo = -1 } = this
    const objects = await listObjects(archived, from)
    const gaps = replayableOffsets(objects).gaps(from, endOffset)
    for (let i = 0; i < gaps.length; i += 2) this.handleLost(gaps[i]!, gaps[i + 1]!)
    const bases = await listBases(archived)
    const partCount = await this.#checkBase(bases)
    // Objects that were stored before an erasure must not be restored without its list.
    if (erasures.erasedAt > 0 && erasures.erasedAt > (numbersOf((await listErasures(archived)).at(-1) ?? '')[0] ?? 0)) {
      this.checkGoesOn()
      await putErasures(archived, erasures)
    }
    if ((this.restorableTo ?? -1) < restorableTo)
      this.#source.notes.warn({}, 'the archive has lost objects; what the disk still has is stored again')
    return { objects, bases, keyCount: objects.length + bases.length + partCount }
  }

  /** Whether the store has the manifest of the newest base. It takes one small request. */
  async hasBase(): Promise<boolean> {
    const { store, logId } = this.archived
    return this.base !== undefined && (await store.get(baseKey(logId, this.base), [0, 1])) !== undefined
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

  /** Sets {@link base}. @returns the number of listed parts */
  async #checkBase(bases: readonly ListedBase[]): Promise<number> {
    const newest = bases.at(-1)
    const base = newest && (await orDamage(readBase(this.archived, newest.key)))
    const isRead = base !== undefined && !(base instanceof GomqError)
    const needed = isRead ? partKeysOf(base) : []
    const stored = new Set(needed.length === 0 ? [] : (await listParts(this.archived)).map(({ key }) => key))
    this.base = isRead && needed.every((key) => stored.has(key)) ? newest : undefined
    return stored.size
  }

  async #copyErasures(): Promise<void> {
    this.checkGoesOn()
    const known = this.#source.committed()?.erasures
    if (known === undefined) throw new GomqError('NO_LEADER', 'the broker has no state at the moment')
    if (known.erasedAt <= this.erasures.erasedAt) return
    const erasures = erasuresOf(known.erasedAt, known.ranges)
    if ((await orDamage(addErasures(this.archived, erasures))) instanceof GomqError)
      await putErasures(this.archived, erasures)
    this.erasures = erasures
  }
}
