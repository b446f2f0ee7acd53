import { digits, flag, oneOf, required, wholeNumber } from '../field.js'
import type { NoInput, Operation } from '../operation.js'
import { REPLICAS_MAX } from '../parts/replicas.js'
import { boolean, count, integer, list, literal, nullable, object, optional, series, string } from '../shape.js'

/** The version of a broker, and that of the gomqctl released with it. */
export interface Versions {
  readonly gomq: string
  readonly gomqctl: string
  /** The broker's `--environment`. Missing: it has none. */
  readonly environment?: string
}

export const getVersion: Operation<NoInput, Versions> = {
  method: 'GET',
  path: '/version',
  permission: 'user',
  summary: "The broker's version, and that of the gomqctl released with it.",
  input: {},
  answer: {
    description: 'Both versions.',
    shape: object<Versions>({
      gomq: string(),
      gomqctl: string(),
      environment: optional(string("The broker's `--environment`, if it has one.")),
    }),
  },
}

const ROLES = ['joining', 'member', 'leader', 'suspended'] as const

/** A broker of a cluster. A null means that the broker which answers does not know. */
export interface BrokerInfo {
  readonly id: string
  /** Identity of its data directory. */
  readonly storeId: string
  readonly role: ClusterInfo['role'] | 'gone'
  readonly addresses: { readonly tcp: string; readonly http: string; readonly replication: string } | null
  readonly version: string
  /** The highest feature level of a log that it reads. */
  readonly featureLevelMax: number | null
  /** Its `--feature-level-max`, if that is lower: the level of the log is not raised above it. */
  readonly featureLevelHeld?: number
  readonly startedAtMs: number | null
  /** Whether it has everything that is acknowledged, and may be elected. */
  readonly isInSync: boolean
  readonly logEndOffset: number | null
  /** Offsets behind the leader. */
  readonly lag: number | null
}

/** A cluster. A single broker describes itself. */
export interface ClusterInfo {
  /** Id of the broker that answers. */
  readonly id: string
  readonly clusterUuid: string
  readonly replicas: number
  readonly epoch: number
  readonly role: 'joining' | 'member' | 'leader' | 'suspended'
  readonly leaderId: string | null
  /** End of what has committed, exclusive. */
  readonly highWatermark: number
  readonly featureLevel: number | null
  /** Whether publishes are stored; `waiting`: publishers get no answer until they can be. */
  readonly publishes: 'taken' | 'refused' | 'waiting'
  /** What is wrong; null if all is well. */
  readonly trouble: string | null
  readonly brokers: readonly BrokerInfo[]
}

const BROKER = object<BrokerInfo>({
  id: string(),
  storeId: string('Identity of its data directory, which changes if the disk is wiped.'),
  role: literal([...ROLES, 'gone']),
  addresses: nullable(
    object<NonNullable<BrokerInfo['addresses']>>(
      { tcp: string(), http: string(), replication: string() },
      'Null for a broker that is gone, and for a broker without a cluster.',
    ),
  ),
  version: string(),
  featureLevelMax: nullable(count('The highest feature level of a log that it reads; null for a broker that is gone.')),
  featureLevelHeld: optional(
    count('Its `--feature-level-max`, if that is lower: the level of the log is not raised above it.'),
  ),
  startedAtMs: nullable(
    count('When its process started, ms since 1970 by its clock; null where this broker does not know.'),
  ),
  isInSync: boolean('Whether it has everything that is acknowledged, and may be elected.'),
  logEndOffset: nullable(integer('Null where this broker does not know.')),
  lag: nullable(integer("Offsets behind the leader's log end; null where this broker does not know.")),
})

const CLUSTER = object<ClusterInfo>({
  id: string('Id of the broker that answers.'),
  clusterUuid: string('Empty until it belongs to a cluster, and for a broker without a cluster.'),
  replicas: integer(),
  epoch: integer(),
  role: literal(ROLES),
  leaderId: nullable(string()),
  highWatermark: integer('End of the committed records, exclusive.'),
  featureLevel: nullable(
    count(
      'Feature level of the log: brokers that read only lower levels cannot use it. Null while the broker does not know.',
    ),
  ),
  publishes: literal(
    ['taken', 'refused', 'waiting'],
    'Whether publishes are stored; `waiting`: publishers get no answer until they can be stored.',
  ),
  trouble: nullable(string('Why publishes are not stored, or another problem; null if there is none.')),
  brokers: list(BROKER),
})

