import {
  CLIENT_ID_BYTES_MAX,
  CREDENTIAL_BYTES_MAX,
  encodePlainCredentials,
  GomqError,
  PLAIN_METHOD,
  type ProducerId,
  SESSION_NEVER_EXPIRES,
  SESSION_UNTIL_EVICTED,
  type TlsCredentials,
} from '@gomq/protocol'
import { crc32, tlsCredentials } from '@gomq/protocol/node'
import { packWill, type Will } from '../../session/connect-request.js'
import {
  BUFFER_BYTES_MAX_DEFAULT,
  PUBLISH_TIMEOUT_MS_DEFAULT,
  REQUEST_TIMEOUT_MS_DEFAULT,
  WILL_BYTES_MAX,
} from '../../session/limits.js'
import { withOwnBytes } from '../../session/publishing/publish-request.js'
import { type ClientHook, HOOKS_RULE } from '../hooks.js'
import {
  abortSignal,
  checkOptions,
  flag,
  group,
  integer,
  type OptionRule,
  oneOf,
  optionRules,
  type RulesOf,
  text,
  textOrBytes,
  unchecked,
} from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import type { Duration } from '../options/temporal.js'
import { PublishEncoder } from '../publishing/publish-encoder.js'

/**
 * A message that the broker publishes when the client is lost: its process died, or the network failed. After `close()`
 * the broker publishes no will.
 */
export interface WillOptions extends Pick<PublishOptions, 'qos' | 'retain' | 'ttlMs'> {
  /** A topic name, without wildcards. */
  readonly topic: string
  /** The value, as for `publish`. The whole will, with topic, key and headers, may have about 60 KiB. */
  readonly value: unknown
  /** As for `publish`. */
  readonly key?: string | Uint8Array | undefined
  /** As for `publish`. */
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | undefined
  /**
   * Seconds that the broker waits after the connection has ended, 0 by default. If the client reconnects in that time,
   * nothing is published.
   */
  readonly delaySec?: number | undefined
}

/** Certificates for `gomqs://`, in PEM format. Pass the contents of the files, not their paths. */
export interface TlsOptions {
  /** The CA certificates used to verify the broker's certificate. They replace the default CAs of Node.js. */
  readonly ca?: string | Uint8Array | undefined
  /** This client's certificate, for a broker that asks for one. */
  readonly cert?: string | Uint8Array | undefined
  /** The private key for `cert`. It may also be included in `cert`, after the certificate. */
  readonly key?: string | Uint8Array | undefined
}

/** How the client compresses what it publishes. */
export type Compression = 'none' | 'deflate'

