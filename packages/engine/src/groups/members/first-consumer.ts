import type { Principal } from '../../access/principal.js'
import { hasDefault } from '../../state/groups/group-defaults.js'
import { historyOf } from '../../state/groups/group-history.js'
import type { Group } from '../../state/groups/groups.js'
import type { GroupRecords } from '../group-records.js'

/**
 * Makes the consumer's user the owner of a group that waits for its first one. No change of the group may be pending.
 * @param then  called when the change has committed
 * @returns whether the group changes
 */
export function becomeOwner(
  records: GroupRecords,
  group: Group,
  principal: Principal,
  nowMs: number,
  then: () => void,
): boolean {
  if (group.settings.owner !== undefined || !hasDefault(group, 'owner')) return false
  const owner = principal.user
  if (owner === undefined) return false
  const owned = { settings: { ...group.settings, owner }, isPaused: group.isPaused }
  const history = historyOf(group, owned, { by: 'its first consumer', atMs: nowMs })
  records.changeSettings(group.name, { ...owned, history }, { isOperator: false }, nowMs, then)
  return true
}
