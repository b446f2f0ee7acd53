import { GomqError } from '@gomq/protocol'
import type { ObjectVersion } from '../../archive/object-store.js'

/** A version or a delete marker, as S3 lists it. */
interface Entry {
  readonly Key?: string | undefined
  readonly VersionId?: string | undefined
  readonly IsLatest?: boolean | undefined
}

/** A page of S3's listing of versions, which is in the order of the keys. */
export interface VersionPage {
  readonly Versions?: readonly Entry[] | undefined
  readonly DeleteMarkers?: readonly Entry[] | undefined
  /** Undefined on the last page. */
  readonly NextKeyMarker?: string | undefined
}

/** Reads an object. @returns the id of the version that it got; undefined: there is no such object */
export type ReadVersionId = (key: string) => Promise<string | undefined>

/**
 * The versions in a listing, with the keys as listed. If several entries of a key claim to be the latest, a read
 * decides: SeaweedFS 4.18 marks an object from before versioning so, even under a newer version or a delete marker.
 *
 * @throws GomqError UNSUPPORTED_FORMAT  the listing does not tell which versions are old
 */
export async function* versionsIn(
  pages: AsyncIterable<VersionPage>,
  readId: ReadVersionId,
): AsyncGenerator<ObjectVersion, void> {
  const byKey = new Map<string, { readonly versions: Entry[]; readonly markers: Entry[] }>()
  const entriesOf = ({ Key }: Entry) => {
    if (Key === undefined) throw unclearListing('has an entry without a key')
    return byKey.get(Key) ?? byKey.set(Key, { versions: [], markers: [] }).get(Key)!
  }
  for await (const { Versions = [], DeleteMarkers = [], NextKeyMarker } of pages) {
    for (const each of Versions) entriesOf(each).versions.push(each)
    for (const each of DeleteMarkers) entriesOf(each).markers.push(each)
    // The next page may have more entries of the last key.
    const openKey = NextKeyMarker && [...byKey.keys()].sort().at(-1)
    for (const [key, { versions, markers }] of byKey) {
      if (key === openKey) continue
      byKey.delete(key)
      const current = await currentOf(key, versions, markers, readId)
      for (const each of versions) {
        if (each !== current && each.VersionId === undefined) throw unclearListing('has a version without an id')
        yield { key, id: each.VersionId ?? 'null', isOld: each !== current }
      }
    }
  }
}

/** The error for a listing of versions that cannot be trusted. */
export function unclearListing(reason: string): GomqError {
  return new GomqError(
    'UNSUPPORTED_FORMAT',
    `the store's listing of versions ${reason}; delete the old versions with the store's own tools, or archive to a bucket without versioning`,
  )
}

/** The version that readers get; undefined if the object is removed. */
async function currentOf(key: string, versions: Entry[], markers: Entry[], readId: ReadVersionId) {
  const mayBeLatest = ({ IsLatest }: Entry) => IsLatest !== false
  const claims = versions.filter(mayBeLatest)
  if (claims.length === 0 || claims.length + markers.filter(mayBeLatest).length === 1) return claims[0]
  const id = await readId(key)
  const read = claims.filter(({ VersionId }) => VersionId === id)
  if (id !== undefined && read.length !== 1) throw unclearListing('does not tell which version of an object is current')
  return id === undefined ? undefined : read[0]
}
