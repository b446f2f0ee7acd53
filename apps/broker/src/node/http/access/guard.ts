import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import { GomqError } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import { printable } from '../../../printable.js'

/** The parts of a request that are checked. */
export type GuardedRequest = Pick<FastifyRequest, 'headers'> & {
  readonly raw: Pick<IncomingMessage, 'socket' | 'httpVersion'>
}

/**
 * Refuses requests that a foreign web page could make a browser send here. There are two kinds: requests from another
 * origin (CSRF), and requests for an unknown host name, which an attacker may have pointed at this machine (DNS
 * rebinding). IP addresses and `localhost` cannot be rebound.
 *
 * A reverse proxy may replace the Host header, so that it differs from the origin of the broker's own pages. Such a
 * request must prove that it stays within its origin, and the origin's host name must be known.
 *
 * @param hostNames  further host names of this broker, in lower case
 * @param origins    for WebSocket: other origins whose pages are allowed, in lower case
 * @returns a function that returns the error, or undefined if the request is allowed
 */
export function browserGuard(
  hostNames: readonly string[],
  origins?: readonly string[],
): (request: GuardedRequest) => GomqError | undefined {
  const known = new Set(['localhost', ...hostNames])
  const isKnown = (host: string) => known.has(hostNameOf(host)) || isIP(hostNameOf(host)) !== 0
  return (request) => {
    const { host, origin } = request.headers
    const scheme = 'encrypted' in request.raw.socket ? 'https' : 'http'
    // Only HTTP/1.1 requires the header (RFC 9112, 3.2). Health checks often leave it out, and browsers never do.
    if (host === undefined && origin === undefined && request.raw.httpVersion === '1.0') return undefined
    if (host === undefined)
      return new GomqError('INVALID_ARGUMENT', 'the header Host is missing; send the address that was connected to')
    if (!isKnown(host)) {
      return new GomqError(
        'NOT_AUTHORIZED',
        'the Host header names a host that is not this broker; use its address, or add the name to --http-hosts',
      )
    }
    // A proxy may have terminated TLS, so an https origin is accepted too. Some clients, such as Paho's for Python,
    // always send an https origin.
    const own = [`${scheme}://${host.toLowerCase()}`, `https://${host.toLowerCase()}`]
    if (origin === undefined || [...own, ...(origins ?? [])].includes(origin.toLowerCase())) return undefined
    if (!isSameOrigin(request))
      return new GomqError(
        'NOT_AUTHORIZED',
        origins === undefined
          ? 'requests from pages of another origin are refused'
          : `pages of the origin ${printable(origin)} are refused; to allow them, add it to --websocket-origins`,
      )
    if (isKnown(origin.replace(/^https?:\/\//i, ''))) return undefined
    return new GomqError(
      'NOT_AUTHORIZED',
      'this page has a host name that the broker does not know; add the name of the proxy to --http-hosts',
    )
  }
}

/**
 * Whether a page has sent the request to its own origin. Browsers say so only for https and localhost, so the console
 * adds a header. A page cannot send that header to another origin: the browser would ask first, and the broker never
 * agrees (CORS).
 */
function isSameOrigin({ headers }: GuardedRequest): boolean {
  const site = headers['sec-fetch-site']
  return site === undefined ? headers['x-requested-with'] === 'gomq-console' : site === 'same-origin'
}

/** The host name in a Host header, without the port and the brackets of an IPv6 address. */
function hostNameOf(host: string): string {
  const match = /^(?:\[([^\]]*)\]|([^:]*))(?::\d+)?$/.exec(host)
  return (match?.[1] ?? match?.[2] ?? '').toLowerCase()
}
