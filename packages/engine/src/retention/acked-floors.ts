import { filtersOverlap, type Offset } from '@gomq/protocol'
import { POLICY_KEPT_TOPICS_MAX } from '../limits.js'
import type { KeptTopics, PolicyFloor } from '../state/retention/policy-floor.js'

/** The acknowledgements of a durable subscription. */
export interface AckedCursor {
  readonly filters: readonly string[]
  readonly position: number
  /** Unacknowledged offsets below the position, as half-open ranges. */
  readonly unacked: readonly number[]
}

/** By filter, the lowest offset that a subscription or group with this filter has yet to acknowledge. */
export type LowestCursors = ReadonlyMap<string, number>

/** Finds the lowest unacknowledged offset for each filter. The result is sorted by offset. */
export function lowestCursors(cursors: Iterable<AckedCursor>): LowestCursors {
  const lowest = new Map<string, number>()
  for (const { filters, position, unacked } of cursors) {
    const cursor = Math.min(position, unacked[0] ?? position)
    for (const filter of filters) {
      const known = lowest.get(filter)
      if (known === undefined || cursor < known) lowest.set(filter, cursor)
    }
  }
  return new Map([...lowest].sort(([, a], [, b]) => a - b))
}

/**
 * The floor of a policy that removes messages after all consumers have acknowledged them. It is the lowest
 * unacknowledged offset among the subscriptions and groups whose filters overlap the policy's filter. Undefined if
 * there is no such subscription or group, because then nothing was acknowledged.
 *
 * Subscriptions and groups that make no progress keep only the messages of their own topics. So a group that is no
 * longer used does not keep the messages of all others:
 *
 *     policy jobs/#   cursors {jobs/old: 10, jobs/new: 900}   jobs/old does not move
 *     -> floor 900, and 10 for jobs/old
 *
 * @param cursors     in ascending order
 * @param isResting  whether the subscriptions and groups with this filter make no progress
 */
export function ackedFloor(
  filter: string,
  cursors: LowestCursors,
  isResting: (subscribed: string, cursor: number) => boolean,
): PolicyFloor | undefined {
  const kept: KeptTopics[] = []
  for (const [subscribed, cursor] of cursors) {
    if (!filtersOverlap(subscribed, filter)) continue
    const before = cursor as Offset
    if (kept.length === POLICY_KEPT_TOPICS_MAX || covers(subscribed, filter) || !isResting(subscribed, cursor))
      return { before, kept: inOrder(kept) }
    kept.push({ filter: subscribed, before })
  }
  // No subscription or group makes progress. The highest of their positions is the floor for topics to which nobody has
  // subscribed.
  const last = kept.pop()
  return last && { before: last.before, kept: inOrder(kept) }
}

/** Sorts in an order that does not depend on the offsets, because the cleaner starts again when the order changes. */
function inOrder(kept: readonly KeptTopics[]): KeptTopics[] {
  return [...kept].sort((a, b) => (a.filter < b.filter ? -1 : 1))
}

/** Whether `wide` matches every topic of `filter`. The two filters must overlap. */
function covers(wide: string, filter: string): boolean {
  const levels = filter.split('/')
  const wideLevels = wide.split('/')
  for (const [i, level] of wideLevels.entries()) {
    if (level === '#') return true
    if (levels[i] === undefined || levels[i] === '#') return false
    if (level !== '+' && level !== levels[i]) return false
  }
  return levels.length === wideLevels.length
}
