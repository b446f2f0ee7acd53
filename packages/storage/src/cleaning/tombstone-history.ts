import type { Offset } from '@gomq/protocol'
import { VALUE_REMOVALS_MAX } from '../limits.js'

/**
 * Values were removed that records from the offset `from` on had replaced. They were gone at `atMs`, ms since 1970,
 * which is null until the next cleaning cycle.
 */
export type ValueRemoval = readonly [from: Offset, atMs: number | null]

/** Records below `to` have lost their older values, under the policy filters with this checksum. */
export type Compacted = readonly [to: Offset, filtersCrc: number]

/** A {@link TombstoneHistory} as the checkpoint stores it. */
export type StoredTombstones = readonly [
  removedTo: Offset,
  valueRemovals: readonly ValueRemoval[],
  compacted?: Compacted,
]

/** What keeps tombstones in a compaction pass, besides their age. */
export interface TombstoneRetention {
  /** By ascending offset. A tombstone's time counts from the last entry at or below its offset. */
  readonly valueRemovals: readonly ValueRemoval[]
  /** Tombstones from this offset on stay, because the log is being copied. */
  readonly keptFrom: number
}

/** The tombstones that a log has lost. */
export interface RemovedTombstones {
  /** All of them were below this offset. A copy that ends below it may hold keys that were deleted. */
  readonly to: Offset
  /** Rises with each removal in this process, even if `to` does not. */
  readonly version: number
}

/** What compaction has removed from a log. Its files cannot show that, so each fact is stored before the removal. */
export class TombstoneHistory {
  #removed: RemovedTombstones
  #valueRemovals: readonly ValueRemoval[]
  #compacted: Compacted | undefined
  /** How far all in-sync copies were compacted at the last report. */
  #clusterTo: Offset
  #isInCluster = false
  #copiedFrom = Number.POSITIVE_INFINITY
  #copiedBeforeCycleFrom = Number.POSITIVE_INFINITY

  constructor([to, valueRemovals, compacted]: StoredTombstones = [0 as Offset, []]) {
    this.#removed = { to, version: 0 }
    this.#valueRemovals = valueRemovals
    this.#compacted = compacted
    // In a cluster, the entry without a time is at or below the last report.
    this.#clusterTo = valueRemovals.find(([, atMs]) => atMs === null)?.[0] ?? (0 as Offset)
  }

  get stored(): StoredTombstones {
    const removals = [this.#removed.to, this.#valueRemovals] as const
    return this.#compacted === undefined ? removals : [...removals, this.#compacted]
  }
  get compactedTo(): Offset {
    return this.#compacted?.[0] ?? (0 as Offset)
  }
  get removed(): RemovedTombstones {
    return this.#removed
  }
  get holds(): TombstoneRetention {
    const from = Math.min(this.#copiedFrom, this.#copiedBeforeCycleFrom)
    // Any new version would make a copy that is still below `to` begin again.
    return { valueRemovals: this.#valueRemovals, keptFrom: from < this.#removed.to ? 0 : from }
  }

  /** Called when a cleaning cycle begins. Only now is it certain that the removals of the last cycle are over. */
  handleTurn(nowMs: number): void {
    const dated = this.#valueRemovals.map(([from, atMs]) => [from, atMs ?? nowMs] as const)
    this.#valueRemovals = dated.length > VALUE_REMOVALS_MAX ? withClosestMerged(dated, nowMs) : dated
    this.#copiedBeforeCycleFrom = this.#copiedFrom
    this.#copiedFrom = Number.POSITIVE_INFINITY
    if (this.#isInCluster) this.handleValuesRemoved(this.#clusterTo)
  }

  /** Called when a cycle ends. A restarted cleaner begins at 0 again, so only other filters lower the offset. */
  handleCompacted(compacted: Compacted | undefined): void {
    if (compacted === undefined || compacted[1] !== this.#compacted?.[1] || compacted[0] > this.compactedTo)
      this.#compacted = compacted
  }

  /** Called when a scrub has left no replaced value below `to`, which may be in the active segment. */
  handleScrubbed(to: Offset): void {
    this.handleCompacted(this.#compacted && [to, this.#compacted[1]])
  }

  /**
   * Another broker may still serve values that records from `to` on have replaced. Their removal lasts until a higher
   * offset is reported. Without an offset, the last report stays in force.
   */
  handleClusterCompacted(to: Offset = this.#clusterTo): void {
    this.#isInCluster = true
    this.#clusterTo = to
    this.handleValuesRemoved(to)
  }

  /** Called before values are removed that records from `from` on have replaced. */
  handleValuesRemoved(from: Offset): void {
    const earlier = this.#valueRemovals.filter(([offset]) => offset < from)
    this.#valueRemovals = earlier.at(-1)?.[1] === null ? earlier : [...earlier, [from, null]]
  }

  /** Called before tombstones below `to` are removed. */
  handleTombstonesRemoved(to: Offset): void {
    this.#removed = { to: Math.max(to, this.#removed.to) as Offset, version: this.#removed.version + 1 }
  }

  /** Assumes the worst of a range that another broker or an earlier release has cleaned. */
  handleCleanedElsewhere(from: Offset, to: Offset): void {
    this.handleValuesRemoved(from)
    this.handleTombstonesRemoved(to)
  }

  /** Called when committed batches are read for a broker that catches up, or for the archive. */
  handleCopied(from: Offset): void {
    this.#copiedFrom = Math.min(this.#copiedFrom, from)
  }
}

/** Gives one entry the later time of the next one, where that delays tombstones by the smallest share of their age. */
function withClosestMerged(removals: readonly (readonly [Offset, number])[], nowMs: number): ValueRemoval[] {
  const delays = removals.slice(2).map(([, atMs], i) => (atMs - removals[i]![1]) / Math.max(1, nowMs - removals[i]![1]))
  const at = 1 + delays.indexOf(Math.min(...delays))
  return removals.toSpliced(at, 2, [removals[at]![0], removals[at + 1]![1]])
}
