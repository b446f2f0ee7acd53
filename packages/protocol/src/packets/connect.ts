import { CLIENT_ID_BYTES_MAX, LOG_RUNS_MAX } from '../limits.js'
import type { LogRun } from '../log/log-run.js'
import type { Epoch, Offset } from '../numbers.js'
import { addedLater, bool, bytes, type Field, integer, list, nullable, offsetField, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import { PacketType } from './packet-type.js'

/**
 * The protocol version of this code. CONNECT has the range of versions that a client supports, and the broker chooses
 * one of them.
 */
export const PROTOCOL_VERSION = 1

/** First packet of a client. */
export interface ConnectPacket {
  readonly type: typeof PacketType.CONNECT
  readonly requestId: number
  /** Lowest and highest protocol version the client speaks. */
  readonly versionMin: number
  readonly versionMax: number
  /** Names of optional features that the client wants to use; the broker ignores unknown ones. */
  readonly features: string[]
  /** Null: the broker chooses a client id, and keeps no state for the client. */
  readonly clientId: string | null
  /** Reserved for tenants: null today. */
  readonly namespace: string | null
  readonly authMethod: string | null
  readonly authData: Uint8Array | null
  /**
   * Longest time in seconds between two packets of the client. The broker closes the connection after 1.5 times as
   * long. 0: the longest that the broker allows.
   */
  readonly keepAliveSec: number
  /** Name of the client software, for logs. */
  readonly agent: string
  /** Whether the broker first discards the stored session of this client id. */
  readonly cleanSession: boolean
  /** Seconds that the session outlives its connection; the broker may grant less. 0: it ends with the connection. */
  readonly sessionExpirySec: number
  /** A batch of one record that is published when the connection ends without DISCONNECT; null: none. */
  readonly will: Uint8Array | null
  /**
   * Seconds from the end of the connection until the will is published. If the client reconnects in this time, the will
   * is discarded.
   */
  readonly willDelaySec: number
  /**
   * A random number that identifies the client's process across all its connections. It distinguishes the process from
   * others with the same client id. Missing means null.
   */
  readonly instance?: number | null | undefined
  /**
   * Counts the CONNECTs of the instance, from 1. A CONNECT that arrives after one with a higher number was delayed by
   * the network, and the broker refuses it.
   */
  readonly attempt?: number | null | undefined
  /**
   * The `leader` of the last DISCONNECT, if the client could not reach the leader there; empty if no broker has named
   * one. A member that would give the same answer again passes the connection on to the leader.
   */
  readonly unreachable?: string | null | undefined
}

/**
 * Creates a CONNECT with the protocol version of this code. The defaults are: no client id, no credentials, no will,
 * and no state that outlives the connection.
 */
export function connectPacketWith({
  agent,
  ...fields
}: Partial<ConnectPacket> & Pick<ConnectPacket, 'agent'>): ConnectPacket {
  return {
    type: PacketType.CONNECT,
    requestId: 1,
    versionMin: PROTOCOL_VERSION,
    versionMax: PROTOCOL_VERSION,
    features: [],
    clientId: null,
    namespace: null,
    authMethod: null,
    authData: null,
    keepAliveSec: 0,
    agent,
    cleanSession: true,
    sessionExpirySec: 0,
    will: null,
    willDelaySec: 0,
    ...fields,
  }
}

/** The broker's answer to CONNECT, with the limits that apply to this connection. */
export interface ConnackPacket {
  readonly type: typeof PacketType.CONNACK
  readonly requestId: number
  readonly version: number
  /** The features of the client that apply to this connection. */
  readonly features: string[]
  readonly clientId: string
  /** Whether the broker has kept state for this client id [MQTT-3.2.2-2]. */
  readonly sessionPresent: boolean
  readonly brokerId: string
  readonly epoch: Epoch
  readonly brokerVersion: string
  /**
   * Largest frame that the broker sends, without its length field. It may exceed the limit for publishing, so that
   * stored messages stay readable if that limit is lowered.
   */
  readonly frameBytesMax: number
  /** Largest value of a published message, in bytes. The broker accepts frames that are 256 KiB larger. */
  readonly messageBytesMax: number
  /** The keep-alive that applies. */
  readonly keepAliveSec: number
  /** Maximum number of batches that a producer may have in flight, waiting for PUBACK. */
  readonly inflightBatchesMax: number
  /** Seconds that the session outlives this connection. */
  readonly sessionExpirySec: number
  /**
   * The newest runs of the log, oldest first. A client that reconnects compares them with its earlier list to detect
   * whether the log was rolled back.
   */
  readonly logRuns?: readonly LogRun[] | null | undefined
  /** Maximum number of topic filters in one SUBSCRIBE; missing: 64. */
  readonly filtersMax?: number | null | undefined
  /** With the feature `job-rows`: the largest TRANSACT whose messages are all jobs of queues, in bytes. */
  readonly bulkBytesMax?: number | null | undefined
  /** The client's user, if it has one. The client may subscribe to `reply/inbox:<user>:<id>`. */
  readonly user?: string | null | undefined
}

/** A run in a packet. */
export const logRun: Field<LogRun> = {
  description: '[text of at most 64 characters, offset]',
  encode: ({ id, startOffset }) => [id, startOffset],
  decode: (value, where) => {
    const [id, startOffset] = Array.isArray(value) ? (value as unknown[]) : []
    return { id: text(64).decode(id, where), startOffset: offsetField<Offset>().decode(startOffset, where) }
  },
}

const version = integer(1, 255)
const features: Field<string[]> = list(text(64), 64)
const clientId = text(CLIENT_ID_BYTES_MAX)
const keepAliveSec = integer(0, 65_535)

/** Fields of CONNECT, in their order on the wire. */
export const CONNECT: PacketTable<ConnectPacket> = {
  name: 'CONNECT',
  fields: {
    requestId: u32,
    versionMin: version,
    versionMax: version,
    features,
    clientId: nullable(clientId),
    namespace: nullable(text(256)),
    authMethod: nullable(text(64)),
    authData: nullable(bytes),
    keepAliveSec,
    agent: text(256),
    cleanSession: bool,
    sessionExpirySec: u32,
    will: nullable(bytes),
    willDelaySec: u32,
    instance: addedLater(integer(1, Number.MAX_SAFE_INTEGER)),
    attempt: addedLater(u32),
    unreachable: addedLater(text(300)),
  },
}

/** Fields of CONNACK, in their order on the wire. */
export const CONNACK: PacketTable<ConnackPacket> = {
  name: 'CONNACK',
  fields: {
    requestId: u32,
    version,
    features,
    clientId,
    sessionPresent: bool,
    brokerId: text(256),
    epoch: integer<Epoch>(0, 0xffff_ffff),
    brokerVersion: text(64),
    frameBytesMax: u32,
    messageBytesMax: u32,
    keepAliveSec,
    inflightBatchesMax: integer(1, 65_535),
    sessionExpirySec: u32,
    logRuns: addedLater(list(logRun, LOG_RUNS_MAX)),
    filtersMax: addedLater(u32),
    bulkBytesMax: addedLater(u32),
    user: addedLater(text(256)),
  },
}

/** The session expiry, in seconds, that stands for no expiry. */
export const SESSION_NEVER_EXPIRES = 0xffff_ffff

/** The session expiry of a client that states none. The session stays until the broker needs its capacity. */
export const SESSION_UNTIL_EVICTED: number = SESSION_NEVER_EXPIRES - 1
