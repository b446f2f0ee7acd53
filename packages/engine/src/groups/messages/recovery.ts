import type { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../flat-ranges.js'
import { type Group, NEVER_DUE, waitingOf } from '../../state/groups/groups.js'
import type { DueTimes } from '../failures/due-times.js'
import type { PendingDeadLetters } from '../failures/pending-dead-letters.js'
import type { Redeliveries } from './redeliveries.js'
import type { UnclaimedKeys } from './unclaimed-keys.js'

/** Where unfinished messages are stored. */
export interface Places {
  readonly redeliveries: Redeliveries
  readonly dueTimes: DueTimes
  readonly dying: PendingDeadLetters
  /** Undefined: the group does not keep the order of keys. */
  readonly unclaimed: UnclaimedKeys | undefined
}

/**
 * Loads the group's unfinished messages, for example after a change of the leader or of `orderBy`. Yields after every
 * `perTurn` entries. No message of the group may change until the generator has finished.
 * @param held  messages that members hold, which are left out
 */
export function* recover(
  { open, waiting }: Group,
  { redeliveries, dueTimes, dying, unclaimed }: Places,
  held: OffsetRanges,
  perTurn: number,
): Generator<void> {
  let left = perTurn
  for (const [openFrom, openTo] of pairsOf(open.toArray())) {
    for (const [from, to] of pairsOf(held.gaps(openFrom, openTo))) {
      redeliveries.add(from, to)
      unclaimed?.add(from, to)
    }
    if (--left > 0) continue
    yield
    left = perTurn
  }
  for (const [offset, packed] of waiting) {
    if (held.has(offset)) continue
    const { dueMs } = waitingOf(packed)
    if (dueMs === NEVER_DUE) dying.add(offset)
    else if (unclaimed !== undefined) unclaimed.add(offset, offset + 1)
    else dueTimes.add(offset, dueMs)
    if (--left > 0) continue
    yield
    left = perTurn
  }
}
