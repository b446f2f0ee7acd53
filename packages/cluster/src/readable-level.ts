import { FEATURE_LEVEL_MIN, type ReadableLevel } from '@gomq/protocol'
import type { ClusterStatus } from './replication.js'

/**
 * The highest feature level that all brokers of a cluster allow, including those that are not in sync. A broker that
 * is not running may return with any version, so it counts as a broker of the first release.
 */
export function readableLevelOf({ brokers, replicas }: ClusterStatus): ReadableLevel {
  const gone = brokers.filter(({ role }) => role === 'gone')
  if (gone.length > 0)
    return {
      level: FEATURE_LEVEL_MIN,
      reason: `${gone.map(({ id }) => id).join(', ')} cannot be asked (not running or not reachable)`,
    }
  if (brokers.length < replicas)
    return { level: FEATURE_LEVEL_MIN, reason: `only ${brokers.length} of ${replicas} brokers are there` }
  const levels = brokers.map((each) => each.featureLevelHeld ?? each.featureLevelMax ?? FEATURE_LEVEL_MIN)
  const level = Math.min(...levels)
  const oldest = brokers
    .filter((_, i) => levels[i] === level)
    .map(({ id, version }) => `${id} (@gomq/broker ${version})`)
  return { level, reason: `${oldest.join(', ')} reads up to ${level}, or is held there by --feature-level-max` }
}
