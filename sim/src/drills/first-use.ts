import type { Broker } from '@gomq/broker'
import { GomqError } from '@gomq/protocol'
import type { Cluster } from '../cluster/cluster.js'
import type { ClusterMachine } from '../cluster/cluster-machine.js'
import { LATER_LEVEL_MAX } from '../cluster/feature-levels.js'
import { KeyedTopic } from '../cluster/keyed-topic.js'
import { cutCoordinator, isolate } from '../cluster/outages.js'
import type { World } from '../world.js'
import { DRILL_WEIGHT, type Drill, minorityOf } from './drill.js'

const AWAY_MS = 30_000

/**
 * Uses a feature for the first time while a minority is away. By guarantee 14 the majority stays available, and no
 * broker of the run has an older version that could excuse a refusal.
 */
export const FIRST_USE: Drill = {
  fault: (cluster) => ({
    name: 'first use of a feature',
    weight: DRILL_WEIGHT,
    strike(world) {
      const { serving } = cluster
      // The highest level is left for the end of the run.
      if (serving?.featureLevel === undefined || serving.featureLevel + 1 >= LATER_LEVEL_MAX) return false
      // The other faults may fail the call.
      useLevel(serving, serving.featureLevel + 1).catch((error: unknown) => {
        if (!(error instanceof GomqError)) world.report('the broker goes on', String(error))
      })
      return true
    },
  }),

  async play(world, cluster, run) {
    const topic = new KeyedTopic('pulse', world, cluster, run)
    for (const machine of minorityOf(world, cluster)) sendAway(world, cluster, machine)
    // The leases of the absent brokers survive only the shortest of these waits.
    await topic.publishFor(3_000 + world.random.below(AWAY_MS / 2))
    world.trace.add('world', `uses feature level ${LATER_LEVEL_MAX} in a log of ${cluster.serving?.featureLevel}`)
    await topic.call((broker) =>
      useLevel(broker, LATER_LEVEL_MAX).catch((error: unknown) => {
        if (!(error instanceof GomqError) || error.code !== 'UNSUPPORTED_FEATURE') throw error
        world.report('a majority offers every feature', error.message)
      }),
    )
    await topic.until('not all brokers get the feature level', () =>
      cluster.machines.every(({ broker }) => broker && broker.featureLevel === cluster.serving?.featureLevel),
    )
  },
}

/** Asks for a feature level, as every feature does before it stores something. */
function useLevel(broker: Broker, level: number): Promise<void> {
  return broker.command((commands, nowMs) => commands.needFeatureLevel(level, 'a new feature', nowMs))
}

function sendAway(world: World, cluster: Cluster, machine: ClusterMachine): void {
  world.random.pick([
    () => machine.kill(AWAY_MS),
    () => machine.crash(AWAY_MS),
    () => machine.pause(AWAY_MS, false),
    () => isolate(world, cluster, machine, AWAY_MS),
    () => cutCoordinator(world, machine, AWAY_MS),
  ])()
}
