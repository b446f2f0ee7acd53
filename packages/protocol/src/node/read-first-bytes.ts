import type { Readable } from 'node:stream'
import { clearTimeout, setImmediate, setTimeout } from './real-timers.js'

/** First byte of a TLS connection: the type of a handshake record. */
const HANDSHAKE_RECORD = 0x16

/**
 * Reads the next bytes of a socket that will be handed over, such as a header or a handshake.
 *
 * Every hand-over has one rule: nothing flows before the next owner listens. So this function leaves the socket as
 * Node.js makes a new one, with `readableFlowing` null. Bytes then wait in the socket for any length of time, and the
 * first listener for 'data' starts the flow. Code that hands a socket over must not call `resume`, which would discard
 * them, or `pause`, after which a listener starts nothing.
 *
 * @param parse  gets all bytes so far, and returns undefined if it needs more. The first `byteLength` bytes are taken,
 *   and the others stay in the socket. What it throws is the rejection
 * @returns what `parse` has returned, or why it has not: the time is over, or the other end sends no more
 */
export function readFirstBytes<Parsed extends { readonly byteLength: number }>(
  socket: Readable,
  timeoutMs: number,
  parse: (bytes: Buffer) => Parsed | undefined,
): Promise<Parsed | 'late' | 'ended'> {
  // Resets by the other end are normal, also between two owners. 'close' follows every error.
  if (!socket.listeners('error').includes(ignore)) socket.on('error', ignore)
  if (!socket.readable) return Promise.resolve('ended')
  return new Promise((resolve, reject) => {
    let bytes: Buffer = Buffer.alloc(0)
    let isOver = false
    // Node.js resets `readableFlowing` in the next tick. This runs only in events, so that tick comes before the
    // caller goes on.
    const stop = (takenBytes = 0) => {
      if (isOver) return
      isOver = true
      clearTimeout(timer)
      socket.off('readable', take).off('end', end).off('close', end)
      if (socket.readable && takenBytes < bytes.byteLength) socket.unshift(bytes.subarray(takenBytes))
    }
    const end = () => {
      stop()
      resolve('ended')
    }
    const abort = () => {
      stop()
      resolve('late')
    }
    const take = () => {
      // Without a size, `read` returns only the first chunk, and no event follows for the others.
      const chunk = socket.read(socket.readableLength || undefined) as Buffer | null
      if (chunk === null) return
      bytes = bytes.byteLength === 0 ? chunk : Buffer.concat([bytes, chunk])
      try {
        const parsed = parse(bytes)
        if (parsed === undefined) return
        stop(parsed.byteLength)
        resolve(parsed)
      } catch (error) {
        stop()
        reject(error)
      }
    }
    // If the process was paused, bytes that have arrived meanwhile are read first.
    const timer = setTimeout(() => setImmediate(abort), timeoutMs)
    socket.on('readable', take).on('end', end).on('close', end)
  })
}

/** For {@link readFirstBytes}: whether the other end speaks TLS. It takes no byte. */
export function tlsStartOf(bytes: Buffer): { readonly isTls: boolean; readonly byteLength: 0 } {
  return { isTls: bytes[0] === HANDSHAKE_RECORD, byteLength: 0 }
}

function ignore(): void {}
