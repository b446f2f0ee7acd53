import { GomqError } from '@gomq/protocol'
import type { SqsAnswer, SqsRequest } from '@gomq/sqs'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { logChange } from '../../../audited-change.js'
import type { Broker } from '../../../broker.js'
import type { BrokerLog } from '../../../broker-log.js'
import type { Caller, Handlers } from '../../operations/handler.js'
import { clientHostOf, clientOf } from '../access/forwarded-identity.js'
import { auditOf } from '../access/requester.js'
import { streamOf } from '../answer-body.js'
import { answerProblemsWith } from '../problem.js'
import { Polls } from './polls.js'
import { type SqsMemory, SqsQueues } from './sqs-queues.js'

/** Older SDKs post to the URL of the queue, and newer ones to the root. */
const QUEUE_PATH = '/:account(^\\d+$)/:queue'

/** A follower treats the requests as a worker's: they may wait for long, and their clients repeat them. */
const CONFIG = { permission: 'subscribe', isSqs: true }

/** What the routes share with those of the HTTP API. */
interface SqsParts {
  readonly broker: Broker
  readonly handlers: Handlers
  readonly log: BrokerLog
  /** See `--sqs-secret`. */
  readonly secret: string | undefined
  callerOf(request: FastifyRequest, reply: FastifyReply): Caller
  /** Makes the routes of this scope get their bodies as text. */
  takeBodies(scope: FastifyInstance): void
}

/** The API of Amazon SQS on the HTTP server. Its translator is loaded at the first request. */
export class SqsRoutes {
  readonly #parts: SqsParts
  readonly #memory: SqsMemory = { polls: new Polls(), moveTasks: new Map() }
  /** The signatures that wait for their bodies. */
  readonly #proofs = new WeakMap<FastifyRequest, (body: string, nowMs: number) => void>()
  #loaded: ReturnType<typeof load> | undefined

  /** Must come before all hooks that refuse requests. */
  constructor(server: FastifyInstance, parts: SqsParts) {
    this.#parts = parts
    server.addHook('onRequest', (request, reply, next) => {
      if (this.has(request)) answerProblemsAsSqs(request, reply)
      next()
    })
  }

  /** Adds the routes. Must come after all hooks. */
  serve(server: FastifyInstance): void {
    void server.register(async (scope) => {
      this.#parts.takeBodies(scope)
      const handler = (request: FastifyRequest, reply: FastifyReply) => this.#answer(request, reply)
      scope.route({ method: 'POST', url: '/', config: CONFIG, handler })
      scope.route({ method: ['GET', 'POST'], url: QUEUE_PATH, config: CONFIG, handler })
    })
  }

  /** Whether a request is meant for SQS. A GET with an action must be refused, and not get the console. */
  has({ routeOptions, url }: FastifyRequest): boolean {
    return 'isSqs' in routeOptions.config || /^\/\?(.*&)?Action=/.test(url)
  }

  /**
   * The token in the request's access key id; null: the request has no user. Its signature is checked once the body
   * has arrived.
   * @throws GomqError AUTH_FAILED
   */
  async tokenOf(request: FastifyRequest): Promise<string | null> {
    const claim = (await this.#door()).keys.claimOf(sqsRequestOf(request), this.#parts.broker.users)
    if (claim === undefined) return null
    this.#proofs.set(request, claim.prove)
    return claim.token
  }

  async #answer(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const { broker, handlers, log, callerOf } = this.#parts
    const { answerRequest } = await this.#door()
    const body = String(request.body ?? '')
    this.#proofs.get(request)?.(body, Date.now())
    const caller = callerOf(request, reply)
    // No SDK shows the header of a warning.
    const warn = (warning: string) => {
      caller.warn?.(warning)
      log.warn({ ...auditOf(request), warning }, 'a change by an SQS client has not taken full effect')
    }
    const queues = new SqsQueues(broker, handlers, this.#memory, { ...caller, warn }, (change, queue, answer) =>
      logChange(log, { ...auditOf(request), request: `SQS ${change}` }, { queue }, { ...answer }),
    )
    send(reply, await answerRequest(sqsRequestOf(request), body, queues))
    // Otherwise Fastify would end a stream that has not started yet.
    return reply
  }

  #door(): ReturnType<typeof load> {
    this.#loaded ??= load(this.#parts.secret)
    return this.#loaded
  }
}

/** The hook of a broker that does not serve SQS. It tells an SQS client so, in a form that its SDK shows. */
export function refuseSqs(request: FastifyRequest, reply: FastifyReply, next: (error?: Error) => void): void {
  const { authorization, 'x-amz-target': target = '' } = request.headers
  const isSqs =
    request.is404 && (authorization?.includes('/sqs/aws4_request') || String(target).startsWith('AmazonSQS.'))
  if (!isSqs) return void next()
  answerProblemsAsSqs(request, reply)
  next(new GomqError('UNSUPPORTED_FEATURE', 'This broker does not serve SQS. Start every broker with --sqs on.'))
}

function answerProblemsAsSqs(request: FastifyRequest, reply: FastifyReply): void {
  answerProblemsWith(request, (error) => {
    import('@gomq/sqs').then(
      ({ errorAnswer }) => void send(reply, errorAnswer(sqsRequestOf(request), error)),
      () => void reply.code(500).send(),
    )
    return reply
  })
}

async function load(secret: string | undefined) {
  const { AccessKeys, answerRequest } = await import('@gomq/sqs')
  return { keys: new AccessKeys(secret), answerRequest }
}

function sqsRequestOf(request: FastifyRequest): SqsRequest {
  const { method, url, headers } = request
  // Any client may claim a proxy that ends TLS, because that only changes the URLs in its own answer.
  const scheme = headers['x-forwarded-proto'] === 'https' ? 'https' : clientOf(request).scheme
  return { method, url, headers, scheme, host: clientHostOf(request) }
}

function send(reply: FastifyReply, { status, headers, body }: SqsAnswer): void {
  // For a text, Fastify would add a charset to the content type.
  void reply
    .code(status)
    .headers(headers)
    .send(typeof body === 'string' ? Buffer.from(body) : streamOf(body))
}
