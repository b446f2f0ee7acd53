import type { Cluster } from '../cluster/cluster.js'
import { KeyedTopic } from '../cluster/keyed-topic.js'
import { cutCoordinator } from '../cluster/outages.js'
import { done } from '../faults/fault-schedule.js'
import type { World } from '../world.js'
import { DRILL_WEIGHT, type Drill, minorityOf } from './drill.js'

/** The longest time that a publish may wait. */
const STANDSTILL_MS_MAX = 15_000
/** How long the majority stays without etcd after the minority has it back. */
const SPLIT_MS = 2 * STANDSTILL_MS_MAX

/**
 * Takes etcd from all brokers, and returns it to a minority first. By guarantee 14 a cluster needs etcd only to work
 * around a failed broker. So while all brokers run and reach each other, it serves, whichever of them reach etcd.
 */
export const ETCD_MINORITY: Drill = {
  fault: (cluster) => ({
    name: 'etcd returns to a minority',
    weight: DRILL_WEIGHT,
    strike: (world) => done(cutUnevenly(world, cluster, world.random.below(7_000), world.random.below(5_000))),
  }),

  async play(world, cluster, run) {
    const topic = new KeyedTopic('pulse', world, cluster, run)
    // The leases survive only the shortest of these outages.
    const outageMs = 2_000 + world.random.below(12_000)
    const first = cutUnevenly(world, cluster, outageMs, SPLIT_MS)
    const longestMs = await topic.publishFor(outageMs + SPLIT_MS + STANDSTILL_MS_MAX)
    if (longestMs > STANDSTILL_MS_MAX)
      world.report('connected brokers serve', `a publish waited ${longestMs} ms; etcd returned first to ${first}`)
  },
}

/** Cuts a minority off from etcd for `outageMs`, and the others for `splitMs` longer. Returns the minority's ids. */
function cutUnevenly(world: World, cluster: Cluster, outageMs: number, splitMs: number): string {
  const minority = minorityOf(world, cluster)
  for (const machine of cluster.machines) {
    const durationMs = outageMs + (minority.includes(machine) ? 0 : splitMs)
    if (cutCoordinator(world, machine, durationMs)) world.trace.add(machine.id, `loses etcd for ${durationMs} ms`)
  }
  return minority.map(({ id }) => id).join(', ')
}
