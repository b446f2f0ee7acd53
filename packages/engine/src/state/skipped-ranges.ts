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
  // After a snapshot a seek may be applied again, and then `skipped` already has its range.
  const kept = Math.min(from, to)
  for (const [start, end] of pairsOf(skipped)) if (start < kept) ranges.push(start, Math.min(end, kept))
  if (from < to) ranges.push(from, to)
  return ranges.slice(-2 * RANGES_MAX)
}
