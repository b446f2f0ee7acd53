import { filtersOverlap, type Offset, topicMatches } from '@gomq/protocol'
import { POLICY_KEPT_TOPICS_MAX } from '../../limits.js'

/** Topics of a policy whose messages are removed later than the messages of its other topics. */
export interface KeptTopics {
  readonly filter: string
  readonly before: Offset
}

/**
 * The floor of a policy. Batches of its topics that end at or below `before` count as removed, unless they are retained
 * or pinned. Topics that match a filter in `kept` have a lower floor, because a consumer has not acknowledged all of
 * their messages yet.
 */
export interface PolicyFloor {
  readonly before: Offset
  readonly kept: readonly KeptTopics[]
}

/** The floor of a policy that has removed nothing yet. */
export const NO_FLOOR: PolicyFloor = { before: 0 as Offset, kept: [] }

/** The floor for one of the policy's topics. */
export function floorFor({ before, kept }: PolicyFloor, topic: string): Offset {
  let floor = before
  for (const topics of kept) if (topics.before < floor && topicMatches(topics.filter, topic)) floor = topics.before
  return floor
}

/** The floor below which the messages of every topic are removed. */
export function lowestOf({ before, kept }: PolicyFloor): Offset {
  return Math.min(before, ...kept.map((topics) => topics.before)) as Offset
}

/** The lowest floor that any topic of these filters has. */
export function lowestFor({ before, kept }: PolicyFloor, filters: readonly string[]): Offset {
  const shared = kept.filter((topics) => filters.some((filter) => filtersOverlap(filter, topics.filter)))
  return lowestOf({ before, kept: shared })
}

/**
 * Raises a floor. The floor does not decrease for any topic.
 *
 * @param lowest  the new floor of all topics
 * @param next    a higher floor with exceptions; by default `kept` lists the same filters as before
 */
export function raise(floor: PolicyFloor, lowest: Offset, next: PolicyFloor = floor): PolicyFloor {
  const before = Math.max(floor.before, next.before, lowest) as Offset
  const known = new Map(floor.kept.map((topics) => [topics.filter, topics.before]))
  const kept = next.kept.map((topics) => ({
    filter: topics.filter,
    before: Math.max(topics.before, lowest, known.get(topics.filter) ?? floor.before) as Offset,
  }))
  return { before, kept: kept.filter((topics) => topics.before < before) }
}

/**
 * Raises `floor` towards `next`. The result removes only messages that `floor` or `next` removes. A filter stays in
 * `kept`, even if `next` does not list it, as long as its topics have a lower floor than the others. Returns `floor` if
 * `kept` would get too long.
 */
export function keeping(floor: PolicyFloor, next: PolicyFloor): PolicyFloor {
  const before = Math.max(floor.before, next.before) as Offset
  const known = new Map(floor.kept.map((topics) => [topics.filter, topics.before]))
  const filters = new Set([...floor.kept, ...next.kept].map((topics) => topics.filter))
  const kept: KeptTopics[] = []
  for (const filter of [...filters].sort()) {
    const own = Math.max(known.get(filter) ?? floor.before, lowestFor(next, [filter])) as Offset
    if (own < before) kept.push({ filter, before: own })
  }
  return kept.length > POLICY_KEPT_TOPICS_MAX ? floor : { before, kept }
}

/** Whether two floors are the same for every topic, with the exceptions in the same order. */
export function isSameFloor(a: PolicyFloor, b: PolicyFloor): boolean {
  return (
    a.before === b.before &&
    a.kept.length === b.kept.length &&
    a.kept.every(({ filter, before }, i) => filter === b.kept[i]!.filter && before === b.kept[i]!.before)
  )
}

/** The floor, lowered to `highest` for every topic that is above it. */
export function atMost({ before, kept }: PolicyFloor, highest: Offset): PolicyFloor {
  return { before: Math.min(before, highest) as Offset, kept: kept.filter((topics) => topics.before < highest) }
}
