import type { GroupView } from '@gomq/engine'
import { checkManagesGroup, maySeeGroup, noSuchGroup, visibleGroup } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import type { Requester } from '../requester.js'

/**
 * The group with this name.
 * @param requester  if given, a group that the requester may not see is treated as missing
 * @throws GomqError NO_SUCH_GROUP
 */
export function groupOf(broker: Broker, name: string, requester?: Requester): Pick<GroupView, 'name' | 'settings'> {
  const settings = broker.listing.settingsOf(name)
  const group = settings && { name, settings }
  if (requester !== undefined) return visibleGroup(requester, name, group)
  if (group !== undefined) return group
  throw noSuchGroup(name)
}

/** Like {@link groupOf}, with the whole view. Its cost grows with the group's consumers and their messages. */
export function groupViewOf(broker: Broker, name: string, requester?: Requester): GroupView {
  return broker.listing.group(groupOf(broker, name, requester).name)!
}

/**
 * Checks that the requester may change the group.
 * @throws GomqError NO_SUCH_GROUP
 * @throws GomqError NOT_AUTHORIZED  the requester may not administer all its topics
 */
export function checkManages(broker: Broker, name: string, requester: Requester): void {
  checkManagesGroup(requester, groupOf(broker, name, requester))
}

/** Yields the group names, and undefined in place of each group that the requester may not see. */
export function* visibleGroupNames({ listing }: Broker, requester: Requester): Generator<string | undefined> {
  for (const name of listing.groupNames()) {
    const filters = listing.filtersOf(name)
    yield filters !== undefined && maySeeGroup(requester, filters) ? name : undefined
  }
}
