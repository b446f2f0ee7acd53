import { groupOfQueue, tenantLevelOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import type { JobPlan } from '../jobs/job-plan.js'
import type { World } from '../world.js'

export const DISK_RESERVE_BYTES: number = 16 * 1024 * 1024

const GROUP = groupOfQueue('orders')

/** The queue of all jobs but the approvals. No job dies of restarts. */
export const ORDERS: JobPlan = {
  group: GROUP,
  settings: {
    maxAttempts: 100,
    ackTimeoutMs: 8_000,
    retry: { delaysMs: [50] },
    tenants: { by: { topicLevel: tenantLevelOf(GROUP) } },
  },
}

/**
 * What the handler of a job does.
 *
 * - `plain` and `mail` are done at once, and take no capacity. Only the first have the kind of the drafts.
 * - `draft` writes output or saves a checkpoint, and waits for an approval that never comes.
 * - `stream` writes large output.
 * - `report` and `page` return a large result. A `book` is the parent of some pages, and reads their results.
 */
export type Role = 'plain' | 'mail' | 'draft' | 'stream' | 'report' | 'page' | 'book'

/** What the seed chooses for a run with little capacity. */
export interface ShortagePlan {
  /** The jobs that fill the memory: plain ones of the tenant whose older drafts wait, or another tenant's drafts. */
  readonly backlog: 'plain' | 'draft'
  /** Whose disk is below its reserve. A follower is needed while the other follower is down. */
  readonly fullDisk: 'none' | 'all' | 'follower' | 'needed follower'
  /** What a full disk has free beyond the cleaner's half of the reserve; negative: less than that half. */
  readonly spareBytes: number
  /** Number of chunks that a draft writes. With none it saves a checkpoint. */
  readonly draftChunks: number
  /** Of each of the two workers. */
  readonly concurrency: number
  /** Whether the first restarts come while plain jobs still wait. */
  readonly restartsEarly: boolean
}

/** Four seeds in a row have each backlog with and without a full disk. In a cluster eight have each choice of disks. */
export function shortagePlan(seed: number, brokers: number): ShortagePlan {
  const random = new SeededRandom(seed + 19_000_013)
  const disks = brokers > 1 ? (['none', 'all', 'follower', 'needed follower'] as const) : (['none', 'all'] as const)
  const fullDisk = disks[Math.floor(seed / 2) % disks.length]!
  return {
    backlog: seed % 2 === 0 ? 'plain' : 'draft',
    fullDisk,
    spareBytes: fullDisk.endsWith('follower') ? -1 : random.pick([64, 512, 2_048]) * 1024,
    draftChunks: random.pick([0, 100, 400]),
    concurrency: random.pick([2, 5]),
    restartsEarly: random.chance(0.5),
  }
}

/** Memory for about 4,000 jobs, and segments that hold several large results. */
export const SHORTAGE_BROKER_OPTIONS: World['brokerOptions'] = {
  groupLimits: { budgetBytes: 800_000 },
  diskReserveBytes: DISK_RESERVE_BYTES,
  segmentBytes: 256 * 1024,
  tailCacheBytes: 256 * 1024,
  snapshotIntervalBytes: 256 * 1024,
  unsyncedBytesMax: 256 * 1024,
  cleanIntervalMs: 2_000,
}
