import type { Socket } from 'node:net'
import { ADMIN_PREAMBLE, beginsWithAdminPreamble } from '@gomq/protocol/internal'
import { clearTimeout, setImmediate, setTimeout } from '@gomq/protocol/node/internal'
import { CONNECT_TIMEOUT_MS } from '../../limits.js'

/**
 * Calls `run` when the first bytes show whether a connection carries HTTP, or when the time for a CONNECT is over. Only
 * the admin preamble is taken from the socket. Closes a connection that ends before.
 */
export function readPreamble(socket: Socket, run: (isHttp: boolean) => void): void {
  let start: Buffer | undefined
  let isOver = false
  const close = () => socket.destroy()
  const stop = () => {
    isOver = true
    clearTimeout(timer)
    socket.off('readable', take).off('end', close).off('close', stop)
  }
  const take = () => {
    // Without a size, Node.js 26 returns only the first chunk, and no event follows for the others.
    const chunk = socket.read(socket.readableLength || undefined) as Buffer | null
    if (chunk === null) return
    start = start === undefined ? chunk : Buffer.concat([start, chunk])
    const isHttp = beginsWithAdminPreamble(start)
    if (isHttp === undefined) return
    stop()
    socket.unshift(isHttp ? start.subarray(ADMIN_PREAMBLE.length) : start)
    run(isHttp)
  }
  const giveUp = () => {
    if (isOver) return
    stop()
    run(false)
  }
  // If the process was paused, bytes that have arrived meanwhile are read first.
  const timer = setTimeout(() => setImmediate(giveUp), CONNECT_TIMEOUT_MS)
  // Resets by the client are normal; 'close' follows them.
  socket.on('error', () => undefined)
  socket.on('readable', take).once('end', close).once('close', stop)
}
