// For the other packages of GoMQ. Unstable: any release may change it.
export { ADMIN_PREAMBLE, beginsWithAdminPreamble } from './admin-preamble.js'
export {
  type Attempt,
  type AttemptLimits,
  bearsNoInterruption,
  diesOfFailure,
  diesOfInterruption,
  lastAttemptOf,
} from './attempt-limits.js'
export { batchOfRanges, batchWithRecords, partsByTopic } from './batch/batch-part.js'
export { endOfDelay } from './batch/delay.js'
export { checkTimeUnit, secondsWarning, timeOf } from './batch/delay-options.js'
export { excerptOf } from './batch/holes.js'
export { keepOnly } from './batch/keep-only.js'
export { NO_PRODUCER } from './batch/no-producer.js'
export { publishedTopicOf } from './batch/published-topic.js'
export { lacksKey } from './batch/record-reader.js'
export { checkHeaderCount } from './batch/record-writer.js'
export { BoundedMap } from './bounded-map.js'
export { errorMessage } from './error-message.js'
export { JOB_ROWS_FEATURE, JOB_ROWS_LEVEL, QUEUE_CALLS_FEATURE, QUEUE_CALLS_LEVEL } from './feature-level.js'
export { CHILD_FAILURE_RULES, type StoppingRule } from './flows.js'
export { type FormerFloor, FormerFloors, isOfOneTopic } from './former-floor.js'
export type { RemovableSetting } from './group-setting-table.js'
export {
  GROUP_SETTING_NAMES,
  GROUP_SETTINGS,
  GROUP_STATE_SLOTS,
  type GroupSetting,
  mapGroupSettings,
} from './group-setting-table.js'
export { storedGroupSettings, unappliedSettings, validateRetry } from './group-settings.js'
export {
  hasTimeLimit,
  JOB_KIND_BYTES_MAX,
  JOB_TIMEOUT_MS_MAX,
  type JobTraits,
  jobTopicOf,
  jobTraitsOf,
  promotedTopicOf,
  shortTopicOf,
  validateJobTopic,
  WORKER_KINDS_MAX,
} from './job-topics.js'
export { jobUpdateOf, updatedRecord } from './job-update.js'
export { isDueWait, JOB_WAIT_REASONS, type JobWaitFacts, type JobWaitReason, type QueueWait } from './job-wait.js'
export { KEEP_COUNT_MAX, type KeepLimit, type KeepSettings, validateKeep } from './keep.js'
export { LABELS_LENGTH_MAX, LABELS_MAX } from './labels.js'
export { BLOCKED_DUE_MS } from './limits.js'
export { markedVariable, unmarkVariables } from './marked-variable.js'
export { type Column, columnOf, valueAt } from './packets/column.js'
export { CREDIT_RESET_FEATURE } from './packets/credit-reset.js'
export {
  FENCE_RANGES_MAX,
  FENCE_TOPICS_MAX,
  FENCES_FEATURE,
  type FencereqPacket,
  type FencerespPacket,
  OUTBOX_HEADER,
  outboxIdOf,
} from './packets/fence.js'
export type { RunningMessages } from './packets/group.js'
export type { UnappliedSettings } from './packets/group-settings-field.js'
export {
  type BatchJobs,
  BULK_BYTES_MAX,
  isBulk,
  isJobEnd,
  JOB_AFTER_MAX,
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
  JOB_WAIT_MS_MAX,
  JOBS_FEATURE,
  type JobColumns,
  type JobResult,
  type JobreqPacket,
  type JobrespPacket,
  type JobState,
  LISTED_JOBS_MAX,
  type ListedJob,
  logLineOf,
  NO_ROOM_FOR_JOBS,
  type ProgressPacket,
  RESULTS_PREFIX,
  SETTLE_RESULTS_MAX,
  TRANSACTION_CHILDREN_MAX,
  TRANSACTION_JOBS_MAX,
} from './packets/job.js'
export type { DeathreqPacket, DeathsPacket, JobHolder, JobUpdate, ListedWorker, LoggedLine } from './packets/queue.js'
export {
  type DescribedJob,
  type JobSelection,
  LISTED_WORKERS_MAX,
  NAMED_QUEUES_MAX,
  QUEUES_FEATURE,
  type QueuereqPacket,
  type QueuerespPacket,
} from './packets/queue.js'
export { TENANTS_FEATURE, type TenantreqPacket, type TenantrespPacket } from './packets/tenant.js'
export { HOST_LENGTH_MAX, partsOfProcess, processName, type WorkerProcess, workerText } from './process-name.js'
export { EVENTS_PREFIX, type EventValue, eventsTopicOf, queueOfEvents } from './queue-events.js'
export {
  groupOfQueue,
  isOfQueue,
  laneOf,
  QUEUE_NAME_BYTES_MAX,
  QUEUES_LEVEL,
  QUEUES_PREFIX,
  queueNameWarning,
  queueOf,
  queueTopics,
  scheduleOfQueue,
  tenantLevelOf,
  validateQueueName,
} from './queue-names.js'
export {
  asQueueError,
  errorOfGroup,
  inQueueWords,
  jobErrorText,
  placeText,
  queueBehind,
  queueChangeText,
} from './queue-words.js'
export { REFUSED_TOPIC } from './refused-topic.js'
export { RUN_OUTCOMES, type RunOutcome } from './run-outcome.js'
export { hasNextRun, ignoredChange, isBounded } from './schedule-settings.js'
export { SESSION_NEVER_EXPIRES } from './session-expiry.js'
export { queueInOption, queueOption, shellOption, shellWord } from './shell-words.js'
export { shown } from './shown-value.js'
export { START_PERMIT_MS } from './start-permit.js'
export { stateNamed, stateWord } from './state-words.js'
export { RECEIPT_LENGTH_MAX, TAKE_BYTES_MAX, TAKE_MESSAGES_MAX, TAKE_WAIT_MS_MAX } from './take-limits.js'
export {
  fromRateField,
  hasBurst,
  hasQuota,
  isQuota,
  RATE_PER_MS_MAX,
  rateField,
  shortTenant,
  TENANT_BYTES_MAX,
  TENANTS_LISTED_MAX,
  tenantOf,
  validateRate,
  validateTenantChange,
  validateTenants,
} from './tenants.js'
export { TopicCache, TopicCaches } from './topic-cache.js'
export { selectsStored } from './topic-name.js'
export { hasHiddenData } from './value/hidden-data.js'
export { packedText } from './value/packed-text.js'
