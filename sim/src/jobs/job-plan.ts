import type { GroupSettings, GroupSettingsPart } from '@gomq/protocol'
import { groupOfQueue, type JobTraits, tenantLevelOf } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { OFFICE } from './job-value.js'

/** Longer than any run, and than any jump of a clock. */
export const FOR_EVER_MS = 2_000_000_000

/** Only jobs of this kind are removed in bulk, so that the loss of any other job is noticed. */
export const SWEPT_KIND = 'advert'

/** A queue, or another group with jobs. */
export interface JobPlan {
  readonly group: string
  readonly settings: GroupSettingsPart &
    Pick<GroupSettings, 'maxAttempts' | 'ackTimeoutMs' | 'keep' | 'maxInterruptions'>
}

/** A group that is no queue. */
export const OFFICE_PLAN: JobPlan = {
  group: OFFICE,
  settings: { filters: [OFFICE], maxAttempts: 3, ackTimeoutMs: 2_000, retry: { delaysMs: [50] } },
}

/** The queue of a seed. Nine seeds in a row have each choice of `tenants` with each choice of `keep`. */
export function queuePlan(seed: number): JobPlan {
  const group = groupOfQueue('mail')
  const by = { topicLevel: tenantLevelOf(group) }
  const tenants = [{ by, inWorkMax: 2 }, undefined, { by }][seed % 3]
  const keeps = [{ ms: FOR_EVER_MS, count: 10 }, { ms: FOR_EVER_MS }, { ms: 2_000 }]
  const keep = { done: keeps[(seed + Math.floor(seed / 3)) % 3]! }
  // Up to 8 s, a worker keeps its jobs for this time whether it is blocked or cut off.
  const ackTimeoutMs = 8_000
  return {
    group,
    settings: {
      maxAttempts: 3,
      ackTimeoutMs,
      retry: { delaysMs: [50, 400] },
      keep,
      ...(tenants && { tenants }),
      ...(seed % 4 === 3 && { maxInterruptions: 2 }),
    },
  }
}

/** Chooses how a job differs from its queue. */
export function randomTraits(random: SeededRandom): JobTraits {
  return {
    kind: random.pick([undefined, 'welcome', 'invoice', SWEPT_KIND]),
    tenant: random.pick([undefined, 'acme', 'acme', 'globex']),
    priority: random.pick([0, 0, 0, 4, 9]),
    maxAttempts: random.chance(0.2) ? random.pick([1, 5]) : undefined,
    retry: random.chance(0.1) ? { firstMs: 100, maxMs: 1_000 } : undefined,
  }
}
