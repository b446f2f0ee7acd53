import type { ClusterView, CopyMark, Replica } from '../cluster-view.js'

/** A broker that belongs to the cluster and has no lease. It has stopped, or only cannot reach the coordinator. */
export interface AbsentMember {
  readonly id: string
  /** The last mark of any of its disks; undefined if it has set none. */
  readonly mark: CopyMark | undefined
}

/**
 * The unregistered brokers of the in-sync set, and as many others as the cluster lacks. The marks of retired brokers
 * stay, so those others are the ones that have set a mark last. A broker that has never run is not listed.
 * @param known  brokers that belong to the cluster whatever the marks say
 */
export function absentMembersOf(
  { brokers, inSync, copies, cluster }: ClusterView,
  known: readonly Replica[] = [],
): AbsentMember[] {
  const marks = [...copies].sort((a, b) => b.modRevision - a.modRevision)
  const ids = new Set([...known, ...brokers, ...(inSync?.members ?? [])].map(({ id }) => id))
  for (const { id } of marks) if (ids.size < (cluster?.replicas ?? 0)) ids.add(id)
  for (const { id } of brokers) ids.delete(id)
  return [...ids].map((id) => ({ id, mark: marks.find((mark) => mark.id === id) }))
}

/** Whether a registered broker has this replication address. */
export function isTaken({ brokers }: ClusterView, address: string | undefined): boolean {
  return brokers.some(({ addresses }) => addresses.replication === address)
}
