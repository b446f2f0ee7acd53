import { createHash, createHmac } from 'node:crypto'
import { type Field, KEYED_METHODS_HEADER, KEYS_SINCE_HEADER, OPERATIONS } from '@gomq/api'
import { withheldAnswer } from '@gomq/engine'
import { decodeUtf8, type ErrorCode, encodeUtf8, GomqError } from '@gomq/protocol'
import { answerText } from '@gomq/protocol/node'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Broker } from '../../broker.js'
import type { Grant, Requester } from '../operations/requester.js'
import type { RequestMemory } from '../operations/stored-change.js'
import { requesterOf } from './access/requester.js'
import { IDEMPOTENCY_KEY } from './messages/idempotency-key.js'
import { sendProblem } from './problem.js'
import type { Route } from './route.js'

/** The header `Idempotency-Key` of a request that changes something other than by publishing. */
const CHANGE_KEY: Field<string> = {
  ...IDEMPOTENCY_KEY,
  schema: {
    ...IDEMPOTENCY_KEY.schema,
    description: 'Makes the change once however often the request is sent, and repeats the first answer, for a day.',
  },
}

/** The same for `take`. Its leases have the key, so its answer with the messages is not stored again. */
const TAKE_KEY: Field<string> = {
  ...IDEMPOTENCY_KEY,
  schema: {
    ...IDEMPOTENCY_KEY.schema,
    description: 'A repeat gets the same messages and receipts, as long as their leases last.',
  },
}

/** Paths whose requests and answers may have passwords or tokens, which must not be stored. */
const SECRET_PATHS: readonly string[] = ['/v1/users', '/v1/tokens']

/** After these errors the change may have been made. */
const UNSURE_CODES: readonly ErrorCode[] = ['OUTCOME_UNKNOWN', 'NOT_LEADER', 'NO_LEADER', 'SHUTTING_DOWN']

/** What is stored for a key, as JSON. It is empty after a refusal, and has no answer while the request runs. */
interface Remembered {
  /** A hash of the request. */
  readonly request?: string
  readonly answer?: unknown
  /** How far a request has come that makes its change in steps. */
  readonly progress?: unknown
  /** The permissions that the answer was made with. */
  readonly grants?: readonly Grant[]
}

/** Adds the header `Idempotency-Key` to a route that changes something, unless it handles that header itself. */
export function withChangeKey(route: Route): Route {
  const { method, paths, headers, problems = [] } = route
  if (method === 'GET' || headers?.['Idempotency-Key'] !== undefined) return route
  if (paths.includes(OPERATIONS.takeMessages.path)) return { ...route, headers: { 'Idempotency-Key': TAKE_KEY } }
  // The other requests of workers are safe to repeat.
  if (route.permission === 'subscribe') return route
  // A key belongs to a user, and the answer to a sign-in has a token.
  if (route.permission === 'open') return route
  if (method !== 'DELETE' && paths.some((path) => SECRET_PATHS.includes(path))) return route
  const all = [...new Set([...problems, 409])]
  return { ...route, headers: { ...headers, 'Idempotency-Key': CHANGE_KEY }, problems: all }
}

/** Answers `OPTIONS` for the routes of a path: tells a client which changes it may send again with their key. */
export function describeKeys(broker: Broker, routes: readonly Route[], reply: FastifyReply): FastifyReply {
  // Only the leader knows which answers it keeps.
  if (broker.state !== 'serving')
    return sendProblem(reply, 'NO_LEADER', 'no leader takes clients at the moment; try again in a moment')
  const keyed = routes.filter(hasChangeKey).map(({ method }) => method)
  if (broker.hasLostAnswers) reply.header(KEYS_SINCE_HEADER, broker.cluster.epoch)
  return reply.code(204).header(KEYED_METHODS_HEADER, keyed.join(', ')).send()
}

function hasChangeKey({ headers }: Route): boolean {
  return headers?.['Idempotency-Key'] === CHANGE_KEY
}

/**
 * Runs a request with an `Idempotency-Key` once, and repeats its answer. The routes of `STORED_CHANGES` store the
 * answer with their change. For the others a mark is stored first, so that not even a crash lets the request run twice.
 */
export class RepeatedRequests {
  readonly #broker: Broker
  /** For each key in use: settles when its last request has ended. */
  readonly #running = new Map<string, Promise<unknown>>()

  constructor(broker: Broker) {
    this.#broker = broker
  }

