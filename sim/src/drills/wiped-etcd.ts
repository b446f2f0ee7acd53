import type { RecoveryWord } from '@gomq/cluster'
import { GomqError, type Offset } from '@gomq/protocol'
import { messageBatch } from '../clients/message-batch.js'
import type { Cluster } from '../cluster/cluster.js'
import type { ClusterMachine } from '../cluster/cluster-machine.js'
import { KeyedTopic } from '../cluster/keyed-topic.js'
import { isolate } from '../cluster/outages.js'
import { scheduleFaults } from '../faults/fault-schedule.js'
import type { Run, World } from '../world.js'
import { DRILL_WEIGHT, type Drill } from './drill.js'

const TOPIC = 'payouts'
const RULE = 'a recovery keeps what was acknowledged'
/** The random faults before the wipe last once to twice this long. An election fits into it. */
const FAULTS_MS = 6_000

/**
 * Wipes etcd in the middle of random faults, and follows "Recover" in docs/operating/cluster.md. The faults leave a
 * disk of the last in-sync set, so no acknowledged message may be lost.
 */
export const WIPED_ETCD: Drill = {
  fault: (cluster) => ({
    name: 'leader stranded',
    weight: DRILL_WEIGHT,
    strike: (world) => strandLeader(world, cluster),
  }),

  async play(world, cluster, run) {
    const topic = new KeyedTopic(TOPIC, world, cluster, run)
    const acknowledged = await publishAmidFaults(world, cluster, run)
    world.trace.add('world', 'wipes etcd')
    cluster.coordinator.wipe()
    const { machines } = cluster
    for (const machine of machines) machine.recover({ end: 0 as Offset, epoch: undefined })
    cluster.heal()
    await topic.until('a broker does not refuse --recover-at 0', () => machines.every(({ life }) => !life))
    const chosen = choose(machines)
    if (chosen === undefined) return world.report(RULE, 'no broker has a position to recover at')
    chosen.machine.recover(chosen)
    await topic.until('the chosen broker does not lead', () => chosen.machine.life?.isLeading === true)
    for (const machine of machines) if (machine !== chosen.machine) machine.crash(world.random.below(1_000), true)
    await topic.call(async () => {
      const kept = new Set((await topic.recordsOf(cluster.leader!.life!.log!)).map(({ value }) => value))
      const lost = acknowledged.filter((value) => !kept.has(value))
      if (lost.length > 0) world.report(RULE, `${chosen.machine.id} lacks ${lost.length} of ${acknowledged.length}`)
    })
    await topic.publish('key', 'recovered')
  },
}

/** Cuts the leader off while clients fill its log, so that it often has a longer log than its successor. */
function strandLeader(world: World, cluster: Cluster): boolean {
  const { leader } = cluster
  if (leader === undefined) return false
  isolate(world, cluster, leader, FAULTS_MS + world.random.below(2 * FAULTS_MS))
  return true
}

/** Returns the acknowledged values. The faults are not healed. */
async function publishAmidFaults(world: World, cluster: Cluster, run: Run): Promise<string[]> {
  const { clock, random } = world
  const acknowledged: string[] = []
  const faults = [...cluster.faults, WIPED_ETCD.fault(cluster)]
  world.isFaulty = true
  scheduleFaults(world, { faults, faultIntervalMs: 2 * cluster.faultIntervalMs }, { publishers: [], subscribers: [] })
  if (random.chance(0.5)) strandLeader(world, cluster)
  const untilMs = clock.nowMs() + FAULTS_MS + random.below(FAULTS_MS)
  while (clock.nowMs() < untilMs) {
    const value = String(clock.nowMs())
    const batch = messageBatch(world, TOPIC, [value])
    cluster.serving
      ?.command(({ publishing }, nowMs) => publishing.publishTogether([batch], nowMs))
      .then(
        () => acknowledged.push(value),
        (error: unknown) => error instanceof GomqError || world.report('the broker goes on', String(error)),
      )
    await run(200)
  }
  world.isFaulty = false
  return acknowledged
}

/** Chooses a broker by the manual's rule, from the messages that the operator sees. */
function choose(machines: readonly ClusterMachine[]): (RecoveryWord & { machine: ClusterMachine }) | undefined {
  const positions = machines.flatMap((machine) => {
    const said = /below (\d+) was known to be committed.*give --recover-at (\d+)@(\d+)/.exec(machine.refusal)
    return said ? [{ machine, committed: Number(said[1]), end: Number(said[2]) as Offset, epoch: Number(said[3]) }] : []
  })
  return positions
    .filter(({ end }) => positions.every(({ committed }) => end >= committed))
    .sort((a, b) => b.epoch - a.epoch || b.end - a.end)[0]
}
