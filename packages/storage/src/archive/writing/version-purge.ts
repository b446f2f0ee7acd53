import { GomqError } from '@gomq/protocol'
import type { ObjectStore, ObjectVersion } from '../object-store.js'

/** Number of versions that are deleted at the same time. */
const DELETED_AT_ONCE = 16

/** The most listings of one purge. */
const LISTINGS_MAX = 3

/** The keys whose objects can have or quote messages, with the id of their log. */
const WITH_MESSAGES = /^([^/]+)\/0\/(?:batches|bases|parts)\//

/**
 * Deletes the old versions of some logs, in a store with versioning. It takes them all: no search has seen the messages
 * of objects that were removed. A store may confirm a deletion and keep the version, so only a listing proves success.
 *
 * @param checkGoesOn  called before each change
 * @returns a text for each reason why versions are left
 * @throws the errors of a store that is away
 */
export async function purgeVersions(
  store: ObjectStore,
  logIds: readonly string[],
  checkGoesOn: () => void,
): Promise<string[]> {
  try {
    for (let count = 1; ; count++) {
      const { old, locked, removedLogIds } = await sweep(store, logIds, checkGoesOn)
      if (old > locked && count < LISTINGS_MAX) continue
      const problems = removedLogIds.map(
        (id) => `old versions of the removed log ${id} in ${store.address} may have them`,
      )
      const why = locked > 0 ? `an object lock protects ${locked}` : `the store still lists ${old} after their deletion`
      return old === 0 ? problems : [...problems, `old versions in ${store.address} may have them, and ${why}`]
    }
  } catch (error) {
    if (!(error instanceof GomqError && ['NOT_AUTHORIZED', 'UNSUPPORTED_FORMAT'].includes(error.code))) throw error
    return [`old versions of objects may have them: ${error.message}`]
  }
}

/**
 * Lists the versions once, and deletes the old ones of the logs.
 * @returns how many it found and how many of them are locked, and the other logs that have only old versions
 */
async function sweep(
  store: ObjectStore,
  logIds: readonly string[],
  checkGoesOn: () => void,
): Promise<{ old: number; locked: number; removedLogIds: string[] }> {
  const isRemoved = new Map<string, boolean>()
  const due: ObjectVersion[] = []
  let [old, locked] = [0, 0]
  const deleteDue = async () => {
    checkGoesOn()
    const outcomes = await Promise.all(due.splice(0).map((version) => store.deleteVersion!(version)))
    old += outcomes.length
    locked += outcomes.filter((isDeleted) => !isDeleted).length
  }
  for await (const version of store.versions?.() ?? []) {
    const logId = WITH_MESSAGES.exec(version.key)?.[1]
    if (logId === undefined) continue
    if (!logIds.includes(logId)) isRemoved.set(logId, version.isOld && isRemoved.get(logId) !== false)
    else if (version.isOld) {
      // SeaweedFS locks an object for each deletion, and lets the others wait for many seconds.
      if (due.length === DELETED_AT_ONCE || due.at(-1)?.key === version.key) await deleteDue()
      due.push(version)
    }
  }
  await deleteDue()
  return { old, locked, removedLogIds: [...isRemoved.keys()].filter((logId) => isRemoved.get(logId)) }
}
