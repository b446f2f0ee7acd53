import type { ClusterView } from '@gomq/cluster'
import type { MemoryNetwork, SimCoordinator } from '@gomq/cluster/testing'

/** What the machines of a cluster share. */
export interface ClusterPorts {
  readonly network: MemoryNetwork
  readonly coordinator: SimCoordinator
  /** Number of machines. */
  readonly count: number
  /** Whether an older copy of a disk was ever restored. */
  hasOldCopies(): boolean
  replicas(): NonNullable<ClusterView['inSync']>['members']
  /** The brokers with a sound clock that serve an epoch below this one on their followers' promises (R29). */
  leadersWithoutEtcd(epoch: number): readonly string[]
}
