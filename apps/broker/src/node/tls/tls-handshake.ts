import type { Socket } from 'node:net'
import { createServer, type TLSSocket } from 'node:tls'
import { GomqError } from '@gomq/protocol'
import { certificateComplaint, readFirstBytes, TLS_VERSION_MIN, tlsStartOf } from '@gomq/protocol/node'
import { CONNECT_TIMEOUT_MS } from '../../limits.js'
import { inheritOrigin, remoteOf } from '../origin/client-origin.js'
import type { RefusalRecorder } from '../sockets/refusal-recorder.js'
import type { ServerCertificates } from './server-certificates.js'

/** Ciphers with forward secrecy and authenticated encryption. */
const CIPHERS = [
  ...['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'],
  ...['ECDHE-ECDSA-AES128-GCM-SHA256', 'ECDHE-RSA-AES128-GCM-SHA256', 'ECDHE-ECDSA-AES256-GCM-SHA384'],
  ...['ECDHE-RSA-AES256-GCM-SHA384', 'ECDHE-ECDSA-CHACHA20-POLY1305', 'ECDHE-RSA-CHACHA20-POLY1305'],
].join(':')

/** Takes over the connections of one protocol, whether this broker or another one has accepted them. */
export interface SocketProtocol {
  /** For the record of a refusal. */
  readonly name?: string | undefined
  /** @param connection  the socket that the listener has accepted, if `socket` is a TLS connection on it */
  accept(socket: Socket, connection?: Socket): void
  /** Tells the client in its protocol why it is refused, and closes. Ignores everything that the client sends. */
  refuse(socket: Socket, refusal: GomqError): void
}

/**
 * Adds TLS to a protocol. The returned function takes each connection that a listener has accepted, and completes the
 * TLS handshake within 10 s. Then it passes the connection to the protocol. If the broker has CAs for clients, it
 * refuses clients without a certificate from one of them.
 */
export function withTls(
  certificates: ServerCertificates,
  protocol: SocketProtocol,
  record: RefusalRecorder,
): (socket: Socket) => void {
  const options = () => ({ ...certificates.credentials, ciphers: CIPHERS, minVersion: TLS_VERSION_MIN }) as const
  // This server never listens. It only makes handshakes for connections that it is given.
  const server = createServer({
    ...options(),
    requestCert: certificates.credentials.ca !== undefined,
    // A client with a wrong certificate must be told why, which needs an established connection.
    rejectUnauthorized: false,
    handshakeTimeout: CONNECT_TIMEOUT_MS,
  })
  /** Connections during their handshake, by the addresses of both ends. */
  const connections = new Map<string, Socket>()
  const refuse = (socket: Socket, refusal: GomqError) => {
    record(remoteOf(socket), refusal, protocol.name)
    protocol.refuse(socket, refusal)
  }
  certificates.onRenewed(() => server.setSecureContext(options()))
  server.on('secureConnection', (socket: TLSSocket) => {
    const connection = connections.get(endsOf(socket))
    if (connection === undefined) return void socket.destroy()
    connections.delete(endsOf(socket))
    inheritOrigin(connection, socket)
    const { ca } = certificates.credentials
    const complaint = ca === undefined ? undefined : certificateComplaint(socket, { ca })
    if (complaint === undefined) return protocol.accept(socket, connection)
    refuse(
      socket,
      new GomqError(
        'AUTH_FAILED',
        `the broker takes clients with a certificate of its --tls-ca, and this client ${complaint}`,
      ),
    )
  })
  server.on('tlsClientError', (error, socket) => {
    const remote = remoteOf(connections.get(endsOf(socket)) ?? socket)
    const message = `a TLS handshake failed; the client needs ${TLS_VERSION_MIN} or later, and must trust --tls-cert: ${error.message.trim()}`
    record(remote, { code: 'PROTOCOL_ERROR', message }, protocol.name)
    socket.destroy()
  })
  return (socket) =>
    void readFirstBytes(socket, CONNECT_TIMEOUT_MS, tlsStartOf).then((start) => {
      if (typeof start === 'string') socket.destroy()
      else if (start.isTls) {
        const ends = endsOf(socket)
        connections.set(ends, socket)
        socket.once('close', () => connections.get(ends) === socket && connections.delete(ends))
        server.emit('connection', socket)
      } else
        refuse(
          socket,
          new GomqError(
            'PROTOCOL_ERROR',
            protocol.name === 'mqtt'
              ? 'this address uses TLS; use mqtts:// instead of mqtt://, or open a port without TLS with --mqtt-plain'
              : 'this address uses TLS; use gomqs:// instead of gomq://, and https:// instead of http://',
          ),
        )
    })
}

/** Addresses of both ends of a connection. They are the same for the TLS connection on it. */
function endsOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join(' ')
}
