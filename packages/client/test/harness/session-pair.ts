import {
  type ConnackPacket,
  type ErrorCode,
  type GomqError,
  type Packet,
  PacketType,
  type SubscribePacket,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect } from 'vitest'
import type { ConnectRequestOptions } from '../../src/session/connect-request.js'
import { ClientSession, type SessionOptions } from '../../src/session/session.js'
import type { SubscriptionState } from '../../src/session/subscribing/subscription-state.js'
import { connack } from './scripted-broker.js'

/** A client without credentials or will. */
export const CLIENT: ConnectRequestOptions = {
  clientId: 'c',
  authMethod: null,
  authData: null,
  keepAliveSec: 30,
  agent: 'test',
  cleanSession: false,
  sessionExpirySec: 604_800,
  will: null,
  random: new SeededRandom(7),
  crc32,
}

/** A session with a clock of its own. The test reads its packets, and answers as the broker. */
export class SessionPair {
  nowMs = 1000
  sent: Packet[] = []
  disconnects: (GomqError | null)[] = []
  expelled: GomqError[] = []
  refused: GomqError[] = []
  connected = 0
  readonly session: ClientSession

  constructor(options: Partial<SessionOptions> = {}) {
    this.session = new ClientSession({
      ...CLIENT,
      requestTimeoutMs: 10_000,
      bufferBytesMax: 1024 * 1024,
      patientTimeoutMs: 30_000,
      outbox: {
        send: (packet) => void this.sent.push(packet),
        disconnect: (error) => void this.disconnects.push(error),
        connected: () => void this.connected++,
        expelled: (error) => void this.expelled.push(error),
        refused: (error) => void this.refused.push(error),
      },
      ...options,
    })
  }

  /** The packets that the session has sent since the last call. */
  take(): Packet[] {
    return this.sent.splice(0)
  }

  /** Like {@link take}, but returns only the packets of this type. */
  takeAll<Type extends Packet['type']>(type: Type): Extract<Packet, { type: Type }>[] {
    return this.take().filter((packet): packet is Extract<Packet, { type: Type }> => packet.type === type)
  }

  /** Like {@link take}, but fails unless exactly one packet was sent, and has this type. */
  takeOnly<Type extends Packet['type']>(type: Type): Extract<Packet, { type: Type }> {
    expect(this.sent.map((packet) => packet.type)).toEqual([type])
    return this.takeAll(type)[0]!
  }

  /** Passes a packet of the broker to the session. Offsets and epochs may be plain numbers. */
  receive(packet: object): void {
    this.session.handlePacket(packet as Packet, this.nowMs)
  }

  /** Connects, and takes the CONNECT packet. The broker answers with a CONNACK that has these fields. */
  connect(fields: Partial<ConnackPacket> = {}): void {
    this.session.handleOpen(this.nowMs)
    expect(this.sent.pop()?.type).toBe(PacketType.CONNECT)
    this.receive(connack(fields))
  }

  /** The connection is lost, and the session connects again. */
  reconnect(fields: Partial<ConnackPacket> = {}): void {
    this.session.handleClosed()
    this.connect(fields)
  }

  /** Confirms a subscription. One that starts above 0 counts as resumed. */
  suback({ requestId, subscriptionId }: SubscribePacket, startOffset = 0): void {
    this.receive({ type: PacketType.SUBACK, requestId, subscriptionId, startOffset, resumed: startOffset > 0 })
  }

  /** Delivers a batch, or these ranges of it. */
  deliver(payload: Uint8Array, subscriptionId = 1, ranges: number[] | null = null): void {
    this.receive({ type: PacketType.DELIVER, subscriptionId, header: null, ranges, payload })
  }

  /** Answers a request with an error. */
  refuse({ requestId }: { readonly requestId: number }, code: ErrorCode): void {
    this.receive({ type: PacketType.ERROR, requestId, code, message: '' })
  }
}

/** A session that is connected. */
export function connectedPair(fields?: Partial<ConnackPacket>, options?: Partial<SessionOptions>): SessionPair {
  const pair = new SessionPair(options)
  pair.connect(fields)
  return pair
}

/** A request for a durable QoS 1 subscription from the start of the log. */
export const DURABLE = {
  filters: ['t/#'],
  qos: 1 as const,
  name: 'd' as string | null,
  from: { kind: 'earliest' } as const,
  retained: false,
  prefetchMessages: 8,
  prefetchBytes: 1000,
  untilEnd: false,
  gathersAcks: false,
}

/** A listener that ignores all events. */
export const DEAF = { handleReadable() {}, handleTail() {}, handleLag() {}, handleMissed() {} }

/** Takes all waiting messages. @returns their offsets and texts */
export function drain(state: SubscriptionState): [number, string][] {
  const out: [number, string][] = []
  while (state.advance())
    out.push([state.records.offsetAt(state.index), new TextDecoder().decode(state.records.record(state.index).value)])
  return out
}
