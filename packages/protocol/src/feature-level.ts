/** Feature level of a log that the first release can read. */
export const FEATURE_LEVEL_MIN = 1

/** The lowest feature level that this version writes. A leader raises a log of a lower level to it when it starts. */
export const FEATURE_LEVEL_WRITTEN_MIN = 11

/** From this feature level on, the lease of an HTTP worker may be one for a prefetched message. */
export const FEATURE_LEVEL_HTTP_PREFETCH = 12

/** From this feature level on, a schedule may have the setting `spreadMs`. */
export const FEATURE_LEVEL_SCHEDULE_SPREAD = 13

/** From this feature level on, a dead parent may give up its done children. */
export const FEATURE_LEVEL_DROPPED_CHILDREN = 13

/** From this feature level on, a job may have the option `maxInterruptions`. */
export const FEATURE_LEVEL_JOB_INTERRUPTIONS = 13

/** From this feature level on, a job may have named steps. */
export const FEATURE_LEVEL_STEPS = 13

/** A broker that reads less is older than the previous release, so it cannot be in a cluster with this version. */
export const FEATURE_LEVEL_OF_PEERS_MIN = 12

/**
 * For each feature level from 1 on: the first release that can read such logs. A release raises the level by one if it
 * adds any kinds of control records, batch attributes or packets between brokers (docs/decisions/0031).
 */
const RELEASES: readonly string[] = [
  '0.1.0',
  '0.2.0',
  '0.3.0',
  '0.4.0',
  '0.5.0',
  '0.6.0',
  '0.7.0',
  '0.8.0',
  '0.9.0',
  '0.10.0',
  '0.11.0',
  '0.13.0',
  '0.14.0',
]

/** The highest feature level that this version can read. */
export const FEATURE_LEVEL_MAX: number = RELEASES.length

/** The first release that can read logs of a feature level from 1 to {@link FEATURE_LEVEL_MAX}. */
export function releaseOfLevel(level: number): string {
  return RELEASES[level - FEATURE_LEVEL_MIN]!
}

/** The highest feature level that all brokers of a log can read now. */
export interface ReadableLevel {
  readonly level: number
  /** Why it is not higher, as text for the operator. */
  readonly reason: string
}
