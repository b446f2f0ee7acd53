import { pairsOf } from '../../collections/flat-ranges.js'
import type { Group } from '../../state/groups/groups.js'
import { hasCrashed, isLease, isSpent } from '../../state/groups/waits.js'
import type { Retries } from '../failures/retries.js'
import type { InheritedMessages } from '../holders/inherited-messages.js'
import { isDelayedAfterCrash } from './crash-suspects.js'
import type { MessageParts } from './message-parts.js'

/**
 * Puts the messages that the log lists as unfinished into their states. Yields after each.
 * @returns whether any was postponed for lack of capacity
 */
export function* recover(
  { open, waiting }: Group,
  states: MessageParts & { readonly inherited: InheritedMessages },
  retries: Retries,
  clock: { readonly nowMs: number },
): Generator<void, boolean> {
  const { attempts, dying, inherited, jobs, locks, policy, ready, suspects } = states
  const crashedAgain: number[] = []
  let hasRefused = false
  for (const [from, to] of pairsOf(open.toArray())) yield ready.addReleased(from, to)
  for (const [offset] of waiting) {
    const wait = attempts.waitOf(offset)!
    const { reason, dueMs } = wait
    if (isDelayedAfterCrash(wait, clock.nowMs)) suspects.waiting.add(offset)
    const isFree = !isLease(reason) && !suspects.waiting.has(offset) && !isSpent(wait, policy.limitsOf(offset))
    if (reason === 'dying') dying.add(offset, jobs.childFailureAt(offset) ?? policy.lastCauseOf(offset))
    else if (isFree && (reason === 'returned' || reason === 'requeued' || reason === 'redriven'))
      ready.addReleased(offset, offset + 1)
    // Until the next tick, messages of a lower priority would pass it.
    else if (isFree && dueMs <= clock.nowMs) retries.handleDue(offset)
    else retries.schedule(offset, wait)
    if (reason === 'returned' || reason === 'redriven') retries.released.set(offset, 0)
    if (reason === 'waitsForCapacity') hasRefused = true
    if (hasCrashed(wait)) suspects.add([offset, offset + 1], 'started')
    if (isLease(reason)) {
      inherited.leased.add(offset, reason === 'running')
      locks.enter(offset)
    }
    if (reason !== 'running' && wait.followsCrash && (reason === 'lost' || wait.interruptions > 1))
      crashedAgain.push(offset)
    yield
  }
  const crash = suspects.crashOf(crashedAgain, true)
  for (const offset of crashedAgain) yield suspects.halve(offset, crash)
  return hasRefused
}
