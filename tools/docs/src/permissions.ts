import type { Broker } from '../../../apps/broker/src/broker.js'
import { silentLog } from '../../../apps/broker/src/broker-log.js'
import { httpRoutes } from '../../../apps/broker/src/node/http/http-server.js'
import { commandPermissions } from '../../../apps/gomqctl/src/program/reference.js'
import { PACKET_PERMISSIONS } from '../../../packages/engine/src/users/packet-permissions.js'
import { permissionOf } from './operations.js'
import { groupedTable } from './printed-block.js'

const PACKET_WORDS: Readonly<Record<(typeof PACKET_PERMISSIONS)[keyof typeof PACKET_PERMISSIONS], string>> = {
  user: 'a user account; for a will, publish to its topic',
  publish: 'publish to the topic',
  subscribe: 'subscribe to the topics',
  administer: 'administer the topics',
  own: 'none of its own: it belongs to the connection, or to a subscription of it',
}

/** Every HTTP route with the permission that it needs. */
export function printRoutePermissions(): string {
  const routes = httpRoutes({ broker: {} as Broker, messageBytesMax: 1, httpHosts: [], log: silentLog })
  const placeOf = ({ paths, method }: (typeof routes)[number]) => `${paths[0]} ${method}`
  const rows = routes
    .toSorted((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1))
    .flatMap(({ method, paths, permission }) =>
      paths.map((path) => [permissionOf({ method, permission }), `\`${method} ${path}\``] as const),
    )
  return groupedTable(['permission', 'routes'], rows)
}

/** Every packet that clients send, with the permission that it needs. */
export function printPacketPermissions(): string {
  return groupedTable(
    ['permission', 'packets'],
    Object.entries(PACKET_PERMISSIONS).map(([name, permission]) => [PACKET_WORDS[permission], name]),
  )
}

/** Every command of gomqctl that connects to a broker, with the permission that it needs. */
export function printCommandPermissions(): string {
  const rows = Object.entries(commandPermissions()).map(([path, permission]) => [permission, `\`${path}\``] as const)
  return groupedTable(['permission', 'commands'], rows)
}
