import { GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { Group } from '../../state/groups/groups.js'
import { ENDS_WITH_BROKER, storedMembers } from '../../state/groups/rosters.js'
import { storedWaitOf } from '../../state/groups/stored-wait.js'
import { isLease, reasonCodeOf } from '../../state/groups/waits.js'

/**
 * What a new leader records about the holders of messages, after no broker has run from `fromMs` on. Workers get the
 * downtime back, because they could not report. Workers that have died with their embedded broker lose their leases.
 */
export function* holderRecordsAfterOutage(
  state: CommittedState,
  fromMs: number,
  downMs: number,
): Generator<ControlRecord> {
  for (const group of state.groups.values()) yield* leaseRecordsOf(state, group, fromMs, downMs)
  // Last, because a version that skips a record miscounts the offsets of those after it.
  for (const { name } of downMs > 0 ? state.groups.values() : []) {
    const roster = state.rosters.of(name)
    const disconnected = [...(roster?.members ?? [])].filter(([, { untilMs }]) => untilMs > fromMs)
    if (disconnected.length === 0) continue
    const members = storedMembers(
      disconnected.map(([memberId, entry]) => [memberId, { ...entry, untilMs: entry.untilMs + downMs }]),
    )
    yield { kind: 'roster', name, isWhole: false, aheadMax: roster!.aheadMax, ...members, left: [] }
  }
}

/** The lease of a member lasts while the roster awaits it. So only the leases of HTTP workers get longer. */
function* leaseRecordsOf(
  state: CommittedState,
  group: Group,
  fromMs: number,
  downMs: number,
): Generator<ControlRecord> {
  const { name, positions, waiting } = group
  const taken = state.taken.of(name)?.leases
  const members = [...(state.rosters.of(name)?.members.values() ?? [])]
  const haveDied = members.length > 0 && members.every(({ untilMs }) => untilMs === ENDS_WITH_BROKER)
  const [retries, reasons]: [number[], number[]] = [[], []]
  for (const [offset] of haveDied ? waiting : (taken ?? [])) {
    const wait = storedWaitOf(state, group, offset, fromMs)
    if (wait === undefined || !isLease(wait.reason) || wait.dueMs <= fromMs) continue
    const dueMs = taken?.has(offset) ? wait.dueMs + downMs : fromMs
    if (dueMs === wait.dueMs) continue
    retries.push(offset, wait.failures, dueMs)
    reasons.push(reasonCodeOf(wait))
  }
  while (reasons.length > 0) {
    const part = {
      retries: retries.splice(0, 3 * GROUP_MESSAGES_PER_TURN),
      reasons: reasons.splice(0, GROUP_MESSAGES_PER_TURN),
    }
    yield { kind: 'groupProgress', name, positions, opened: [], done: [], dead: [], ...part }
  }
}
