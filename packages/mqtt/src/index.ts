export { MqttClients } from './mqtt-translator.js'
export type { MqttParts } from './parts.js'
