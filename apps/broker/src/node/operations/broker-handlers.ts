import type { BrokerInfo, ClusterInfo } from '@gomq/api'
import type { BrokerStatus } from '@gomq/cluster'
import type { Broker } from '../../broker.js'
import { StatsHistory } from '../../measuring/stats-history.js'
import { GOMQ_VERSION, GOMQCTL_VERSION } from '../version.js'
import type { Handlers } from './handler.js'

/** The operations on the broker itself, and on its cluster. */
export function brokerHandlers(
  broker: Broker,
  history: StatsHistory = new StatsHistory(),
  environment?: string,
): Pick<Handlers, 'getVersion' | 'getCluster' | 'resizeCluster' | 'getStats'> {
  return {
    getVersion: () => ({ gomq: GOMQ_VERSION, gomqctl: GOMQCTL_VERSION, ...(environment && { environment }) }),
    getCluster: () => clusterJson(broker),
    resizeCluster: async ({ replicas }) => {
      await broker.resizeCluster(replicas)
      return clusterJson(broker)
    },
    getStats: ({ last, after = 0 }) => ({
      id: broker.id,
      ...(last === '24h' ? history.minutesAfter(after) : history.samplesAfter(after)),
    }),
  }
}

/** The cluster as this broker knows it. Only the leader knows the log end offset of each broker. */
function clusterJson({ id, cluster, featureLevel }: Broker): ClusterInfo {
  const { clusterUuid, replicas, epoch, role, leaderId, highWatermark, outage, problem, brokers } = cluster
  return {
    id,
    clusterUuid,
    replicas,
    epoch,
    role,
    leaderId: leaderId ?? null,
    highWatermark,
    publishes: outage?.publishes ?? 'taken',
    trouble: problem ?? null,
    brokers: brokers.map(brokerJson),
    featureLevel: featureLevel ?? null,
  }
}

function brokerJson(status: BrokerStatus): BrokerInfo {
  const { id, storeId, role, addresses, version, featureLevelMax, startedAtMs, isInSync, logEndOffset, lag } = status
  return {
    id,
    storeId,
    role,
    addresses: addresses ?? null,
    version,
    featureLevelMax: featureLevelMax ?? null,
    ...(status.featureLevelHeld !== undefined && { featureLevelHeld: status.featureLevelHeld }),
    startedAtMs: startedAtMs ?? null,
    isInSync,
    logEndOffset: logEndOffset ?? null,
    lag: lag ?? null,
  }
}
