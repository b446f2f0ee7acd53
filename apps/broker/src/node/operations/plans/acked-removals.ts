import type { Consequence } from '@gomq/api'
import type { ReaderChange } from '@gomq/engine'
import { filtersOverlap } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { agedFloors } from '../../../maintenance/raise-floors.js'
import type { Requester } from '../requester.js'
import { COUNTING_MS, countRemoval } from './removal-count.js'

/**
 * The stored messages that policies remove because a reader comes, goes or skips them.
 * @param filters  those of that reader
 */
export async function countAckedRemovals(
  broker: Broker,
  requester: Requester,
  filters: readonly string[],
  change: ReaderChange,
): Promise<Consequence[]> {
  const rules = broker
    .retentionRules()
    .rules.filter(({ policy }) => policy.isAckedRemoved && filters.some((own) => filtersOverlap(own, policy.filter)))
  if (rules.length === 0) return []
  const endMs = broker.nowMs() + COUNTING_MS
  const aged = await agedFloors(broker, { rules, nowMs: broker.nowMs() })
  const drafts = await broker.command(({ policies }, nowMs) => ({
    old: policies.draftFor({}, aged, nowMs),
    draft: policies.draftFor(change, aged, nowMs),
  }))
  const effect: Consequence[] = []
  for (const { filter: name } of rules.map(({ policy }) => policy)) {
    const counted = await countRemoval(broker, requester, { of: 'policy', name, ...drafts }, 'lost', endMs)
    for (const each of counted.effect.filter(({ of }) => of === 'topic'))
      effect.push({
        ...each,
        ...(!requester.maySee(name) && { owner: null }),
        reason: 'a policy removes those that no reader needs',
      })
  }
  return effect
}
