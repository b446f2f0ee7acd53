import type { Offset } from '../numbers.js'

/**
 * The part of a log that was written between one start of the broker and the next. The disk can be rolled back to an
 * older copy only between two runs. In a cluster a run has no end. Each run has a unique id, even if a copy of the data
 * directory is used beside the original.
 */
export interface LogRun {
  readonly id: string
  /** Its first offset. The run ends where the next one begins. */
  readonly startOffset: Offset
}

/**
 * Compares two lists of a log's runs, and returns the offset up to which both have the same messages. Returns infinity
 * if nothing indicates a difference: the newer log may simply continue the older one.
 *
 *     seen    x from 0, y from 40                  the disk was rolled back to a copy that ends at 70, and the broker started on it
 *     now     x from 0, y from 40, z from 70       -> 70
 *     now     q from 0                             -> 0: another log
 *
 * @param seen  the runs that a client got when it last connected
 * @param now   the current runs. If the lists have no run in common and `now` does not begin at offset 0, older runs
 *   were left out and the result is infinity
 */
export function partingOffset(seen: readonly LogRun[], now: readonly LogRun[]): number {
  if (seen.length === 0 || now.length === 0) return Number.POSITIVE_INFINITY
  for (let i = seen.length - 1; i >= 0; i--) {
    const j = now.findLastIndex(({ id }) => id === seen[i]!.id)
    if (j >= 0) return Math.min(endOf(seen, i), endOf(now, j))
  }
  return now[0]!.startOffset === 0 ? 0 : Number.POSITIVE_INFINITY
}

function endOf(runs: readonly LogRun[], i: number): number {
  return runs[i + 1]?.startOffset ?? Number.POSITIVE_INFINITY
}
