import { PacketType, validateTopicName } from '@gomq/protocol'
import type { InterestreqPacket } from '@gomq/protocol/internal'
import { Principal } from '../access/principal.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../engine-context.js'

/** Handles INTERESTREQ. @throws GomqError INVALID_TOPIC, NOT_AUTHORIZED */
export function answerInterest(
  { authorizer, delivery, send }: EngineContext,
  groups: { listeningTo(topic: string): number },
  connection: Connection,
  { requestId, topic }: InterestreqPacket,
): void {
  validateTopicName(topic)
  new Principal(authorizer, connection.identity).publishes(topic)
  const groupCount = groups.listeningTo(topic)
  const hasListener = groupCount > 0 || delivery.isWanted(topic)
  send(connection.id, {
    type: PacketType.INTERESTRESP,
    requestId,
    hasListener,
    ...(groupCount > 1 && { hasSeveralGroups: true }),
  })
}
