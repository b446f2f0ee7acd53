import {
  type AnswerOf,
  HEALTH_ENDPOINT,
  type Health,
  type InputOf,
  OPERATIONS,
  type OperationName,
  type OperationRequest,
  type Page,
  requestOf,
} from '@gomq/api'
import { handleBrokerDate } from './clock.js'
import { RequestError } from './request-error.js'
import { handleUnknownUser, sessionHeaders, sessionReplaced, tokenName } from './session.js'
import { sentenceOf } from './words.js'

/** The body of the broker's answer to a refused request (RFC 9457). */
interface Problem {
  readonly code: string
  readonly detail: string
  readonly field?: string
}

/** A request, and the type of its answer. */
export interface Call<Answer> extends OperationRequest {
  /** Never set. */
  readonly answer?: Answer
}

/** The request for an operation of the broker. */
export function call<Name extends OperationName>(name: Name, input: InputOf<Name>): Call<AnswerOf<Name>> {
  return requestOf(OPERATIONS[name], input)
}

/** The request for the broker's health. */
export const HEALTH: Call<Health> = requestOf(HEALTH_ENDPOINT, {})

/** A request fails after this time. The longest search of the broker takes 20 s. */
const TIMEOUT_MS = 30_000
const WRONG_PASSWORD = 'The name or the password is wrong.'
/** The text of a {@link RequestError} after a lost connection. */
export const UNREACHABLE = 'The broker cannot be reached.'
const NO_ANSWER = 'The broker did not answer. The change may still have been made.'

/** Options of {@link ask}. */
export interface AskOptions {
  readonly signal?: AbortSignal
  /** Replace those of the session. */
  readonly headers?: Readonly<Record<string, string>>
  /** The body as JSON text, in place of the request's. */
  readonly json?: string
  readonly timeoutMs?: number | undefined
  /** Gets the broker's warning about a change that has succeeded. */
  readonly onWarning?: (text: string) => void
}

/**
 * Sends a request to the broker.
 * @throws RequestError  the broker refuses, cannot be reached, or does not answer in time
 */
export async function ask<Answer>({ method, url, body }: Call<Answer>, options: AskOptions = {}): Promise<Answer> {
  const { signal, headers, json = body && JSON.stringify(body) } = options
  const timeout = AbortSignal.timeout(options.timeoutMs ?? TIMEOUT_MS)
  try {
    const response = await send(url, {
      method,
      signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
      headers: { ...(json && { 'content-type': 'application/json' }), ...headers },
      body: json ?? null,
    })
    const warning = response.headers.get('gomq-warning')
    if (warning !== null) options.onWarning?.(warning)
    return (await response.json()) as Answer
  } catch (error) {
    if (error instanceof RequestError) throw error
    throw new RequestError(method === 'GET' ? UNREACHABLE : NO_ANSWER)
  }
}

/** Like {@link ask}, for all pages of a list. The request must have a query. */
export async function askAllPages<Entry>(request: Call<Page<Entry>>, options?: AskOptions): Promise<Page<Entry>> {
  const items: Entry[] = []
  for (let { url } = request; ;) {
    const page = await ask({ ...request, url }, options)
    items.push(...page.items)
    if (page.next === undefined) return { items }
    url = `${request.url}&after=${encodeURIComponent(page.next)}`
  }
}

/** The header with which the broker makes a change once, however often it is sent. Each call makes a new key. */
export function onceHeader(): Record<string, string> {
  // `randomUUID` is missing on pages without TLS.
  return { 'idempotency-key': crypto.getRandomValues(new Uint32Array(4)).join('-') }
}

/** Sends a request with the session's headers. @throws RequestError  the broker refuses */
export async function send(url: string, request: RequestInit & { headers: Record<string, string> }): Promise<Response> {
  const [token, sentMs] = [tokenName(), Date.now()]
  // The address is relative, so that a proxy can serve the console under any path.
  const response = await fetch(`.${url}`, { ...request, headers: { ...sessionHeaders(), ...request.headers } })
  handleBrokerDate(response.headers.get('date'), sentMs, Date.now())
  const { ok, status } = response
  const isRead = (request.method ?? 'GET') === 'GET'
  if (isRead && !('authorization' in request.headers)) {
    await sessionReplaced()
    // This answer was for the session before.
    if (tokenName() !== undefined && tokenName() !== token) return send(url, request)
  }
  if (ok) return response
  // A wrong password in a form does not end the session.
  if (status === 401 && 'authorization' in request.headers) throw new RequestError(WRONG_PASSWORD, status)
  // Neither does the refusal of a request from before the sign-in. Nor that of `/version`, which a follower
  // answers itself, perhaps before it knows a new token.
  if (status === 401 && token === tokenName() && url !== '/version') handleUnknownUser()
  const problem = (await response.json().catch(() => undefined)) as Problem | undefined
  // An error without a problem document comes from a proxy.
  if (problem?.detail === undefined && (status >= 500 || status === 404))
    throw new RequestError(isRead ? UNREACHABLE : NO_ANSWER)
  throw new RequestError(
    sentenceOf(problem?.detail ?? `the broker answered with status ${status}`),
    status,
    problem?.field,
  )
}