/** Options of {@link connect}. All have defaults, and `undefined` counts as left out. */
export interface ConnectOptions {
  /**
   * The id of this client. An id has at most one connection: a second connection takes over the session and ends the
   * first. Durable subscriptions need an id. By default the broker generates one for each connection.
   */
  readonly clientId?: string | undefined
  /** The user name, for a broker with users. It may also be given in the address: `gomq://ann:secret@host:9000`. */
  readonly username?: string | undefined
  /** The user's password; empty by default. Needs a `username`. */
  readonly password?: string | undefined
  /** Certificates for `gomqs://`, if the defaults of Node.js are not enough. */
  readonly tls?: TlsOptions | undefined
  /**
   * Which subscriptions are durable. By default those with a `name` are.
   *
   * - `false`: all are durable. A subscription without a `name` is named after its filters. Needs a `clientId`.
   * - `true`: the first connection discards what the broker had kept for this `clientId`, and the broker keeps nothing
   *   after the last connection, unless you set `sessionExpirySec`.
   */
  readonly cleanSession?: boolean | undefined
  /**
   * Seconds for which the broker keeps durable subscriptions after the connection has ended, 0 to 4,294,967,295.
   * `Infinity`: until somebody deletes them. Time in which no broker runs does not count. By default they stay
   * for at least 7 days, and then until the broker needs their capacity. Without a `clientId` or with `cleanSession:
   * true`, the default is 0.
   */
  readonly sessionExpirySec?: number | undefined
  /** A message that the broker publishes if this client is lost. None by default. */
  readonly will?: WillOptions | undefined
  /**
   * The keep-alive interval in seconds, 0 to 65,535; 10 by default. The broker allows at most an hour, and 0 means an
   * hour. An idle client sends a ping after half of this time. If the broker is silent for 1.5 times this time, the
   * client reconnects.
   */
  readonly keepAliveSec?: number | undefined
  /** Milliseconds to wait for an address to answer, handshake included; 5,000 by default. */
  readonly connectTimeoutMs?: Duration | undefined
  /**
   * Milliseconds for which `connect` tries again while no broker answers or none is ready. By default 0: it tries each
   * address once. With `Infinity` it tries until it connects or `signal` fires.
   */
  readonly waitForBrokerMs?: Duration | undefined
  /** Milliseconds that `subscribe`, `unsubscribe` and requests may take, reconnecting included; 10,000 by default. */
  readonly requestTimeoutMs?: Duration | undefined
  /**
   * Milliseconds that a publish may take, reconnecting included; 30,000 by default. The default timeout is extended
   * while a large message is being sent or received, and while the broker stores earlier messages whose key keeps
   * changing its topic. A timeout that you set is not.
   */
  readonly publishTimeoutMs?: Duration | undefined
  /**
   * The size of the publish buffer: how many bytes of messages may be unacknowledged; 8,388,608 (8 MiB) by default.
   * While the buffer is full, further publishes wait.
   */
  readonly bufferBytesMax?: number | undefined
  /**
   * Whether the broker stores all messages in the order in which they are published. By default only messages with the
   * same topic or key keep their order, which makes publishing to many topics several times as fast.
   */
  readonly keepOrder?: boolean | undefined
  /**
   * `'deflate'` compresses batches of 1 KiB and more if that saves at least a tenth. This saves network traffic and
   * disk space, but blocks the event loop for about 0.4 ms per 128 KiB. Retained messages, messages with a
   * `dedupeId`, wills and batches above 1 MiB are not compressed. Subscribers need no option; they spend about 0.1 ms
   * per 128 KiB. A broker that takes no compressed batches gets them uncompressed. `'none'` by default.
   */
  readonly compression?: Compression | undefined
  /**
   * The backoff before reconnecting, in milliseconds. It starts at `minMs` (100 by default) and doubles each time all
   * addresses have failed, up to `maxMs` (5,000 by default). Each delay is shortened at random by up to half, so that
   * clients do not all reconnect at once.
   */
  readonly reconnect?: { readonly minMs?: Duration | undefined; readonly maxMs?: Duration | undefined } | undefined
  /**
   * Functions that the client calls around each publish and around the work on each message, for tracing and
   * frameworks. None by default. The first hook is the outermost.
   */
  readonly hooks?: readonly ClientHook[] | undefined
  /** Aborts `connect`. Once connected, the client ignores it. */
  readonly signal?: AbortSignal | undefined
}

/** {@link ConnectOptions} with all defaults. */
export interface ResolvedConnectOptions {
  readonly clientId: string | null
  readonly authMethod: string | null
  readonly authData: Uint8Array | null
  readonly credentials: TlsCredentials
  readonly cleanSession: boolean
  /** Whether a subscription without a name is named by its filters. */
  readonly isAlwaysDurable: boolean
  readonly sessionExpirySec: number
  readonly will: Will | null
  readonly keepAliveSec: number
  readonly connectTimeoutMs: number
  readonly waitForBrokerMs: number
  readonly requestTimeoutMs: number
  readonly publishTimeoutMs: number
  /** `publishTimeoutMs` if it is the default; undefined if the program set it. */
  readonly patientTimeoutMs: number | undefined
  readonly bufferBytesMax: number
  readonly keepsOrder: boolean
  readonly compression: Compression
  readonly reconnectMinMs: number
  readonly reconnectMaxMs: number
  readonly hooks: readonly ClientHook[]
}

const timeout = integer(1, 0x7fff_ffff)
const seconds = integer(0, 0xffff_ffff)
const pause = integer(0, 0x7fff_ffff)
const waiting: OptionRule = {
  expected: 'milliseconds, or Infinity',
  accepts: (value) => typeof value === 'number' && value >= 0,
}

const pem = { ...textOrBytes, expected: 'text or bytes in PEM, such as readFileSync gives' }

