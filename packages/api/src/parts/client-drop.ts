import type { ClientEvent } from '../operations/clients.js'

/** Whether a connection has ended although neither its client nor an operator wanted that, and no token expired. */
export function isDrop({ kind, reason }: Pick<ClientEvent, 'kind' | 'reason'>): boolean {
  return kind === 'disconnected' && reason !== 'closed' && reason !== 'operator' && reason !== 'expired'
}
