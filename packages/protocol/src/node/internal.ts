// For the other packages of GoMQ. Unstable: any release may change it.

export { type OutputSource, outputEndEvent, outputEvents } from './http/output-events.js'
export { chunkJson, packedJson } from './http/packed-json.js'
export { problemJson } from './http/problem-json.js'
export {
  type Events,
  eventsResponse,
  HEARTBEAT,
  HEARTBEAT_INTERVAL_MS,
  STREAM_HEADERS,
  sendEvents,
} from './http/server-sent-events.js'
export { localMembers } from './local-members.js'
export { readFirstBytes, tlsStartOf } from './read-first-bytes.js'
export * from './real-timers.js'
export { tlsContextOf } from './tls/tls-connection.js'
