import {
  GomqError,
  type KeepPacketIdsPacket,
  PacketType,
  type PublishOncePacket,
  type ResumePacket,
  SessionPacketType,
} from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { DedupePublisher } from '../dedupe/dedupe-publisher.js'
import type { PublishHandler } from '../publishing/publish-handler.js'
import { lastLossEnd } from '../state/skipped-offsets.js'
import type { SessionLifecycle } from './session-lifecycle.js'

/**
 * Keeps session state for protocols whose clients do not send it again when they reconnect: subscriptions, and packet
 * ids of QoS 2.
 */
export class SessionStore {
  readonly #context: EngineContext
  readonly #sessions: SessionLifecycle
  readonly #publishHandler: PublishHandler
  readonly #dedupePublisher: DedupePublisher

  constructor(
    context: EngineContext,
    sessions: SessionLifecycle,
    publishHandler: PublishHandler,
    dedupePublisher: DedupePublisher,
  ) {
    this.#context = context
    this.#sessions = sessions
    this.#publishHandler = publishHandler
    this.#dedupePublisher = dedupePublisher
  }

  /** Handles a request. @throws GomqError  it is refused */
  handle(connection: Connection, packet: ResumePacket | PublishOncePacket | KeepPacketIdsPacket, nowMs: number): void {
    if (!connection.isNamed) throw new GomqError('INVALID_ARGUMENT', 'a session belongs to a client id')
    if (packet.type === SessionPacketType.RESUME) this.#resume(connection, packet, nowMs)
    else if (packet.type === SessionPacketType.PUBLISH_ONCE) this.#publishOnce(connection, packet, nowMs)
    else this.#keepPacketIds(connection, packet, nowMs)
  }

  /**
   * Answers with the stored state of the session, and creates the session if there is none [MQTT-3.1.2-4].
   * @throws GomqError LIMIT_EXCEEDED
   */
  #resume(connection: Connection, { requestId }: ResumePacket, nowMs: number): void {
    const { queue, state, send } = this.#context
    const { clientId } = connection
    const answer = () =>
      send(connection.id, {
        type: SessionPacketType.RESUMED,
        requestId,
        sessionKey: clientId,
        subscriptions: [...state.durables.ofClient(clientId)].map(({ name, filters, qos, options }) => {
          return { name, filters, qos, options }
        }),
        received: state.packetIds.received(clientId, lastLossEnd(this.#context.options)),
        sent: state.packetIds.sent(clientId),
      })
    this.#sessions.checkSessionLimit(connection)
    const records = this.#sessions.recordsToKeep(connection)
    if (records.length === 0) answer()
    else queue.appendControl(records, nowMs, answer)
  }

  #publishOnce(connection: Connection, packet: PublishOncePacket, nowMs: number): void {
    const { requestId, batch, packetIds, dedupe } = packet
    const { clientId } = connection
    const changes = { received: packetIds, released: [], sending: [], delivered: [], done: [] }
    const records = [{ kind: 'packetIds', clientId, ...changes }] as const
    if (dedupe === undefined)
      return this.#publishHandler.publish(connection, { ...packet, type: PacketType.PUBLISH }, nowMs, records)
    const { offset } = this.#dedupePublisher.publish({ ...dedupe, batch }, connection, nowMs, records)
    const { queue } = this.#context
    queue.waitFor(queue.logEndOffset, () => this.#publishHandler.acknowledge(connection.id, requestId, offset))
  }

  #keepPacketIds(connection: Connection, { requestId, changes }: KeepPacketIdsPacket, nowMs: number): void {
    const { queue, send } = this.#context
    queue.appendControl([{ kind: 'packetIds', clientId: connection.clientId, ...changes }], nowMs, () =>
      send(connection.id, { type: PacketType.ACKED, requestId }),
    )
  }
}
