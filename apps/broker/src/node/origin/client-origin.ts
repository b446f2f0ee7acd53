import type { Socket } from 'node:net'
import { certificateNameOf } from '../tls/certificate-name.js'

/** The address of a client, and the name in its certificate. */
export interface ClientOrigin {
  /** Without the port. */
  readonly address: string
  readonly port: number
  /** Name in the client's certificate, if it has a valid one. */
  readonly certificateName?: string | undefined
  /** Whether the client uses WebSocket at the broker that forwards it. */
  readonly isWebSocket?: boolean | undefined
  /** The address is in the network of the load balancers, and has named no client. Only a broker may do that. */
  readonly lacksHeader?: boolean
}

/** The origins that a trusted broker or load balancer has reported for the clients that it forwards. */
const FORWARDED = new WeakMap<Socket, ClientOrigin>()

/** Sets the address of the client of this socket. The caller must make sure that the source can be trusted. */
export function setForwardedOrigin(socket: Socket, origin: ClientOrigin): void {
  FORWARDED.set(socket, origin)
}

/** Whether {@link setForwardedOrigin} was called for the socket, or for the socket below its TLS connection. */
export function hasForwardedOrigin(socket: Socket): boolean {
  return FORWARDED.has(socket)
}

/** Copies the client's address from a socket to the TLS connection on it. */
export function inheritOrigin(from: Socket, to: Socket): void {
  const origin = FORWARDED.get(from)
  if (origin !== undefined) FORWARDED.set(to, { ...origin, certificateName: certificateNameOf(to) })
}

/** Address and certificate of the client of a socket; undefined if the socket has closed. */
export function originOf(socket: Socket): ClientOrigin | undefined {
  const forwarded = FORWARDED.get(socket)
  if (forwarded !== undefined) return forwarded
  const place = placeOf(socket)
  return place && { ...place, certificateName: certificateNameOf(socket) }
}

/** Like {@link originOf}, but without the certificate, which is slow to read. */
export function placeOf(socket: Socket): Omit<ClientOrigin, 'certificateName'> | undefined {
  const { remoteAddress: address, remotePort: port } = socket
  return FORWARDED.get(socket) ?? (address === undefined || port === undefined ? undefined : { address, port })
}

/** `address:port` of the client of a socket, for logs and limits; IPv6 without brackets. */
export function remoteOf(socket: Socket): string {
  const place = placeOf(socket)
  return place === undefined ? 'unknown:0' : `${place.address}:${place.port}`
}
