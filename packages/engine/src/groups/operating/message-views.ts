import type { Offset } from '@gomq/protocol'
import { GIVEN_BACK_DUE, type Group, waitingOf } from '../../state/groups/groups.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import type { GroupWork } from '../group-work.js'

/** A message that a consumer of a group holds, as operators see it. */
export interface MessageInWork {
  readonly offset: Offset
  /** How often it was handed out, including this time. */
  readonly attempt: number
  /** When the consumer got the message, ms since 1970. */
  readonly sinceMs: number
  readonly clientId: string
  readonly remote: string
}

/** A failed message of a group that waits for a retry, as operators see it. */
export interface MessageWaiting {
  readonly offset: Offset
  /** How often it was handed out. */
  readonly attempts: number
  /** When it is handed out again, ms since 1970. */
  readonly dueMs: number
  /** The error of the last failure; null: no longer known. */
  readonly error: string | null
}

/** Up to `countMax` messages that consumers of a group hold, ordered by offset, from `from` on. */
export function messagesInWork(work: GroupWork | undefined, from: number, countMax: number): MessageInWork[] {
  if (work === undefined) return []
  return work.holders
    .flatMap((member) => member.heldFrom(from, countMax).map((message) => ({ member, ...message })))
    .sort((a, b) => a.offset - b.offset)
    .slice(0, countMax)
    .map(({ member: { connection }, offset, sinceMs }) => ({
      offset: offset as Offset,
      attempt: work.messages.failures.of(offset) + 1,
      sinceMs,
      clientId: partsOfSessionKey(connection.clientId).clientId,
      remote: connection.remote,
    }))
}

/** Up to `countMax` messages of a group that wait for a retry, ordered by offset, from `from` on. */
export function messagesWaiting(
  { waiting, failed }: Group,
  work: GroupWork | undefined,
  from: number,
  countMax: number,
): MessageWaiting[] {
  const found: MessageWaiting[] = []
  const held = work?.held
  for (const [offset, packed] of waiting.ascendingFrom(from)) {
    if (found.length === countMax) break
    const { failures, dueMs } = waitingOf(packed)
    if (dueMs <= GIVEN_BACK_DUE || held?.has(offset)) continue
    found.push({ offset: offset as Offset, attempts: failures, dueMs, error: failed.of(offset).at(-1)?.error ?? null })
  }
  return found
}
