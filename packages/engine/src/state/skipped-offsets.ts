import type { Durability, Offset } from '@gomq/protocol'

/**
 * A half-open range of offsets that the log has skipped. The log may have lost records there, for example in a restore,
 * and never uses these offsets again.
 */
export interface SkippedOffsets {
  readonly from: Offset
  readonly to: Offset
  /** Set if it is known that the log lost nothing here. */
  readonly isLossless?: true
}

/** Number of skipped offsets from `from` to `to` (exclusive). */
export function countSkipped(skipped: readonly SkippedOffsets[], from: number, to: number): number {
  let count = 0
  for (const range of skipped) count += Math.max(0, Math.min(to, range.to) - Math.max(from, range.from))
  return count
}

/**
 * Offset at which the log continued after it last lost its end; 0: no such loss is known. A cluster that takes over the
 * log of a single broker also skips offsets, but loses no records.
 */
export function lastLossEnd(options: {
  readonly durability: Durability
  readonly skippedOffsets?: readonly SkippedOffsets[]
}): number {
  return options.durability === 'replicated' ? 0 : (options.skippedOffsets?.at(-1)?.to ?? 0)
}
