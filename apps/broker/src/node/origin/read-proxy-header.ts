import type { Socket } from 'node:net'
import { GomqError } from '@gomq/protocol'
import { readFirstBytes } from '@gomq/protocol/node'
import { type ClientOrigin, originOf } from './client-origin.js'
import { mayBeProxyHeader, parseProxyHeader } from './proxy-header.js'

/** Time for the whole header. It is sent in the first packet of a connection. */
const HEADER_TIMEOUT_MS = 5_000

/**
 * Reads the header of the PROXY protocol from a connection. The bytes after it stay in the socket.
 * @param mayLack  whether a connection without a header gets its own address, with `lacksHeader`
 * @returns the address of the client; undefined if the other end of the socket is the client
 * @throws GomqError PROTOCOL_ERROR, TIMEOUT  there is no header, or it is not complete in time
 */
export async function readProxyHeader(socket: Socket, mayLack = false): Promise<ClientOrigin | undefined> {
  const header = await readFirstBytes(socket, HEADER_TIMEOUT_MS, (bytes) => {
    const own = mayLack && !mayBeProxyHeader(bytes) ? originOf(socket) : undefined
    return own ? { origin: { ...own, lacksHeader: true }, byteLength: 0 } : parseProxyHeader(bytes)
  })
  if (typeof header === 'string')
    throw new GomqError('TIMEOUT', 'the header of the PROXY protocol did not arrive completely in time')
  return header.origin
}
