import type { GomqError, Packet } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import type { ConnectRequestOptions } from '../../src/session/connect-request.js'
import { ClientSession } from '../../src/session/session.js'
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

/** A session with a clock of its own, whose packets the test can read. */
export class SessionPair {
  nowMs = 1000
  sent: Packet[] = []
  disconnects: (GomqError | null)[] = []
  expelled: GomqError[] = []
  refused: GomqError[] = []
  connected = 0
  readonly session: ClientSession = new ClientSession({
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
  })

  /** What was sent since the last call. */
  take(): Packet[] {
    return this.sent.splice(0)
  }
}

/** Connects a session, at the time 1000. The broker answers with a CONNACK that has these fields. */
export function connect(session: ClientSession, fields: Parameters<typeof connack>[0] = {}): void {
  session.handleOpen(1000)
  session.handlePacket(connack(fields), 1000)
}

/** The connection is lost, and the session connects again. */
export function reconnect(session: ClientSession, fields?: Parameters<typeof connack>[0]): void {
  session.handleClosed()
  connect(session, fields)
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
