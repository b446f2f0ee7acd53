import {
  GROUP_ATTEMPTS_MAX,
  GROUP_DEFAULTS,
  type GroupSettings,
  type GroupSettingsPart,
  isMadeBySqs,
  type PinChange,
  REDRIVE_LABEL,
  redrivePolicyOf,
} from '@gomq/protocol'
import type { GroupHistory, KnownGroup, LimitName } from './group-history.js'
import { authorOf } from './setting-authors.js'
import { declaredSettings, isPinned } from './setting-pins.js'

type Change = GroupSettingsPart & PinChange & { readonly isImplicit?: boolean }

/**
 * The limits of a queue that may be only a copy of the other one. Release 0.8.0 kept `maxAttempts` and
 * `maxReceiveCount` equal, and each history that it writes lacks `mergedLimits` (docs/decisions/0079).
 */
export function mergedLimitsOf(name: string, queue: KnownGroup): readonly LimitName[] {
  if (queue.history?.mergedLimits) return queue.history.mergedLimits
  const { labels, maxAttempts } = queue.settings
  if (redrivePolicyOf(name, labels)?.maxReceiveCount !== maxAttempts) return []
  return isMadeBySqs(labels) && !authorOf(queue, 'maxAttempts') ? ['maxAttempts'] : ['maxAttempts', 'maxReceiveCount']
}

/** Extends an operator's change of one limit, so that a copy or a default in the other one does not defeat it. */
export function withImpliedLimit(name: string, queue: KnownGroup | undefined, change: Change): Change {
  if (queue === undefined || change.isImplicit || change.pin) return change
  if (change.labels?.[REDRIVE_LABEL] !== undefined)
    return { ...change, maxAttempts: change.maxAttempts ?? attemptsBesidePolicy(name, queue, change) }
  const policy = change.unpin?.includes('maxAttempts') && policyUnderPin(name, queue)
  return policy ? { ...change, labels: { ...change.labels, [REDRIVE_LABEL]: policy } } : change
}

/**
 * Notes which limits are still merged after a change.
 * @param before  undefined: the queue is made
 * @param after   its history is undefined if that stays as it is
 * @returns the history to store; undefined: it stays as it is
 */
export function withMergedLimits(
  name: string,
  before: KnownGroup | undefined,
  after: { readonly settings: GroupSettings; readonly history: GroupHistory | undefined },
  given: Change,
): GroupHistory | undefined {
  if (redrivePolicyOf(name, after.settings.labels) === undefined) return after.history
  const known = before ? mergedLimitsOf(name, before) : []
  const mergedLimits = known.filter((limit) => !isSettledBy(given, limit, before!))
  const history = after.history ?? (mergedLimits.length < known.length ? before?.history : undefined)
  return history && { ...history, mergedLimits }
}

function isSettledBy(given: Change, limit: LimitName, queue: KnownGroup): boolean {
  const hasPolicy = given.labels?.[REDRIVE_LABEL] !== undefined
  if (limit === 'maxReceiveCount') return hasPolicy
  // The copy stays as the value that a pin covers.
  if (given.pin || (given.isImplicit && isPinned(queue, limit))) return false
  return hasPolicy || given.maxAttempts != null
}

/** The `maxAttempts` of a queue whose policy is set or removed; undefined: it stays. */
function attemptsBesidePolicy(name: string, queue: KnownGroup, { labels }: Change): number | undefined {
  const [policy, author] = [redrivePolicyOf(name, labels), authorOf(queue, 'maxAttempts')]
  if (mergedLimitsOf(name, queue).includes('maxAttempts')) {
    const declared = declaredSettings(queue).maxAttempts
    if (author === 'workers' && declared) return declared
    return policy || isMadeBySqs(queue.settings.labels) ? GROUP_ATTEMPTS_MAX : undefined
  }
  const isDefault = !author && queue.settings.maxAttempts === GROUP_DEFAULTS.maxAttempts
  return isDefault && policy && policy.maxReceiveCount > GROUP_DEFAULTS.maxAttempts ? GROUP_ATTEMPTS_MAX : undefined
}

/** The policy that a pin of release 0.8.0 has overwritten, if any. */
function policyUnderPin(name: string, queue: KnownGroup): string | undefined {
  const policy = redrivePolicyOf(name, queue.settings.labels)
  const covered = queue.history?.pins?.find(({ setting }) => setting === 'maxAttempts')?.covered.maxAttempts
  if (!covered || policy?.maxReceiveCount !== queue.settings.maxAttempts) return undefined
  if (!mergedLimitsOf(name, queue).includes('maxReceiveCount')) return undefined
  return JSON.stringify({ ...JSON.parse(policy.text), maxReceiveCount: covered })
}
