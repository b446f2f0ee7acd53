import type { RequiredPermission } from '@gomq/api'
import { InvariantError, VALUE_ELEMENTS_MAX } from '@gomq/protocol'
import { type FastifyInstance, type FastifyReply, type FastifyRequest, fastify } from 'fastify'
import { isAudited } from '../../audited-change.js'
import type { BrokerLog } from '../../broker-log.js'
import { HTTP_CONNECTIONS_MAX, HTTP_SILENCE_MS_MAX } from '../../limits.js'
import type { Handlers } from '../operations/handler.js'
import { type AdminParts, adminHandlers } from '../operations/handlers.js'
import { jobsReviewed } from '../operations/jobs/jobs-reviewed.js'
import type { ServerCertificates } from '../tls/server-certificates.js'
import type { SingleSignOn } from '../users/sign-on/single-sign-on.js'
import { admit } from './access/access.js'
import { AnonymousRequests } from './access/anonymous-requests.js'
import { RequestClients } from './access/forwarded-identity.js'
import { browserGuard } from './access/guard.js'
import { answerTunnels, clientErrorHandler } from './access/malformed-requests.js'
import { NativePortClients } from './access/native-port-clients.js'
import { limitPipelining } from './access/pipelined-requests.js'
import { requesterOf } from './access/requester.js'
import { signInRoutes } from './access/sign-in-routes.js'
import { UncertifiedClients } from './access/uncertified-clients.js'
import { answerBody } from './answer-body.js'
import { beginAudit } from './change-audit.js'
import { consoleRoute } from './console-route.js'
import { isDryRun } from './dry-run.js'
import { inflateBodies } from './fields/body-encoding.js'
import { BodyPace } from './fields/body-pace.js'
import { takeJsonBodies, takeTextBodies } from './fields/json-body.js'
import { RequestMemory } from './fields/request-memory.js'
import { earlyAnswer, isSending } from './fields/unread-body.js'
import { describeKeys, RepeatedRequests, withChangeKey } from './idempotent-requests.js'
import { leaderProxy } from './leader-proxy.js'
import { outputRoute } from './messages/output-route.js'
import { publishBatchRoute, publishCopyRoute, publishRoute } from './messages/publish-route.js'
import { subscribeRoute } from './messages/subscribe-route.js'
import { openApiRoute } from './openapi.js'
import { healthRoutes } from './operating/health-routes.js'
import { metricsRoute } from './operating/metrics-route.js'
import { callerOf, operationRoutes } from './operation-routes.js'
import { errorHandler, sendProblem } from './problem.js'
import type { Route } from './route.js'
import { refuseSqs, SqsRoutes } from './sqs/sqs-routes.js'
import { WaitingRequests } from './waiting-requests.js'

/** Largest size of a request's headers. */
const HEADER_BYTES_MAX = 16 * 1024
/**
 * Time for all headers of a request, so that a client cannot hold a connection by sending a byte a second. For bodies
 * see {@link BodyPace}.
 */
const HEADERS_TIMEOUT_MS = 10_000
/** Interval between checks of {@link HEADERS_TIMEOUT_MS}. */
const TIMEOUT_CHECK_INTERVAL_MS = 5_000
/** How much larger a body may be than the largest message: for escapes, base64 and the other fields. */
const BODY_FACTOR = 1.5
const BODY_OVERHEAD_BYTES: number = 64 * 1024

/** Options of the HTTP server. */
export interface HttpServerOptions extends AdminParts {
  /** Host names, in lower case, that requests may use in addition to `localhost` and IP addresses. */
  readonly httpHosts: readonly string[]
  readonly log: BrokerLog
  /** Undefined: there is no OpenID provider. */
  readonly signOn?: SingleSignOn | undefined
  /** Whether the server also speaks the API of Amazon SQS. */
  readonly hasSqs?: boolean
  /** With certificates this broker forwards requests over TLS; undefined: without TLS. */
  readonly certificates?: ServerCertificates | undefined
  /** Signs and verifies what forwarded requests say about their clients. */
  readonly clusterSecret?: string | undefined
  /** Connections over which only health checks are answered. */
  readonly uncertified?: UncertifiedClients
  /** Connections that came through the native port. */
  readonly nativePort?: NativePortClients
  /** Largest number of connections; further ones are closed. {@link HTTP_CONNECTIONS_MAX} by default. */
  readonly connectionsMax?: number
  /** Largest number of bytes that the bodies and answers of all requests may use together; 256 MiB by default. */
  readonly requestBytesMax?: number
  /** See `MemoryPlan`. */
  readonly requestElementsMax?: number
  /** Longest time that a request waits for a leader; 5 s by default. */
  readonly leaderWaitMs?: number
  /** Counts the requests that wait for jobs or events. */
  readonly waiting?: WaitingRequests
}

