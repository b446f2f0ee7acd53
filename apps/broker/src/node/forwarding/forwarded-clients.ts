import type { Socket } from 'node:net'
import type { BrokerLog } from '../../broker-log.js'
import { setForwardedOrigin } from '../origin/client-origin.js'
import { readProxyHeader } from '../origin/read-proxy-header.js'
import type { ClientIntake } from '../sockets/client-intake.js'

/** Options for clients that other brokers forward. */
export interface ForwardedClientsOptions {
  readonly intake: ClientIntake
  /**
   * Whether the other broker has proved that it knows the cluster's secret. If not, it may be any program on this
   * machine. The certificate name that it sends is then ignored, because that name could log a user in.
   */
  readonly isProved: boolean
  readonly log: BrokerLog
}

/**
 * Accepts the clients that other brokers of the cluster forward. The same limits and permissions apply to them as if
 * they had connected directly.
 */
export function takeForwardedClients({ intake, isProved, log }: ForwardedClientsOptions): (socket: Socket) => void {
  const take = async (socket: Socket) => {
    const origin = await readProxyHeader(socket)
    if (origin !== undefined) setForwardedOrigin(socket, isProved ? origin : { ...origin, certificateName: undefined })
    intake.take(socket)
  }
  return (socket) =>
    void take(socket).catch((error: Error) => {
      log.warn({ reason: error.message }, 'a client that another broker forwards was refused')
      socket.destroy()
    })
}
