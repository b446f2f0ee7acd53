import { OffsetRanges } from '@gomq/protocol'

/** The offsets that are in `ranges` and not in `without`. Both are half-open, in any order, and may overlap. */
export function rangeSetOf(ranges: readonly number[], without: readonly number[] = []): OffsetRanges {
  const set = new OffsetRanges()
  for (let i = 0; i < ranges.length; i += 2) set.add(ranges[i]!, ranges[i + 1]!)
  for (let i = 0; i < without.length; i += 2) set.remove(without[i]!, without[i + 1]!)
  return set
}