/** What each option of `connect` accepts. */
export const CONNECT_RULES: RulesOf<ConnectOptions> = optionRules<ConnectOptions>(
  {
    clientId: text(CLIENT_ID_BYTES_MAX),
    username: text(CREDENTIAL_BYTES_MAX),
    password: { ...text(CREDENTIAL_BYTES_MAX), isSecret: true },
    tls: group<TlsOptions>({ ca: pem, cert: pem, key: { ...pem, isSecret: true } }),
    cleanSession: flag,
    sessionExpirySec: {
      expected: `${seconds.expected}, or Infinity`,
      accepts: (value) => value === Number.POSITIVE_INFINITY || seconds.accepts(value),
    },
    will: group<WillOptions>({
      topic: unchecked,
      value: unchecked,
      qos: PUBLISH_RULES.qos,
      key: PUBLISH_RULES.key,
      retain: PUBLISH_RULES.retain,
      headers: PUBLISH_RULES.headers,
      ttlMs: PUBLISH_RULES.ttlMs,
      delaySec: seconds,
    }),
    keepAliveSec: integer(0, 65_535),
    connectTimeoutMs: timeout,
    waitForBrokerMs: waiting,
    requestTimeoutMs: timeout,
    publishTimeoutMs: timeout,
    bufferBytesMax: integer(1, Number.MAX_SAFE_INTEGER),
    keepOrder: flag,
    compression: oneOf('none', 'deflate'),
    reconnect: group<NonNullable<ConnectOptions['reconnect']>>({ minMs: pause, maxMs: pause }),
    hooks: HOOKS_RULE,
    signal: abortSignal,
  },
  'connect',
)

/**
 * Checks the options and fills in the defaults.
 *
 * @throws GomqError INVALID_ARGUMENT, and for the will as `publish`
 */
export function resolveConnectOptions(given: ConnectOptions): ResolvedConnectOptions {
  const options = checkOptions(given, CONNECT_RULES)
  const clientId = options.clientId ?? null
  const username = options.username ?? undefined
  const password = options.password ?? undefined
  const isClean = options.cleanSession ?? undefined
  const cleanSession = isClean === undefined ? undefined : Boolean(isClean)
  if (cleanSession === false && clientId === null)
    throw new GomqError('INVALID_ARGUMENT', 'cleanSession: false keeps a session, and a session needs a clientId')
  if (username === undefined && password !== undefined)
    throw new GomqError('INVALID_ARGUMENT', 'a password needs a username')
  const expirySecDefault = clientId === null || cleanSession === true ? 0 : SESSION_UNTIL_EVICTED
  return {
    clientId,
    authMethod: username === undefined ? null : PLAIN_METHOD,
    authData: username === undefined ? null : encodePlainCredentials({ username, password: password ?? '' }),
    credentials: resolveTls(options.tls ?? {}),
    cleanSession: cleanSession ?? false,
    isAlwaysDurable: cleanSession === false,
    sessionExpirySec: Math.min(options.sessionExpirySec ?? expirySecDefault, SESSION_NEVER_EXPIRES),
    will: options.will ? resolveWill(options.will) : null,
    keepAliveSec: options.keepAliveSec ?? 10,
    connectTimeoutMs: options.connectTimeoutMs ?? 5_000,
    waitForBrokerMs: options.waitForBrokerMs ?? 0,
    requestTimeoutMs: options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS_DEFAULT,
    publishTimeoutMs: options.publishTimeoutMs ?? PUBLISH_TIMEOUT_MS_DEFAULT,
    patientTimeoutMs: (options.publishTimeoutMs ?? undefined) === undefined ? PUBLISH_TIMEOUT_MS_DEFAULT : undefined,
    bufferBytesMax: options.bufferBytesMax ?? BUFFER_BYTES_MAX_DEFAULT,
    keepsOrder: Boolean(options.keepOrder),
    compression: options.compression ?? 'none',
    reconnectMinMs: options.reconnect?.minMs ?? 100,
    reconnectMaxMs: options.reconnect?.maxMs ?? 5_000,
    hooks: [...(options.hooks ?? [])],
  }
}

/** Parses the certificates. @throws GomqError INVALID_ARGUMENT */
export function resolveTls(options: TlsOptions): TlsCredentials {
  const source = (name: 'ca' | 'cert' | 'key') => {
    const content = options[name] ?? undefined
    return content === undefined ? undefined : { name: `tls.${name}`, content }
  }
  return tlsCredentials({ ca: source('ca'), cert: source('cert'), key: source('key') })
}

function resolveWill(will: WillOptions): Will {
  const request = new PublishEncoder(PUBLISH_TIMEOUT_MS_DEFAULT).encode(will.topic, will.value, will, Date.now(), true)
  const { byteLength } = packWill(request, 1 as ProducerId, 0, crc32)
  if (byteLength > WILL_BYTES_MAX) {
    const message = `the will has ${byteLength} bytes with topic, key and headers; at most ${WILL_BYTES_MAX} are allowed`
    throw new GomqError('MESSAGE_TOO_LARGE', message)
  }
  return { request: withOwnBytes(request), delaySec: will.delaySec ?? 0 }
}
