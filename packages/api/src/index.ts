export {
  bodySchema,
  type Field,
  type FieldTable,
  oneOf,
  type Parsed,
  parseFields,
  type RequiredField,
  refuse,
  required,
  text,
  topicFilters,
  topicName,
  wholeNumber,
} from './field.js'
export { countSchema, type JsonSchema, objectSchema } from './json-schema.js'
export { type CheckedPage, PAGE_ENTRIES_MAX, type Page } from './listing.js'
export {
  type DryRunInput,
  type Fields,
  isInQuery,
  KEYED_METHODS_HEADER,
  KEYS_SINCE_HEADER,
  type OperationRequest,
  requestOf,
} from './operation.js'
export {
  type AnswerOf,
  type CheckedInputOf,
  type EntryOf,
  type InputOf,
  type ListName,
  OPERATIONS,
  type OperationName,
  type PlannedName,
} from './operation-table.js'
export type { ArchiveStatus } from './operations/archive.js'
export type { BrokerInfo, BrokerStats, ClusterInfo, SeriesName } from './operations/broker.js'
export type {
  ClientEvent,
  ClientFilter,
  ClientInfo,
  ClientSubscription,
  ClientSummary,
  ClientWill,
  SessionInfo,
  SubscriptionInfo,
  TroubledClient,
} from './operations/clients.js'
export type { DelayedInfo } from './operations/delayed.js'
export type { Erasure, ErasureQuery, ErasureResult, ScrubStatus } from './operations/erasure.js'
export type {
  CancelResult,
  DeadCause,
  DeadCauses,
  DeadLetterInfo,
  DeadSelection,
  MessageCount,
  MessageInProgress,
  MessagePlace,
  MessageSelection,
  PurgeResult,
  RedriveResult,
  WaitingMessageInfo,
} from './operations/group-messages.js'
export type { ConsumerInfo, GroupInfo, GroupStats, MissingGroup, SeekResult } from './operations/groups.js'
export type { MessageHistory, MessageInGroup } from './operations/history.js'
export type { AddedJob, JobChildren, NewJobs } from './operations/jobs.js'
export type { FoundJob, FoundMessage, MessagePage, MessageQuery, SearchPage } from './operations/messages.js'
export type { PolicyPreview, PolicySettings } from './operations/policies.js'
export type {
  JobCounting,
  JobCounts,
  JobListing,
  JobParent,
  JobQuery,
  JobsChanged,
  JobsPage,
  JobsToChange,
  JobUpdateInput,
  QueueInfo,
} from './operations/queues.js'
export type { RoleInfo } from './operations/roles.js'
export type {
  ScheduleChange,
  ScheduleDetails,
  ScheduleFilter,
  SchedulePinInfo,
  ScheduleRunInfo,
} from './operations/schedules.js'
export type { NewToken, TokenInfo } from './operations/tokens.js'
export type { NearMatch, NearTopic, ReaderName, TopicExplanation, TopicReader } from './operations/topic-explanation.js'
export type { DeletedTopic, DiskShare, DiskUsage, TopicInfo, TopicLevel, TopicNumbers } from './operations/topics.js'
export type { Trouble, Troubles } from './operations/troubles.js'
export type { NewUser, OwnRights, UserInfo, UserSettings, UserUpdate } from './operations/users.js'
export type { InvalidItem, ReceiptAnswer, ReceiptAnswers, SettleItem, TakenItem } from './operations/workers.js'
export {
  type FinishedSignIn,
  HEALTH_ENDPOINT,
  type Health,
  PUBLISH_COPY_ENDPOINT,
  PUBLISH_ENDPOINT,
  SIGN_IN_ENDPOINT,
  SIGN_IN_FINISH_ENDPOINT,
  SIGN_IN_START_ENDPOINT,
  type StartedSignIn,
  SUBSCRIBE_ENDPOINT,
} from './other-routes.js'
export { type Access, accessOf } from './parts/access-version.js'
export type { Backlog } from './parts/backlog.js'
export { type ChunkJson, chunkText } from './parts/chunk-text.js'
export { isDrop } from './parts/client-drop.js'
export type { ClientOwner } from './parts/client-owner.js'
export { type Consequence, NO_LONGER_DENIED, type Preview, type WithEffect } from './parts/effect.js'
export { effectText } from './parts/effect-text.js'
export { errorKindOf } from './parts/error-kind.js'
export type { FailedAttempt } from './parts/failed-attempt.js'
export type { SomeGroupSettings } from './parts/group-fields.js'
export { countsAsInSync } from './parts/in-sync.js'
export { attemptsOf, type JobAttempt, leftOutText } from './parts/job-attempts.js'
export type { JobChoice, JobOwner } from './parts/job-choice.js'
export type { JobInfo } from './parts/job-info.js'
export { mapJobs } from './parts/job-list.js'
export type { JobWaitInfo, QueueWaitInfo } from './parts/job-wait.js'
export { keepText, parseKeep } from './parts/keep-text.js'
export type { LiveTopicInfo, TopicActivity, TopicPublisher, ValueStart } from './parts/live-topic.js'
export { CONTENT_FIELDS, type MessageContent } from './parts/message-fields.js'
export type { NewJob, NewQueueJob } from './parts/new-job.js'
export { oldestSecOf } from './parts/oldest-wait.js'
export { parsePassword } from './parts/password.js'
export { permissionsIn, type SomePermissions, type TopicPermissions } from './parts/permissions.js'
export { type AmountWords, keptText, type PolicyInfo } from './parts/policy-info.js'
export { DEDUPE_FIELDS, TOPIC_FIELDS } from './parts/publish-fields.js'
export { REPLICAS_MAX } from './parts/replicas.js'
export { runText } from './parts/run-text.js'
export type { StepInfo } from './parts/step-info.js'
export { MESSAGE, type MessageJson } from './parts/stored-message.js'
export {
  parseRate,
  parseTenants,
  rateText,
  rateWords,
  tenantHoldText,
  tenantsText,
  usedText,
} from './parts/tenant-text.js'
export {
  activityOf,
  LIVE_NOTE,
  lastValueText,
  liveFacts,
  nearMatchText,
  nearTopicText,
  publisherText,
  readerStateText,
  readerText,
  topicFacts,
  topicNotes,
  topicText,
  valueStartText,
} from './parts/topic-text.js'
export { bytesIn, parseExactJson, parseTypedJson, typedJsonOf } from './parts/typed-json.js'
export type { LostWork, Unfinished } from './parts/unfinished.js'
export { fieldsOf } from './request-fields.js'
export type { RequiredPermission } from './required-permission.js'
export { durationText, type LogPosition, parseDuration, parsePosition, parseSize, sizeText } from './units.js'
