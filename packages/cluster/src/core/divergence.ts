import type { Offset } from '@gomq/protocol'
import type { EpochStart } from '../replica-log.js'

/** The part of a log that is compared with another copy. */
export interface History {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Oldest first. */
  readonly epochStarts: readonly EpochStart[]
}

/**
 * How a follower prepares its log before it follows the leader: it truncates the log at an offset, or empties it and
 * begins again there.
 */
export interface Alignment {
  readonly kind: 'cut' | 'reset'
  readonly offset: Offset
}

/**
 * Finds the offset at which two logs diverge (R13, KIP-101, KIP-279): the smaller of the two offsets at which their
 * latest common epoch ends. Undefined if they have no epoch in common.
 *
 *     leader: 1 from 0, 2 from 40, 5 from 70; end 90
 *     follower: 1 from 0, 2 from 40, 3 from 60; end 80     -> epoch 2, ends 70 and 60 -> 60
 */
export function partingPoint(leader: History, follower: History): Offset | undefined {
  for (let i = leader.epochStarts.length - 1; i >= 0; i--) {
    const { epoch } = leader.epochStarts[i]!
    const j = follower.epochStarts.findLastIndex((start) => start.epoch === epoch)
    if (j === -1) continue
    return Math.min(endOf(leader, i), endOf(follower, j)) as Offset
  }
  return undefined
}

/**
 * Decides how a follower's log becomes a prefix of the leader's.
 *
 * The follower's log is truncated where the two logs diverge. If both begin at 0 and share no epoch, that is offset 0.
 * An in-sync copy may share no epoch with the leader's log, because retention has removed the older epochs there. Such
 * a copy has all committed records, so it agrees with the leader up to the leader's log start. It is truncated there,
 * but never emptied. Any other copy that cannot be compared, or that ends below the leader's log start, is emptied and
 * begins again at the leader's log start.
 */
export function alignmentOf(leader: History, follower: History, isInSync: boolean): Alignment {
  const start = leader.logStartOffset
  const common = partingPoint(leader, follower)
  if (common !== undefined && common >= start && common >= follower.logStartOffset)
    return { kind: 'cut', offset: common }
  if (start === 0 && follower.logStartOffset === 0) return { kind: 'cut', offset: (common ?? 0) as Offset }
  if (isInSync && follower.logStartOffset <= start && follower.logEndOffset >= start)
    return { kind: 'cut', offset: start }
  return { kind: 'reset', offset: start }
}

function endOf(history: History, i: number): Offset {
  return history.epochStarts[i + 1]?.startOffset ?? history.logEndOffset
}
