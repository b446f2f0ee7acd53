import type { Offset } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import type { Member } from '../members/member.js'
import { type GroupNow, type MessageState, messageState } from './message-state.js'

/** A message that a consumer of a group holds, as operators see it. */
export interface MessageInWork {
  readonly offset: Offset
  /** How often it was dispatched, including this time. */
  readonly attempt: number
  /** When the consumer got the message, or when this leader began if the consumer has not returned, ms since 1970. */
  readonly sinceMs: number
  /** Empty, like `remote`, if the consumer has not returned to this leader. */
  readonly clientId: string
  readonly remote: string
}

/** A failed message of a group that waits for a retry, as operators see it. */
export interface MessageWaiting {
  readonly offset: Offset
  /** How often it was dispatched. */
  readonly attempts: number
  /** When it is dispatched again, ms since 1970. */
  readonly dueMs: number
  /** The error of the last failure; null: no longer known. */
  readonly error: string | null
}

/** Up to `countMax` messages that consumers of a group hold, ordered by offset, from `from` on. */
export function messagesInWork(now: GroupNow, from: number, countMax: number): MessageInWork[] {
  const { coordinator } = now
  if (coordinator === undefined) return []
  const found = coordinator.holders.all.flatMap((member) =>
    member
      .heldFrom(from, countMax)
      .map(({ offset, sinceMs }) => ({ member: member as Member | null, offset, sinceMs })),
  )
  let left = countMax
  for (const offset of offsetsOf(coordinator.messages.inherited.leased.within(from))) {
    if (left-- === 0) break
    found.push({ member: null, offset, sinceMs: coordinator.inheritedMs })
  }
  return found
    .sort((a, b) => a.offset - b.offset)
    .slice(0, countMax)
    .flatMap(({ member, offset, sinceMs }) => {
      const state = messageState(now, offset, member)
      return state?.state === 'inWork' ? { offset: offset as Offset, sinceMs, ...consumerOf(state) } : []
    })
}

type InWork = Extract<MessageState, { state: 'inWork' }>

/** Who works on a message, and on which attempt. */
export function consumerOf({ attempt, member }: InWork): Pick<MessageInWork, 'attempt' | 'clientId' | 'remote'> {
  const { clientId, remote } = member?.connection ?? { clientId: '', remote: '' }
  return { attempt, clientId: partsOfSessionKey(clientId).clientId, remote }
}

/** Up to `countMax` messages of a group that wait for a retry, ordered by offset, from `from` on. */
export function messagesWaiting(now: GroupNow, from: number, countMax: number): MessageWaiting[] {
  const found: MessageWaiting[] = []
  const held = now.coordinator?.holders.heldLookup
  for (const [offset] of now.group.waiting.ascendingFrom(from)) {
    if (found.length === countMax) break
    const state =
      held?.has(offset) || now.coordinator?.messages.attempts.isFinished(offset)
        ? undefined
        : messageState(now, offset, null)
    if (state?.state === 'waiting') found.push({ offset: offset as Offset, ...retryOf(now, offset, state) })
  }
  return found
}

/** When a message comes again, and why. */
export function retryOf(
  { group }: GroupNow,
  offset: number,
  { failures, dueMs }: { readonly failures: number; readonly dueMs: number },
): Omit<MessageWaiting, 'offset'> {
  return { attempts: failures, dueMs, error: group.failed.of(offset).at(-1)?.error ?? null }
}
