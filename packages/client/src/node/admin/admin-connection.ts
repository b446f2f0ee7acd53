import { once } from 'node:events'
import { type IncomingHttpHeaders, request as requestWith } from 'node:http'
import { connect, isIPv6, type Socket } from 'node:net'
import { text as textOf } from 'node:stream/consumers'
import {
  ADMIN_PREAMBLE,
  beginsWithAdminPreamble,
  CONNECT_FRAME_BYTES_MAX,
  decodePacket,
  type ErrorCode,
  FrameSplitter,
  foreignProtocol,
  GomqError,
  PacketType,
  type TlsCredentials,
} from '@gomq/protocol'
import { openTls } from '@gomq/protocol/node'
import { onAbort } from '../abort.js'
import type { AdminAddress } from './admin-address.js'
import type { AdminFailures } from './admin-failures.js'

/** The answers of a broker that does not know the preamble. If it does not lead, it refuses before it reads. */
const CODES_OF_OLD_BROKERS: readonly ErrorCode[] = ['FRAME_TOO_LARGE', 'NOT_LEADER', 'NO_LEADER']

/** An HTTP request. */
export interface HttpRequest {
  readonly method: string
  /** Path and query. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
}

/** An answer to an HTTP request. */
export interface HttpAnswer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  /** Undefined: it is not JSON. */
  readonly body: unknown
}

/**
 * Opens a connection that is ready for an HTTP request. Each request has its own, so nothing stays open between calls,
 * and a request is never lost on a connection that the broker has just closed.
 * @throws  the error of the socket, or a GomqError with the broker's refusal
 */
export async function openAdminConnection(
  address: AdminAddress,
  credentials: TlsCredentials,
  failures: AdminFailures,
  signal: AbortSignal,
): Promise<Socket> {
  const { host, port, isTls, httpPath } = address
  const socket = isTls ? await openTls(address, credentials, signal) : connect({ host, port, noDelay: true })
  // An error between two steps shows in the next one.
  socket.on('error', () => undefined)
  const stop = onAbort(signal, () => socket.destroy())
  try {
    if (!isTls) await once(socket, 'connect', { signal })
    if (httpPath === undefined) await confirmPreamble(socket, failures)
    return socket
  } catch (error) {
    socket.destroy()
    throw error
  } finally {
    stop()
  }
}

/** Sends one request, and closes the connection. @throws  the error of the socket or of the HTTP parser */
export function exchange(
  socket: Socket,
  { host, port, httpPath }: AdminAddress,
  { method, url, headers, body }: HttpRequest,
  signal: AbortSignal,
): Promise<HttpAnswer> {
  return new Promise<HttpAnswer>((resolve, reject) => {
    const all = {
      ...headers,
      host: `${isIPv6(host) ? `[${host}]` : host}:${port}`,
      connection: 'close',
    }
    const path = `${httpPath ?? ''}${url}`
    requestWith({ method, path, headers: all, signal, createConnection: () => socket }, (answer) =>
      textOf(answer).then(
        (text) => resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: jsonOf(text) }),
        reject,
      ),
    )
      .on('error', reject)
      .end(body)
  }).finally(() => socket.destroy())
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Sends the preamble, and resolves when the broker has confirmed it. */
function confirmPreamble(socket: Socket, failures: AdminFailures): Promise<void> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0)
    const lose = () => reject(socket.errored ?? new Error('it ends the connection'))
    const take = (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      const isConfirmed = beginsWithAdminPreamble(received)
      if (isConfirmed === true) {
        socket.off('data', take).off('close', lose)
        resolve()
      } else if (isConfirmed === false) {
        const refusal = refusalIn(received, failures)
        if (refusal !== undefined) reject(refusal)
      }
    }
    socket.on('data', take).once('close', lose).write(ADMIN_PREAMBLE)
  })
}

/** The error for an answer that is not the preamble; undefined if the answer is not complete. */
function refusalIn(received: Uint8Array, failures: AdminFailures): GomqError | undefined {
  const frames = new FrameSplitter(CONNECT_FRAME_BYTES_MAX)
  frames.push(received)
  try {
    const frame = frames.next()
    if (frame === undefined) return undefined
    const packet = decodePacket(frame)
    if (packet.type !== PacketType.DISCONNECT) return failures.notNative(undefined)
    const refusal = new GomqError(packet.code ?? 'CONNECTION_LOST', packet.message)
    return CODES_OF_OLD_BROKERS.includes(refusal.code) ? failures.tooOld(undefined) : refusal
  } catch {
    return failures.notNative(foreignProtocol(received))
  }
}
