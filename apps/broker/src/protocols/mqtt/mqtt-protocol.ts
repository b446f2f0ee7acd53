import { MqttClients, type MqttParts } from '@gomq/mqtt'
import type { BrokerLog } from '../../broker-log.js'
import { pacedLog } from '../../paced-log.js'
import { printable } from '../../printable.js'
import type { Protocol } from '../protocol.js'

/**
 * MQTT 3.1, 3.1.1 and 5.0, as described in `docs/guides/mqtt.md`. All clients of a broker share this object, so that a
 * batch is decoded only once for all of them.
 */
export function mqttProtocol(parts: MqttParts): Protocol {
  const clients = new MqttClients(parts)
  return { name: 'mqtt', open: () => clients.open(), isForwarded: true }
}

/** Makes the `onIdentifierList` that tells the operator about the option. */
export function identifierListWarning(log: BrokerLog, nowMs: () => number): (clientId: string) => void {
  const paced = pacedLog(log, nowMs)
  return (clientId) =>
    paced.warn(
      { clientId: printable(clientId) },
      'an MQTT client with overlapping filters gets lists of subscription identifiers; if it discards such messages, as Node-RED does, set --mqtt-copy-per-filter on',
    )
}
