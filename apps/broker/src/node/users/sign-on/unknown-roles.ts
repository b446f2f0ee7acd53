import { MONITOR_ROLE } from '@gomq/engine'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import type { BrokerLog } from '../../../broker-log.js'
import type { Configuration } from '../../configuration/configuration.js'

const CHECK_INTERVAL_MS = 1_000

/** The roles of `--oidc-roles` that are neither built in nor known. */
export function unknownRoles({ oidcIssuer, oidcRoles }: Configuration, isKnown: (role: string) => boolean): string[] {
  if (oidcIssuer === undefined) return []
  return [...new Set(oidcRoles.map(({ role }) => role))].filter((role) => role !== MONITOR_ROLE && !isKnown(role))
}

/**
 * Warns of those `roles` that do not exist when the broker first leads. Before that it may not have read all roles.
 * @returns what ends the wait
 */
export function warnOfUnknownRoles(roles: readonly string[], broker: Broker, log: BrokerLog): () => void {
  let timer: NodeJS.Timeout | undefined
  const poll = () => {
    const missing = roles.filter((role) => broker.users?.role(role) === undefined)
    if (missing.length === 0) return
    if (broker.state !== 'serving') timer = setTimeout(poll, CHECK_INTERVAL_MS).unref()
    else
      log.warn({ roles: missing }, 'these roles of --oidc-roles do not exist, so their groups cannot sign in; add them')
  }
  poll()
  return () => clearTimeout(timer)
}
