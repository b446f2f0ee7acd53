import type { IncomingMessage } from 'node:http'
import type { Server, Socket } from 'node:net'

/**
 * Passes a request to the server again, without its upgrade headers, which a server may ignore (RFC 9110, 7.8). This is
 * needed because Node.js gives all requests for any upgrade to the WebSocket listener, not to the routes. Java's
 * client, for example, asks for an upgrade to HTTP/2 in its first request.
 *
 * @param head  bytes received after the headers
 */
export function againWithoutUpgrade(server: Server, request: IncomingMessage, socket: Socket, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request
  const lines = [`${method} ${url} HTTP/${httpVersion}`]
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name, value] = [rawHeaders[at]!, rawHeaders[at + 1]!]
    if (!/^(upgrade|http2-settings|connection)$/i.test(name)) lines.push(`${name}: ${value}`)
  }
  const kept = (request.headers.connection ?? '')
    .split(',')
    .filter((token) => !/^\s*(upgrade|http2-settings)\s*$/i.test(token))
  if (kept.length > 0) lines.push(`connection: ${kept.join(',')}`)
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]))
  server.emit('connection', socket)
}
