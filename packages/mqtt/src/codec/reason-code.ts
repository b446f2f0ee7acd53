import type { ErrorCode } from '@gomq/protocol'

/** Reason codes of MQTT 5 that the broker sends or reads. */
export const ReasonCode = {
  SUCCESS: 0x00,
  DISCONNECT_WITH_WILL: 0x04,
  NO_SUBSCRIPTION_EXISTED: 0x11,
  UNSPECIFIED: 0x80,
  MALFORMED_PACKET: 0x81,
  PROTOCOL_ERROR: 0x82,
  IMPLEMENTATION_SPECIFIC: 0x83,
  UNSUPPORTED_VERSION: 0x84,
  CLIENT_ID_NOT_VALID: 0x85,
  BAD_CREDENTIALS: 0x86,
  NOT_AUTHORIZED: 0x87,
  SERVER_UNAVAILABLE: 0x88,
  SERVER_BUSY: 0x89,
  SERVER_SHUTTING_DOWN: 0x8b,
  BAD_AUTH_METHOD: 0x8c,
  KEEP_ALIVE_TIMEOUT: 0x8d,
  SESSION_TAKEN_OVER: 0x8e,
  TOPIC_FILTER_INVALID: 0x8f,
  TOPIC_NAME_INVALID: 0x90,
  RECEIVE_MAXIMUM_EXCEEDED: 0x93,
  TOPIC_ALIAS_INVALID: 0x94,
  PACKET_TOO_LARGE: 0x95,
  QUOTA_EXCEEDED: 0x97,
  ADMINISTRATIVE_ACTION: 0x98,
  PAYLOAD_FORMAT_INVALID: 0x99,
  USE_ANOTHER_SERVER: 0x9c,
} as const
export type ReasonCode = (typeof ReasonCode)[keyof typeof ReasonCode]

/** Reason codes for each error, the most specific first. The first one that the packet allows is used. */
const WORDS: { readonly [C in ErrorCode]?: readonly ReasonCode[] } = {
  INVALID_ARGUMENT: [ReasonCode.CLIENT_ID_NOT_VALID, ReasonCode.IMPLEMENTATION_SPECIFIC],
  MALFORMED_FRAME: [ReasonCode.MALFORMED_PACKET],
  FRAME_TOO_LARGE: [ReasonCode.PACKET_TOO_LARGE],
  PROTOCOL_ERROR: [ReasonCode.PROTOCOL_ERROR],
  UNSUPPORTED_VERSION: [ReasonCode.UNSUPPORTED_VERSION],
  UNSUPPORTED_FEATURE: [ReasonCode.IMPLEMENTATION_SPECIFIC],
  KEEP_ALIVE_TIMEOUT: [ReasonCode.KEEP_ALIVE_TIMEOUT],
  SESSION_TAKEN_OVER: [ReasonCode.SESSION_TAKEN_OVER, ReasonCode.SERVER_BUSY],
  SLOW_CONSUMER: [ReasonCode.QUOTA_EXCEEDED],
  SHUTTING_DOWN: [ReasonCode.SERVER_SHUTTING_DOWN, ReasonCode.SERVER_UNAVAILABLE],
  AUTH_FAILED: [ReasonCode.BAD_CREDENTIALS, ReasonCode.NOT_AUTHORIZED],
  NOT_AUTHORIZED: [ReasonCode.NOT_AUTHORIZED],
  INVALID_TOPIC: [ReasonCode.TOPIC_NAME_INVALID],
  INVALID_FILTER: [ReasonCode.TOPIC_FILTER_INVALID],
  MESSAGE_TOO_LARGE: [ReasonCode.PACKET_TOO_LARGE, ReasonCode.QUOTA_EXCEEDED],
  LIMIT_EXCEEDED: [ReasonCode.QUOTA_EXCEEDED],
  DISK_FULL: [ReasonCode.QUOTA_EXCEEDED],
  NOT_LEADER: [ReasonCode.USE_ANOTHER_SERVER, ReasonCode.IMPLEMENTATION_SPECIFIC],
  NO_LEADER: [ReasonCode.SERVER_UNAVAILABLE, ReasonCode.SERVER_BUSY],
  COORDINATOR_UNAVAILABLE: [ReasonCode.SERVER_UNAVAILABLE, ReasonCode.SERVER_BUSY],
}

/** Reason codes from 0x80 on that each packet may carry [MQTT-3.2.2-8, MQTT-3.14.2-1, MQTT-3.4.2-1, MQTT-3.9.3-2]. */
const ALLOWED = {
  connack: [0x80, 0x81, 0x82, 0x83, 0x84, 0x85, 0x86, 0x87, 0x88, 0x89, 0x8c, 0x90, 0x95, 0x97, 0x99, 0x9c],
  disconnect: [0x80, 0x81, 0x82, 0x83, 0x87, 0x89, 0x8b, 0x8d, 0x8e, 0x8f, 0x90, 0x93, 0x94, 0x95, 0x97, 0x99, 0x9c],
  publish: [0x80, 0x83, 0x87, 0x90, 0x97, 0x99],
  subscribe: [0x80, 0x83, 0x87, 0x8f, 0x97],
} as const

/** The reason code with which `packet` reports an error. `publish` and `subscribe` stand for the answers to them. */
export function reasonCodeOf(code: ErrorCode, packet: keyof typeof ALLOWED): ReasonCode {
  const allowed: readonly number[] = ALLOWED[packet]
  return WORDS[code]?.find((word) => allowed.includes(word)) ?? ReasonCode.UNSPECIFIED
}
