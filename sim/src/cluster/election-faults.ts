import type { World } from '../world.js'
import type { ClusterMachine } from './cluster-machine.js'
import { cut, cutCoordinator } from './outages.js'
import type { Vulnerable } from './vulnerable.js'

/** How long the other brokers cannot ask for leadership. The chosen broker needs a few hundred ms. */
const ALONE_MS = 2_000

/** Time after which a disconnected follower has certainly been removed from the in-sync set. */
const LEFT_BEHIND_MS_MAX = 8_000
/** Lowest and highest age of a disk copy when it is restored. */
const OLD_MS_MIN = 2_000
const OLD_MS_MAX = 10_000
/** How long the other machines stay down after a restore: longer than the lease of a crashed leader. */
const OLD_ALONE_MS = 7_000

const CHECK_MS = 250

/**
 * Faults with several steps, which would rarely happen by chance. They choose which broker may ask for leadership, to
 * test the rules that must refuse an election. R3, R5 and so on are rules in docs/internals/replication.md.
 */
export const ELECTION_FAULTS: readonly {
  readonly name: string
  readonly weight: number
  /** Returns whether the fault could begin. */
  readonly strike: (world: World, cluster: Vulnerable) => boolean
}[] = [
  { name: 'leader deposed unawares', weight: 5, strike: deposeUnawares },
  { name: 'left behind and alone', weight: 7, strike: leaveBehind },
  { name: 'older copy of a disk', weight: 4, strike: (world, cluster) => restoreOlderDisk(world, cluster, false) },
  {
    name: 'older copy of a disk is there first',
    weight: 4,
    strike: (world, cluster) => restoreOlderDisk(world, cluster, true),
  },
]

/**
 * Removes the leader's key from the coordinator before its lease ends, without the leader noticing. The old leader can
 * reach neither the coordinator nor the new leader. It can still reach the third broker, and keeps sending records
 * there (R3).
 */
function deposeUnawares(world: World, cluster: Vulnerable): boolean {
  const { leader } = cluster
  const heirs = cluster.machines.filter((machine) => machine !== leader && isInSync(cluster, machine))
  if (leader === undefined || heirs.length === 0) return false
  const heir = world.random.pick(heirs)
  const durationMs = ALONE_MS + world.random.below(6_000)
  cutCoordinator(world, leader, durationMs)
  cut(world, cluster.network, leader.id, heir.id, durationMs)
  cut(world, cluster.network, heir.id, leader.id, durationMs)
  return offerLeadership(world, cluster, heir)
}

/**
 * Disconnects a follower until it is removed from the in-sync set. Then lets only this follower ask for leadership,
 * which it must not get (R5, R10, R19).
 */
function leaveBehind(world: World, cluster: Vulnerable): boolean {
  const { leader } = cluster
  const members = cluster.machines.filter((machine) => machine !== leader && isInSync(cluster, machine))
  if (leader === undefined || members.length < cluster.machines.length / 2) return false
  const member = world.random.pick(members)
  for (const other of cluster.machines) {
    if (other === member) continue
    cut(world, cluster.network, member.id, other.id, LEFT_BEHIND_MS_MAX)
    cut(world, cluster.network, other.id, member.id, LEFT_BEHIND_MS_MAX)
  }
  const untilMs = world.clock.nowMs() + LEFT_BEHIND_MS_MAX
  const look = (wasOut: boolean) => {
    if (!world.isFaulty || world.clock.nowMs() > untilMs) return
    const isOut = !isInSync(cluster, member)
    if (wasOut && isOut && offerLeadership(world, cluster, member))
      world.faults.add('leadership offered to one left behind')
    else world.clock.schedule(CHECK_MS, () => look(isOut))
  }
  look(false)
  return true
}

/**
 * Copies the disk of an in-sync broker and restores it later, like a backup or a volume snapshot. With `isFirst`, all
 * other machines lose power too, so that this machine starts first (R24, R25).
 */
function restoreOlderDisk(world: World, cluster: Vulnerable, isFirst: boolean): boolean {
  const machine = world.random.pick(cluster.machines)
  if (machine.isOld || !isInSync(cluster, machine)) return false
  machine.backUp()
  const untilMs = world.clock.nowMs() + OLD_MS_MAX
  const look = () => {
    if (!world.isFaulty || world.clock.nowMs() > untilMs) return
    if (!machine.hasOldBackup || !cluster.mayWipe(machine)) return void world.clock.schedule(CHECK_MS, look)
    cluster.hasOldCopies = true
    world.faults.add('older copies put back')
    machine.restoreOlderDisk(100)
    if (isFirst) for (const other of cluster.machines) if (other !== machine) other.crash(OLD_ALONE_MS)
  }
  world.clock.schedule(OLD_MS_MIN, look)
  return true
}

/** Removes the leader. For a while only `machine` can ask for leadership. */
function offerLeadership(
  world: World,
  { machines, coordinator: { store } }: Vulnerable,
  machine: ClusterMachine,
): boolean {
  const { leader } = store.view()
  if (leader === undefined || machine.broker === undefined) return false
  for (const other of machines) if (other !== machine) cutCoordinator(world, other, ALONE_MS)
  world.trace.add('fault', `${machine.id} alone may ask for leadership`)
  return store.removeLeader(leader.createRevision)
}

function isInSync({ coordinator: { store } }: Vulnerable, { id, storeId, broker }: ClusterMachine): boolean {
  return (
    broker !== undefined &&
    store.view().inSync?.members.some((each) => each.id === id && each.storeId === storeId) === true
  )
}