export const getCluster: Operation<{ readonly local?: boolean | undefined }, ClusterInfo> = {
  method: 'GET',
  path: '/v1/cluster',
  permission: 'monitor',
  summary:
    'The cluster as its leader sees it, or this broker if there is no leader. A broker without a cluster describes itself.',
  input: { local: flag('Whether this broker answers for itself, even while another leads.') },
  answer: {
    description: 'The leader, the brokers in sync, and the progress of each, as far as this broker knows.',
    shape: CLUSTER,
  },
}

export const resizeCluster: Operation<{ readonly replicas: number }, ClusterInfo> = {
  method: 'PUT',
  path: '/v1/cluster',
  permission: 'administer',
  summary: 'Changes the number of replicas without downtime. Answers when the change is committed.',
  input: {
    replicas: required(
      wholeNumber(1, REPLICAS_MAX, 'How many brokers keep the log. More than half of them must have a message.'),
    ),
  },
  example: '{"replicas": 5}',
  answer: { description: 'The cluster as it is now.', shape: CLUSTER },
}

/** Name of a value that the broker samples over time; it ends with its unit. */
export type SeriesName =
  | 'publishedPerSec'
  | 'deliveredPerSec'
  | 'donePerSec'
  | 'failedPerSec'
  | 'receivedBytesPerSec'
  | 'sentBytesPerSec'
  | 'connections'
  | 'groupLagSec'
  | 'subscriptionLagSec'
  | 'publishMs'
  | 'refusedPerSec'
  | 'diskFreeBytes'
  | 'eventLoopDelayMs'

/** The load of a broker over time. */
export interface BrokerStats {
  /** Id of the broker that answers. */
  readonly id: string
  /** When each sample was taken, in milliseconds since 1970; the oldest first. */
  readonly times: readonly number[]
  /** The values at these times; null: not known. */
  readonly series: Readonly<Record<SeriesName, readonly (number | null)[]>>
}

export const getStats: Operation<
  { readonly last?: '15m' | '24h' | undefined; readonly after?: number | undefined },
  BrokerStats
> = {
  method: 'GET',
  path: '/v1/stats',
  permission: 'monitor',
  summary: 'Rates, lag and resources of the last 15 minutes, or of the last day.',
  input: {
    last: oneOf(
      ['15m', '24h'],
      'The last 15 minutes in steps of two seconds, or the last day in whole minutes.',
      '15m',
    ),
    after: digits(
      0,
      Number.MAX_SAFE_INTEGER,
      'Only samples after this time, such as the last of `times` that you have; 0 by default.',
    ),
  },
  answer: {
    description: 'The values over time.',
    shape: object<BrokerStats>({
      id: string('Id of the broker that answers. Each broker has its own history.'),
      times: list(
        integer(),
        'When the broker measured, ms since 1970; oldest first. The history starts again when the broker starts.',
      ),
      series: object<BrokerStats['series']>(
        {
          publishedPerSec: series('Messages that clients published.'),
          deliveredPerSec: series('Messages sent to clients.'),
          donePerSec: series('Successful attempts of all queues and groups.'),
          failedPerSec: series('Their failed attempts.'),
          receivedBytesPerSec: series('Bytes from clients.'),
          sentBytesPerSec: series('Bytes to clients.'),
          connections: series('Clients that were connected.'),
          groupLagSec: series(
            'Age of the oldest message that a consumer group had not delivered yet, in the group that is furthest behind. Paused groups do not count.',
          ),
          subscriptionLagSec: series('The same for durable subscriptions of connected clients.'),
          publishMs: series('Mean time from the arrival of a batch of messages until it was stored and acknowledged.'),
          refusedPerSec: series('Requests and connections that were refused.'),
          diskFreeBytes: series('Free space of the disk.'),
          eventLoopDelayMs: series('The longest event loop delay.'),
        },
        'One value for each of `times`; null if unknown, as rates are on a follower. A minute has the mean, except for connections, delays and free space, which have the worst value.',
      ),
    }),
  },
}
