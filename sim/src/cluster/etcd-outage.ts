import { SeededRandom } from '@gomq/protocol/testing'
import type { Run, World } from '../world.js'
import type { Cluster } from './cluster.js'
import type { ClusterMachine } from './cluster-machine.js'
import { cutCoordinator, isolate } from './outages.js'

/** Virtual time within which the cluster must be whole, before the outage. */
const HEAL_MS = 60_000
/** All leases have expired after this time. */
const OUTAGE_MS = 5_000
/** For how long the end of an outage may keep a broker from etcd or from the others. */
const ENDING_MS = 9_000
/** Virtual time in which a follower that has just recovered still leaves and joins the in-sync set. */
const CALM_MS = 1_000

/**
 * Takes etcd from all brokers of a calm cluster, and checks that work goes on (R29). The seed chooses an ending
 * that tempts a follower to be elected while its leader still serves.
 */
export async function loseEtcd(world: World, cluster: Cluster, seed: number, run: Run): Promise<void> {
  const random = new SeededRandom(seed + 29_000_039)
  const endings: Record<string, (leader: ClusterMachine) => void> = {
    'for all': () => undefined,
    'only for the followers': (leader) => cutCoordinator(world, leader, ENDING_MS),
    'while the leader is isolated': (leader) => isolate(world, cluster, leader, ENDING_MS),
    'while a follower restarts': (leader) => {
      isolate(world, cluster, leader, ENDING_MS)
      random.pick(cluster.machines.filter((other) => other !== leader)).crash(random.below(500))
    },
  }
  const [name, end] = Object.entries(endings)[seed % Object.keys(endings).length]!
  const isWell = (await run(HEAL_MS, () => cluster.isWell)) && !(await run(CALM_MS, () => !cluster.isWell))
  if (!isWell && !(await run(HEAL_MS, () => cluster.isWell)))
    return world.report('service resumes', 'before etcd is away')
  const leader = cluster.leader!
  const hasStopped = () => cluster.leader !== leader
  const lastMs = 1_000 + random.below(1_000)
  for (const machine of cluster.machines) cutCoordinator(world, machine, OUTAGE_MS + lastMs + random.below(500))
  const hasStoppedEarly = await run(OUTAGE_MS, hasStopped)
  const { logEndOffset } = leader.life!.log!
  if (hasStoppedEarly || (await run(lastMs, hasStopped)) || leader.broker!.highWatermark < logEndOffset)
    return world.report('a sound majority serves', 'not without etcd')
  world.faults.add(`etcd returns ${name}`, 1)
  world.trace.add('fault', `etcd returns ${name}`)
  end(leader)
  await run(ENDING_MS)
}
