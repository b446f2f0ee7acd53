import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'

/**
 * The common name in the client's certificate; undefined if it has none. The certificate is not verified here:
 * `withTls` refuses clients with an invalid one, except for HTTP health checks.
 */
export function certificateNameOf(socket: Socket): string | undefined {
  if (!(socket instanceof TLSSocket)) return undefined
  const name: unknown = socket.getPeerCertificate()?.subject?.CN
  // A certificate with several common names counts as one without a name.
  return typeof name === 'string' ? name : undefined
}
