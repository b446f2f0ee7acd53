import { FEATURES } from './features.js'

/** Feature level of a log that the first release can read. */
export const FEATURE_LEVEL_MIN = 1

/** The lowest feature level that this version writes. A leader raises a log of a lower level to it when it starts. */
export const FEATURE_LEVEL_WRITTEN_MIN = 11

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
]

/** The highest feature level that this version can read. */
export const FEATURE_LEVEL_MAX: number = RELEASES.length

/**
 * The lowest feature level at which a log may have atomic units of several batches. An earlier version might keep only
 * a part of a unit.
 */
export const ATOMIC_UNIT_LEVEL = 2

/** The lowest feature level at which the row of a job holds its traits and its attempts. */
export const JOB_ROWS_LEVEL: number = FEATURES['job-rows'].level

/**
 * The feature by which a client, in CONNECT, and a broker, in CONNACK, say that they know {@link JOB_ROWS_LEVEL}. The
 * log may still be held at a lower level.
 */
export const JOB_ROWS_FEATURE = 'job-rows'

/** The lowest feature level with quotas and events, and at which a handler can update its job. */
export const QUEUE_CALLS_LEVEL: number = FEATURES['queue-calls'].level

/** The feature of a broker that has these, and the actions `set`, `workers` and `delete` of QUEUEREQ. */
export const QUEUE_CALLS_FEATURE = 'queue-calls'

/** The feature of a broker that keeps the order of pipelined transactions when a client resends them. */
export const PIPELINING_FEATURE = 'pipelining'

/** The lowest feature level with `storeQos0`, and at which the topic can stand for a missing key. */
export const DEVICES_LEVEL: number = FEATURES.devices.level

/** The feature of a broker that knows the settings `storeQos0` and `orderBy: 'keyOrTopic'`. */
export const DEVICES_FEATURE = 'devices'

/** The lowest feature level with pinned settings. An earlier leader would let a worker change them. */
export const PINNED_SETTINGS_LEVEL: number = FEATURES['pinned-settings'].level

/** The feature of a broker that knows `pin`, `unpin` and `isProvisional` in QUEUEREQ. */
export const PINNED_SETTINGS_FEATURE = 'pinned-settings'

/** The feature of a broker that knows `otherJobs` in QUEUEREQ. */
export const HOLD_LISTS_FEATURE = 'hold-lists'

/** The feature of a broker that knows the actions `hold` and `unhold` of QUEUEREQ. */
export const JOB_HOLDS_FEATURE = 'job-holds'

/** The lowest feature level at which a job may have a checkpoint. */
export const CHECKPOINTS_LEVEL: number = FEATURES.checkpoints.level

/** The feature of a broker that knows `checkpoint` and `clearsCheckpoint` in QUEUEREQ. */
export const CHECKPOINTS_FEATURE = 'checkpoints'

/** The lowest feature level at which a rate may have a `costPerJob`. */
export const COSTS_LEVEL: number = FEATURES.costs.level

/** The feature of a peer that knows `costPerJob`, and `charge` in PROGRESS. */
export const COSTS_FEATURE = 'costs'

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
