import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { ErrorCode } from '@gomq/protocol'
import { problemJson, setImmediate } from '@gomq/protocol/node'
import { PROBLEM_TYPE } from '../problem.js'

/** The error with which the HTTP parser ended a connection. `rawPacket` is the data that it was parsing. */
type ParserError = NodeJS.ErrnoException & { readonly rawPacket?: Uint8Array }

interface Refusal {
  readonly status: number
  readonly reason: string
  readonly detail: string
  readonly code?: ErrorCode
}

/** Node.js keeps the response that is next on a connection in this field. */
type HttpSocket = Duplex & { readonly _httpMessage?: ServerResponse | null }

/**
 * Answers requests that Node.js cannot parse with a problem document, then ends the connection. Complete requests
 * before the error are carried out, so they get their own answers first.
 */
export function clientErrorHandler(headerBytesMax: number): (error: Error, socket: Duplex) => void {
  /** The parser repeats its error for all data that follows. */
  const waiting = new WeakSet<Duplex>()
  const refuse = (error: ParserError, socket: HttpSocket): void => {
    const earlier = socket._httpMessage
    if (error.code === 'ECONNRESET' || !socket.writable) socket.destroy()
    else if (earlier?.req.complete && !earlier.writableFinished) {
      waiting.add(socket)
      earlier.once('close', () => refuse(error, socket))
    } else refuseOn(socket, refusalOf(error, headerBytesMax))
  }
  /**
   * After a long turn of the event loop, Node.js checks the time before it reads what has arrived meanwhile. That
   * delay is the broker's, so the connection is read once more.
   */
  const refuseIfStillLate = (error: ParserError, socket: HttpSocket): void => {
    const { bytesWritten } = socket as Socket
    setImmediate(() => {
      const hasArrived = Boolean(socket._httpMessage) || (socket as Socket).bytesWritten > bytesWritten
      if (!hasArrived) refuse(error, socket)
    })
  }
  return (error: ParserError, socket: HttpSocket) => {
    if (waiting.has(socket)) return
    if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && !socket._httpMessage) refuseIfStillLate(error, socket)
    else refuse(error, socket)
  }
}

/** Refuses the requests that Node.js does not route normally: CONNECT, and an Expect header other than 100-continue. */
export function answerTunnels(server: Server): void {
  server.on('connect', (_request: IncomingMessage, socket: Duplex) => {
    const detail = 'CONNECT is for proxies, and the broker is not a proxy; do not use a proxy for this address'
    refuseOn(socket, { status: 405, reason: 'Method Not Allowed', detail })
  })
  server.on('checkExpectation', (_request: IncomingMessage, response: ServerResponse) => {
    const detail = 'the header Expect asks for something other than 100-continue; leave it out'
    const body = problemJson({ code: 'INVALID_ARGUMENT', message: detail }, 417)
    const length = Buffer.byteLength(body)
    response.writeHead(417, { 'content-type': PROBLEM_TYPE, 'content-length': length, connection: 'close' })
    response.end(body)
  })
}

/** Sends a problem document on a connection without a parsed request, and ends the connection. */
export function refuseOn(socket: Duplex, { status, reason, detail, code = 'INVALID_ARGUMENT' }: Refusal): void {
  const body = problemJson({ code, message: detail }, status)
  const head = [
    `HTTP/1.1 ${status} ${reason}`,
    `content-type: ${PROBLEM_TYPE}`,
    `content-length: ${Buffer.byteLength(body)}`,
    ...(status === 405 ? ['allow: GET, HEAD, POST, PUT, DELETE'] : []),
    'connection: close',
  ]
  socket.on('error', () => {})
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy())
}

function refusalOf(error: ParserError, headerBytesMax: number): Refusal {
  switch (error.code) {
    case 'HPE_HEADER_OVERFLOW':
      return {
        status: 431,
        reason: 'Request Header Fields Too Large',
        detail: `the address and the headers have more than ${headerBytesMax} bytes together; make them shorter, and send long data in the body`,
      }
    case 'HPE_CHUNK_EXTENSIONS_OVERFLOW':
      return {
        status: 413,
        reason: 'Payload Too Large',
        detail: 'the extensions of a chunk are too long; leave them out',
      }
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return {
        status: 408,
        reason: 'Request Timeout',
        detail: 'the request did not arrive completely in time; send it again',
        code: 'TIMEOUT',
      }
    default:
      return { status: 400, reason: 'Bad Request', detail: detailOf(error) }
  }
}

function detailOf(error: ParserError): string {
  const packet = error.rawPacket ?? new Uint8Array()
  const end = packet.indexOf(0x0d)
  const line = packet.subarray(0, end < 0 ? packet.byteLength : end)
  if (line.some((byte) => byte > 0x7e) && /^[A-Z]+ /.test(Buffer.from(line.subarray(0, 16)).toString('latin1')))
    return "the address holds a character beyond ASCII; write it percent-encoded, as in %C3%BC for 'ü'"
  const why = error.message.replace(/^Parse Error: /, '')
  return `this is not a valid HTTP request (${why}); is a space or another character in the address not percent-encoded?`
}
