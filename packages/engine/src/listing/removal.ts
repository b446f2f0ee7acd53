import { delayedTopicOf, filtersOverlap, type RetentionPolicy, topicMatches } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import type { Policies } from '../state/retention/policies.js'
import { lowestOf, NO_FLOOR } from '../state/retention/policy-floor.js'

/** What an operator is about to do. */
export type Removal =
  /**
   * The group drops all that it has not finished below `before`, which is the end of the log by default. A seek back
   * drops only what was never dispatched.
   */
  | { readonly of: 'group'; readonly name: string; readonly before?: number; readonly isBack?: boolean }
  /** The group `name` goes on with only these filters. It keeps the messages that it has dispatched. */
  | { readonly of: 'filters'; readonly name: string; readonly filters: readonly string[] }
  | { readonly of: 'topic'; readonly name: string }
  /**
   * The policy of the filter `name` removes more. `draft` has the floors with the change, and `old` those without it,
   * which are the present ones by default. Groups keep what they have dispatched.
   */
  | { readonly of: 'policy'; readonly name: string; readonly draft: Policies; readonly old?: Policies }

/** The part of the log that a removal reaches. */
export interface Reach {
  /** No message below this offset goes. */
  readonly from: number
  readonly to: number
  /** Missing: any topic. */
  readonly filters?: readonly string[]
  wants(topic: string): boolean
  /** The batches of a topic that end at or below this offset go. */
  floorOf(topic: string): number
  /** The policy that begins to compact a topic, or compacts it in another way than before. */
  compactionOf(topic: string): RetentionPolicy | undefined
}

/** The part of the log that a removal reaches. */
export function reachOf({ state, delivery }: EngineContext, removal: Removal): Reach {
  const end = delivery.highWatermark
  const all = { from: 0, to: end, floorOf: () => Number.POSITIVE_INFINITY, compactionOf: () => undefined }
  switch (removal.of) {
    case 'group':
      // A group may have unfinished messages of its former topics.
      return { ...all, to: removal.before ?? end, wants: (topic) => topic !== '' }
    case 'filters': {
      const filters = state.groups.get(removal.name)!.settings.filters.filter((had) => !removal.filters.includes(had))
      const isIn = (some: readonly string[], topic: string) => some.some((filter) => topicMatches(filter, topic))
      const leaves = (topic: string) => isIn(filters, topic) && !isIn(removal.filters, topic)
      const delayed = delayedTopicOf('')
      return { ...all, wants: (topic) => leaves(topic.startsWith(delayed) ? topic.slice(delayed.length) : topic) }
    }
    case 'topic': {
      const filters = [removal.name, delayedTopicOf(removal.name)]
      return { ...all, filters, wants: (topic) => filters.includes(topic) }
    }
    case 'policy':
      return reachOfPolicy(removal.old ?? state.policies, removal.draft, removal.name, end)
  }
}

/** Without its policy, a topic counts for the limits of a wider one, whose other topics then lose messages too. */
function reachOfPolicy(old: Policies, draft: Policies, name: string, end: number): Reach {
  const own = draft.get(name)
  const entries = own ? [own] : [...draft.values()].filter(({ filter }) => filtersOverlap(filter, name))
  const compaction = (policy?: RetentionPolicy) =>
    policy?.isCompacted && `${policy.isCompactedByTopic} ${policy.tombstoneMs}`
  return {
    from: own ? lowestOf(old.get(name)?.floor ?? NO_FLOOR) : 0,
    to: Math.max(0, ...entries.map(({ policy, floor }) => (policy.isCompacted ? end : floor.before))),
    filters: entries.map(({ filter }) => filter),
    wants: (topic) => entries.includes(draft.for(topic)!),
    floorOf: (topic) => draft.floorOf(topic),
    compactionOf(topic) {
      const { policy } = draft.for(topic)!
      return policy.isCompacted && compaction(policy) !== compaction(old.for(topic)?.policy) ? policy : undefined
    },
  }
}