  /**
   * Returns the answer of `handle`, or the one that the request got before.
   * @param handle  returns the answer as a value for JSON
   * @throws GomqError IDEMPOTENCY_KEY_REUSED, NOT_AUTHORIZED, OUTCOME_UNKNOWN, or the error of `handle`
   */
  once(route: Route, request: FastifyRequest, handle: (memory?: RequestMemory) => unknown): unknown {
    const header = request.headers['idempotency-key']
    if (header === undefined) return handle()
    const isChange = hasChangeKey(route)
    if (!isChange && !route.storesAnswer?.(request)) return handle()
    const user = namesItsJobs(route, request) ? '' : (requesterOf(request).user ?? '')
    const named = `${user}\0${CHANGE_KEY.parse(header, 'Idempotency-Key')}`
    const content = JSON.stringify([request.method, request.url, request.body], bigintAsText)
    const hash = createHmac('sha256', named).update(content).digest('base64')
    // A script may send one key with different changes, so the content of a change is part of its key.
    const key = isChange ? hash : createHash('sha256').update(named).digest('base64')
    const requester = requesterOf(request)
    const run = async () => {
      const bytes = await this.#broker.command(({ answers }) => answers.get(key))
      const known: Remembered = bytes === undefined ? {} : JSON.parse(decodeUtf8(bytes))
      if (known.request !== undefined && known.progress === undefined) return answerOf(known, hash, requester)
      return route.usesMemory
        ? this.#runWithMemory(key, hash, known.progress, requester, handle)
        : this.#runAfterMark(key, hash, requester, handle)
    }
    const answer = this.#running.get(key)?.then(run, run) ?? run()
    this.#running.set(key, answer)
    return answer.finally(() => this.#running.get(key) === answer && this.#running.delete(key))
  }

  async #runWithMemory(
    key: string,
    request: string,
    progress: unknown,
    requester: Requester,
    handle: (memory: RequestMemory) => unknown,
  ): Promise<unknown> {
    const grants = requester.noteGrants()
    let isStored = false
    const answer = await handle({
      progress,
      record: ({ answers }, outcome) => {
        isStored = 'answer' in outcome
        return answers.record(key, encoded({ request, ...outcome, grants: grants() }), this.#broker.nowMs())
      },
    })
    // The request has changed nothing, or has stored only its progress.
    if (!isStored) await this.#store(key, { request, answer, grants: grants() })
    return answer
  }

  async #runAfterMark(key: string, request: string, requester: Requester, handle: () => unknown): Promise<unknown> {
    await this.#store(key, { request })
    const grants = requester.noteGrants()
    const answer = await new Promise((resolve) => resolve(handle())).catch(async (error: unknown) => {
      if (error instanceof GomqError && !UNSURE_CODES.includes(error.code)) await this.#store(key, {})
      throw error
    })
    // A route that has sent a problem itself returns nothing.
    await this.#store(key, answer === undefined ? {} : { request, answer, grants: grants() })
    return answer
  }

  #store(key: string, remembered: Remembered): Promise<void> {
    return this.#broker.command(({ answers }, nowMs) => answers.put(key, encoded(remembered), nowMs))
  }
}

/**
 * Whether the request adds jobs whose ids the client has chosen. Any process may repeat such a request from an outbox,
 * so its key holds for all users. A repeat still needs the permissions of the first request.
 */
function namesItsJobs({ method, paths }: Route, { body }: FastifyRequest): boolean {
  const adds = [OPERATIONS.addJob, OPERATIONS.addJobs].some(
    (each) => each.method === method && paths.includes(each.path),
  )
  const given = body as { id?: unknown; jobs?: ({ id?: unknown } | null)[] } | null | undefined
  return adds && typeof (given?.id ?? given?.jobs?.[0]?.id) === 'string'
}

function encoded(remembered: Remembered): Uint8Array {
  return encodeUtf8(answerText(remembered))
}

/** @throws GomqError IDEMPOTENCY_KEY_REUSED, NOT_AUTHORIZED, OUTCOME_UNKNOWN */
function answerOf(known: Remembered, request: string, requester: Requester): unknown {
  if (known.request !== request)
    throw new GomqError(
      'IDEMPOTENCY_KEY_REUSED',
      'the idempotency key belongs to another request; choose a new key for each change',
    )
  if (known.grants?.some((grant) => requester.refusalOf(...grant) !== undefined)) throw withheldAnswer()
  if (known.answer !== undefined) return known.answer
  throw new GomqError(
    'OUTCOME_UNKNOWN',
    'the broker stopped while it handled the first request with this idempotency key; check whether the change was made, and if not, send it with a new key',
  )
}

function bigintAsText(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? `${value}n` : value
}
