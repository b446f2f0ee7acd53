export { BatchBuilder } from './batch/batch-builder.js'
export { checkBatch, checkShape, isBatchIntact, isHeaderIntact } from './batch/batch-checks.js'
export {
  type BatchPart,
  batchOfRanges,
  batchWithRecords,
  partOfBatch,
  partsByTopic,
  recordBytesOf,
  recordsBytesOf,
  recordsWithin,
} from './batch/batch-part.js'
export { BatchRun, RunBuilder } from './batch/batch-run.js'
export {
  Compression,
  compressionOf,
  DEFLATE_FEATURE,
  type Deflate,
  deflatedBatch,
  type Inflate,
  inflatedBatch,
  inflatedBatchBytesOf,
  readableBatch,
} from './batch/compression.js'
export {
  DELAY_MS_MAX,
  DELAYED_PREFIX,
  DELIVER_AT_MIN,
  delayedTopicOf,
  dueMsOf,
  endOfDelay,
  isDelayed,
  topicOfDelayed,
} from './batch/delay.js'
export { checkTimeUnit, type DelayOptions, delayFor, delayFrom, timeOf } from './batch/delay-options.js'
export { DeliveredRecords } from './batch/delivered-records.js'
export {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  baseTimestampMsOf,
  batchBytesOf,
  bodyCrc,
  bodyCrcOf,
  clearRetain,
  continuesUnit,
  epochOf,
  firstSequenceOf,
  HEADER_BYTES,
  headerCrc,
  isControl,
  isExpired,
  isIntactAt,
  lastOffsetDeltaOf,
  limitLife,
  markUnitContinues,
  nextOffsetOf,
  producerEpochOf,
  producerIdOf,
  qosOf,
  recordCountOf,
  recordsStartOf,
  sealHeader,
  stampLeader,
  stampProducer,
  stampUnlogged,
  syncedOffsetOf,
  tableStartOf,
  topicBytesOf,
  topicOf,
  ttlMsOf,
  writeHeaderStart,
} from './batch/header.js'
export { excerptOf, hasHoles, isHole, presentCountOf, presentRanges, withHoles } from './batch/holes.js'
export { joinRun } from './batch/joined-batches.js'
export { keepOnly } from './batch/keep-only.js'
export { NO_PRODUCER } from './batch/no-producer.js'
export { publishedTopicOf } from './batch/published-topic.js'
export { type PublisherTagFields, publisherTagOf } from './batch/publisher-tag.js'
export {
  CONTENT_TYPE_HEADER,
  CORRELATION_ID_HEADER,
  type DecodedRecord,
  type Headers,
  MSGPACK_CONTENT_TYPE,
  MSGPACK_HEADERS,
  REPLY_TO_HEADER,
  type RecordInput,
} from './batch/record.js'
export { decodeRecord, lacksKey, valueStartIn } from './batch/record-reader.js'
export { checkHeaderCount, recordBytesBound, recordOverheadBytes } from './batch/record-writer.js'
export { isReplyTopic, replyTopicsIn } from './batch/reply-topics.js'
export { TextCache } from './batch/text-cache.js'
export { isTransient, TRANSIENT_TTL_MS } from './batch/transient.js'
export { BoundedMap } from './bounded-map.js'
export {
  BROKER_SUBCODES,
  ERROR_TABLE,
  type ErrorCode,
  type ErrorEntry,
  type ErrorSubcode,
  GomqError,
  InvariantError,
  invariant,
  isJobsFull,
  knownSubcode,
  PASSING_REFUSALS,
} from './errors.js'
export {
  FEATURE_LEVEL_DROPPED_CHILDREN,
  FEATURE_LEVEL_HTTP_PREFETCH,
  FEATURE_LEVEL_JOB_INTERRUPTIONS,
  FEATURE_LEVEL_MAX,
  FEATURE_LEVEL_MIN,
  FEATURE_LEVEL_OF_PEERS_MIN,
  FEATURE_LEVEL_SCHEDULE_SPREAD,
  FEATURE_LEVEL_STEPS,
  FEATURE_LEVEL_WRITTEN_MIN,
  type ReadableLevel,
  releaseOfLevel,
} from './feature-level.js'
export { CURRENT_FEATURES, PREVIOUS_FEATURES, STANDARD_FEATURES } from './features.js'
export {
  type AttemptLimits,
  bearsNoInterruption,
  diesOfFailure,
  diesOfInterruption,
  lastAttemptOf,
} from './jobs/attempt-limits.js'
export {
  type AttemptError,
  type AttemptOutcome,
  decodeOutcome,
  encodeOutcome,
  type FailedOutcome,
  isFailure,
  isPostponed,
  isRelease,
  OUTCOMES,
  type OutcomeFields,
  type PostponedOutcome,
  type ReportedOutcome,
  settleOutcomeOf,
} from './jobs/attempt-outcome.js'
export { CANCEL_REASONS, jobErrorText } from './jobs/cancel-reasons.js'
export { COPY_HEADERS } from './jobs/copy-headers.js'
export { CHILD_FAILURE_RULES, type StoppingRule, stoppingRuleOf } from './jobs/flows.js'
export { errorOfCall, failureOf, lostChild } from './jobs/job-failure.js'
export { missingResultError, type PackedResult, packResult } from './jobs/job-result.js'
export {
  hasJobDefaults,
  type JobDefaults,
  jobTopicOf,
  jobTraitsOf,
  promotedTopicOf,
  shortTopicOf,
  splitJobDefaults,
  validateJobTopic,
  withJobDefaults,
  withPriority,
} from './jobs/job-topics.js'
export {
  JOB_KIND_BYTES_MAX,
  JOB_TIMEOUT_MS_MAX,
  JOB_TRAIT_NAMES,
  type JobTraits,
  WORKER_KINDS_MAX,
  withoutTraits,
} from './jobs/job-trait-table.js'
export { jobUpdateOf, updatedRecord } from './jobs/job-update.js'
export {
  isDueWait,
  isUnplannedWait,
  JOB_WAIT_REASONS,
  type JobWaitFacts,
  type JobWaitReason,
  type QueueWait,
} from './jobs/job-wait.js'
export { type JobOutputItem, OUTPUT_START, offsetOfCursor, outputItemsOf } from './jobs/output-items.js'
export { OutputList } from './jobs/output-list.js'
export { HOST_LENGTH_MAX, partsOfProcess, processName, type WorkerProcess, workerText } from './jobs/process-name.js'
export { EVENTS_PREFIX, type EventValue, eventsTopicOf, queueOfEvents } from './jobs/queue-events.js'
export {
  GROUP_NOUNS,
  type Nouns,
  namedGroup,
  nounsOf,
  placeText,
  plainName,
  QUEUE_NOUNS,
  queueBehind,
  queueChangeText,
} from './jobs/queue-words.js'
export { stallBackoffMs } from './jobs/stall-backoff.js'
export { stateNamed, stateWord } from './jobs/state-words.js'
export { type NewWait, termsOfWaits } from './jobs/step-waits.js'
export {
  checkStepName,
  decodeStep,
  encodeStep,
  type FailedChild,
  JOB_STEP_RESULTS_BYTES_MAX,
  neededChildrenOf,
  STEP_ERROR_FIELDS_BYTES_MAX,
  STEP_NAME_LENGTH_MAX,
  STEP_OVERHEAD_BYTES,
  type Step,
  shownResultOf,
  stepsIn,
  tooManySteps,
  withinStepBytes,
} from './jobs/steps.js'
export {
  ACK_RANGES_MAX,
  ATOMIC_UNIT_BYTES_MAX,
  BATCH_RECORDS_MAX,
  BEGIN_STORED_MAX,
  BLOCKED_DUE_MS,
  CLIENT_ID_BYTES_MAX,
  CONNECT_FRAME_BYTES_MAX,
  DEDUPE_ID_LENGTH_MAX,
  DEDUPE_MS_DEFAULT,
  DEDUPE_MS_MAX,
  FILTERS_PER_SUBSCRIBE_DEFAULT,
  FILTERS_PER_SUBSCRIBE_MAX,
  FRAME_GROWTH_BYTES_MIN,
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
  JSON_DEPTH_MAX,
  LIVE_TOPICS_MAX,
  LOG_RUNS_MAX,
  MESSAGE_BYTES_LIMIT,
  MESSAGE_BYTES_MAX_DEFAULT,
  OUTSTANDING_RANGES_MAX,
  PUBLISH_HEAD_BYTES_MAX,
  PUBLIST_BATCHES_MAX,
  RECEIPT_LENGTH_MAX,
  RECORD_HEADERS_MAX,
  RECORD_OVERHEAD_BYTES_MAX,
  REQUEST_IDS_MAX,
  REQUEST_IDS_TEXT_MAX,
  SCHEDULE_NAME_BYTES_MAX,
  SCHEDULE_TEXT_LENGTH_MAX,
  START_PERMIT_MS,
  SUBSCRIPTION_NAME_BYTES_MAX,
  TAKE_BYTES_MAX,
  TAKE_MESSAGES_MAX,
  TAKE_WAIT_MS_MAX,
  TOPIC_LEVELS_MAX,
  TRANSACTION_BATCHES_MAX,
  VALUE_DEPTH_MAX,
  VALUE_ELEMENTS_MAX,
  VALUE_OBJECT_WEIGHT,
} from './limits.js'
export { type FormerFloor, FormerFloors, isOfOneTopic } from './log/former-floor.js'
export { type LogRun, partingOffset } from './log/log-run.js'
export { offsetCeilingAt } from './log/offset-ceiling.js'
export { OffsetRanges } from './log/offset-ranges.js'
export { type OffsetPage, OffsetSet, visitOffsetPage } from './log/offset-set.js'
export { type Epoch, epoch, NO_OFFSET, type Offset, offset, type ProducerId, producerId } from './numbers.js'
export { BATCH_CALL_ID_MAX, type BatchIds } from './packets/batch-ids.js'
export type { Call } from './packets/call.js'
export { type Column, columnOf, valueAt } from './packets/column.js'
export {
  type ConnackPacket,
  type ConnectPacket,
  connectPacketWith,
  PROTOCOL_VERSION,
  SESSION_NEVER_EXPIRES,
  SESSION_UNTIL_EVICTED,
} from './packets/connect.js'
export {
  type DisconnectPacket,
  type ErrorPacket,
  errorOfPacket,
  errorPacketOf,
  REASON_LENGTH_MAX,
} from './packets/connection.js'
export { NO_CALL_ID, type PubidackPacket, type PubidPacket, type PubidsPacket } from './packets/dedupe.js'
export type {
  AckedPacket,
  AckPacket,
  CreditPacket,
  DeliverPacket,
  LagreqPacket,
  LagrespPacket,
  MissedPacket,
  TailPacket,
} from './packets/deliver.js'
export {
  FENCE_RANGES_MAX,
  FENCE_TOPICS_MAX,
  type FencereqPacket,
  type FencerespPacket,
  OUTBOX_HEADER,
  outboxIdOf,
} from './packets/fence.js'
export type {
  BeginPacket,
  CrashHint,
  DispatchPacket,
  FailureDetails,
  JoinedPacket,
  JoinPacket,
  RunningMessages,
  SettledPacket,
  SettleOutcome,
  SettlePacket,
  TransactedPacket,
  TransactionAck,
  TransactPacket,
  WindowPacket,
} from './packets/group.js'
export type {
  ListedMessage,
  ListreqPacket,
  ListrespPacket,
  RetryreqPacket,
  RetryrespPacket,
} from './packets/group-messages.js'
export type { UnappliedSettings } from './packets/group-settings-field.js'
export type { InterestreqPacket, InterestrespPacket } from './packets/interest.js'
export {
  type BatchJobs,
  BULK_BYTES_MAX,
  type Charge,
  isBulk,
  isJobEnd,
  JOB_AFTER_MAX,
  JOB_CHECKPOINT_BYTES_MAX,
  JOB_HEADER,
  JOB_ID_PATTERN,
  JOB_KEEP_MS_DEFAULT,
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  JOB_LOG_LINE_LENGTH_MAX,
  JOB_LOG_LINES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_PROGRESS_BYTES_MAX,
  JOB_STATES,
  JOB_STEPS_MAX,
  JOB_SUSPENDED_RUNS_MAX,
  JOB_WAIT_MS_MAX,
  type JobColumns,
  type JobResult,
  type JobreqPacket,
  type JobrespPacket,
  type JobState,
  jobIdIn,
  LISTED_JOBS_MAX,
  type ListedJob,
  logLineOf,
  type ProgressPacket,
  RESULTS_PREFIX,
  SETTLE_RESULTS_MAX,
  SQS_HEADER_PREFIX,
  TRANSACTION_CHILDREN_MAX,
  TRANSACTION_JOBS_MAX,
} from './packets/job.js'
export {
  CHUNK_OVERHEAD_BYTES,
  countedBytesOf,
  OUTPUT_CHUNKS_MAX,
  type OutputPage,
  type OutputWrite,
} from './packets/job-output.js'
export { OPERATOR_DISCONNECT } from './packets/operator-disconnect.js'
export type { ListedWrite, PagesPacket, PushedPage, WrittenPacket } from './packets/output-lists.js'
export {
  decodePacket,
  encodeAroundPayload,
  encodeFrame,
  encodeFrameHead,
  PACKET_TABLES,
  type Packet,
} from './packets/packet.js'
export { PacketType } from './packets/packet-type.js'
export type { Durability, PubackPacket, PublishPacket } from './packets/publish.js'
export {
  type DeathreqPacket,
  type DeathsPacket,
  type DescribedJob,
  type JobHolder,
  type JobSelection,
  type JobUpdate,
  KEY_FILTER_LENGTH_MAX,
  LISTED_WORKERS_MAX,
  type ListedWorker,
  type LoggedLine,
  NAMED_QUEUES_MAX,
  type QueuereqPacket,
  type QueuerespPacket,
} from './packets/queue.js'
export {
  LISTED_SCHEDULES_MAX,
  type ListedSchedule,
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
} from './packets/schedule.js'
export {
  type ChangeSubscriptionPacket,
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
} from './packets/session.js'
export type {
  StartPosition,
  SubackPacket,
  SubscribePacket,
  UnsubackPacket,
  UnsubscribePacket,
} from './packets/subscribe.js'
export {
  bytesOfWaitingSteps,
  SUSPENSIONS_MAX,
  type Suspension,
  type SuspensionTerms,
  type WaitingStep,
} from './packets/suspension.js'
export type { TenantreqPacket, TenantrespPacket } from './packets/tenant.js'
export { type Random, randomIdentity, randomInteger } from './random.js'
export { refuse } from './refuse.js'
export { dedupeFor, dedupeFrom, REPLACING_JOB_RULE, replacingOptions } from './settings/dedupe-options.js'
export {
  GROUP_INTERRUPTIONS_MAX,
  GROUP_SETTING_NAMES,
  GROUP_SETTINGS,
  GROUP_STATE_SLOTS,
  type GroupSetting,
  type GroupSettings,
  mapGroupSettings,
  type RetryDelays,
} from './settings/group-setting-table.js'
export {
  completeGroupSettings,
  deadLetterTopicOf,
  differingSetting,
  fromGroupFields,
  GROUP_DEFAULTS,
  GROUP_FIELDS_MIN,
  type GroupSettingsPart,
  RETRY_NAMES,
  storedGroupSettings,
  toGroupFields,
  unappliedSettings,
  validateGroupName,
  validateRetry,
  validateRetryDelay,
} from './settings/group-settings.js'
export { KEEP_COUNT_MAX, type KeepLimit, type KeepSettings, QUEUE_KEEPS_DONE, validateKeep } from './settings/keep.js'
export { changedLabels, LABELS_LENGTH_MAX, LABELS_MAX } from './settings/labels.js'
export { refuseZeroLimits, withZeroForNone, type ZeroForNone } from './settings/no-limit.js'
export { PINNABLE_SETTINGS, type PinChange, pinNameOf, pinNamesIn, validatePinNames } from './settings/pin-names.js'
export {
  COST_MAX,
  COST_PER_JOB_MAX,
  countsCost,
  fromRateField,
  inheriting,
  isBudget,
  isQuota,
  RATE_PER_MS_MAX,
  type Rate,
  rateField,
  storedRate,
  tooSmallRateText,
  uncountedChargeWarning,
  validateRate,
  withCost,
  withCosts,
  withStoredRates,
} from './settings/rate.js'
export {
  completeScheduleSettings,
  fromScheduleFields,
  hasNextRun,
  ignoredChange,
  type MissedRuns,
  RUN_OUTCOMES,
  type RunOutcome,
  SCHEDULE_PARTS,
  type SchedulePart,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  SKIP_REASONS,
  type SkipReason,
  toScheduleFields,
  validateScheduleName,
} from './settings/schedule-settings.js'
export {
  attemptsMaxOf,
  isMadeBySqs,
  nameInArn,
  parseRedrivePolicy,
  REDRIVE_LABEL,
  RETENTION_SEC,
  type RedrivePolicy,
  redrivePolicyOf,
  retentionOf,
  upgradeOfLabels,
} from './settings/sqs-labels.js'
export {
  shortTenant,
  TENANT_BYTES_MAX,
  TENANTS_LISTED_MAX,
  type TenantChange,
  type TenantInfo,
  type TenantSettings,
  tenantOf,
  validateTenantChange,
  validateTenants,
} from './settings/tenants.js'
export { editDistance } from './text/edit-distance.js'
export { errorMessage } from './text/error-message.js'
export { decodeFileText, decodeMessageText, decodePasswordFile, encodingOfText } from './text/file-text.js'
export { parseJsonFile, parseJsonText } from './text/json-file.js'
export { markedVariable, unmarkVariables } from './text/marked-variable.js'
export { meansOff, meansOn, optionText, withoutLineEnd } from './text/option-text.js'
export { JOBS_FULL_TEXT, quotesFullDisk, STORED_ERRORS } from './text/released-texts.js'
export { queueInOption, queueOption, shellOption, shellWord } from './text/shell-words.js'
export { shown } from './text/shown-value.js'
export { joinedPieces, slicesOf } from './text/text-pieces.js'
export { isTypo, mistakesOf, withOwnWildcards } from './topics/filter-mistakes.js'
export { FAIL_FAST_HEADER, FAILED_REQUEST_HEADER, inboxOf, ownerOfInbox } from './topics/inbox.js'
export {
  compactionKeyOf,
  comparePolicies,
  filtersOverlap,
  PolicyTable,
  RETENTION_DEFAULTS,
  type RetentionPolicy,
  TOMBSTONE_MS_DEFAULT,
  validatePolicy,
} from './topics/policy.js'
export {
  groupOfQueue,
  isOfQueue,
  laneOf,
  QUEUE_NAME_BYTES_MAX,
  QUEUES_PREFIX,
  queueNameWarning,
  queueOf,
  queueTopics,
  scheduleOfQueue,
  tenantLevelOf,
  validateQueueName,
} from './topics/queue-names.js'
export { TopicCache, TopicCaches } from './topics/topic-cache.js'
export {
  commonFilter,
  REFUSED_TOPIC,
  selectsStored,
  sharedParts,
  topicMatches,
  validateTopicFilter,
  validateTopicName,
} from './topics/topic-name.js'
export { hasHiddenData } from './value/hidden-data.js'
export { endOfString, parseJson } from './value/json-reader.js'
export { packedPieces, packedText } from './value/packed-text.js'
export { jsonOf } from './value/value-json.js'
export { pathText } from './value/value-path.js'
export { unpackValue } from './value/value-reader.js'
export { bytesOf, packValue } from './value/value-writer.js'
export { ADMIN_PREAMBLE, beginsWithAdminPreamble } from './wire/admin-preamble.js'
export { concatBytes, equalBytes, plainBytes, readU32, readU64, writeU32, writeU64 } from './wire/bytes.js'
export type { Crc32 } from './wire/crc32.js'
export { foreignProtocol } from './wire/foreign-protocol.js'
export { FRAME_LENGTH_BYTES, FrameSplitter, frameTooLarge } from './wire/frame.js'
export { keptBytes } from './wire/kept-bytes.js'
export { decodeMsgpack, encodeMsgpack } from './wire/msgpack.js'
export {
  CREDENTIAL_BYTES_MAX,
  decodePlainCredentials,
  encodePlainCredentials,
  PLAIN_METHOD,
  type PlainCredentials,
} from './wire/plain-credentials.js'
export type { TlsCredentials } from './wire/tls-credentials.js'
export { decodeUtf8, encodeUtf8, isUtf8, utf8Bytes } from './wire/utf8.js'
