import { GomqError, type Offset } from '@gomq/protocol'
import { decodeSnapshot } from '../snapshot.js'
import { type BaseSnapshot, readBase, readSnapshot } from './archive-base.js'
import { chainOf, listBases, listObjects, replayableOffsets } from './archive-listing.js'
import { orDamage } from './archive-reading.js'
import { type ArchivedLog, badObject } from './archive-record.js'
import { readBlocks } from './batches-object.js'
import type { ListedObject } from './object-store.js'

/** What an erasure looks for in the archive. */
export interface ArchiveSearch {
  /** Control batches have the empty topic. */
  wantsTopic(topic: string): boolean
  /** Selects objects by their half-open range of offsets. */
  wantsRange(from: number, to: number): boolean
  /** If given, gets the entries of the snapshot of each base. */
  onSnapshot?: ((entries: readonly Uint8Array[]) => Promise<void>) | undefined
  /** Gets a text for each place that cannot be searched. The search goes on. */
  onProblem(text: string): void
}

/**
 * Reads the wanted batches that a restore or an export can get, also if only a base has them. Some may come twice.
 * @param end  only objects that begin below this offset are read
 */
export async function* searchLog(
  log: ArchivedLog,
  end: number,
  search: ArchiveSearch,
): AsyncGenerator<Uint8Array, void> {
  const isWanted = ({ from, to }: { from: number; to: number }) => from < end && search.wantsRange(from, to)
  const objects = await listObjects(log)
  const whole = replayableOffsets(objects)
  const wanted = new Map<string, ListedObject>()
  for (const { key } of await listBases(log)) {
    const base = await orDamage(readBase(log, key))
    if (base instanceof GomqError) search.onProblem(base.message)
    else {
      for (const part of base.segments.flatMap(({ parts }) => parts))
        if (isWanted(part) && whole.gaps(part.from, part.to).length > 0) wanted.set(part.key, part)
      if (base.snapshot !== undefined && search.onSnapshot !== undefined)
        await searchSnapshot(log, base.snapshot, search)
    }
  }
  for (const link of chainOf(objects, 0 as Offset))
    if (link.object !== undefined && isWanted(link)) wanted.set(link.object.key, link.object)
  for (const object of wanted.values()) {
    const batches = await orDamage(readBlocks(log, object, ({ topic }) => search.wantsTopic(topic)))
    if (batches instanceof GomqError) search.onProblem(batches.message)
    else yield* batches
  }
}

async function searchSnapshot(log: ArchivedLog, snapshot: BaseSnapshot, search: ArchiveSearch): Promise<void> {
  const bytes = await orDamage(readSnapshot(log, snapshot))
  if (bytes instanceof GomqError) return search.onProblem(bytes.message)
  const entries = decodeSnapshot(bytes, log.crc32)?.entries
  if (entries === undefined) search.onProblem(badObject(log.store, snapshot.parts[0]!.key, 'damaged').message)
  else await search.onSnapshot!([...entries])
}
