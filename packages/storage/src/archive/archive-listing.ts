import { type Offset, OffsetRanges } from '@gomq/protocol'
import {
  type BaseName,
  type BatchesName,
  baseNameOf,
  batchesNameOf,
  folderPrefix,
  numbersName,
} from './archive-keys.js'
import type { ArchivedLog } from './archive-record.js'
import type { ListedObject, ObjectStore } from './object-store.js'

/** An object with batches. */
export interface ArchivedObject extends ListedObject, BatchesName {}

/** The manifest of a base, not read yet. */
export interface ListedBase extends ListedObject, BaseName {}

/** The ids of the logs at an address. Folders that no broker wrote are left out. */
export async function listLogs(store: ObjectStore): Promise<string[]> {
  const ids: string[] = []
  for await (const { key } of store.list('', { isShallow: true })) {
    if (!key.endsWith('/')) continue
    const logId = key.slice(0, -1)
    for await (const _ of store.list(folderPrefix(logId, 'batches'))) {
      ids.push(logId)
      break
    }
  }
  return ids
}

/** The objects that end above `from`, ordered by their end. They may overlap; {@link chainOf} chooses among them. */
export async function listObjects({ store, logId }: ArchivedLog, from: number = 0): Promise<ArchivedObject[]> {
  const prefix = folderPrefix(logId, 'batches')
  const objects: ArchivedObject[] = []
  for await (const listed of store.list(prefix, { after: `${prefix}${numbersName(from + 1)}` })) {
    const name = batchesNameOf(listed.key)
    if (name !== undefined) objects.push({ ...listed, ...name })
  }
  return objects
}

/** The bases of a log, oldest first. */
export async function listBases({ store, logId }: ArchivedLog): Promise<ListedBase[]> {
  const bases: ListedBase[] = []
  for await (const listed of store.list(folderPrefix(logId, 'bases'))) {
    const name = baseNameOf(listed.key)
    if (name !== undefined) bases.push({ ...listed, ...name })
  }
  return bases
}

/** The parts of all bases of a log. */
export async function listParts({ store, logId }: ArchivedLog): Promise<ListedObject[]> {
  const parts: ListedObject[] = []
  for await (const part of store.list(folderPrefix(logId, 'parts'))) parts.push(part)
  return parts
}

/** One step through the archive: take the batches of `object` that begin in `[from, to)`. No object: a gap. */
export interface ChainLink {
  readonly from: Offset
  readonly to: Offset
  readonly object: ArchivedObject | undefined
}

/**
 * Covers the offsets from `from` to the end of the last object with few objects, each offset once. A thinned object is
 * taken only where there is no other. For a restore, pass no thinned objects.
 *
 *     objects [0..10) [5..20) [30..40)   ->   0..10, 10..20 of the second, gap 20..30, 30..40
 */
export function chainOf(objects: readonly ArchivedObject[], from: Offset): ChainLink[] {
  const byStart = objects.toSorted((a, b) => a.from - b.from)
  const wholeStarts = byStart.filter(({ isThinned }) => !isThinned).map((object) => object.from)
  const links: ChainLink[] = []
  let whole: ArchivedObject | undefined
  let thinned: ArchivedObject | undefined
  for (let [at, next, nextWhole] = [from, 0, 0]; ; at = links.at(-1)!.to) {
    for (; next < byStart.length && byStart[next]!.from <= at; next++) {
      const object = byStart[next]!
      if (!object.isThinned) nextWhole++
      if (object.to < ((object.isThinned ? thinned : whole)?.to ?? 0)) continue
      if (object.isThinned) thinned = object
      else if (object.to > (whole?.to ?? 0)) whole = object
    }
    if (whole !== undefined && whole.to > at) links.push({ from: at, to: whole.to, object: whole })
    else if (thinned !== undefined && thinned.to > at)
      links.push({
        from: at,
        to: Math.min(thinned.to, wholeStarts[nextWhole] ?? thinned.to) as Offset,
        object: thinned,
      })
    else if (next < byStart.length) links.push({ from: at, to: byStart[next]!.from, object: undefined })
    else return links
  }
}

/** The offsets that a restore can replay from these objects. */
export function replayableOffsets(objects: readonly ArchivedObject[]): OffsetRanges {
  const ranges = new OffsetRanges()
  for (const { from, to, isThinned } of objects) if (!isThinned) ranges.add(from, to)
  return ranges
}
