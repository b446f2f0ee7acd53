import type { DropArgument, Server, Socket } from 'node:net'
import { performance } from 'node:perf_hooks'
import { TLSSocket } from 'node:tls'
import { ADMIN_PREAMBLE, GomqError } from '@gomq/protocol'
import { clearInterval, setInterval, sleep } from '@gomq/protocol/node'
import type { FastifyInstance } from 'fastify'
import { HTTP_CONNECTIONS_MAX, HTTP_DRAIN_MS_MAX, HTTP_FIRST_REQUEST_MS_MAX } from '../../limits.js'
import type { Endpoint } from '../configuration/option-parsers.js'
import { AlertMonitor } from '../operations/alerts/alert-monitor.js'
import type { LoadBalancers } from '../origin/load-balancers.js'
import type { ClientIntake } from '../sockets/client-intake.js'
import type { RefusalRecorder } from '../sockets/refusal-recorder.js'
import type { ServerCertificates } from '../tls/server-certificates.js'
import { idleCloserOf } from './access/idle-connections.js'
import { NativePortClients } from './access/native-port-clients.js'
import { UncertifiedClients } from './access/uncertified-clients.js'
import { createHttpServer, type HttpServerOptions } from './http-server.js'
import { HttpsListener } from './https-listener.js'
import { dropForwardedIf } from './leader-proxy.js'
import { StatsRecorder } from './operating/stats-recorder.js'
import { WaitingRequests } from './waiting-requests.js'
import { WebSocketClients } from './websocket-clients.js'

/** Options of the HTTP endpoints. */
export interface HttpEndpointsOptions extends HttpServerOptions {
  /** With certificates the broker uses TLS, except at the plain address. */
  readonly certificates: ServerCertificates | undefined
  /** Whether there is a plain address in addition to the TLS one. The two then share the connection limit. */
  readonly hasPlain: boolean
  /** Load balancers whose connections begin with a PROXY header. */
  readonly loadBalancers: LoadBalancers
  readonly recordRefusal: RefusalRecorder
  /** Accepts MQTT clients over WebSocket; undefined: MQTT is off. */
  readonly webSocketIntake: ClientIntake | undefined
  /** Origins of web pages that may connect over WebSocket, in addition to the broker's own. */
  readonly webSocketOrigins: readonly string[]
  /** Limit for the incomplete messages of all WebSocket clients. */
  readonly webSocketBytesMax: number
}

/** Interval at which idle connections are closed while the server closes. */
const IDLE_CHECK_INTERVAL_MS = 50

/** Interval at which a stopping leader checks whether its requests are answered. */
const DRAIN_CHECK_INTERVAL_MS = 10

/** The HTTP server and its addresses: one with TLS, one without, or both. */
export class HttpEndpoints {
  readonly #server: FastifyInstance
  readonly #https: HttpsListener | undefined
  readonly #recorder: StatsRecorder
  readonly #nativePort = new NativePortClients()
  readonly #waiting: WaitingRequests
  readonly #closeAnswered: () => void
  #openRequests = 0
  #isClosed = false

