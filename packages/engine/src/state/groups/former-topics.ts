/** Number of changes that are remembered. The oldest are forgotten first. */
const CHANGES_MAX = 16

/** The topic filters that a group had while it dispatched the messages below `to`. */
export type FormerTopics = readonly [to: number, filters: readonly string[]]

/**
 * Adds the old topic filters of a group to its former topics, when the filters change.
 * @param position  every message below this offset was dispatched
 */
export function afterTopicsChanged(
  former: readonly FormerTopics[],
  position: number,
  filters: readonly string[],
): readonly FormerTopics[] {
  return [...former, [position, filters] as const].slice(-CHANGES_MAX)
}

/** The former topics of a group after a seek to `position`. From there on, only its current topics apply. */
export function formerTopicsBelow(former: readonly FormerTopics[], position: number): readonly FormerTopics[] {
  return former.map(([to, filters]) => [Math.min(to, position), filters] as const)
}
