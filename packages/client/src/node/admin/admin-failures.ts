import { ERROR_TABLE, type ErrorCode, GomqError, knownSubcode } from '@gomq/protocol'
import { CertificateError } from '@gomq/protocol/node'
import { oldBrokerError } from '../../session/broker-version.js'
import type { AdminAddress } from './admin-address.js'

/** How a user gives an address, as the end of a sentence in errors: `with --http host:port`. */
export interface AddressAdvice {
  readonly http: string
  readonly native: string
}

/** A failure that may end by itself: the broker restarts, or the cluster elects a leader. */
const PASSING_CODES: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'UNAVAILABLE',
  'CONNECTION_LOST',
  'CONNECT_TIMEOUT',
  'TIMEOUT',
  'SHUTTING_DOWN',
  'NOT_LEADER',
  'NO_LEADER',
])

/** Statuses with which a proxy says that it has no answer of the broker. */
const GATEWAY_STATUSES: readonly number[] = [502, 503, 504]

/** Whether the same request may soon succeed. After such a failure, a request that was sent may have taken effect. */
export function isPassing({ code, cause }: GomqError): boolean {
  return PASSING_CODES.has(code) && !(cause instanceof CertificateError) && !isTlsFailure(cause)
}

/** Says what went wrong with one address, and what to do. */
export class AdminFailures {
  readonly #address: AdminAddress
  readonly #advice: AddressAdvice

  constructor(address: AdminAddress, advice: AddressAdvice) {
    this.#address = address
    this.#advice = advice
  }

  /** The error for a failure of the socket, or of parsing HTTP. */
  ofSocket(cause: unknown): GomqError {
    if (cause instanceof GomqError) return cause
    const { text, httpPath, isTls } = this.#address
    const [what, how] = httpPath === undefined ? ['', this.#advice.native] : [' HTTP', this.#advice.http]
    const { code = '', message, reason } = cause as NodeJS.ErrnoException & { readonly reason?: string }
    const unavailable = (why: string) => new GomqError('UNAVAILABLE', why, { cause })
    const subcode = httpPath === undefined ? 'NATIVE_ADDRESS' : 'HTTP_ADDRESS'
    const wrongAddress = (why: string) => new GomqError('UNAVAILABLE', why, { cause, subcode })
    if (cause instanceof CertificateError) return unavailable(`the broker at ${text} ${message}`)
    if (code.startsWith('HPE_')) return this.notHttp('it does not speak HTTP', cause)
    if (code === 'ECONNREFUSED')
      return wrongAddress(`no broker answers${what} at ${text}; start one there (npx gomq) or name another ${how}`)
    if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
      return wrongAddress(`the host of ${text} cannot be found; give the broker's address ${how}`)
    // Node.js has no code for the last case, and OpenSSL's codes differ between versions.
    if (isTls && /wrong version number|packet length too long|before secure TLS connection/i.test(message))
      return unavailable(`the server at ${text} does not speak TLS; if that is intended, give its address without TLS`)
    return wrongAddress(
      `no broker answers${what} at ${text} (${reason ?? (message || code)}); check that it runs, or name another ${how}`,
    )
  }

  /** The error for a broker that has not answered in time. */
  silence(ms: number): GomqError {
    return new GomqError('TIMEOUT', `the broker at ${this.#address.text} did not answer within ${ms / 1000} seconds`)
  }

  /** The error for a broker that is too old. @param version  undefined: it is not known */
  tooOld(version: string | undefined): GomqError {
    return oldBrokerError('admin', `the broker at ${this.#address.text}`, version)
  }

  /** The error for a server that does not speak the native protocol. */
  notNative(spoken: string | undefined): GomqError {
    const advice =
      spoken === 'HTTP'
        ? `it speaks HTTP; give an HTTP address ${this.#advice.http}`
        : `it speaks ${spoken ?? 'another protocol'}; give the broker's address ${this.#advice.native}`
    return new GomqError(
      'PROTOCOL_ERROR',
      `the server at ${this.#address.text} is not a broker's native port: ${advice}`,
      { subcode: spoken === 'HTTP' ? 'HTTP_ADDRESS' : 'NATIVE_ADDRESS' },
    )
  }

  /** The error for a server that is not a broker's HTTP API. */
  notHttp(why: string, cause?: unknown): GomqError {
    const message = `the server at ${this.#address.text} is not a broker's HTTP (${why}); give the broker's HTTP address ${this.#advice.http}`
    return new GomqError('PROTOCOL_ERROR', message, { cause, subcode: 'HTTP_ADDRESS' })
  }

  /** The error for an answer that is no success. @param body  its JSON; undefined if it has none */
  ofAnswer(status: number, body: unknown): GomqError {
    const { code, detail, subcode, jobIndex, field } = (body ?? {}) as Readonly<Record<string, unknown>>
    if (typeof code === 'string' && typeof detail === 'string')
      return new GomqError(Object.hasOwn(ERROR_TABLE, code) ? (code as ErrorCode) : 'UNSPECIFIED', detail, {
        subcode: knownSubcode(subcode),
        jobIndex: typeof jobIndex === 'number' ? jobIndex : undefined,
        field: typeof field === 'string' ? field : undefined,
      })
    if (GATEWAY_STATUSES.includes(status))
      return new GomqError(
        'UNAVAILABLE',
        `the server at ${this.#address.text} answers with status ${status}; is the broker behind it running?`,
      )
    return this.notHttp(`status ${status}${body === undefined ? ' without JSON' : ''}`)
  }
}

/** Node.js reports some errors of OpenSSL as `EPROTO`, with the reason only in the text. */
function isTlsFailure(cause: unknown): boolean {
  const { code, message = '' } = (cause ?? {}) as NodeJS.ErrnoException
  return code?.startsWith('ERR_SSL_') === true || message.includes('SSL routines')
}
