import { request as requestWith } from 'node:http'
import { text as textOf } from 'node:stream/consumers'
import { ERROR_TABLE, type ErrorCode, GomqError } from '@gomq/client'
import type { TlsCredentials } from '@gomq/protocol'
import { CertificateError, TlsAgent, tlsCredentials } from '@gomq/protocol/node'
import { usageError } from '../output/exit.js'
import { type ConnectionFlags, NO_HTTP } from '../program/options.js'
import { passwordOf, tlsOptionsOf, withLoginAdvice } from './connection-options.js'

/** Milliseconds to wait for an answer. The broker itself gives up a request after the same time. */
const ANSWER_TIMEOUT_MS = 30_000

/** Address of the broker's HTTP API, and the credentials for it. */
export interface BrokerHttp
  extends Pick<ConnectionFlags, 'username' | 'password' | 'passwordFile' | 'ca' | 'cert' | 'certKey'> {
  /** Such as `http://127.0.0.1:8000`. */
  readonly http: string
}

/** The default port, which is left out of URLs. */
const HTTPS_PORT = 443

/** A request that is not a plain GET. */
export interface BrokerRequest {
  readonly method: 'POST' | 'PUT' | 'DELETE'
  /** Sent as JSON. */
  readonly body?: unknown
}

/**
 * Sends a request to the broker's HTTP API and returns the JSON of an answer with status 200.
 * @throws GomqError UNAVAILABLE     no server answers
 * @throws GomqError PROTOCOL_ERROR  the server that answers is not a GoMQ broker
 * @throws GomqError                 the error that the broker answers with
 */
export async function askBroker(broker: BrokerHttp, path: string, request?: BrokerRequest): Promise<unknown> {
  const { http: base, username } = broker
  if (base === NO_HTTP)
    throw usageError(
      "this command needs the broker's HTTP address, but GOMQ_HTTP or --http says that there is none; name one with --http host:port",
    )
  const headers = {
    accept: 'application/json',
    ...(request?.body !== undefined && { 'content-type': 'application/json' }),
    ...(username !== undefined && { authorization: basic(username, passwordOf(broker) ?? '') }),
  }
  const sent = {
    method: request?.method ?? 'GET',
    headers,
    ...(request?.body !== undefined && { body: JSON.stringify(request.body) }),
  }
  const isTls = base.startsWith('https:')
  const credentials = isTls ? tlsCredentials(tlsOptionsOf(broker)) : undefined
  const { status, text } = await (credentials === undefined
    ? fetchPlain(`${base}${path}`, sent)
    : fetchTls(`${base}${path}`, sent, credentials)
  ).catch((cause: unknown) => {
    throw explainFetchFailure(cause, base)
  })
  let body: unknown
  try {
    body = JSON.parse(text)
  } catch {
    throw noBroker(base, `status ${status} without JSON`)
  }
  if (status === 200) return body
  if (isProblem(body)) {
    const code = Object.hasOwn(ERROR_TABLE, body.code) ? (body.code as ErrorCode) : 'UNSPECIFIED'
    throw withLoginAdvice(new GomqError(code, body.detail), broker)
  }
  throw noBroker(base, `status ${status}`)
}

interface SentRequest {
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string
}

interface Answer {
  readonly status: number
  readonly text: string
}

async function fetchPlain(url: string, sent: SentRequest): Promise<Answer> {
  const response = await fetch(url, { ...sent, redirect: 'manual', signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) })
  return { status: response.status, text: await response.text() }
}

/**
 * Sends a request over TLS with the given certificates, because `fetch` has no option for them. Fails with errors like
 * those of `fetch`.
 */
function fetchTls(url: string, { method, headers, body = '' }: SentRequest, tls: TlsCredentials): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS)
    // After a timeout, `node:http` fails with an `AbortError`, and `fetch` with the signal's reason.
    const fail = (cause: Error) => reject(signal.aborted ? signal.reason : new TypeError('fetch failed', { cause }))
    const agent = new TlsAgent(() => tls, ANSWER_TIMEOUT_MS)
    // The agent makes the TLS connection.
    const { hostname, port, pathname, search } = new URL(url)
    const host = hostname.replace(/^\[(.*)\]$/, '$1')
    const path = pathname + search
    requestWith({ host, port: port || HTTPS_PORT, path, method, headers, agent, signal }, (response) =>
      textOf(response).then((text) => resolve({ status: response.statusCode ?? 0, text }), fail),
    )
      .on('error', fail)
      .end(body)
  })
}

function basic(username: string, password: string): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
}

/**
 * Fields as a query string, with spaces as `%20`. The usual `+` for a space would not work: in a topic the broker reads
 * it as a wildcard. Undefined fields are left out.
 */
export function queryOf(fields: Readonly<Record<string, string | number | boolean | undefined>>): string {
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) query.set(name, String(value))
  return query.toString().replaceAll('+', '%20')
}

function isProblem(body: unknown): body is { readonly code: string; readonly detail: string } {
  if (typeof body !== 'object' || body === null || !('code' in body) || !('detail' in body)) return false
  return typeof body.code === 'string' && typeof body.detail === 'string'
}

/** Turns a failure of `fetch` into an error that says what to do. */
export function explainFetchFailure(failure: unknown, base: string): GomqError {
  const where = base.replace(/^https?:\/\//, '')
  const cause = (failure as Error).cause as NodeJS.ErrnoException | undefined
  const refuse = (code: ErrorCode, message: string) => new GomqError(code, message, { cause: failure })
  if ((failure as Error).name === 'TimeoutError')
    return refuse('TIMEOUT', `the broker at ${where} did not answer within ${ANSWER_TIMEOUT_MS / 1000} seconds`)
  if (cause instanceof CertificateError) return refuse('UNAVAILABLE', `the broker at ${where} ${cause.message}`)
  if (cause?.message === 'bad port')
    return refuse('INVALID_ARGUMENT', `${where} has a port that no HTTP client uses; let the broker listen on another`)
  switch (cause?.code) {
    case 'ECONNREFUSED':
      return refuse(
        'UNAVAILABLE',
        `no broker answers HTTP at ${where}; start one there (npx gomq) or name another with --http host:port`,
      )
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return refuse(
        'UNAVAILABLE',
        `the host of ${where} cannot be found; give the broker's address with --http host:port`,
      )
    case 'UND_ERR_SOCKET':
      return noBroker(base, 'it ends the connection', failure)
    default:
      // Some versions of Node.js give this error no code.
      if (cause?.name === 'HTTPParserError' || cause?.code?.startsWith('HPE_') === true)
        return noBroker(base, 'it does not speak HTTP', failure)
      return refuse(
        'UNAVAILABLE',
        `no broker answers HTTP at ${where} (${cause?.message ?? (failure as Error).message}); is it running, and is --http right?`,
      )
  }
}

/** The error for a server that is not a broker's HTTP API. */
export function noBroker(base: string, why: string, cause?: unknown): GomqError {
  const where = base.replace(/^https?:\/\//, '')
  const message = `the server at ${where} is not a broker's HTTP (${why}); give the broker's HTTP address with --http host:port`
  return new GomqError('PROTOCOL_ERROR', message, { cause })
}
