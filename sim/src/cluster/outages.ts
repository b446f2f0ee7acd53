import type { MemoryNetwork } from '@gomq/cluster/testing'
import type { World } from '../world.js'
import type { ClusterMachine } from './cluster-machine.js'
import type { Vulnerable } from './vulnerable.js'

/** Blocks the network from one broker to another for a while. */
export function cut(world: World, network: MemoryNetwork, from: string, to: string, durationMs: number): void {
  network.cut(from, to)
  world.clock.schedule(durationMs, () => network.heal(from, to))
}

/** Cuts a broker off from the coordinator and from all other brokers for a while. */
export function isolate(world: World, cluster: Vulnerable, machine: ClusterMachine, durationMs: number): void {
  cutCoordinator(world, machine, durationMs)
  for (const { id } of cluster.machines.filter((other) => other !== machine)) {
    cut(world, cluster.network, machine.id, id, durationMs)
    cut(world, cluster.network, id, machine.id, durationMs)
  }
}

/**
 * Disconnects a broker from the coordinator for `durationMs`. A longer outage that is in progress is not shortened.
 * Returns false if the machine has no process.
 */
export function cutCoordinator(world: World, { life }: ClusterMachine, durationMs: number): boolean {
  if (life === undefined) return false
  const { faults } = life.client
  const untilMs = world.clock.nowMs() + durationMs
  life.cutOffUntilMs = Math.max(life.cutOffUntilMs, untilMs)
  faults.isUnreachable = true
  world.clock.schedule(durationMs, () => {
    if (life.cutOffUntilMs <= untilMs) faults.isUnreachable = false
  })
  return true
}
