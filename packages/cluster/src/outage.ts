import type { ClusterView } from './cluster-view.js'
import { holdsUpCommits, weaknessOf } from './core/disk-condition.js'
import { copiesMin } from './core/in-sync-set.js'
import type { LogView } from './core/log-view.js'
import type { Replica } from './core/replica.js'
import { includesReplica, isSameReplica } from './core/same-replica.js'
import type { Outage } from './messages.js'

/** The facts from which an outage is determined. */
export interface OutageFacts {
  readonly id: string
  /** Number of brokers if this broker forms a new cluster. */
  readonly replicas: number
  readonly log: LogView
  /** Undefined until the replica record is loaded. */
  readonly replica: Replica | undefined
  /** For how long the coordinator has not answered, in ms; undefined if it answers. */
  readonly coordinatorFailedMs: number | undefined
  /** What is wrong according to the coordinator, see {@link Coordinator.error}. */
  readonly coordinatorError: string | undefined
  /** A local problem, such as a full disk, that stops publishes if this broker leads. */
  readonly ownOutage: Outage | undefined
  /** The only broker that may begin the cluster, if one is chosen. */
  readonly bootstrapId?: string | undefined
  /** Why this broker has not started the cluster with its log yet. */
  readonly bootstrapWait?: string | undefined
}

/**
 * Determines why no publish can commit; undefined if publishes can commit. No other code decides this. Members report
 * their leader's result.
 */
export function outageOf(facts: OutageFacts, nowMs: number): Outage | undefined {
  const { replica } = facts
  const view = replica?.view
  // While the coordinator refuses writes, no cluster can be formed and no leader elected.
  const error = coordinatorErrorOf(facts)
  if (view === undefined && replica?.isFollowing && error !== undefined)
    return waiting(`${facts.id} follows a leader, but takes no clients until it reaches etcd: ${error}`)
  if (replica === undefined || view === undefined) return waiting(facts.bootstrapWait ?? error ?? NO_ANSWER)
  if (view.cluster === undefined) {
    const { bootstrapId } = facts
    if (bootstrapId !== undefined && !view.brokers.some(({ id }) => id === bootstrapId))
      return waiting(error ?? `only ${bootstrapId} may begin the cluster (--bootstrap-node): start it with --etcd`)
    const empty = view.brokers.filter((broker) => broker.isEmpty).length
    return waiting(
      error ??
        `the cluster forms when ${copiesMin(facts.replicas)} brokers with empty data directories are there; ${empty} are`,
    )
  }
  if (replica.leadership !== undefined) return outageOfLeader(facts, replica.leadership, view.cluster.replicas, nowMs)
  const leader = replica.otherLeader
  if (leader === undefined) return waiting(error ?? withoutLeader(replica, view))
  // This comes before the disk, because each attempt to set a mark saves the replica record.
  if (!replica.isFollowing && !replica.isChangingLog && !replica.isCompacting && error !== undefined)
    return waiting(`${facts.id} does not hear from ${leader.id}, and an election needs etcd: ${error}`)
  if (replica.isWaitingForSave || (replica.isChangingLog && !replica.isFollowing && !replica.isCompacting))
    return waiting(`${leader.id} leads, and ${facts.id} waits for its own disk before it follows`)
  if (replica.isCompacting) {
    const present = view.inSync?.members.filter((member) => includesReplica(view.brokers, member)) ?? []
    if (present.length >= copiesMin(view.cluster.replicas)) return undefined
    return waiting(`${leader.id} leads, and needs ${facts.id}, which compacts its log before it follows`)
  }
  if (!replica.isFollowing)
    return waiting(`${leader.id} leads, and ${facts.id} does not hear from it: check the network between the two`)
  return replica.reportedOutage
}

/** What is wrong between this broker and the coordinator; undefined if nothing is. */
export function coordinatorErrorOf({
  coordinatorError,
  coordinatorFailedMs,
}: Pick<OutageFacts, 'coordinatorError' | 'coordinatorFailedMs'>): string | undefined {
  const forSec = coordinatorFailedMs === undefined ? undefined : Math.round(coordinatorFailedMs / 1000)
  if (coordinatorError !== undefined)
    return forSec === undefined ? coordinatorError : `${coordinatorError} (for ${forSec} s)`
  return forSec === undefined ? undefined : `the coordinator has not answered for ${forSec} s`
}

const NO_ANSWER = 'the coordinator has not answered yet'

function outageOfLeader(
  facts: OutageFacts,
  leadership: NonNullable<Replica['leadership']>,
  replicas: number,
  nowMs: number,
): Outage | undefined {
  const { id, ownOutage, replica } = facts
  if (replica!.role === 'suspended') {
    const missing = leadership
      .unpromised(nowMs)
      .map((copy) => copy.id)
      .join(', ')
    const support =
      missing && `. Without etcd it needs the support of every in-sync broker, and lacks that of ${missing}`
    return waiting(
      `nothing commits: ${id} leads, and cannot renew its lease. ${coordinatorErrorOf(facts) ?? 'The lease has run out'}. Publishes continue automatically when more than half of etcd's members run and ${id} reaches them${support}`,
    )
  }
  const confirming = leadership.confirming(nowMs)
  if (confirming.length < copiesMin(replicas)) {
    const held = [...leadership.members.values()]
      .filter(
        ({ replica, state }) => state !== 'closed' && state !== 'opening' && !includesReplica(confirming, replica),
      )
      .filter(({ report }) => report?.isBusy || holdsUpCommits(report))
      .map(({ replica, report }) => {
        // No policy could commit, so shrinking the log is no advice here.
        const weakness = weaknessOf(report && { ...report, logBytesMax: undefined })
        return `On ${replica.id}, ${weakness ?? 'the broker waits for its disk'}`
      })
    if (held.length > 0 && confirming.length + held.length < replicas) held.push('Bring back the missing brokers too')
    const advice = held.join('. ') || 'Start the other brokers, or repair the network to them'
    return waiting(
      `nothing commits: ${copiesMin(replicas)} of ${replicas} brokers must be in sync, and only ${confirming.map((copy) => copy.id).join(', ')} is. ${advice}`,
    )
  }
  if (!leadership.hasCommitted) return waiting(`nothing commits yet: ${id} was elected a moment ago`)
  return ownOutage
}

function withoutLeader(replica: Replica, { brokers, inSync }: ClusterView): string {
  if (replica.problem !== undefined) return `nobody leads: ${replica.problem}`
  const able = inSync?.members ?? []
  if (able.some((copy) => isSameReplica(copy, replica.self) || includesReplica(brokers, copy))) return 'nobody leads'
  return `no broker leads: only a broker that is in sync can, and none of them runs. Start ${able.map(({ id }) => id).join(' or ')}`
}

function waiting(reason: string): Outage {
  return { publishes: 'waiting', reason }
}
