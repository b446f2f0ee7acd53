import { hostname } from 'node:os'
import { processName } from '@gomq/protocol'

/** What Deno has of its permissions. */
interface Permissions {
  querySync(wanted: object): { readonly state: string }
}

/** The name under which operators see this process; undefined if the program may not read the name of its host. */
export function thisProcess(): string | undefined {
  // Without the permission, Deno would throw or stop the program to ask.
  const permissions = (globalThis as { Deno?: { permissions: Permissions } }).Deno?.permissions
  if (permissions && permissions.querySync({ name: 'sys', kind: 'hostname' }).state !== 'granted') return undefined
  return processName(hostname(), process.pid)
}
