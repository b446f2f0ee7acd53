import { pairsOf } from '../collections/flat-ranges.js'

/** Number of ranges that are remembered. The oldest are forgotten first. */
const RANGES_MAX = 16

/**
 * The ranges of offsets that a group never got: those stored before it began, and those that a seek has skipped.
 * @param skipped  the ranges before the move
 * @param from     current position of the group
 * @param to       new position of the group
 */
export function skippedAfterMove(skipped: readonly number[], from: number, to: number): readonly number[] {
  const ranges: number[] = []
  for (const [start, end] of pairsOf(skipped)) if (start < to) ranges.push(start, Math.min(end, to))
  if (from < to) ranges.push(from, to)
  return ranges.slice(-2 * RANGES_MAX)
}
