import type { InterestreqPacket } from '@gomq/protocol'
import { PacketType, validateTopicName } from '@gomq/protocol'
import { Principal } from '../access/principal.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'

/** Handles INTERESTREQ. @throws GomqError INVALID_TOPIC, NOT_AUTHORIZED */
export function answerInterest(
  { authorizer, delivery, failFast, send }: EngineContext,
  groups: { hasMemberFor(topic: string): boolean },
  connection: Connection,
  { requestId, topic }: InterestreqPacket,
): void {
  validateTopicName(topic)
  new Principal(authorizer, connection.identity).publishes(topic)
  failFast.handleInterest()
  const hasListener = delivery.isWanted(topic) || groups.hasMemberFor(topic)
  send(connection.id, { type: PacketType.INTERESTRESP, requestId, hasListener })
}
