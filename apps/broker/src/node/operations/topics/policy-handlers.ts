import { isDeepStrictEqual } from 'node:util'
import type { CheckedInputOf, PolicyInfo } from '@gomq/api'
import type { PolicyView } from '@gomq/engine'
import { maySeeGroup } from '@gomq/engine'
import { GomqError, RETENTION_DEFAULTS, type RetentionPolicy, validatePolicy } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { PolicyDryRun } from '../../../maintenance/policy-dry-run.js'
import { type Handlers, StatusError } from '../handler.js'
import { answerPage, sortedAbove } from '../listing-page.js'
import { carryOut, withEffect } from '../plans/effect.js'
import { countPolicyChange, type PolicyChange, type PolicyCount } from '../plans/policy-plan.js'
import type { Requester } from '../requester.js'
import { changeOnce, earlierEffectOf, storedAnswer } from '../stored-change.js'

/** The operations on retention policies. */
export function policyHandlers(
  broker: Broker,
  dryRun: PolicyDryRun | undefined,
): Pick<Handlers, 'listPolicies' | 'setPolicy' | 'deletePolicy'> {
  const plan = async (requester: Requester, change: PolicyChange): Promise<PolicyCount> => {
    if (dryRun !== undefined) return await countPolicyChange(broker, dryRun, requester, change)
    if (!change.isDry) return { effect: [] }
    throw new StatusError(
      501,
      'UNSUPPORTED_FEATURE',
      'this broker cannot say what a policy would remove; leave dryRun out',
    )
  }
  return {
    listPolicies: ({ filter: only, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, filterOf, () => {
        const found = only === undefined ? policiesAbove(broker, after, requester) : [policyOf(broker, only, requester)]
        return found.map((policy) => ({ ...policy, mayChange: requester.mayManage([policy.filter]) }))
      }),

    setPolicy: async (input, { requester, memory }) => {
      const { filter } = input
      const stored = broker.listing.policy(filter)?.policy
      const policy = completePolicy(input, stored)
      requester.manages(filter)
      const isSame = !input.dryRun && isDeepStrictEqual(policy, stored)
      const { effect, ...numbers } = isSame
        ? { effect: earlierEffectOf(memory) ?? [] }
        : await plan(requester, { filter, policy, isDry: input.dryRun })
      if (input.dryRun) return withEffect({ ...numbers, policy: { ...policy, before: numbers.before } }, effect, true)
      await changeOnce(
        broker,
        memory,
        // Another request may have changed the policy during the count.
        ({ policies }, nowMs, reply) => policies.put(completePolicy(input, policies.latest(filter)), nowMs, reply),
        effect,
      )
      return withEffect(policyOf(broker, filter, requester), effect)
    },

    deletePolicy: async ({ filter, dryRun: isDry }, { requester, memory }) => {
      requester.manages(filter)
      const removed = policyOf(broker, filter, requester)
      return carryOut(isDry, {
        effect: (await plan(requester, { filter, policy: undefined, isDry })).effect,
        commit: (answerWith) =>
          storedAnswer(broker, memory, answerWith(removed), ({ policies }, nowMs, reply) =>
            policies.remove(filter, nowMs, reply),
          ),
      })
    },
  }
}

const filterOf = ({ filter }: PolicyInfo): string => filter

/** @throws GomqError INVALID_ARGUMENT, INVALID_FILTER */
function completePolicy(input: CheckedInputOf<'setPolicy'>, old: RetentionPolicy | undefined): RetentionPolicy {
  const fields = {
    ...(input.ifExists === 'merge' && old),
    // Each of these is a variant of another setting, so a new value of that setting replaces it.
    ...(input.isAckedRemoved !== undefined && { keepAckedMs: undefined }),
    ...(input.isCompacted !== undefined && { isCompactedByTopic: undefined }),
    ...input,
  }
  const keepAckedMs = fields.keepAckedMs ?? undefined
  const policy: RetentionPolicy = {
    filter: fields.filter,
    maxAgeMs: fields.maxAgeMs ?? RETENTION_DEFAULTS.maxAgeMs,
    maxBytes: fields.maxBytes ?? RETENTION_DEFAULTS.maxBytes,
    maxCount: fields.maxCount ?? RETENTION_DEFAULTS.maxCount,
    isAckedRemoved: keepAckedMs !== undefined || (fields.isAckedRemoved ?? RETENTION_DEFAULTS.isAckedRemoved),
    ...(keepAckedMs !== undefined && { keepAckedMs }),
    isCompacted: fields.isCompactedByTopic || (fields.isCompacted ?? RETENTION_DEFAULTS.isCompacted),
    ...(fields.isCompactedByTopic && { isCompactedByTopic: true }),
    tombstoneMs: fields.tombstoneMs ?? RETENTION_DEFAULTS.tombstoneMs,
  }
  validatePolicy(policy)
  return policy
}

function policiesAbove(broker: Broker, after: string | undefined, requester: Requester) {
  const visible = broker.listing.policies().filter(({ policy }) => requester.maySee(policy.filter))
  return sortedAbove(visible, after, ({ policy }) => policy.filter).map((view) => policyJson(view, requester))
}

/** @throws GomqError NO_SUCH_POLICY  no policy has this filter, or the policy is not visible */
function policyOf(broker: Broker, only: string, requester: Requester) {
  const view = broker.listing.policy(only)
  if (view !== undefined && requester.maySee(only)) return policyJson(view, requester)
  throw new GomqError('NO_SUCH_POLICY', `no policy has the filter ${JSON.stringify(only.slice(0, 80))}`)
}

/** A policy, without the name of a group that the requester may not see. */
export function policyJson({ policy, before, keptFor }: PolicyView, requester: Requester): PolicyInfo {
  const isShown = keptFor !== undefined && maySeeGroup(requester, keptFor.filters)
  return { ...policy, before, ...(isShown && { keptFor: keptFor.name }) }
}
