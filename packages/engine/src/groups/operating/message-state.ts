import type { CommittedState } from '../../state/committed-state.js'
import type { Group } from '../../state/groups/groups.js'
import { storedWaitOf } from '../../state/groups/stored-wait.js'
import type { Wait } from '../../state/groups/waits.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import type { Member } from '../members/member.js'

/** The state of a message that its group has dispatched, and that is neither done nor dead. */
export type MessageState = {
  /** Number of attempts that have failed. */
  readonly failures: number
} & (
  | {
      readonly state: 'inWork'
      readonly attempt: number
      /** Whether the member's program has started on it. */
      readonly isStarted: boolean
      /** Undefined: its member has not returned to this leader, or has just settled it. */
      readonly member: Member | undefined
    }
  /** It is dispatched again at `dueMs`, or as soon after that as a member is free. */
  | { readonly state: 'waiting'; readonly dueMs: number }
  /** The next free member gets it, or it becomes a dead letter. */
  | { readonly state: 'returned' }
)

/** A group as the leader sees it at one moment. */
export interface GroupNow {
  readonly state: CommittedState
  readonly group: Group
  /** Undefined: this leader has not created it yet. */
  readonly coordinator: GroupCoordinator | undefined
  readonly nowMs: number
}

/** The wait of a message, whether or not the leader has loaded its group; undefined: it has none. */
export function currentWaitOf({ state, group, coordinator, nowMs }: GroupNow, offset: number): Wait | undefined {
  return coordinator === undefined
    ? storedWaitOf(state, group, offset, nowMs)
    : coordinator.messages.attempts.waitOf(offset)
}

/**
 * What a message is now. The status of a job, the history of a message and the lists of a group all come from here.
 * @param member  the one that holds the message, if the caller knows; null: none does
 * @returns undefined if the message is new, done or dead
 */
export function messageState(
  now: GroupNow,
  offset: number,
  member: Member | null = now.coordinator?.holders.of(offset).member ?? null,
): MessageState | undefined {
  const { group, coordinator } = now
  const messages = coordinator?.messages
  if (member !== null) {
    const [failures, attempt] = [messages!.attempts.failuresOf(offset), messages!.attempts.attemptOf(offset)]
    return { state: 'inWork', failures, attempt, isStarted: member.hasStarted(offset), member }
  }
  const wait = currentWaitOf(now, offset)
  if (wait === undefined)
    return group.open.has(offset) || messages?.progress.isUnrecorded(offset)
      ? { state: 'returned', failures: 0 }
      : undefined
  const { reason, failures, dueMs } = wait
  // Its member has left, and the end of its lease is not noted yet.
  if (messages?.leases.has(offset)) return { state: 'returned', failures }
  switch (reason) {
    case 'running':
      return { state: 'inWork', failures: failures - 1, attempt: failures, isStarted: true, member: undefined }
    case 'reserved':
      return { state: 'inWork', failures, attempt: failures + 1, isStarted: false, member: undefined }
    case 'returned':
    case 'redriven':
    case 'dying':
      return { state: 'returned', failures }
    default:
      return { state: 'waiting', failures, dueMs }
  }
}
