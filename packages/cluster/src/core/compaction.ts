import type { Offset } from '@gomq/protocol'
import type { LogView } from './log-view.js'

/** How far a copy of the log, or a set of copies, is compacted (R21). */
export interface Compaction {
  /** Records below this offset have lost their older values. */
  readonly compactedTo: Offset
  /** Tombstones below this offset may be gone. A copy that is compacted less far may serve a deleted value. */
  readonly tombstonesTo: Offset
}

/** Undefined if the log reports nothing. */
export function compactionOf({ compaction, removedTombstones }: LogView): Compaction | undefined {
  if (compaction === undefined) return undefined
  const { compactedTo } = compaction
  // A log assumes the worst of segments that others have cleaned, even if no policy compacts.
  return { compactedTo, tombstonesTo: Math.min(compactedTo, removedTombstones?.to ?? 0) as Offset }
}

/** What holds for whichever of the two copies leads. */
export function combined(one: Compaction, other: Compaction = one): Compaction {
  return {
    compactedTo: Math.min(one.compactedTo, other.compactedTo) as Offset,
    tombstonesTo: Math.max(one.tombstonesTo, other.tombstonesTo) as Offset,
  }
}
