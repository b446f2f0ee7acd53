import type { Cluster } from '../cluster/cluster.js'
import type { Fault } from '../faults/fault-schedule.js'
import type { Run, World } from '../world.js'

/**
 * A situation that a cluster must survive. It first occurs among the random faults, where only safety can be checked.
 * It occurs again at the end of the run, where the cluster must also make progress.
 */
export interface Drill {
  /** The fault that joins the random ones. */
  fault(cluster: Cluster): Fault
  /** Brings the situation about in a calm cluster, and checks liveness. */
  play(world: World, cluster: Cluster, run: Run): Promise<void>
}

/** The weight of a drill's fault: five times that of a crash. */
export const DRILL_WEIGHT = 20

/** Virtual time within which the cluster must be whole, before and after a drill. */
const HEAL_MS = 60_000
/** Virtual time in which a broker that has just recovered may still leave the in-sync set. */
const CALM_MS = 5_000

/** Ends a run with a drill. Afterwards all brokers must be in sync, and have the same records. */
export async function playDrill(drill: Drill, world: World, cluster: Cluster, run: Run): Promise<void> {
  const recover = async () => {
    for (const machine of cluster.machines) machine.heal()
    await run(CALM_MS)
    return run(HEAL_MS, () => cluster.isWell)
  }
  if (!(await recover())) return world.report('service resumes', 'before the drill')
  world.trace.add('world', 'begins the drill')
  world.faults.add('drill')
  await drill.play(world, cluster, run)
  if (!(await recover())) return world.report('service resumes', 'after the drill')
  let isVerified = false
  void cluster.verify().then(() => (isVerified = true))
  if (!(await run(HEAL_MS, () => isVerified))) world.report('service resumes', 'a log cannot be read after the drill')
}

/** The machines of a random minority, at least one. */
export function minorityOf({ random }: World, { machines }: Cluster): Cluster['machines'] {
  const left = [...machines]
  const length = 1 + random.below(Math.floor(machines.length / 2))
  return Array.from({ length }, () => left.splice(random.below(left.length), 1)[0]!)
}
