import {
  Agent,
  type ClientRequest,
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
} from 'node:http'
import { performance } from 'node:perf_hooks'
import type { RequiredPermission } from '@gomq/api'
import { errorMessage, GomqError } from '@gomq/protocol'
import { CertificateError, clearTimeout, setTimeout, TlsAgent } from '@gomq/protocol/node'
import type { FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify'
import type { Broker } from '../../broker.js'
import { HTTP_SILENCE_MS_MAX, LEADER_WAIT_MS_MAX } from '../../limits.js'
import { endpoint } from '../configuration/option-parsers.js'
import type { ServerCertificates } from '../tls/server-certificates.js'
import { CLIENT_HEADERS, type RequestClients } from './access/forwarded-identity.js'
import { CONSOLE_PATHS } from './console-route.js'
import { discardBody, hasBody, isSending } from './fields/unread-body.js'
import { ForwardedRequests } from './forwarded-requests.js'
import { LeaderWait } from './leader-wait.js'
import { sendProblem } from './problem.js'

/** Header with the number of brokers that have forwarded the request. */
export const HOPS_HEADER = 'gomq-hops'
/**
 * Largest number of brokers that forward a request. A second hop is needed if the request reaches a former leader,
 * which then forwards it to the new one. The limit stops forwarding loops.
 */
const HOPS_MAX = 2
/**
 * Share of the HTTP connections for forwarded requests. A leader that hangs refuses no wait, so without this limit the
 * waits would leave no connection for the probes of this broker.
 */
const FORWARDED_SHARE: number = 31 / 32
/** Time to connect to the leader. */
const CONNECT_TIMEOUT_MS = 2_000
/** Time after which the client is told that the leader does not answer. Its own connection is still open then. */
const SILENCE_TIMEOUT_MS = HTTP_SILENCE_MS_MAX - 5_000
/**
 * Headers that apply to one connection only (RFC 9110, 7.6.1), and are not forwarded. `expect` is answered by this
 * broker, and each broker describes the client itself.
 */
const HOP_BY_HOP = new Set([
  ...['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'expect'],
  ...['proxy-authenticate', 'proxy-authorization', ...CLIENT_HEADERS],
])

/**
 * Whether each broker answers the request itself: the console, `/healthz`, `/readyz`, `/metrics`, `/version`, the
 * OpenAPI document, and `/v1/cluster?local=true`. The leader answers all others.
 */
function isOwn(request: FastifyRequest): boolean {
  // SQS clients post to the path of the console.
  if (isOfWorker(request)) return false
  const [path = '', query = ''] = request.url.split('?', 2)
  if (path === '/v1/cluster') return new URLSearchParams(query).get('local') === 'true'
  return [...CONSOLE_PATHS, '/healthz', '/readyz', '/metrics', '/version', '/v1/openapi.json'].includes(path)
}

/**
 * Forwards requests to the leader while another broker leads, over TLS if this broker has certificates. Headers and
 * body are forwarded as they arrive, and so is the answer, which may be a stream. If no leader can be reached, this
 * broker answers `/v1/cluster` and `/v1/troubles` itself, and holds other requests for up to `waitMsMax`.
 *
 * The hook runs before any of the body is read. The body stays unread until a leader answers `100 Continue`, so a
 * request that a stopping leader drops can still go to the next one.
 */
export function leaderProxy(
  broker: Broker,
  clients: RequestClients,
  connectionsMax: number,
  certificates?: ServerCertificates,
  waitMsMax: number = LEADER_WAIT_MS_MAX,
): onRequestHookHandler {
  // Uses a new connection for each request. The leader could close a keep-alive connection just as the next request is
  // sent, and that request must not be repeated, because it may have been carried out.
  const agent =
    certificates === undefined
      ? new Agent({ keepAlive: false })
      : new TlsAgent(() => certificates.towardsBrokers, CONNECT_TIMEOUT_MS)
  const requests = new ForwardedRequests(broker)
  const forwardedMax = Math.ceil(FORWARDED_SHARE * connectionsMax)
  const wait = new LeaderWait(waitMsMax)
  /** The waiting reads that a leader has refused once. A second refusal goes to the client. */
  const resumed = new WeakSet<FastifyRequest>()
  return (request, reply, next) => route(request, reply, next)

  function route(request: FastifyRequest, reply: FastifyReply, next: (error?: Error) => void, sinceMs?: number): void {
    const { leader, state } = broker
    if (state === 'serving') wait.handleReached()
    if (state === 'serving' || leader?.addresses.http === '' || isOwn(request)) return void next()
    const answersAlone = ['/v1/cluster', '/v1/troubles'].includes(request.url.split('?', 1)[0]!)
    if (requests.size + wait.size >= forwardedMax) {
      reply.header('connection', 'close')
      const why = `${forwardedMax} requests at this broker wait for the leader, and that is the limit; try again later, or start the broker with a higher --http-connections-max`
      return void next(answersAlone ? undefined : new GomqError('LIMIT_EXCEEDED', why, { subcode: 'BUSY' }))
    }
    const arrivedMs = sinceMs ?? performance.now()
    const retry = () => {
      if (!request.raw.socket.destroyed) route(request, reply, next, arrivedMs)
    }
    /** @param why  for the refusal when the time is up; undefined: the request's own route answers then */
    const hold = (why?: string): void => {
      const mayWait = !answersAlone && (state === 'following' || state === 'recovering')
      if (mayWait && wait.hold(arrivedMs, performance.now(), retry)) return
      next(answersAlone || why === undefined ? undefined : new GomqError('NO_LEADER', `${why}; try again in a moment`))
    }
    if (leader === undefined) return void hold()
    const hops = Number(request.headers[HOPS_HEADER] ?? 0)
    if (!(hops < HOPS_MAX)) return void hold('no leader takes clients at the moment')
    const forwarded = forward(request, leader.addresses.http, agent, {
      ...clients.headersFor(request),
      [HOPS_HEADER]: String(hops + 1),
    })
    requests.add(forwarded.upstream, leader.epoch, isOfWorker(request))
    forwarded.upstream.once('continue', () => wait.handleReached())
    const resume = (): boolean => {
      if (resumed.has(request) || !shortenWait(request, performance.now() - arrivedMs)) return false
      resumed.add(request)
      route(request, reply, next)
      return true
    }
    pass(request, reply, forwarded, resume, (failure) => {
      if (answersAlone) return next()
      const { where, isSent, error } = failure
      if (error instanceof CertificateError)
        return next(new GomqError('UNAVAILABLE', `the leader at ${where} ${errorMessage(error)}`))
      if (!isSent) return hold(`the leader at ${where} cannot be reached`)
      const lost = `the leader at ${where} was lost before it answered`
      if (mayRepeat(request)) sendProblem(reply, 'UNAVAILABLE', `${lost}; send the request again`)
      else
        sendProblem(
          reply,
          'OUTCOME_UNKNOWN',
          `${lost}: whether the message was stored is not known; check whether it is stored before you send it again, or send each message with an Idempotency-Key`,
        )
    })
  }
}

/** Makes a server that is closing drop forwarded requests before their bodies, so that their brokers hold them. */
export function dropForwardedIf(server: Server, isClosing: () => boolean): void {
  server.on('checkContinue', (request, response) => {
    if (isClosing() && HOPS_HEADER in request.headers) return void request.socket.destroy()
    response.writeContinue()
    server.emit('request', request, response)
  })
}

/** Takes the time that has passed off a read's `waitMs`. @returns false if the request is no such read */
function shortenWait(request: FastifyRequest, passedMs: number): boolean {
  const query = request.query as { waitMs?: string }
  if (request.method !== 'GET' || hasBody(request) || !(Number(query.waitMs) > 0)) return false
  // This broker reads the query if it leads next, and another one gets the URL.
  query.waitMs = String(Math.max(0, Math.ceil(Number(query.waitMs) - passedMs)))
  request.raw.url = request.url.replace(/(?<=[?&]waitMs=)[^&]*/, query.waitMs)
  return true
}

/** Whether it is safe to repeat a request: all are, except a POST without an idempotency key that is no worker's. */
function mayRepeat(request: FastifyRequest): boolean {
  return request.method !== 'POST' || isOfWorker(request) || request.headers['idempotency-key'] !== undefined
}

/** Whether a request takes, extends or settles messages. */
function isOfWorker({ method, routeOptions }: FastifyRequest): boolean {
  return (
    method === 'POST' &&
    (routeOptions.config as { readonly permission?: RequiredPermission }).permission === 'subscribe'
  )
}

/** A request that is being forwarded to the leader. */
interface Forwarded {
  readonly where: string
  readonly upstream: ClientRequest
}

/** @param addedHeaders  headers that this broker adds */
function forward(request: FastifyRequest, where: string, agent: Agent, addedHeaders: IncomingHttpHeaders): Forwarded {
  const { host, port } = endpoint(where)
  // This broker's guard has checked Host and Origin. They would not match the leader's address.
  const { origin: _, ...headers } = endToEnd(request.headers)
  const upstream = httpRequest({
    host,
    port,
    agent,
    method: request.method,
    path: request.url,
    headers: {
      ...headers,
      host: where,
      expect: '100-continue',
      ...(!hasBody(request) && { 'content-length': '0' }),
      ...addedHeaders,
      // If the client sent a chunked body, set this header for every HTTP method, even GET or DELETE. Without it, the
      // leader would parse the body as the next request.
      ...(request.headers['transfer-encoding'] !== undefined && { 'transfer-encoding': 'chunked' }),
    },
  })
  return { where, upstream }
}

/**
 * Pipes the request to the leader and the answer to the client, until one side closes. Calls `onFailure` if no part of
 * an answer has arrived.
 * @param resume  called if the leader answers 503; returns whether it has taken over the request
 */
function pass(
  request: FastifyRequest,
  reply: FastifyReply,
  { where, upstream }: Forwarded,
  resume: () => boolean,
  onFailure: (failure: { readonly where: string; readonly isSent: boolean; readonly error?: Error }) => void,
): void {
  const outgoing = reply.raw
  let isSent = false
  let isOver = false
  const connecting = setTimeout(() => upstream.destroy(), CONNECT_TIMEOUT_MS)
  const abort = () => upstream.destroy()
  const fail = (error?: Error): void => {
    clearTimeout(connecting)
    if (isOver) return
    isOver = true
    outgoing.off('close', abort)
    if (!outgoing.destroyed) onFailure({ where, isSent, ...(error && { error }) })
  }
  const connected = (): void => {
    clearTimeout(connecting)
    // A request without a body is complete with its headers.
    isSent = !hasBody(request) && !mayRepeat(request)
  }
  upstream.once('socket', (socket) => {
    // Node.js would write headers that precede their body as UTF-8, and so change their bytes.
    socket.setDefaultEncoding('latin1')
    if (socket.connecting) socket.once('connect', connected)
    else connected()
  })
  upstream.once('continue', () => {
    isSent = true
    if (hasBody(request)) request.raw.pipe(upstream)
    else upstream.end()
  })
  upstream.setTimeout(SILENCE_TIMEOUT_MS, () => upstream.destroy())
  upstream.once('error', fail)
  upstream.once('close', () => fail())
  upstream.once('response', (answer: IncomingMessage) => {
    isOver = true
    if (answer.statusCode === 503 && resume()) return void upstream.destroy()
    reply.hijack()
    outgoing.writeHead(answer.statusCode ?? 502, {
      ...endToEnd(answer.headers),
      ...(isSending(request.raw) && { connection: 'close' }),
    })
    outgoing.flushHeaders()
    answer.pipe(outgoing, { end: false })
    answer.once('end', () => discardBody(request.raw, () => outgoing.end()))
    // If the leader's answer breaks off, the client's connection must break off, too. Otherwise the answer would look
    // complete.
    answer.once('close', () => {
      if (!answer.complete) outgoing.destroy()
    })
  })
  outgoing.once('close', abort)
}

function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const named = String(headers.connection ?? '')
    .toLowerCase()
    .split(',')
  const ends = new Set([...HOP_BY_HOP, ...named.map((name) => name.trim())])
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !ends.has(name)))
}