/** The HTTP server. It refuses web pages of other origins, and limits the size of every answer. */
export function createHttpServer(options: HttpServerOptions): FastifyInstance {
  const { broker, messageBytesMax, httpHosts, log, requestBytesMax } = options
  const uncertified = options.uncertified ?? new UncertifiedClients()
  const nativePort = options.nativePort ?? new NativePortClients()
  const bodyBytesMax = Math.floor(messageBytesMax * BODY_FACTOR) + BODY_OVERHEAD_BYTES
  const onError = errorHandler(log, (code) => broker.clientMeasures?.handleRefusal(code))
  const server = fastify({
    logger: false,
    bodyLimit: bodyBytesMax,
    // A proxy that replaces `/gomq` by `/` asks for `//console.js`.
    rewriteUrl: ({ url = '' }) => url.replace(/^\/{2,}/, '/'),
    connectionTimeout: HTTP_SILENCE_MS_MAX,
    http: {
      maxHeaderSize: HEADER_BYTES_MAX,
      headersTimeout: HEADERS_TIMEOUT_MS,
      connectionsCheckingInterval: TIMEOUT_CHECK_INTERVAL_MS,
      insecureHTTPParser: false,
      // The guard checks the Host header, and answers with a problem document if it is missing.
      requireHostHeader: false,
    },
    clientErrorHandler: clientErrorHandler(HEADER_BYTES_MAX),
    frameworkErrors: onError,
    forceCloseConnections: 'idle',
    schemaController: { compilersFactory: { buildValidator: () => noSchemas, buildSerializer: () => noSchemas } },
  })
  server.server.maxConnections = options.connectionsMax ?? HTTP_CONNECTIONS_MAX
  answerTunnels(server.server)
  limitPipelining(server.server, server.server.maxConnections, ({ remoteAddress }) =>
    log.warn({ remote: remoteAddress }, 'closed an HTTP connection, because too many requests are pipelined'),
  )
  // Fastify also sends a stream that a serializer returns.
  server.setReplySerializer((answer) => answerBody(answer) as string)
  const held = new RequestMemory(requestBytesMax)
  const pace = new BodyPace()
  const bodyLimits = {
    bytesMax: bodyBytesMax,
    resultBytesMax: bodyBytesMax - BODY_OVERHEAD_BYTES,
    elementsMax: options.requestElementsMax ?? VALUE_ELEMENTS_MAX,
    held,
  }
  takeJsonBodies(server, bodyLimits)
  const waiting = options.waiting ?? new WaitingRequests(server.server.maxConnections)
  const handlers = adminHandlers(options)
  const sqs = options.hasSqs
    ? new SqsRoutes(server, {
        broker,
        handlers,
        log,
        secret: options.sqsSecret,
        callerOf: (request, reply) => callerOf(request, reply, held, waiting),
        takeBodies: (scope) => takeTextBodies(scope, bodyLimits),
      })
    : undefined
  const guard = browserGuard(httpHosts)
  const clients = new RequestClients(options.clusterSecret ?? '')
  server.addHook('onRequest', (request, reply, next) => {
    pace.begin(request.raw)
    reply.raw.once('close', () => {
      pace.end(request.raw)
      held.release(request.raw)
    })
    const { socket } = request.raw
    if (nativePort.has(socket)) next(nativePort.refusalOf(socket, broker.users))
    else next(clients.handleRequest(request) ?? guard(request) ?? uncertified.refusalOf(request))
  })
  const anonymous = new AnonymousRequests(log)
  server.addHook(
    'onRequest',
    leaderProxy(broker, clients, server.server.maxConnections, options.certificates, options.leaderWaitMs),
  )
  if (sqs === undefined) server.addHook('onRequest', refuseSqs)
  server.addHook('onRequest', async (request) => {
    // A URL without a route has no permission of its own. The 404 answer lists routes, so only users get it.
    const { permission = 'user' } = request.routeOptions.config as { readonly permission?: RequiredPermission }
    const token = sqs?.has(request) ? await sqs.tokenOf(request) : undefined
    pace.pause(request.raw)
    try {
      await admit(request, permission, broker, options.authentication, clients, token)
    } finally {
      pace.resume(request.raw)
    }
    if (permission !== 'open' && broker.users?.admitsAnonymous === true) anonymous.handleRequest(request)
  })
  server.addHook('preParsing', inflateBodies(bodyBytesMax))
  server.addHook('onSend', (request, reply, payload, done) => {
    if (!isSending(request.raw) || !(typeof payload === 'string' || Buffer.isBuffer(payload))) return done()
    held.release(request.raw)
    done(null, earlyAnswer(reply, payload))
  })
  server.setErrorHandler(onError)
  sqs?.serve(server)
  const routes = httpRoutes(options, held, uncertified, waiting, handlers)
  server.setNotFoundHandler((request, reply) => {
    const path = request.url.split('?', 1)[0]!
    const here = routes.filter(({ paths }) => paths.includes(path))
    const methods = here.flatMap((route) => (hasHead(route) ? [route.method, 'HEAD'] : [route.method]))
    if (methods.length === 0)
      return sendProblem(
        reply,
        'INVALID_ARGUMENT',
        `there is no such resource; there are ${resourcesNear(path, routes)}`,
        404,
      )
    const allowed = methods.join(', ')
    reply.header('allow', allowed)
    if (request.method === 'OPTIONS') return describeKeys(broker, here, reply)
    return sendProblem(
      reply,
      'INVALID_ARGUMENT',
      `${request.method} is not allowed for this resource; use ${allowed}`,
      405,
    )
  })
  const repeated = new RepeatedRequests(broker)
  for (const route of routes) {
    const exposeHeadRoute = hasHead(route)
    const { permission } = route
    const config = { permission }
    for (const path of route.paths) {
      const handler = (request: FastifyRequest, reply: FastifyReply) => {
        const isDry = isDryRun(route, request)
        const audit = !isDry && isAudited(route) ? beginAudit(broker, log, request) : undefined
        const checked = (answer: unknown) => {
          if (permission !== 'open') requesterOf(request).checkAsked(permission)
          audit?.(answer)
          return answer
        }
        const handle = (memory?: Parameters<Route['handle']>[2]) => {
          const answer = route.handle(request, reply, memory)
          return answer instanceof Promise ? answer.then(checked) : checked(answer)
        }
        if (isDry) return handle()
        const answered = repeated.once(route, request, handle)
        if (!route.dropsJobs) return answered
        return Promise.resolve(answered).then(async (answer) => {
          await jobsReviewed(broker)
          return answer
        })
      }
      if (route.method === 'GET') server.get(path, { exposeHeadRoute, config }, handler)
      else server.route({ method: route.method, url: path, config, handler })
    }
  }
  return server
}

