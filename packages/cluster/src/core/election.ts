import type { Epoch } from '@gomq/protocol'
import type { ClusterView, Replica } from '../cluster-view.js'
import type { ReplicaRecord } from '../replica-log.js'
import { copiesMin } from './in-sync-set.js'
import type { LogView } from './log-view.js'
import { includesReplica, isSameReplica } from './same-replica.js'

/**
 * Checks whether coordinator, cluster and data directory belong together (R2). Returns a reason if they do not; then
 * the broker must neither lead nor follow. Undefined if all is well.
 */
export function mismatchOf(record: ReplicaRecord, log: LogView, view: ClusterView): string | undefined {
  const way = `nothing was changed, the log ends at ${log.logEndOffset} with epoch ${log.epochStarts.at(-1)?.epoch ?? 0}; see docs/operating/cluster.md, "recover"`
  if (record.coordinatorId !== '' && record.coordinatorId !== view.coordinatorId)
    return `the coordinator is another one (${view.coordinatorId}, was ${record.coordinatorId}): etcd was wiped or restored; ${way}`
  if (view.revision < record.coordinatorRevision)
    return `the coordinator went back to revision ${view.revision}, ${record.coordinatorRevision} was seen: etcd was restored; ${way}`
  if (record.clusterUuid !== '' && view.cluster === undefined)
    return `the coordinator does not know the cluster ${record.clusterUuid} of this data directory: etcd was wiped, or the cluster's name is different; ${way}`
  if (view.cluster === undefined) return undefined
  // An empty log has nothing of its cluster, and joins the one that has replaced it (R27).
  if (record.clusterUuid !== '' && record.clusterUuid !== view.cluster.uuid && log.logEndOffset > 0)
    return `the data directory belongs to the cluster ${record.clusterUuid}, the coordinator has ${view.cluster.uuid}; ${way}`
  // Later writes can raise the overall revision of a restored etcd, and so pass the check above. But the revision of
  // the in-sync set rises only with a change of the set or an election, so it still reveals the restore.
  if (view.inSync !== undefined && view.inSync.modRevision < record.coordinatorRevision)
    return `the coordinator's in-sync set is of revision ${view.inSync.modRevision}, one of ${record.coordinatorRevision} was seen: etcd was restored; ${way}`
  if (record.clusterUuid === '' && log.logEndOffset > 0)
    return 'the data directory holds messages of a broker that ran without a cluster, or of a restored backup; start this broker with an empty one, or begin a cluster with these messages: see docs/operating/cluster.md, "from one broker to a cluster"'
  return undefined
}

/**
 * The members with which a new cluster is formed: the first `replicas` brokers, by id, that are registered with an
 * empty log. Undefined while they are fewer than a majority of `replicas`, and on a broker that would not be a member.
 * @param bootstrapId  only this broker forms the cluster, and is always a member (R27)
 */
export function formationOf(
  view: ClusterView,
  self: Replica,
  replicas: number,
  bootstrapId?: string,
): readonly Replica[] | undefined {
  if (view.cluster !== undefined || (bootstrapId ?? self.id) !== self.id) return undefined
  const empty = view.brokers
    .filter((broker) => broker.isEmpty)
    .map(({ id, storeId }) => ({ id, storeId }))
    .sort((a, b) => Number(b.id === bootstrapId) - Number(a.id === bootstrapId) || (a.id < b.id ? -1 : 1))
    .slice(0, replicas)
  return empty.length >= copiesMin(replicas) && includesReplica(empty, self) ? empty : undefined
}

/**
 * Whether a broker may try to become the leader (R1): there is no leader, and this copy of the log is in sync (R10). No
 * other copy may ever lead (R19).
 */
export function mayCampaign(view: ClusterView, self: Replica): boolean {
  return view.leader === undefined && view.inSync !== undefined && includesReplica(view.inSync.members, self)
}

/**
 * The epoch for an election: above that of the last leader and not below any epoch on this disk (R1). An epoch that was
 * saved for an unsuccessful election is used again, because the in-sync set shows that no broker was elected with it.
 *
 * Undefined if the log has records of an epoch that the view does not have: then the view is outdated. An election
 * based on that view would be refused. Also, this broker could no longer follow the current leader if it saved a higher
 * epoch.
 */
export function nextEpoch(view: ClusterView, record: ReplicaRecord, log: LogView): Epoch | undefined {
  const won = view.inSync?.epoch ?? 0
  if ((log.epochStarts.at(-1)?.epoch ?? 0) > won) return undefined
  return Math.max(won + 1, record.epoch) as Epoch
}

/** Whether this copy is the leader according to the view. */
export function isOwnKey(view: ClusterView, self: Replica): boolean {
  return view.leader !== undefined && isSameReplica(view.leader, self)
}
