import {
  type ConnectPacket,
  connectPacketWith,
  decodeUtf8,
  type ErrorCode,
  encodePlainCredentials,
  GomqError,
  PLAIN_METHOD,
  type Random,
  randomIdentity,
  randomInteger,
  SESSION_NEVER_EXPIRES,
  validateTopicName,
} from '@gomq/protocol'
import { MqttError } from './codec/mqtt-error.js'
import type { MqttConnect } from './codec/mqtt-packet.js'
import { ReasonCode } from './codec/reason-code.js'
import type { MqttParts } from './parts.js'
import { batchOfWill } from './publishing/batch-gatherer.js'

/** Return codes of CONNACK in MQTT 3.1.1 [MQTT-3.2.2-6]. */
const ReturnCode = {
  UNACCEPTABLE_VERSION: 1,
  IDENTIFIER_REJECTED: 2,
  NOT_AUTHORIZED: 5,
} as const

/** Errors with a return code in MQTT 3.1.1. For all others the broker closes the connection without CONNACK. */
const RETURN_CODES: { readonly [C in ErrorCode]?: number } = {
  UNSUPPORTED_VERSION: ReturnCode.UNACCEPTABLE_VERSION,
  INVALID_ARGUMENT: ReturnCode.IDENTIFIER_REJECTED,
  // Not return code 4 (bad user name or password), because that is only for malformed credentials.
  AUTH_FAILED: ReturnCode.NOT_AUTHORIZED,
  NOT_AUTHORIZED: ReturnCode.NOT_AUTHORIZED,
  // For a will that is too large. MQTT 3.1.1 has no better code.
  MESSAGE_TOO_LARGE: ReturnCode.NOT_AUTHORIZED,
}

/**
 * Errors that persist until the client changes something. Only these are reported in CONNACK. After any other error,
 * such as too many connections, the client's next attempt may succeed.
 */
export const LASTING_REFUSALS: ReadonlySet<ErrorCode> = new Set([
  'UNSUPPORTED_VERSION',
  'INVALID_ARGUMENT',
  'AUTH_FAILED',
  'NOT_AUTHORIZED',
  'MALFORMED_FRAME',
  'FRAME_TOO_LARGE',
  'MESSAGE_TOO_LARGE',
  'PROTOCOL_ERROR',
  'INVALID_TOPIC',
])

/** The return code for an error; undefined: the broker sends no CONNACK. */
export function returnCodeOf(code: ErrorCode): number | undefined {
  return RETURN_CODES[code]
}

const LETTERS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

/**
 * Number of letters in a client id that the broker chooses. This allows 10^16 ids, and is short enough for clients that
 * accept only small packets.
 */
const CHOSEN_ID_LETTERS = 9

/** The client id of the session. The broker chooses one for an MQTT 5 client that sends none [MQTT-3.1.3-6]. */
export function clientIdOf({ clientId, protocolVersion }: MqttConnect, random: Random): string {
  if (clientId !== '' || protocolVersion < 5) return clientId
  return Array.from({ length: CHOSEN_ID_LETTERS }, () => LETTERS[randomInteger(random, 0, LETTERS.length)]).join('')
}

/** Names of the versions, for logs. */
const AGENTS: { readonly [version: number]: string } = { 3: 'MQTT 3.1', 4: 'MQTT 3.1.1', 5: 'MQTT 5.0' }

/**
 * Converts the CONNECT of an MQTT client to a CONNECT request for the engine.
 * @param clientId  the result of {@link clientIdOf}
 * @throws GomqError INVALID_ARGUMENT  the client id is empty. MQTT 3.1 always needs one; MQTT 3.1.1 needs one for a
 *   session that outlives the connection [MQTT-3.1.3-8]
 * @throws GomqError INVALID_TOPIC     the will's topic or response topic is not valid
 * @throws MqttError  the client asks for an authentication method; the broker supports none [MQTT-4.12.0-1]
 */
export function connectRequestOf(
  packet: MqttConnect,
  clientId: string,
  parts: MqttParts,
  nowMs: number,
): ConnectPacket & MqttLogin {
  const { clean, keepalive, will, protocolVersion, properties } = packet
  const { authMethod } = properties
  if (authMethod !== undefined)
    throw new MqttError(
      ReasonCode.BAD_AUTH_METHOD,
      `there is no authentication method ${JSON.stringify(authMethod.slice(0, 80))}; connect with user name and password`,
    )
  if (clientId === '' && (protocolVersion < 4 || (protocolVersion === 4 && !clean)))
    throw new GomqError('INVALID_ARGUMENT', 'the client id is empty; choose one, or connect with a clean session')
  if (will !== undefined) validateTopicName(will.topic)
  if (will?.properties?.responseTopic !== undefined) validateTopicName(will.properties.responseTopic)
  const request = connectPacketWith({
    clientId: clientId === '' ? null : clientId,
    ...credentialsOf(packet),
    keepAliveSec: keepalive,
    agent: AGENTS[protocolVersion]!,
    cleanSession: clean,
    sessionExpirySec: protocolVersion === 5 ? (properties.sessionExpirySec ?? 0) : clean ? 0 : SESSION_NEVER_EXPIRES,
    will: will === undefined ? null : batchOfWill(will, randomIdentity(parts.random), nowMs, parts.crc32),
    willDelaySec: will?.properties?.willDelaySec ?? 0,
  })
  return Object.assign(request, loginOf(packet))
}

/** The login as it came. A signed token needs no user name, and the broker takes one from no other protocol. */
interface MqttLogin {
  readonly mqttLogin?: { readonly username: string | undefined; readonly password: string }
}

function loginOf({ username, password }: MqttConnect): MqttLogin {
  try {
    return { mqttLogin: { username, password: password === undefined ? '' : decodeUtf8(password) } }
  } catch {
    return {}
  }
}

function credentialsOf({ username, password }: MqttConnect): Pick<ConnectPacket, 'authMethod' | 'authData'> {
  if (username === undefined) return { authMethod: null, authData: null }
  try {
    const credentials = { username, password: password === undefined ? '' : decodeUtf8(password) }
    return { authMethod: PLAIN_METHOD, authData: encodePlainCredentials(credentials) }
  } catch {
    // The user name is empty or the password is not valid UTF-8. No user has such credentials, and a broker without
    // users ignores them.
    return { authMethod: PLAIN_METHOD, authData: null }
  }
}
