import type { Socket } from 'node:net'
import { GomqError } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node/internal'
import { type ClientOrigin, originOf } from './client-origin.js'
import { mayBeProxyHeader, parseProxyHeader } from './proxy-header.js'

/** Time for the whole header. It is sent in the first packet of a connection. */
const HEADER_TIMEOUT_MS = 5_000

/**
 * Reads the header of the PROXY protocol from a connection. The bytes after it stay in the socket, which is paused.
 * @param mayLack  whether a connection without a header gets its own address, with `lacksHeader`
 * @returns the address of the client; undefined if the other end of the socket is the client
 * @throws GomqError PROTOCOL_ERROR, TIMEOUT  there is no header, or it is not complete in time
 */
export function readProxyHeader(
  socket: Socket,
  timeoutMs: number = HEADER_TIMEOUT_MS,
  mayLack = false,
): Promise<ClientOrigin | undefined> {
  return new Promise((resolve, reject) => {
    let bytes = Buffer.alloc(0)
    const end = () => {
      clearTimeout(timer)
      socket.off('readable', take)
      socket.off('close', fail)
    }
    const fail = () => {
      end()
      reject(new GomqError('TIMEOUT', 'the header of the PROXY protocol did not arrive completely in time'))
    }
    const take = () => {
      try {
        // Without a size, Node.js 26 returns only the first chunk, and no event follows for the others.
        const chunk = socket.read(socket.readableLength || undefined) as Buffer | null
        if (chunk === null) return
        bytes = Buffer.concat([bytes, chunk])
        const own = mayLack && !mayBeProxyHeader(bytes) ? originOf(socket) : undefined
        const header = own ? { origin: { ...own, lacksHeader: true }, byteLength: 0 } : parseProxyHeader(bytes)
        if (header === undefined) return
        end()
        if (bytes.byteLength > header.byteLength) socket.unshift(bytes.subarray(header.byteLength))
        resolve(header.origin)
      } catch (error) {
        end()
        reject(error)
      }
    }
    const timer = setTimeout(fail, timeoutMs)
    // Resets by the client are normal; 'close' follows them.
    socket.on('error', () => undefined)
    socket.on('readable', take)
    socket.once('close', fail)
    take()
  })
}
