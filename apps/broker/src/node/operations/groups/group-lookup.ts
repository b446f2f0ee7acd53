import type { GroupView } from '@gomq/engine'
import { checkManagesGroup, maySeeGroup, noSuchGroup, visibleGroup } from '@gomq/engine/internal'
import type { Broker } from '../../../broker.js'
import type { Requester } from '../requester.js'

/**
 * The group with this name.
 * @param requester  if given, a group that the requester may not see is treated as missing
 * @throws GomqError NO_SUCH_GROUP
 */
export function groupOf(broker: Broker, name: string, requester?: Requester): GroupView {
  const view = broker.listing.group(name)
  if (requester !== undefined) return visibleGroup(requester, name, view)
  if (view !== undefined) return view
  throw noSuchGroup(name)
}

/**
 * The group with this name, which the requester wants to change.
 * @throws GomqError NO_SUCH_GROUP
 * @throws GomqError NOT_AUTHORIZED  the requester may not administer all its topics
 */
export function managedGroupOf(broker: Broker, name: string, requester: Requester): GroupView {
  const view = groupOf(broker, name, requester)
  checkManagesGroup(requester, view)
  return view
}

/** Yields the group names, and undefined in place of each group that the requester may not see. */
export function* visibleGroupNames({ listing }: Broker, requester: Requester): Generator<string | undefined> {
  for (const name of listing.groupNames()) {
    const view = listing.group(name)
    yield view !== undefined && maySeeGroup(requester, view.settings.filters) ? name : undefined
  }
}
