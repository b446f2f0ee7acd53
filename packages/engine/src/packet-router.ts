import {
  type CreditPacket,
  type EngineRequest,
  errorPacketOf,
  GomqError,
  PacketType,
  SessionPacketType,
} from '@gomq/protocol'
import type { Connection } from './connections/connection.js'
import type { LeaderRole } from './context/leader-role.js'
import { isDelayedTopic } from './delays/delayed-messages.js'
import type { EngineParts } from './engine-parts.js'
import { requestOfWrite } from './jobs/operating/queue-requests.js'
import { answerInterest } from './requests/interest.js'

/** Passes each packet of a client to the part that handles it, and answers that part's refusal. */
export class PacketRouter {
  readonly #parts: EngineParts
  readonly #role: LeaderRole

  constructor(parts: EngineParts, role: LeaderRole) {
    this.#parts = parts
    this.#role = role
  }

  /** An error affects only its own request or connection. */
  handle(connection: Connection, packet: EngineRequest, nowMs: number): void {
    try {
      if (connection.state === 'established') this.#route(connection, packet, nowMs)
      else this.#connect(connection, packet, nowMs)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      this.#refuse(connection, packet, error, nowMs)
    }
  }

  #connect(connection: Connection, packet: EngineRequest, nowMs: number): void {
    const isAsked = connection.asking !== undefined
    if (isAsked && packet.type === PacketType.PINGRESP) {
      this.#role.checkLeading()
      return this.#parts.sessions.handleThere(connection, nowMs)
    }
    if (isAsked || packet.type !== PacketType.CONNECT) {
      const what = connection.state === 'new' ? 'the first packet' : 'a packet before CONNACK'
      throw new GomqError(
        'PROTOCOL_ERROR',
        `${what} has type ${packet.type}; it must be ${isAsked ? 'PINGRESP' : 'CONNECT'}`,
      )
    }
    this.#role.checkLeading()
    this.#parts.sessions.connect(connection, packet, nowMs)
  }

  #route(connection: Connection, packet: EngineRequest, nowMs: number): void {
    const parts = this.#parts
    switch (packet.type) {
      case PacketType.PUBLISH:
        return parts.publishHandler.publish(connection, packet, nowMs)
      case PacketType.PUBLIST:
        for (const { requestId, batch } of packet.publishes) {
          this.handle(connection, { type: PacketType.PUBLISH, requestId, batch }, nowMs)
          if (parts.context.connections.get(connection.id) === undefined) break
        }
        return
      case PacketType.SUBSCRIBE:
        return parts.subscribeHandler.subscribe(connection, packet, nowMs)
      case PacketType.JOIN:
        return parts.joinHandler.join(connection, packet, nowMs)
      case PacketType.TRANSACT:
        return parts.transactionHandler.transact(connection, packet, nowMs)
      case PacketType.FENCEREQ:
        return parts.fences.handle(connection, packet)
      case PacketType.LISTREQ:
        return (isDelayedTopic(packet.group) ? parts.delayed : parts.groupQueries).list(connection, packet)
      case PacketType.TENANTREQ:
        return parts.groupQueries.tenants(connection, packet, nowMs)
      case PacketType.RETRYREQ:
        if (isDelayedTopic(packet.group)) return parts.delayed.change(connection, packet)
        return parts.groupQueries.retry(connection, packet, nowMs)
      case PacketType.PUBIDS:
        return parts.dedupePublisher.handleBatch(connection, packet, nowMs)
      case PacketType.PUBID:
        return parts.dedupePublisher.handle(connection, packet, nowMs)
      case PacketType.SCHEDULE:
        return parts.scheduleRequests.put(connection, packet, nowMs)
      case PacketType.SCHEDREQ:
        return parts.scheduleRequests.handle(connection, packet, nowMs)
      case PacketType.JOBREQ:
        parts.consumerGroups.records.flushPutOff(nowMs)
        return parts.jobs.requests.handle(connection, packet, nowMs)
      case PacketType.QUEUEREQ:
        return parts.jobs.queueRequests.handle(connection, packet, nowMs)
      case PacketType.WRITES:
        for (const write of packet.writes) {
          this.handle(connection, requestOfWrite(write), nowMs)
          if (parts.context.connections.get(connection.id) === undefined) break
        }
        return
      case PacketType.WITHDRAW:
        return parts.jobs.openReads.withdraw(connection, packet.requestId)
      case PacketType.DEATHREQ:
        return parts.jobs.deaths.handle(connection, packet)
      case PacketType.PROGRESS:
        if (packet.charge != null) return parts.consumerGroups.charge(connection, packet, packet.charge)
        return parts.jobs.requests.handleProgress(connection, packet)
      case PacketType.BEGIN:
      case PacketType.SETTLE:
        return parts.consumerGroups.report(connection, packet, nowMs)
      case PacketType.UNSUBSCRIBE:
        if (parts.consumerGroups.leave(connection, packet, nowMs)) return
        return parts.subscribeHandler.unsubscribe(connection, packet, nowMs)
      case PacketType.ACK:
        return parts.ackHandler.ack(parts.subscribeHandler.of(connection, packet.subscriptionId), packet, nowMs)
      case PacketType.CREDIT:
        return parts.consumerGroups.credit(connection, packet) ? undefined : this.#credit(connection, packet)
      case PacketType.INTERESTREQ:
        return answerInterest(parts.context, parts.consumerGroups, connection, packet)
      case PacketType.LAGREQ:
        return parts.subscribeHandler.lag(connection, packet)
      case PacketType.PINGREQ:
        return parts.context.send(connection.id, { type: PacketType.PINGRESP, requestId: packet.requestId })
      case PacketType.DISCONNECT:
        parts.ends.forget(connection, packet.code === null ? 'left' : 'lost', nowMs)
        return parts.context.options.outbox.close(connection.id)
      case SessionPacketType.RESUME:
      case SessionPacketType.PUBLISH_ONCE:
      case SessionPacketType.KEEP_PACKET_IDS:
        return parts.sessionStore.handle(connection, packet, nowMs)
      case SessionPacketType.CHANGE_SUBSCRIPTION:
        return parts.subscribeHandler.changeInPlace(connection, packet, nowMs)
      case SessionPacketType.SET_EXPIRY:
        return parts.sessions.setExpiry(connection, packet.sessionExpirySec, nowMs)
      case PacketType.CONNECT:
        throw new GomqError('PROTOCOL_ERROR', 'a second CONNECT on one connection')
      default:
        throw new GomqError('PROTOCOL_ERROR', `a client sent packet type ${packet.type}, which only a broker sends`)
    }
  }

  #credit(connection: Connection, packet: CreditPacket): void {
    const subscription = connection.subscriptions.get(packet.subscriptionId)
    if (subscription === undefined) return // The subscription has ended meanwhile.
    subscription.addCredit(packet.messages, packet.bytes)
    if (!subscription.keepsAcks) subscription.ackedMs = this.#parts.context.delivery.nowMs
    this.#parts.context.delivery.pump(subscription)
  }

  #refuse(connection: Connection, packet: EngineRequest, error: GomqError, nowMs: number): void {
    const requestId = 'requestId' in packet ? packet.requestId : 0
    const { code, message } = error
    this.#parts.context.notifyEnded(connection, packet, error)
    if (requestId === 0 || connection.state !== 'established' || code === 'PROTOCOL_ERROR')
      this.#parts.ends.disconnect(connection, code, message, 'lost', nowMs)
    else this.#parts.context.send(connection.id, errorPacketOf(requestId, error))
  }
}