  constructor(options: HttpEndpointsOptions) {
    const { certificates, hasPlain, loadBalancers, recordRefusal } = options
    const connectionsMax = Math.ceil((options.connectionsMax ?? HTTP_CONNECTIONS_MAX) / (hasPlain ? 2 : 1))
    const uncertified = new UncertifiedClients()
    const alerts = new AlertMonitor(options.broker, certificates)
    this.#recorder = new StatsRecorder(options.broker, alerts)
    const { history } = this.#recorder
    const nativePort = this.#nativePort
    this.#waiting = new WaitingRequests(connectionsMax)
    this.#server = createHttpServer({
      ...options,
      connectionsMax,
      uncertified,
      nativePort,
      history,
      alerts,
      waiting: this.#waiting,
    })
    const http = this.#server.server
    dropForwardedIf(http, () => this.#isClosed)
    const handleAnswered = () => this.#openRequests--
    http.on('request', (_, response) => {
      this.#openRequests++
      response.on('close', handleAnswered)
    })
    const { webSocketIntake: intake, webSocketOrigins: origins } = options
    if (intake !== undefined)
      new WebSocketClients({
        ...options,
        intake,
        origins,
        partialBytesMax: options.webSocketBytesMax,
        uncertified,
        nativePort,
        handleUpgraded: (socket) => leaveUncounted(socket, socket instanceof TLSSocket ? this.#https!.server : http),
      }).serve(http)
    loadBalancers.standBefore(http, true)
    const message = `the HTTP port has ${connectionsMax} connections, its limit; raise --http-connections-max or close some`
    this.#closeAnswered = idleCloserOf(http)
    const handleDrop = (from?: DropArgument) => {
      recordRefusal(`${from?.remoteAddress}:${from?.remotePort}`, { code: 'LIMIT_EXCEEDED', message })
      // Frees a place for the client's next attempt.
      this.#closeAnswered()
    }
    http.on('drop', handleDrop)
    if (certificates === undefined) return
    this.#https = new HttpsListener({ http, certificates, uncertified, connectionsMax, loadBalancers, recordRefusal })
    this.#https.server.on('drop', handleDrop)
  }

  /** The address that the server is bound to; undefined before it listens. */
  get endpoint(): Endpoint | undefined {
    return this.#https === undefined ? this.plainEndpoint : this.#https.endpoint
  }

  /** The address without TLS; undefined if there is none. */
  get plainEndpoint(): Endpoint | undefined {
    const address = this.#server.addresses()[0]
    return address === undefined || typeof address === 'string'
      ? undefined
      : { host: address.address, port: address.port }
  }

  /**
   * Starts to listen, with TLS if there are certificates.
   * @throws Error  from the operating system, such as EADDRINUSE
   */
  async listen(endpoint: Endpoint): Promise<void> {
    if (this.#https === undefined) return this.listenPlain(endpoint)
    await this.#server.ready()
    await this.#https.listen(endpoint)
  }

  /**
   * Starts to listen without TLS.
   * @throws Error  see {@link listen}
   */
  async listenPlain(endpoint: Endpoint): Promise<void> {
    await this.#server.listen({ ...endpoint, exclusive: true })
  }

  /** Makes the server ready for {@link take}, if it listens nowhere. */
  async open(): Promise<void> {
    await this.#server.ready()
    // The server needs this event to track its connections, for time limits and to find idle ones.
    this.#server.server.emit('listening')
  }

  /**
   * Confirms the admin preamble of a connection to the native port, and serves its requests.
   * @param reachesHttp  whether its client could also reach the HTTP listener
   * @throws GomqError SHUTTING_DOWN
   */
  take(socket: Socket, reachesHttp: boolean): void {
    if (this.#isClosed) throw new GomqError('SHUTTING_DOWN', 'the broker is stopping; connect again later')
    if (socket.destroyed) return
    this.#nativePort.add(socket, reachesHttp)
    this.#server.server.emit('connection', socket)
    socket.write(ADMIN_PREAMBLE)
  }

  /** Stops accepting connections. Resolves when all pending requests are answered. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#recorder.close()
    const http = this.#server.server
    const closeIdle = http.closeIdleConnections.bind(http)
    const sparedUntilMs = performance.now() + HTTP_FIRST_REQUEST_MS_MAX
    // Node.js calls this method in `close`, and its own version also closes connections before their first request.
    http.closeIdleConnections = () => (performance.now() < sparedUntilMs ? this.#closeAnswered() : closeIdle())
    // A connection whose request is answered from now on would be kept alive. Workers that wait always have one.
    const closing = setInterval(() => http.closeIdleConnections(), IDLE_CHECK_INTERVAL_MS)
    try {
      await Promise.all([this.#server.close(), this.#https?.close(), this.#untilNativePortIsFree()])
    } finally {
      clearInterval(closing)
    }
  }

  /** Resolves when only long polls and streams are unanswered, or after {@link HTTP_DRAIN_MS_MAX}. */
  async drained(): Promise<void> {
    for (let ms = 0; ms < HTTP_DRAIN_MS_MAX && this.#openRequests > this.#waiting.size; ms += DRAIN_CHECK_INTERVAL_MS)
      await sleep(DRAIN_CHECK_INTERVAL_MS)
  }

  async #untilNativePortIsFree(): Promise<void> {
    while (this.#nativePort.size > 0) await sleep(IDLE_CHECK_INTERVAL_MS)
  }

  closeAllConnections(): void {
    this.#server.server.closeAllConnections()
  }
}

/** Takes a connection out of the limit of the listener that has accepted it, so that it takes no request's place. */
function leaveUncounted(socket: Socket, listener: Server): void {
  listener.maxConnections++
  socket.once('close', () => listener.maxConnections--)
}
