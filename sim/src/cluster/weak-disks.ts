import { usedBytesOf } from '../faults/disk-usage.js'
import type { Run, World } from '../world.js'
import type { Cluster } from './cluster.js'
import type { ClusterMachine } from './cluster-machine.js'
import { KeyedTopic } from './keyed-topic.js'

/** Virtual time within which a follower replaces a leader with a full disk. */
const HANDOVER_MS = 10_000
/** Virtual time within which the cluster has its full speed beside a slow disk. */
const SPEED_MS = 30_000
/** How long nothing may change afterwards. */
const STEADY_MS = 25_000
/** At full speed a publish takes less than this, which is the shortest sync of a slow disk. */
const PUBLISH_MS = 300

/** The faults of {@link WeakDisks}. */
export const WEAKNESSES = ['full leader', 'slow leader', 'slow follower', 'all slow'] as const
/** One of {@link WEAKNESSES}. */
export type Weakness = (typeof WEAKNESSES)[number]

/** Fills or throttles disks of a calm cluster, and checks its progress meanwhile (R28). */
export class WeakDisks {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #run: Run
  readonly #topic: KeyedTopic

  constructor(world: World, cluster: Cluster, run: Run) {
    this.#world = world
    this.#cluster = cluster
    this.#run = run
    this.#topic = new KeyedTopic('pace', world, cluster, run)
  }

  async play(weakness: Weakness): Promise<void> {
    const { random, faults, trace, report } = this.#world
    const { machines } = this.#cluster
    for (const { pace } of machines) pace.syncMsMax = 5
    if (!(await this.#topic.until('not all brokers are in sync', () => this.#cluster.isWell))) return
    const leader = this.#cluster.leader!
    const { epoch } = this.#inSync
    faults.add(`disks: ${weakness}`)
    trace.add('world', `disks: ${weakness}`)
    if (weakness === 'full leader') await this.#fill(leader)
    else if (weakness === 'all slow') await this.#throttleAll(leader)
    else await this.#throttle(weakness === 'slow leader' ? leader : random.pick(machines.filter((m) => m !== leader)))
    for (const { pace, disk } of machines) {
      pace.throttleMs = 0
      disk.faults.bytesMax = undefined
    }
    await this.#topic.until('a recovered disk does not return to an idle cluster', () => this.#cluster.isWell)
    const elections = this.#inSync.epoch - epoch
    if (elections > (weakness === 'slow follower' ? 0 : 1)) report('no needless election', `${elections}: ${weakness}`)
  }

  async #fill(leader: ClusterMachine): Promise<void> {
    const { disk } = leader
    // Either no write succeeds, or a part of the reserve is left.
    disk.faults.bytesMax = this.#world.random.chance(0.5) ? 0 : usedBytesOf(disk) + 10_000
    if (await this.#run(HANDOVER_MS, () => (this.#cluster.leader ?? leader) !== leader)) await this.#checkSpeed(leader)
    else this.#world.report('the sound brokers set the pace', `${leader.id} leads with a full disk`)
  }

  async #throttle(slow: ClusterMachine): Promise<void> {
    slow.pace.throttleMs = this.#world.random.pick([PUBLISH_MS, 1_000, 3_000])
    await this.#topic.publishFor(SPEED_MS)
    const { modRevision } = this.#inSync
    await this.#checkSpeed(slow)
    // An idle follower catches up, however slow its disk is.
    await this.#run(STEADY_MS)
    if (this.#inSync.modRevision !== modRevision) this.#world.report('no flapping', `${slow.id} has a slow disk`)
  }

  async #throttleAll(leader: ClusterMachine): Promise<void> {
    const { machines } = this.#cluster
    // The two syncs that save an epoch then take clearly longer than the lag limit.
    for (const { pace } of machines) pace.throttleMs = 2_000
    await this.#topic.publishFor(STEADY_MS)
    for (const { id, broker } of machines)
      if (broker?.stats['isDiskSlow']) this.#world.report('equal disks are not blamed', id)
    leader.kill(3_600_000)
    await this.#topic.publishFor(STEADY_MS)
    leader.start()
  }

  async #checkSpeed({ id }: ClusterMachine): Promise<void> {
    const longestMs = await this.#topic.publishFor(3_000)
    if (longestMs >= PUBLISH_MS) this.#world.report('the sound brokers set the pace', `a publish takes ${longestMs} ms`)
    const problem = this.#cluster.serving?.cluster.problem
    if (!problem?.includes(`on ${id}, the disk`)) this.#world.report('an alert names the disk', `${id}: ${problem}`)
  }

  get #inSync() {
    return this.#cluster.coordinator.store.view().inSync!
  }
}
