import { setTimeout as sleep } from 'node:timers/promises'
import type { Consequence, PolicyPreview } from '@gomq/api'
import { retentionRulesOf } from '@gomq/engine'
import type { RetentionPolicy } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { PolicyDryRun } from '../../../maintenance/policy-dry-run.js'
import type { Requester } from '../requester.js'
import { nothing, withEffect } from './effect.js'
import { COUNTING_MS, countRemoval } from './removal-count.js'

const RETAINED = 'a retained message stays until it is replaced'
const WHOLE_BATCHES = 'a policy removes whole batches, and the oldest batch has messages that must stay'

/** A change of one policy. */
export interface PolicyChange {
  readonly filter: string
  /** Undefined: the policy is removed. */
  readonly policy: RetentionPolicy | undefined
  readonly isDry: boolean | undefined
}

/** What a change of a policy removes at once. The numbers are missing if the log was not surveyed. */
export type PolicyCount = Partial<Omit<PolicyPreview, 'dryRun' | 'policy'>> & {
  readonly effect: readonly Consequence[]
}

/**
 * Applies the change to a copy of the policies, lets the cleaner survey the log for that, and counts what lies below
 * the floors. Only a dry run waits for a long survey, or for a cleaning that is under way.
 */
export async function countPolicyChange(
  broker: Broker,
  survey: PolicyDryRun,
  requester: Requester,
  { filter, policy, isDry }: PolicyChange,
): Promise<PolicyCount> {
  const endMs = broker.nowMs() + COUNTING_MS
  const draft = await broker.command(({ policies }) => policies.draft(filter, policy))
  const surveying = survey(retentionRulesOf({ policies: draft }))
  const found = await (isDry
    ? surveying
    : Promise.race([surveying.catch(() => undefined), sleep(COUNTING_MS, undefined, { ref: false })]))
  if (found === undefined)
    return { effect: [{ fate: 'removed', noun: 'message', count: 0, bound: 'at least', of: 'topic', owner: filter }] }
  await broker.command(({ policies }, nowMs) => policies.raiseDraft(draft, found.floors, nowMs))
  const removal = { of: 'policy', name: filter, draft } as const
  const { bytes, spared, ...lost } = await countRemoval(broker, requester, removal, 'lost', isDry ? undefined : endMs)
  const { keptBytes = 0, keptCount = 0, goingBytes = 0 } = found.policies.find((each) => each.filter === filter) ?? {}
  // The survey knows no acknowledgements and no retained messages, so it only helps a count that has stopped early.
  const deadBytes = Math.min(keptBytes, Math.max(bytes, lost.isExact ? 0 : goingBytes))
  const isOverLimit = keptCount > (policy?.maxCount ?? keptCount) || keptBytes > (policy?.maxBytes ?? keptBytes)
  const reason = spared.retained > 0 ? RETAINED : spared.batched > 0 || isOverLimit ? WHOLE_BATCHES : undefined
  return {
    ...lost,
    ...(withEffect({}, lost.effect).effect === undefined && reason && { effect: [nothing('removed', reason)] }),
    before: draft.get(filter)?.floor.before ?? 0,
    deadBytes,
    liveBytes: keptBytes - deadBytes,
  }
}
