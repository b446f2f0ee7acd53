import { randomUUID } from 'node:crypto'
import {
  type AnswerOf,
  type EntryOf,
  type InputOf,
  KEYED_METHODS_HEADER,
  KEYS_SINCE_HEADER,
  type ListName,
  OPERATIONS,
  type OperationName,
  type Page,
  requestOf,
} from '@gomq/api'
import { GomqError, type PlainCredentials, type TlsCredentials } from '@gomq/protocol'
import { isOldVersion } from '../../session/broker-version.js'
import { asRepeatable, repeatAdvice } from '../../session/repeatable.js'
import { abortError, onAbort } from '../abort.js'
import { after } from '../timer.js'
import type { AdminAddress } from './admin-address.js'
import { exchange, type HttpAnswer, type HttpRequest, openAdminConnection } from './admin-connection.js'
import { type AddressAdvice, AdminFailures, isPassing } from './admin-failures.js'
import { jsonText } from './json-text.js'
import { isRepeatableOperation } from './repeatable-operations.js'

/** Milliseconds for a call with all its attempts. The broker itself gives up a request after the same time. */
const TIMEOUT_MS_DEFAULT = 30_000
/** Milliseconds for an address to accept a connection, handshakes included. */
const CONNECT_TIMEOUT_MS = 5_000
/** Milliseconds after which a request that may be resent goes to another address. It doubles each time. */
const PATIENCE_MS = 5_000
/** The first and the longest pause between two rounds over all addresses, in ms. */
const PAUSE_MS_MIN = 50
const PAUSE_MS_MAX = 500

/** An erasure reads the archive, so by default only its failures have the usual limit, and not its work. */
const ERASURE_MS_MAX = 86_400_000

const ADVICE: AddressAdvice = { http: "as in admin('http://host:8000')", native: "as in admin('gomq://host:9000')" }

/** The addresses whose broker is new enough. Transports share them, because a program may make one for each call. */
const checkedAddresses = new Set<string>()

/** Options of an {@link AdminTransport}. */
export interface AdminTransportOptions {
  /** The brokers, at least one. Read for each call. */
  addresses(): readonly AdminAddress[]
  /** Undefined: by the certificate, or without a user. */
  readonly login?: PlainCredentials | { readonly token: string } | undefined
  /** For addresses with TLS. */
  readonly credentials: TlsCredentials
  /** Milliseconds for a call with all its attempts; 30,000 by default. */
  readonly timeoutMs?: number | undefined
  /**
   * Whether a broker is known to be there, so that calls wait for it if it cannot be reached. Otherwise they fail at
   * once, until a broker has answered.
   */
  readonly isReached?: boolean
  readonly advice?: AddressAdvice
  /** Gets the broker's warning about a change that has succeeded. */
  readonly onWarning?: (text: string) => void
}

/** Options of one call. */
export interface CallOptions {
  /** Ends the call with `ABORTED`. A change may still be made. */
  readonly signal?: AbortSignal | undefined
}

/** One call, over all its attempts. */
interface Call {
  readonly operation: (typeof OPERATIONS)[OperationName]
  readonly request: HttpRequest
  /** The idempotency key; undefined for a read or a dry run. */
  readonly key: string | undefined
  /** Fires when the caller aborts, or the time is over. */
  readonly signal: AbortSignal
  /** Whether the change may have been made. */
  isInDoubt: boolean
  /** False once a change was sent to a broker that keeps no answer for it. */
  mayResend: boolean
  /** The leader's last word on the epoch before which it may have forgotten keys. */
  keysSince?: unknown
  patienceMs: number
  /** For how long the request asks the broker to wait. */
  readonly waitMs: number
}

/**
 * Calls the operations of the admin API. After a lost answer, a restart or an election it sends a request again: a read
 * as it is, and a change with its idempotency key, but only to a broker that keeps the answer for that key.
 */
export class AdminTransport {
  readonly #options: AdminTransportOptions
  readonly #headers: Readonly<Record<string, string>>
  /** The address that has answered last. */
  #preferred: AdminAddress | undefined

  constructor(options: AdminTransportOptions) {
    this.#options = options
    const { login } = options
    this.#headers = { accept: 'application/json', ...(login && { authorization: authorizationOf(login) }) }
  }

