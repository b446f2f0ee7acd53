import {
  CONNECTIONS_MAX,
  DEDUPE_IDS_MAX,
  DELAYED_MAX,
  GROUPS_MAX,
  JOB_WAITERS_MAX,
  JOBS_MAX,
  PRODUCERS_LIMIT,
  RETAINED_TOPICS_MAX,
  SESSIONS_MAX,
} from '../limits.js'
import { ENDED_JOB_BYTES } from './jobs/job-usage.js'

/** A kind of entries that clients can make the broker hold in memory. */
export interface Table {
  /** The entries, for people. */
  readonly what: string
  /** The most of the budget that the table may take. The shares add up to more than 1, because few tables fill. */
  readonly share: number
  /** The part of `share` that the table has for itself, on top of the budget. */
  readonly ownShare?: number
  /** Memory that an entry takes in addition later in its life. */
  readonly laterBytes?: number
  /** Memory for the smallest entry, on the leader, which needs the most. */
  readonly entryBytes: number
  /** The limit of entries if memory is plenty. */
  readonly countMax: number
  /** That limit in earlier releases, if it was lower. */
  readonly formerCountMax?: number
  /** The flag of the broker that sets this limit. */
  readonly option: string
  /** What a client can do when the table is full. */
  readonly advice: string
  /** Of the refusal, if entries leave the table by themselves. */
  readonly subcode?: 'BUSY'
}

/** The name of a table. */
export type TableName =
  | 'jobs'
  | 'delays'
  | 'ids'
  | 'retained'
  | 'sessions'
  | 'producers'
  | 'keys'
  | 'groups'
  | 'schedules'
  | 'connections'
  | 'subscriptions'
  | 'waits'

/** The tables that share the budget of memory (docs/decisions/0062). */
export const TABLES: Readonly<Record<TableName, Table>> = {
  jobs: {
    what: 'jobs that are open, dead in a queue or kept for a parent',
    // Rows lie outside the heap and make no garbage, so they can use some of the memory that is left free for that.
    share: 0.75,
    ownShare: 0.25,
    entryBytes: 135,
    laterBytes: ENDED_JOB_BYTES,
    countMax: JOBS_MAX,
    formerCountMax: 1_000_000,
    option: '--jobs-max',
    advice: 'let workers finish some, remove dead ones, or publish plain messages',
  },
  delays: {
    what: 'delayed messages and jobs',
    share: 0.3,
    entryBytes: 60,
    countMax: DELAYED_MAX,
    option: '--delayed-max',
    advice: 'cancel some, or publish without a delay',
  },
  ids: {
    what: 'ids of messages and jobs',
    share: 0.4,
    entryBytes: 70,
    countMax: DEDUPE_IDS_MAX,
    option: '--dedupe-ids-max',
    advice: 'it keeps each id until five minutes after its window; publish with a shorter dedupeMs',
  },
  retained: {
    what: 'topics with a retained message',
    share: 0.3,
    entryBytes: 100,
    countMax: RETAINED_TOPICS_MAX,
    option: '--retained-topics-max',
    advice: 'clear some by publishing an empty retained message',
  },
  sessions: {
    what: 'sessions',
    share: 0.3,
    entryBytes: 400,
    countMax: SESSIONS_MAX,
    option: '--sessions-max',
    advice: 'do without a will and durable subscriptions, or wait until some expire',
  },
  producers: {
    what: 'producers of the last hour',
    share: 0.25,
    entryBytes: 700,
    countMax: PRODUCERS_LIMIT,
    option: '--producers-max',
    advice: 'try again later, or use fewer clients for longer',
    subcode: 'BUSY',
  },
  keys: {
    what: 'idempotency keys of the last hour',
    share: 0.3,
    entryBytes: 500,
    countMax: PRODUCERS_LIMIT,
    option: '--idempotency-keys-max',
    advice: 'try again later, or publish without a key',
    subcode: 'BUSY',
  },
  groups: {
    what: 'groups and queues',
    share: 0.5,
    entryBytes: 45_000,
    countMax: GROUPS_MAX,
    option: '--groups-max',
    advice: 'remove one first',
  },
  connections: {
    what: 'connections',
    share: 0.5,
    entryBytes: 12_000,
    countMax: CONNECTIONS_MAX,
    option: '--connections-max',
    advice: 'close some, try later',
  },
  subscriptions: {
    what: 'open subscriptions',
    share: 0.5,
    entryBytes: 1_400,
    countMax: Number.POSITIVE_INFINITY,
    option: '--subscriptions-max',
    advice: 'end some, or subscribe with wildcards',
  },
  waits: {
    what: 'callers that wait for jobs',
    share: 0.25,
    entryBytes: 1_400,
    countMax: JOB_WAITERS_MAX,
    option: '--job-waits-max',
    advice: 'use a parent to wait for many',
  },
  schedules: {
    what: 'schedules',
    share: 0.5,
    // With the outcomes and offsets of its last runs. A new schedule takes a quarter of that.
    entryBytes: 4_000,
    countMax: Number.POSITIVE_INFINITY,
    option: '--schedules-max',
    advice: 'remove one first',
  },
}

/** The limits of entries that options set. A missing one follows from the memory. */
export type TableLimits = { readonly [Key in (typeof LIMIT_KEYS)[TableName]]?: number | undefined }

/** The name of each table's limit in options. */
export const LIMIT_KEYS = {
  jobs: 'jobsMax',
  delays: 'delayedMax',
  ids: 'dedupeIdsMax',
  retained: 'retainedTopicsMax',
  sessions: 'sessionsMax',
  producers: 'producersMax',
  keys: 'idempotencyKeysMax',
  groups: 'groupsMax',
  schedules: 'schedulesMax',
  connections: 'connectionsMax',
  subscriptions: 'subscriptionsMax',
  waits: 'jobWaitsMax',
} as const

/** Picks the limits of the tables from other options. */
export function tableLimitsOf<T extends TableLimits>(options: T): Pick<T, keyof TableLimits> {
  return Object.fromEntries(Object.values(LIMIT_KEYS).map((key) => [key, options[key]])) as Pick<T, keyof TableLimits>
}

/** Number of a table's smallest entries that fit into its share of a budget. */
export function countWithin({ share, entryBytes }: Table, budgetBytes: number): number {
  return Math.floor((share * budgetBytes) / entryBytes)
}

/** The limit of a table's entries if no option sets it. */
export function defaultCountMax(table: Table, budgetBytes: number): number {
  return Math.min(table.countMax, countWithin(table, budgetBytes))
}
