import { isOfQueue } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { RosterRecord } from '../../state/groups/rosters.js'

/**
 * Stores an empty roster for each queue that no worker has joined, so that the next leader does not wait for unknown
 * members. No member of an earlier leader may still be awaited.
 */
export function storeEmptyRosters({ state, queue, reserve }: EngineContext, nowMs: number): void {
  if (reserve.diskFullError !== undefined) return
  const pending = new Set(queue.records.ofKind('roster', 'forgetGroup').map(({ name }) => name))
  const records: RosterRecord[] = []
  for (const { name } of state.groups.values())
    if (isOfQueue(name) && state.rosters.of(name) === undefined && !pending.has(name))
      records.push({ kind: 'roster', name, isWhole: true, aheadMax: 0, members: [], left: [] })
  if (records.length > 0) queue.appendControl(records, nowMs)
}
