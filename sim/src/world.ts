import type { Broker } from '@gomq/broker'
import type { VirtualClock } from '@gomq/cluster/testing'
import type { Crc32 } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import type { MemoryStore } from '@gomq/storage'
import type { Witness } from './cluster/witness.js'
import type { Network } from './faults/network.js'
import type { History } from './history.js'
import type { Plant } from './plant.js'
import type { Tally } from './tally.js'
import type { Trace } from './trace.js'

/** The bucket of a run. */
export interface Bucket {
  readonly content: MemoryStore
  /** How long the brokers keep history; undefined: for ever. */
  readonly keepMs: number | undefined
  /** Every call fails until then. */
  awayUntilMs: number
}

/** What all parts of a run share. */
export interface World {
  readonly clock: VirtualClock
  readonly random: SeededRandom
  readonly network: Network
  readonly trace: Trace
  readonly history: History
  /** How often each fault was injected. */
  readonly faults: Tally
  readonly crc32: Crc32
  readonly addresses: readonly string[]
  /** Checks the brokers of a cluster; null without a cluster. */
  readonly witness: Witness | null
  /** Where the brokers archive their log; absent if they do not. */
  readonly bucket?: Bucket | undefined
  /** What the brokers of this run have in place of the usual options. */
  readonly brokerOptions?: Partial<Parameters<typeof Broker.open>[0]> | undefined
  readonly plant: Plant | null
  /** Whether an operator sets policies. If not, nothing is published to the topics meant for policies. */
  readonly isGoverned: boolean
  readonly hasGroups: boolean
  /** Whether a group has jobs, unless the run is one of a queue. */
  readonly hasGroupJobs: boolean
  /** Whether the run has a queue in place of all other clients. */
  readonly hasQueue: boolean
  /** Whether the groups are those with tenants and backlogs. */
  readonly hasTenants: boolean
  /** Whether the brokers of a cluster start with an older version and are upgraded. */
  readonly isUpgraded: boolean
  /** Whether faults still happen. */
  isFaulty: boolean
  /** Clients pause this many times as long between their calls. */
  slowdown: number
  /** Reports a broken promise. */
  report(invariant: string, detail: string): void
}

/** Runs events for `durationMs` of virtual time, or until `isDone`. Returns the last result of `isDone`. */
export type Run = (durationMs: number, isDone?: () => boolean) => Promise<boolean>
