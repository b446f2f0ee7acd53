export { crc32 } from './crc32.js'
export { deflate, inflate } from './deflate.js'
export { hideSecretArguments, withoutPasswords } from './hidden-arguments.js'
export { homePath } from './home-path.js'
export { outputEndEvent, outputEvents } from './http/output-events.js'
export {
  answerPieces,
  answerStart,
  answerText,
  answerValueOf,
  chunkJson,
  isShortAnswer,
  LongText,
  packedJson,
  showsBytes,
} from './http/packed-json.js'
export { problemJson } from './http/problem-json.js'
export {
  type Events,
  eventsResponse,
  HEARTBEAT,
  HEARTBEAT_INTERVAL_MS,
  STREAM_HEADERS,
  sendEvents,
} from './http/server-sent-events.js'
export { joinBytes } from './join-bytes.js'
export { localMembers } from './local-members.js'
export { readFirstBytes, tlsStartOf } from './read-first-bytes.js'
export {
  checkRealTimers,
  clearImmediate,
  clearInterval,
  clearTimeout,
  immediate,
  nextTick,
  queueMicrotask,
  replaceTimers,
  setImmediate,
  setInterval,
  setTimeout,
  sleep,
} from './real-timers.js'
export { type StepStore, StoredSteps } from './stored-steps.js'
export { systemRandom } from './system-random.js'
export { certificateComplaint } from './tls/certificate-complaint.js'
export { TlsAgent } from './tls/tls-agent.js'
export { CertificateError, openTls, startTls, TLS_VERSION_MIN, tlsContextOf } from './tls/tls-connection.js'
export { parseCertificates, type TlsSources, tlsCredentials } from './tls/tls-credentials.js'
