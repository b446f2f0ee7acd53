import { checkReadsGroup } from '@gomq/engine/internal'
import type { TenantInfo } from '@gomq/protocol'
import { refuse } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Handlers } from '../handler.js'
import { changeOnce } from '../stored-change.js'
import { groupOf, managedGroupOf } from './group-lookup.js'

/** The operations on the tenants of a group. */
export function tenantHandlers(broker: Broker): Pick<Handlers, 'listTenants' | 'setTenant'> {
  return {
    listTenants: async ({ name, tenant, contains = '', paused, limit }, { requester }) => {
      // The name of a tenant is a part of its messages.
      checkReadsGroup(requester, groupOf(broker, name, requester))
      const part = contains.toLowerCase()
      return commandAnswer(broker, ({ groups }, _nowMs, then) =>
        groups.tenants.list(
          name,
          tenant,
          limit,
          (items, total) => then({ items, total }),
          (each) => (!paused || each.isPaused || each.pausedUntil !== null) && each.name.toLowerCase().includes(part),
        ),
      )
    },

    setTenant: async ({ name, tenant, ...change }, { requester, memory }) => {
      managedGroupOf(broker, name, requester)
      await changeOnce(broker, memory, ({ groups }, nowMs, reply) =>
        groups.tenants.set(name, tenant, change, nowMs, reply),
      )
      // Another request may have removed the tenants meanwhile.
      const [now] = await tenantsOf(broker, name, tenant, 1)
      return now ?? refuse(`the group ${JSON.stringify(name)} has no tenants any more`)
    },
  }
}

/** The busiest tenants of a group, or the one with a name. */
export function tenantsOf(
  broker: Broker,
  name: string,
  only: string | undefined,
  countMax: number,
): Promise<TenantInfo[]> {
  return commandAnswer(broker, ({ groups }, _nowMs, then) => groups.tenants.list(name, only, countMax, then))
}
