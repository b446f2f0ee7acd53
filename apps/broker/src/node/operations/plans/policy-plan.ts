import { setTimeout as sleep } from 'node:timers/promises'
import type { Consequence, PolicyPreview } from '@gomq/api'
import { retentionRulesOf } from '@gomq/engine'
import type { RetentionPolicy } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { PolicyDryRun } from '../../../maintenance/policy-dry-run.js'
import type { Requester } from '../requester.js'
import { COUNTING_MS, countRemoval } from './removal-count.js'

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
  const { bytes, ...lost } = await countRemoval(broker, requester, removal, 'lost', isDry ? undefined : endMs)
  const { keptBytes = 0, goingBytes = 0 } = found.policies.find((each) => each.filter === filter) ?? {}
  // The survey knows no acknowledgements, and the count may have stopped early.
  const deadBytes = Math.min(keptBytes, Math.max(bytes, goingBytes))
  return { ...lost, before: draft.get(filter)?.floor.before ?? 0, deadBytes, liveBytes: keptBytes - deadBytes }
}
