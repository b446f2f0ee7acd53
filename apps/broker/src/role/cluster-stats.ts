import type { ClusterStatus, ReplicaRole } from '@gomq/cluster'
import { knownStats, type Stats } from '../measuring/stats.js'

const ROLE_NUMBERS: { readonly [R in ReplicaRole]: number } = { joining: 0, member: 1, leader: 2, suspended: 3 }

/**
 * The state of the cluster as numbers for metrics. `clusterRole` is 0 for joining, 1 for a member, 2 for the leader, 3
 * for a suspended leader. `lag.<id>` is the number of offsets that a broker is behind the end of the leader's log, if
 * known. `elections` is the number of elections that this broker has won since its start.
 */
export function clusterStats(
  status: ClusterStatus,
  { logEndOffset }: { readonly logEndOffset: number },
  { leaderships }: { readonly leaderships: number },
): Stats {
  const lags: Record<`lag.${string}`, number> = {}
  for (const { id, lag } of status.brokers) if (lag !== undefined) lags[`lag.${id}`] = lag
  const stats = knownStats({
    clusterRole: ROLE_NUMBERS[status.role],
    epoch: status.epoch,
    logEndOffset,
    elections: leaderships,
    replicas: status.replicas,
    inSyncBrokers: status.brokers.filter(({ isInSync }) => isInSync).length,
    isWithoutEtcd: status.etcd === undefined ? undefined : Number(status.isWithoutEtcd === true),
    etcdMembersDown: status.etcd?.down.length,
    etcdAlarms: status.etcd?.alarms.length,
  })
  return { ...stats, ...lags }
}
