import type { MemoryNetwork, SimCoordinator } from '@gomq/cluster/testing'
import type { ClusterMachine } from './cluster-machine.js'

/** The parts of a cluster that faults can affect. */
export interface Vulnerable {
  readonly machines: readonly ClusterMachine[]
  /** The machine whose broker serves, if there is one. */
  readonly leader: ClusterMachine | undefined
  readonly network: MemoryNetwork
  readonly coordinator: SimCoordinator
  /** Whether an older copy of a disk was ever restored. */
  hasOldCopies: boolean
  /**
   * Whether a machine may lose its disk now. At most f of the 2f+1 disks may be lost at the same time. A disk counts as
   * lost until its machine is in sync again with a new disk.
   */
  mayWipe(machine: ClusterMachine): boolean
  /** Stops the coordinator's clock, so that leases last longer. Returns false if it is already stopped. */
  stopLeaseClock(durationMs: number): boolean
}