  /**
   * Calls an operation, and returns its answer.
   * @throws GomqError OUTCOME_UNKNOWN  a change may or may not have been made
   * @throws GomqError UNAVAILABLE, TIMEOUT  no broker answers, and nothing was changed
   * @throws GomqError UNSUPPORTED_VERSION  the broker is too old
   * @throws GomqError PROTOCOL_ERROR   the server is not a broker
   * @throws GomqError ABORTED, or the error that the broker answers with
   */
  async call<Name extends OperationName>(
    name: Name,
    input: InputOf<Name>,
    { signal }: CallOptions = {},
  ): Promise<AnswerOf<Name>> {
    if (signal?.aborted) throw abortError(signal, name)
    const operation = OPERATIONS[name]
    const { method, url, body } = encoded(name, input)
    const isChange = method !== 'GET' && !('dryRun' in operation.input && 'dryRun' in input && input.dryRun === true)
    const headers = { ...this.#headers, ...(body !== undefined && { 'content-type': 'application/json' }) }
    // The time for which the broker is asked to wait is no silence.
    const waitMs = ('waitMs' in input && Number(input.waitMs)) || 0
    const isLong = name === 'eraseMessages' && this.#options.timeoutMs === undefined
    const limit = limited(signal, isLong ? ERASURE_MS_MAX : this.#timeoutMs + waitMs)
    const call: Call = {
      operation,
      request: { method, url, headers, body },
      key: isChange ? randomUUID() : undefined,
      signal: limit.signal,
      isInDoubt: false,
      mayResend: true,
      patienceMs: PATIENCE_MS,
      waitMs,
    }
    try {
      return (await this.#persist(call)) as AnswerOf<Name>
    } catch (error) {
      if (signal?.aborted) throw abortError(signal, name)
      const failure = GomqError.from(error)
      if (!call.isInDoubt && failure.code !== 'OUTCOME_UNKNOWN') throw error
      // The broker may doubt whether a removed job has started. A second removal would hide that.
      const isUnsureRemoval = failure.code === 'OUTCOME_UNKNOWN' && (name === 'removeJob' || name === 'removeJobs')
      const retriable = !isUnsureRemoval && isRepeatableOperation(name, input)
      if (!call.isInDoubt) throw retriable ? asRepeatable(failure) : failure
      const message = `it is not known whether the change was made (${failure.message}); ${repeatAdvice(retriable)}`
      throw new GomqError('OUTCOME_UNKNOWN', message, { cause: error, retriable })
    } finally {
      limit.stop()
    }
  }

  /** The pages of a list, from `input.after` on. Each page is one call. A page may be empty. */
  async *pages<Name extends ListName>(
    name: Name,
    input: InputOf<Name>,
    options?: CallOptions,
  ): AsyncGenerator<Page<EntryOf<Name>>, void, undefined> {
    for (let asked = input; ;) {
      const page = (await this.call(name, asked, options)) as Page<EntryOf<Name>>
      yield page
      if (page.next === undefined) return
      asked = { ...input, after: page.next }
    }
  }

  get #timeoutMs(): number {
    return this.#options.timeoutMs ?? TIMEOUT_MS_DEFAULT
  }

  /** Tries the addresses in turn, round after round. */
  async #persist(call: Call): Promise<unknown> {
    let last: GomqError | undefined
    let pausedMs = 0
    for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      const addresses = this.#options.addresses()
      const first = Math.max(0, addresses.indexOf(this.#preferred!))
      const failures: GomqError[] = []
      for (const address of [...addresses.slice(first), ...addresses.slice(0, first)]) {
        const attempt = { call, address, isConnected: false, hasOthers: addresses.length > 1 }
        try {
          return await this.#attempt(attempt)
        } catch (error) {
          const failure = GomqError.from(error)
          // An attempt that the deadline has cut short says less than the one before it.
          if (call.signal.aborted) throw last ?? failure
          // What keeps the client from connecting may be different at another address.
          if (!call.mayResend || (attempt.isConnected && !isPassing(failure))) throw failure
          failures.push(failure)
        }
      }
      const passing = failures.find(isPassing)
      const lasting = failures.find((failure) => !isPassing(failure))
      const isReached = this.#options.isReached === true || this.#preferred !== undefined
      last = lasting ?? passing
      if (passing === undefined || !isReached || pausedMs > this.#timeoutMs + call.waitMs) throw last
      pausedMs += pauseMs
      await pause(pauseMs, call.signal)
    }
  }

  async #attempt(attempt: Attempt): Promise<unknown> {
    const { call, address } = attempt
    const { request, key } = call
    await this.#checkVersion(attempt)
    const isKeyed = key !== undefined && (await this.#keepsAnswer(attempt))
    const wasInDoubt = call.isInDoubt
    if (wasInDoubt && !isKeyed) {
      call.mayResend = false
      throw new GomqError('UNAVAILABLE', `the answer was lost, and the broker at ${address.text} has not kept it`)
    }
    const keyed = isKeyed ? { ...request, headers: { ...request.headers, 'idempotency-key': key } } : request
    const { status, headers, body } = await this.#send(attempt, keyed, () => {
      call.isInDoubt = key !== undefined
      call.mayResend = key === undefined || isKeyed
    })
    if (status === 200 && body !== undefined) {
      if (key !== undefined && headers['gomq-warning']) this.#options.onWarning?.(String(headers['gomq-warning']))
      return body
    }
    const error = this.#failuresOf(address).ofAnswer(status, body)
    // The first attempt may itself have ended the login or the permission, so these refusals say nothing about it.
    const isAboutLogin = error.code === 'AUTH_FAILED' || error.code === 'NOT_AUTHORIZED'
    if (!isPassing(error) && !(wasInDoubt && isAboutLogin)) call.isInDoubt = false
    throw error
  }

  /** Asks for the version of the broker at an address, until it has told one that is new enough. */
  async #checkVersion(attempt: Attempt): Promise<void> {
    const { call, address } = attempt
    if (checkedAddresses.has(address.text) || call.operation === OPERATIONS.getVersion) return
    const probe = { method: 'GET', url: OPERATIONS.getVersion.path, headers: this.#headers }
    const { status, body } = await this.#send(attempt, probe)
    // After any other refusal, the call itself gets the error that fits it.
    if (status === 401 || status > 501) throw this.#failuresOf(address).ofAnswer(status, body)
    const version: unknown = Object(body).gomq
    if (typeof version !== 'string') return
    if (isOldVersion(version)) throw this.#failuresOf(address).tooOld(version)
    checkedAddresses.add(address.text)
  }

  /** Asks whether the leader keeps its answer to this change, and would still have that to an earlier attempt. */
  async #keepsAnswer(attempt: Attempt): Promise<boolean> {
    const { call, address } = attempt
    const probe = { method: 'OPTIONS', url: call.operation.path, headers: this.#headers }
    const { status, headers, body } = await this.#send(attempt, probe)
    if (status === 401 || status > 501) throw this.#failuresOf(address).ofAnswer(status, body)
    const keysSince = headers[KEYS_SINCE_HEADER]
    if (call.isInDoubt && keysSince !== undefined && keysSince !== call.keysSince) return false
    call.keysSince = keysSince
    return String(headers[KEYED_METHODS_HEADER]).split(', ').includes(call.request.method)
  }

  /** @param onSending  called when the connection is open, before the first byte of the request */
  async #send(attempt: Attempt, request: HttpRequest, onSending?: () => void): Promise<HttpAnswer> {
    const { call, address, hasOthers } = attempt
    const failures = this.#failuresOf(address)
    const within = async <T>(ms: number, run: (signal: AbortSignal) => Promise<T>): Promise<T> => {
      const { signal, stop } = limited(call.signal, ms)
      try {
        signal.throwIfAborted()
        return await run(signal)
      } catch (error) {
        if (!signal.aborted) throw failures.ofSocket(error)
        call.patienceMs *= 2
        throw failures.silence(Math.min(call.signal.aborted ? Number.POSITIVE_INFINITY : ms, this.#timeoutMs))
      } finally {
        stop()
      }
    }
    const { credentials } = this.#options
    const socket = await within(CONNECT_TIMEOUT_MS, (signal) =>
      openAdminConnection(address, credentials, failures, signal),
    )
    attempt.isConnected = true
    onSending?.()
    const patienceMs = hasOthers && call.mayResend ? call.patienceMs + call.waitMs : Number.POSITIVE_INFINITY
    // The native port has confirmed that a broker is there. At an HTTP address only an answer shows that.
    if (address.httpPath === undefined) this.#preferred = address
    const answer = await within(patienceMs, (signal) => exchange(socket, address, request, signal)).finally(() =>
      socket.destroy(),
    )
    this.#preferred = address
    return answer
  }

  #failuresOf(address: AdminAddress): AdminFailures {
    return new AdminFailures(address, this.#options.advice ?? ADVICE)
  }
}

/** One attempt of a call, at one address. */
interface Attempt {
  readonly call: Call
  readonly address: AdminAddress
  readonly hasOthers: boolean
  isConnected: boolean
}

function authorizationOf(login: NonNullable<AdminTransportOptions['login']>): string {
  if ('token' in login) return `Bearer ${login.token}`
  return `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`
}

/** The request for an operation, with its body as text. @throws GomqError INVALID_ARGUMENT */
function encoded(name: OperationName, input: object): Omit<HttpRequest, 'headers'> {
  try {
    const { method, url, body } = requestOf(OPERATIONS[name], input)
    return { method, url, body: body && jsonText(body) }
  } catch (error) {
    throw GomqError.from(error, 'INVALID_ARGUMENT')
  }
}

/** A signal that fires with `outer`, or after `ms`, until it is stopped. */
function limited(outer: AbortSignal | undefined, ms: number): { readonly signal: AbortSignal; stop(): void } {
  const controller = new AbortController()
  const abort = () => controller.abort()
  if (outer?.aborted) abort()
  const stops = [after(ms, abort), outer && onAbort(outer, abort)]
  return {
    signal: controller.signal,
    stop: () => {
      for (const stop of stops) stop?.()
    },
  }
}

/** Resolves after `ms`, or when the signal fires. */
async function pause(ms: number, outer: AbortSignal): Promise<void> {
  const { signal, stop } = limited(outer, ms)
  if (!signal.aborted) await new Promise<void>((resolve) => onAbort(signal, resolve))
  stop()
}
