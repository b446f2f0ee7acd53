import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_WRITTEN_MIN, GomqError, type ReadableLevel } from '@gomq/protocol'
import type { ClusterView, RegisteredBroker } from './cluster-view.js'
import { type AbsentMember, absentMembersOf } from './core/members.js'

type Running = Pick<RegisteredBroker, 'id' | 'version' | 'featureLevelMax'>

/**
 * The highest feature level that all brokers of a cluster allow, including those that are not in sync. An absent broker
 * counts with the level that it has last announced, and one that was never seen with that of the cluster's founders.
 */
export function readableLevelOf(view: ClusterView | undefined, self: Running): ReadableLevel {
  if (view?.cluster === undefined) return { level: FEATURE_LEVEL_MIN, reason: `${self.id} has not joined its cluster` }
  const { replicas, foundersLevel = FEATURE_LEVEL_MIN } = view.cluster
  const running = [self, ...view.brokers.filter(({ id }) => id !== self.id)]
  const absent = absentMembersOf(view).filter(({ id }) => id !== self.id)
  const limits = [limitOfRunning(running), ...absent.map((member) => limitOfAbsent(member, foundersLevel))]
  if (running.length + absent.length < replicas)
    limits.push({ level: foundersLevel, reason: `only ${running.length} of ${replicas} brokers are there` })
  return limits.reduce((lowest, each) => (each.level < lowest.level ? each : lowest))
}

/** The highest feature level that all these brokers allow. The first release announces none. */
export function levelOf(...brokers: readonly Pick<Running, 'featureLevelMax'>[]): number {
  return Math.min(...brokers.map(({ featureLevelMax }) => featureLevelMax ?? FEATURE_LEVEL_MIN))
}

/**
 * The error for a broker that would join beside running brokers that cannot read what it writes as a leader. A broker
 * that is held or absent is no obstacle: the first reads more than it allows, and the second stops when it returns.
 */
export function tooOldError({ brokers }: ClusterView, selfId: string): GomqError | undefined {
  const old = brokers.filter(
    (broker) => broker.id !== selfId && (broker.featureLevelReadable ?? levelOf(broker)) < FEATURE_LEVEL_WRITTEN_MIN,
  )
  if (old.length === 0) return undefined
  return new GomqError(
    'UNSUPPORTED_VERSION',
    `this version cannot run beside ${namesOf(old)}; upgrade the cluster to 0.12.0 first, or stop all brokers and then start them with this version. A broker that was killed counts as running until its lease in etcd ends`,
  )
}

function namesOf(brokers: readonly Running[]): string {
  return brokers.map(({ id, version }) => `${id} (@gomq/broker ${version})`).join(', ')
}

function limitOfRunning(brokers: readonly Running[]): ReadableLevel {
  const level = levelOf(...brokers)
  const oldest = namesOf(brokers.filter((broker) => levelOf(broker) === level))
  return { level, reason: `${oldest} reads up to ${level}, or is held there by --feature-level-max` }
}

function limitOfAbsent({ id, mark }: AbsentMember, foundersLevel: number): ReadableLevel {
  const last = mark?.featureLevelMax === undefined ? '' : `, and has last allowed ${mark.featureLevelMax}`
  return {
    level: mark === undefined ? foundersLevel : levelOf(mark),
    reason: `${id} cannot be asked (not running or not reachable)${last}`,
  }
}
