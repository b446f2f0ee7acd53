import type { RequiredRight } from '@gomq/protocol/api/internal'
import type { BrokerLog } from './broker-log.js'
import { printable } from './printable.js'

/** Whether the audit log gets a line when a request has succeeded. Publishing and consuming get none. */
export function isAudited({ method, right }: { readonly method: string; readonly right: RequiredRight }): boolean {
  return method !== 'GET' && right !== 'publish' && right !== 'subscribe'
}

/**
 * Writes the audit line of a change, for HTTP and for the native protocol.
 * @param who   the user, the address and the request
 * @param body  of the request. Only its name or filter is logged, because other fields may be secret
 */
export function logChange(log: BrokerLog, who: object, body: unknown): void {
  const { name, filter } = (body ?? {}) as { readonly name?: unknown; readonly filter?: unknown }
  const about = name ?? filter
  log.info(
    { audit: 'changed', ...who, name: typeof about === 'string' ? printable(about) : undefined },
    'an operator changed something',
  )
}
