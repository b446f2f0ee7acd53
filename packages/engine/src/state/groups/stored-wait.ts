import { STORED_ERRORS } from '@gomq/protocol'
import { GROUP_AWAY_MS, GROUP_ERRORS_MAX, leaseMsFor } from '../../limits.js'
import type { Group } from './groups.js'
import type { StoredHttpLeases } from './stored-http-leases.js'
import { FIXED_DUE_MS, NO_CRASHES, unpackedWait, type Wait, type WaitReason, waitFrom } from './waits.js'

/**
 * Why the log lists a message as waiting; undefined: it does not.
 * @param sinceMs  a time at which no older broker led any more
 */
export function storedWaitOf(
  { taken }: { readonly taken: StoredHttpLeases },
  group: Group,
  offset: number,
  sinceMs: number,
): Wait | undefined {
  const packed = group.waiting.get(offset)
  if (packed === undefined) return undefined
  const code = group.reasons.get(offset)
  if (code !== undefined) return waitFrom(packed, code)
  const numbers = unpackedWait(packed)
  const reason = taken.of(group.name)?.leases.has(offset) ? 'running' : guessedReason(group, offset, numbers, sinceMs)
  return { ...numbers, reason, ...NO_CRASHES }
}

/** Releases before 0.5.0 store no reason. Only for their entries is it guessed from times and recorded errors. */
function guessedReason(
  { failed, settings, waiting }: Group,
  offset: number,
  { failures, dueMs }: Pick<Wait, 'failures' | 'dueMs'>,
  sinceMs: number,
): WaitReason {
  for (const reason of ['dying', 'redriven', 'returned'] as const) if (dueMs === FIXED_DUE_MS[reason]) return reason
  if (failures === 0) return dueMs <= sinceMs + GROUP_AWAY_MS ? 'reserved' : 'postponed'
  // These records have only the text of the error.
  const last = failed.lastOf(offset, failures)
  if (last?.error === STORED_ERRORS.lapsedLease) return 'lapsed'
  if (last !== undefined)
    return STORED_ERRORS.lostMember.some((start) => last.error.startsWith(start)) ? 'lost' : 'retry'
  // With so many waiting messages, the errors of most are forgotten.
  const mayBeForgotten = failed.isFull && waiting.size > GROUP_ERRORS_MAX
  return mayBeForgotten || dueMs > sinceMs + leaseMsFor(settings.ackTimeoutMs) ? 'retry' : 'running'
}
