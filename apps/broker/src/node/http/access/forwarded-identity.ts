import type { IncomingMessage } from 'node:http'
import type { GomqError } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'
import { isLoopback } from '../../configuration/loopback.js'
import { originOf, placeOf } from '../../origin/client-origin.js'
import { missingProxyHeader } from '../../origin/proxy-header.js'
import { SignedHeaders } from './signed-headers.js'

/** The client's address. It is not signed, so it counts only on a loopback connection. */
const FROM_HEADER = 'gomq-from'
/** The client's header Host, for a cluster without a secret. It too counts only on a loopback connection. */
const HOST_HEADER = 'gomq-host'
/** Signed: the client as JSON. */
const CLIENT_HEADER = 'gomq-client'
/** Signed: the name in the client's certificate. */
const CERTIFICATE_HEADER = 'gomq-certificate'

/** The headers that each forwarding broker writes anew. */
export const CLIENT_HEADERS: readonly string[] = [FROM_HEADER, HOST_HEADER, CLIENT_HEADER, CERTIFICATE_HEADER]

/** The client of a request, as the first broker that got the request has seen it. */
export interface RequestClient {
  readonly address: string
  readonly port: number
  /** The header Host; HTTP/1.0 needs none. */
  readonly host: string | undefined
  readonly scheme: 'http' | 'https'
}

/** The clients that another broker has vouched for. */
const FORWARDED = new WeakMap<IncomingMessage, RequestClient>()

/** Tells the leader who has sent a request that this broker forwards, and reads what other brokers tell. */
export class RequestClients {
  readonly #signed: SignedHeaders

  /** @param secret  see {@link SignedHeaders} */
  constructor(secret: string) {
    this.#signed = new SignedHeaders(secret)
  }

  /**
   * Must get each request before {@link clientOf} does. Brokers may be in the network of the load balancers, and are
   * the only ones there that need no PROXY header.
   * @returns why the request is refused
   */
  handleRequest(request: FastifyRequest): GomqError | undefined {
    const peer = placeOf(request.raw.socket)
    const isNear = () => isLoopback(peer?.address ?? '')
    const forwarded = this.#signed.read(request, CLIENT_HEADER)
    if (forwarded !== undefined) {
      const client: RequestClient = JSON.parse(forwarded)
      // The loopback address of another machine must not pass for this machine's.
      const address = isLoopback(client.address) && !isNear() ? (peer?.address ?? '') : client.address
      return void FORWARDED.set(request.raw, { ...client, address })
    }
    // Without a secret, the brokers are on one machine, and trust its programs.
    if (!peer?.lacksHeader || (!this.#signed.hasSecret && isPassedOn(request) && isNear())) return undefined
    return missingProxyHeader()
  }

  /** The name in the client's certificate. A broker that forwards a request connects with its own certificate. */
  certificateNameOf(request: FastifyRequest): string | undefined {
    if (isPassedOn(request)) return this.#signed.read(request, CERTIFICATE_HEADER)
    return originOf(request.raw.socket)?.certificateName
  }

  /** The headers for a request that is forwarded. */
  headersFor(request: FastifyRequest): Record<string, string> {
    return {
      [FROM_HEADER]: clientAddressOf(request),
      [HOST_HEADER]: clientHostOf(request),
      ...this.#signed.write(request, CLIENT_HEADER, JSON.stringify(clientOf(request))),
      ...this.#signed.write(request, CERTIFICATE_HEADER, this.certificateNameOf(request)),
    }
  }
}

/** The client, as far as the connection or a signature proves it. */
export function clientOf({ raw, headers }: FastifyRequest): RequestClient {
  const { address = 'unknown', port = 0 } = placeOf(raw.socket) ?? {}
  return (
    FORWARDED.get(raw) ?? { address, port, host: headers.host, scheme: 'encrypted' in raw.socket ? 'https' : 'http' }
  )
}

/** `address:port` of {@link clientOf}, for logs and limits. */
export function clientRemoteOf(request: FastifyRequest): string {
  const { address, port } = clientOf(request)
  return `${address}:${port}`
}

/**
 * The address that decides whether a client without a user is served. A program on this machine may say that it asks
 * for another one, because that gains it no permissions.
 */
export function clientAddressOf(request: FastifyRequest): string {
  const { address } = clientOf(request)
  return isPassedOn(request) && isLoopback(address) ? String(request.headers[FROM_HEADER]) : address
}

/** The header Host as the client has sent it; empty if it has sent none. */
export function clientHostOf(request: FastifyRequest): string {
  const { address, host = '' } = clientOf(request)
  const forwarded = request.headers[HOST_HEADER]
  return forwarded !== undefined && isLoopback(address) ? String(forwarded) : host
}

/** Whether the request was made on this machine. */
export function isOnThisMachine(request: FastifyRequest): boolean {
  return isLoopback(clientAddressOf(request))
}

/** Whether the request says that another broker of the cluster forwards it. */
function isPassedOn({ headers }: FastifyRequest): boolean {
  return headers[FROM_HEADER] !== undefined
}