/** Whether a route also answers HEAD. All GET routes with a JSON answer do. */
function hasHead({ method, answers }: Route): boolean {
  return method === 'GET' && answers[200]?.contentType === undefined
}

/**
 * Replaces Fastify's schema compilers, which would take a tenth of a second to load. They are not needed, because
 * routes check their requests and write their answers themselves.
 */
function noSchemas(): never {
  throw new InvariantError('an HTTP route has a schema')
}

/** All HTTP routes. */
export function httpRoutes(
  options: HttpServerOptions,
  held: RequestMemory = new RequestMemory(),
  uncertified: UncertifiedClients = new UncertifiedClients(),
  waiting: WaitingRequests = new WaitingRequests(HTTP_CONNECTIONS_MAX),
  handlers: Handlers = adminHandlers(options),
): Route[] {
  const { broker, messageBytesMax, certificates, alerts } = options
  const routes = [
    publishRoute(broker, messageBytesMax),
    publishBatchRoute(broker, messageBytesMax),
    publishCopyRoute(broker, messageBytesMax),
    subscribeRoute(broker, held, waiting),
    outputRoute(broker, held, waiting),
    ...operationRoutes(handlers, held, waiting),
    ...healthRoutes(broker, uncertified, alerts),
    metricsRoute(broker, certificates, alerts),
    consoleRoute(),
    ...signInRoutes(options.signOn, () => options.broker.users?.count !== 0, options.log),
  ].map(withChangeKey)
  return [...routes, openApiRoute(routes)]
}

/**
 * The routes that a wrong path may have meant. Clients read this list: if it has their route, their address has a wrong
 * prefix, and otherwise the broker is too old.
 */
function resourcesNear(wrong: string, routes: readonly Route[]): string {
  const nounOf = (path: string) => path.split('/', 3).join('/')
  const isNear = (path: string) => wrong.endsWith(path) || nounOf(path) === nounOf(wrong)
  const near = routes.flatMap(({ method, paths }) => paths.filter(isNear).map((path) => `${method} ${path}`))
  return [...near, `${near.length > 0 ? 'and the others' : 'only those'} that GET /v1/openapi.json lists`].join(', ')
}
