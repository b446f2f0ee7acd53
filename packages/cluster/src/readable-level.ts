import { FEATURE_LEVEL_MIN, type ReadableLevel } from '@gomq/protocol'
import type { ClusterView, RegisteredBroker } from './cluster-view.js'
import { type AbsentMember, absentMembersOf } from './core/members.js'
import { namesOf } from './core/old-brokers.js'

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
