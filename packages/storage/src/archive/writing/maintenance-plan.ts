import type { ArchivedObject, ListedBase } from '../archive-listing.js'

const DAY_MS = 86_400_000

/** The objects whose whole range is in a larger one that is not thinned. */
export function coveredObjects(objects: readonly ArchivedObject[]): ArchivedObject[] {
  let reached = 0
  return objects
    .filter(({ isThinned }) => !isThinned)
    .sort((a, b) => a.from - b.from || b.to - a.to)
    .filter(({ to }) => {
      const isCovered = to <= reached
      reached = Math.max(reached, to)
      return isCovered
    })
}

/**
 * The runs of small neighbours of one day that become one object each.
 * @param objects  ordered by their end; none is covered by another
 */
export function joinedRuns(objects: readonly ArchivedObject[], joinedBytes: number): ArchivedObject[][] {
  const runs: ArchivedObject[][] = []
  let bytes = 0
  for (const object of objects) {
    if (object.isThinned || object.bytes >= joinedBytes / 4) continue
    const run = runs.at(-1)
    const isJoined =
      run !== undefined &&
      run[0]!.from <= object.from &&
      object.from <= run.at(-1)!.to &&
      bytes + object.bytes <= joinedBytes &&
      Math.floor(run[0]!.firstTimeMs / DAY_MS) === Math.floor(object.firstTimeMs / DAY_MS)
    if (isJoined) run.push(object)
    else runs.push([object])
    bytes = object.bytes + (isJoined ? bytes : 0)
  }
  return runs.filter((run) => run.length > 1)
}

/**
 * What is no longer needed to restore or export any moment from `keptFromMs` on. The newest base stays, and so does the
 * last object, which says where the archive ends.
 */
export function expired(
  bases: readonly ListedBase[],
  objects: readonly ArchivedObject[],
  keptFromMs: number,
): { readonly bases: ListedBase[]; readonly objects: ArchivedObject[] } {
  const oldestKept = Math.max(
    0,
    bases.findLastIndex(({ timeMs }) => timeMs <= keptFromMs),
  )
  if (bases.length === 0) return { bases: [], objects: [] }
  const neededFrom = bases.slice(oldestKept).reduce((min, { batchesFrom }) => Math.min(min, batchesFrom), Infinity)
  const firstKept = objects.findIndex(({ to, lastTimeMs }) => to > neededFrom || lastTimeMs >= keptFromMs)
  return { bases: bases.slice(0, oldestKept), objects: objects.slice(0, firstKept) }
}
