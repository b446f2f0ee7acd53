import { LIMITS_VERSION } from '../limits.js'
import type { Feature, SnapshotPart } from './feature.js'

/**
 * Reports which entries an earlier release has stored, under its own limits. No limit that follows from the memory
 * drops such an inherited entry. Each leader names its {@link LIMITS_VERSION} in its first record. Committed state.
 *
 *     leaders:   0.4.0 | this | 0.4.0 | this | this
 *                <---- inherited ---->
 */
export class Inheritance implements Feature {
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 170,
      isSkippable: true,
      entries: () => (Number.isFinite(this.#endOffset) ? [[LIMITS_VERSION, this.#endOffset, this.#endMs]] : []),
      restore: (rows) => void this.handleLeader(rows.number(), rows.number(), rows.number()),
    },
  ]
  /** Both are infinite while an earlier release leads. */
  #endOffset = Number.POSITIVE_INFINITY
  #endMs = Number.POSITIVE_INFINITY

  /** Whether what was stored at this offset is inherited. */
  hasOffset(offset: number): boolean {
    return offset < this.#endOffset
  }

  /** Whether what was stored at this time of its leader is inherited. */
  hasTime(atMs: number): boolean {
    return this.#endOffset > 0 && atMs <= this.#endMs
  }

  /** Called with the first record of each leader. @returns whether other entries are inherited from now on */
  handleLeader(limitsVersion: number, offset: number, atMs: number): boolean {
    const isEarlier = limitsVersion < LIMITS_VERSION
    if (isEarlier ? offset < this.#endOffset : Number.isFinite(this.#endOffset)) return false
    this.#endOffset = isEarlier ? Number.POSITIVE_INFINITY : offset
    this.#endMs = isEarlier ? Number.POSITIVE_INFINITY : atMs
    return true
  }
}
