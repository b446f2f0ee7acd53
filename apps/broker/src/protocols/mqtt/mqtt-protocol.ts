import { MqttClients, type MqttParts } from '@gomq/mqtt'
import type { Protocol } from '../protocol.js'

/**
 * MQTT 3.1, 3.1.1 and 5.0, as described in `docs/guides/mqtt.md`. All clients of a broker share this object, so that a
 * batch is decoded only once for all of them.
 */
export function mqttProtocol(parts: MqttParts): Protocol {
  const clients = new MqttClients(parts)
  return { name: 'mqtt', open: () => clients.open(), isForwarded: true }
}
