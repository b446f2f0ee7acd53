export { BatchBuilder } from './batch/batch-builder.js'
export { type BatchBounds, checkBatch, checkShape, isBatchIntact, isHeaderIntact } from './batch/batch-checks.js'
export { type BatchPart, partOfBatch, recordBytesOf, recordsBytesOf, recordsWithin } from './batch/batch-part.js'
export {
  Compression,
  compressionOf,
  DEFLATE_FEATURE,
  type Deflate,
  deflatedBatch,
  type Inflate,
  inflatedBatch,
  inflatedBatchBytesOf,
  inflatedRecords,
  inflatedRecordsBytesOf,
  readableBatch,
  whyNotInflated,
} from './batch/compression.js'
export {
  checkDelayedTopic,
  
  DELAY_MS_MAX,
  DELAYED_PREFIX,
  DELIVER_AT_MIN,
  delayedTopicOf,
  dueMsOf,
  isDelayed,
  topicOfDelayed,
} from './batch/delay.js'
export { type DelayOptions, delayFrom } from './batch/delay-options.js'
export { type BatchReading, DeliveredRecords } from './batch/delivered-records.js'
export {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  BATCH_MAGIC,
  BATCH_VERSION,
  baseOffsetOf,
  baseTimestampMsOf,
  batchBytesOf,
  bodyCrc,
  bodyCrcOf,
  changeDelay,
  clearRetain,
  clearSparse,
  continuesUnit,
  delayOf,
  epochOf,
  firstSequenceOf,
  HEADER_BYTES,
  headerBytesOf,
  headerCrc,
  headerCrcOf,
  isControl,
  isExpired,
  KNOWN_ATTRIBUTES,
  lastOffsetDeltaOf,
  magicOf,
  markUnitContinues,
  nextOffsetOf,
  producerEpochOf,
  producerIdOf,
  qosOf,
  recordCountOf,
  recordsStartOf,
  requiredFeaturesOf,
  reservedIsZero,
  rewriteBody,
  sealHeader,
  sealWithHoles,
  shardOf,
  stampLeader,
  stampProducer,
  stampUnlogged,
  syncedOffsetOf,
  tableStartOf,
  topicBytesOf,
  topicOf,
  ttlMsOf,
  versionOf,
  writeHeaderStart,
} from './batch/header.js'
export { hasHoles, isHole, presentCountOf, presentRanges, withHoles } from './batch/holes.js'
export { type PublisherTagFields, publisherTagOf } from './batch/publisher-tag.js'
export {
  CONTENT_TYPE_HEADER,
  CORRELATION_ID_HEADER,
  type DecodedRecord,
  type Headers,
  MSGPACK_CONTENT_TYPE,
  MSGPACK_HEADERS,
  RECORD_BYTES_MIN,
  REPLY_TO_HEADER,
  type RecordInput,
} from './batch/record.js'
export { decodeRecord, recordHeaders } from './batch/record-reader.js'
export { recordBytesBound, recordOverheadBytes, writeRecord } from './batch/record-writer.js'
export { isReplyTopic, replyTopicsIn } from './batch/reply-topics.js'
export { TextCache } from './batch/text-cache.js'
export {
  ERROR_TABLE,
  type ErrorCode,
  type ErrorEntry,
  errorCodeFromWire,
  GomqError,
  InvariantError,
  invariant,
  PASSING_REFUSALS,
} from './errors.js'
export {
  FEATURE_LEVEL_MAX,
  FEATURE_LEVEL_MIN,
  FEATURE_LEVEL_WRITTEN_MIN,
  type ReadableLevel,
  releaseOfLevel,
} from './feature-level.js'
export {
  ACK_RANGES_MAX,
  ATOMIC_UNIT_BYTES_MAX,
  BATCH_RECORDS_MAX,
  BEGIN_STORED_MAX,
  BLOCKED_DUE_MS,
  CLIENT_ID_BYTES_MAX,
  COMPRESSED_RECORDS_BYTES_MIN,
  CONNECT_FRAME_BYTES_MAX,
  DEDUPE_ID_LENGTH_MAX,
  DEDUPE_MS_DEFAULT,
  DEDUPE_MS_MAX,
  DEFLATE_RATIO_MAX,
  FILTERS_PER_SUBSCRIBE_MAX,
  FILTERS_PER_SUBSCRIBE_UNTOLD,
  FRAME_GROWTH_BYTES_MIN,
  FRAME_OVERHEAD_BYTES,
  frameBytesMaxFor,
  GROUP_ACK_TIMEOUT_MS_MAX,
  GROUP_ACK_TIMEOUT_MS_MIN,
  GROUP_ATTEMPTS_MAX,
  GROUP_DELAY_MS_MAX,
  GROUP_DELAYS_MAX,
  GROUP_DETAIL_LENGTH_MAX,
  GROUP_IN_WORK_MAX,
  GROUP_NAME_BYTES_MAX,
  GROUP_PRIORITY_MAX,
  GROUP_REASON_LENGTH_MAX,
  INFLATED_BATCH_BYTES_MAX,
  LOG_RUNS_MAX,
  MESSAGE_BYTES_LIMIT,
  MESSAGE_BYTES_MAX_DEFAULT,
  MSGPACK_DEPTH_MAX,
  MSGPACK_ELEMENTS_MAX,
  OUTSTANDING_RANGES_MAX,
  PUBLISH_HEAD_BYTES_MAX,
  RECORD_HEADERS_MAX,
  RECORD_OVERHEAD_BYTES_MAX,
  REQUEST_IDS_MAX,
  REQUEST_IDS_TEXT_MAX,
  SCHEDULE_EVERY_MS_MAX,
  SCHEDULE_EVERY_MS_MIN,
  SCHEDULE_NAME_BYTES_MAX,
  SCHEDULE_TEXT_LENGTH_MAX,
  SUBSCRIPTION_NAME_BYTES_MAX,
  TOPIC_BYTES_MAX,
  TOPIC_LEVELS_MAX,
  TRANSACTION_BATCHES_MAX,
  VALUE_DEPTH_MAX,
  VALUE_ELEMENTS_MAX,
  VALUE_OBJECT_WEIGHT,
} from './limits.js'
export { type LogRun, partingOffset } from './log/log-run.js'
export { OffsetRanges } from './log/offset-ranges.js'
export { type Epoch, epoch, NO_OFFSET, type Offset, offset, type ProducerId, producerId } from './numbers.js'
export { BATCH_CALL_ID_MAX,  type BatchIds } from './packets/batch-ids.js'
export {  type Call } from './packets/call.js'
export {
  CONNACK,
  CONNECT,
  type ConnackPacket,
  type ConnectPacket,
  connectPacketWith,
  PROTOCOL_VERSION,
} from './packets/connect.js'
export {
  DISCONNECT,
  type DisconnectPacket,
  ERROR,
  type ErrorPacket,
  PINGREQ,
  PINGRESP,
  type PingreqPacket,
  type PingrespPacket,
  REASON_LENGTH_MAX,
} from './packets/connection.js'
export {
  
  NO_CALL_ID,
  PUBID,
  PUBIDACK,
  PUBIDS,
  type PubidackPacket,
  type PubidPacket,
  type PubidsPacket,
} from './packets/dedupe.js'
export {
  ACK,
  ACKED,
  type AckedPacket,
  type AckPacket,
  CREDIT,
  type CreditPacket,
  DELIVER,
  type DeliverPacket,
  LAGREQ,
  LAGRESP,
  type LagreqPacket,
  type LagrespPacket,
  MISSED,
  type MissedPacket,
  TAIL,
  type TailPacket,
} from './packets/deliver.js'
export {
  addedLater,
  bool,
  bytes,
  errorCode,
  type Field,
  integer,
  list,
  message,
  nullable,
  offsetField,
  oneOf,
  ranges,
  refuseField,
  text,
  u32,
} from './packets/field.js'
export {
  BEGIN,
  type BeginPacket,
  type CrashHint,
  type FailureDetails,
  
  HANDOUT,
  type HandoutPacket,
  JOIN,
  JOINED,
  type JoinedPacket,
  type JoinPacket,
  type RunningMessages,
  SETTLE,
  SETTLED,
  type SettledPacket,
  type SettleOutcome,
  type SettlePacket,
  TRANSACT,
  TRANSACTED,
  type TransactedPacket,
  type TransactionAck,
  type TransactPacket,
  WINDOW,
  type WindowPacket,
} from './packets/group.js'
export {
  
  LISTED_MESSAGES_MAX,
  LISTREQ,
  LISTRESP,
  type ListedMessage,
  type ListreqPacket,
  type ListrespPacket,
  RETRYREQ,
  RETRYRESP,
  type RetryreqPacket,
  type RetryrespPacket,
} from './packets/group-messages.js'
export { decodePacket, encodeFrame, encodeFrameHead, PACKET_TABLES, type Packet } from './packets/packet.js'
export type { PacketTable } from './packets/packet-table.js'
export { PacketType } from './packets/packet-type.js'
export {
  type Durability,
  durability,
  PUBACK,
  PUBLISH,
  type PubackPacket,
  type PublishPacket,
} from './packets/publish.js'
export {
  LISTED_SCHEDULES_MAX,
  type ListedSchedule,
  SCHEDREQ,
  SCHEDRESP,
  SCHEDULE,
  
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
} from './packets/schedule.js'
export {
  type EngineAnswer,
  type EngineRequest,
  type KeepPacketIdsPacket,
  type PacketIdChanges,
  type PublishOncePacket,
  type ResumedPacket,
  type ResumePacket,
  type SentPacketId,
  type SessionJoinPacket,
  SessionPacketType,
  type SessionPublishPacket,
  type SessionSubscribePacket,
  type SetExpiryPacket,
} from './packets/session.js'
export {
  type StartPosition,
  SUBACK,
  SUBSCRIBE,
  type SubackPacket,
  type SubscribePacket,
  startPosition,
  UNSUBACK,
  UNSUBSCRIBE,
  type UnsubackPacket,
  type UnsubscribePacket,
} from './packets/subscribe.js'
export { type Random, randomIdentity, randomInteger } from './random.js'
export { type DedupeOptions, dedupeFrom } from './settings/dedupe-options.js'
export type { GroupSettings, RetryDelays } from './settings/group-setting-table.js'
export {
  completeGroupSettings,
  deadLetterTopicOf,
  differingSetting,
  fromGroupFields,
  GROUP_DEFAULTS,
  type GroupSettingsPart,
  toGroupFields,
  validateGroupName,
  validateRetryDelay,
} from './settings/group-settings.js'
export type { Rate } from './settings/rate.js'
export {
  completeScheduleSettings,
  fromScheduleFields,
  type MissedRuns,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  toScheduleFields,
  validateScheduleName,
} from './settings/schedule-settings.js'
export type { TenantChange, TenantInfo, TenantSettings } from './settings/tenants.js'
export { decodeFileText, decodePasswordFile } from './text/file-text.js'
export { parseJsonFile, parseJsonText } from './text/json-file.js'
export { meansOff, meansOn, optionText, withoutLineEnd } from './text/option-text.js'
export {
  comparePolicies,
  filtersOverlap,
  PolicyTable,
  RETENTION_DEFAULTS,
  type RetentionPolicy,
  TOMBSTONE_MS_DEFAULT,
  validatePolicy,
} from './topics/policy.js'
export { commonFilter, sharedParts, topicMatches, validateTopicFilter, validateTopicName } from './topics/topic-name.js'
export { parseJson } from './value/json-reader.js'
export { jsonOf } from './value/value-json.js'
export { pathText } from './value/value-path.js'
export { unpackValue } from './value/value-reader.js'
export { bytesOf, type PackOptions, packValue } from './value/value-writer.js'
export {
  concatBytes,
  equalBytes,
  plainBytes,
  readU16,
  readU32,
  readU64,
  writeU16,
  writeU32,
  writeU64,
} from './wire/bytes.js'
export { type Crc32, crc32Table } from './wire/crc32.js'
export { foreignProtocol } from './wire/foreign-protocol.js'
export { FRAME_LENGTH_BYTES, FrameSplitter } from './wire/frame.js'
export { decodeMsgpack, encodeMsgpack } from './wire/msgpack.js'
export { scanMsgpack } from './wire/msgpack-scan.js'
export {
  CREDENTIAL_BYTES_MAX,
  decodePlainCredentials,
  encodePlainCredentials,
  PLAIN_METHOD,
  type PlainCredentials,
} from './wire/plain-credentials.js'
export type { TlsCredentials } from './wire/tls-credentials.js'
export { decodeUtf8, encodeUtf8, isUnicode, isUtf8, utf8Bytes, writeUtf8 } from './wire/utf8.js'
