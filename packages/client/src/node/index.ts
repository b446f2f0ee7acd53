export type { JobOutputItem, JobState, JobTraits, KeepLimit, KeepSettings } from '@gomq/protocol'
export {
  ERROR_TABLE,
  type ErrorCode,
  type ErrorEntry,
  type ErrorSubcode,
  GomqError,
  type GroupSettings,
  type Headers,
  type Offset,
  type Rate,
  type RetryDelays,
  type TenantChange,
  type TenantInfo,
  type TenantSettings,
} from '@gomq/protocol'
export type { PublishAck } from '../session/publishing/publish-batch.js'
export { GomqClient } from './client.js'
export type { ClientEvents } from './client-events.js'
export { connect, sharedClient } from './connect.js'
export type { Compression, ConnectOptions, TlsOptions, WillOptions } from './connecting/connect-options.js'
export {
  Group,
  type GroupListOptions,
  type MessageInWork,
  type TenantListOptions,
  type WaitingMessage,
} from './groups/group.js'
export { type AckOptions, GroupMessage, type NackOptions, type PostponeOptions } from './groups/group-message.js'
export type { GroupOptions } from './groups/group-options.js'
export { GroupSubscription } from './groups/group-subscription.js'
export type { ClientHook, Delivery, PublishCall, PublishOutcome, RequestCall, ServerAddress } from './hooks.js'
export {
  type FoundJob,
  Job,
  type JobEndOptions,
  type JobLogLine,
  type JobRetryOptions,
  type JobStatus,
  type JobUpdateOptions,
} from './jobs/job.js'
export type { JobDetails } from './jobs/job-details.js'
export type {
  JobCancelOptions,
  JobChangeFilter,
  JobCounts,
  JobFilter,
  JobListOptions,
  JobPage,
  JobRemoveOptions,
} from './jobs/job-lists.js'
export type { JobOptions } from './jobs/job-options.js'
export type { JobOutputOptions, NodeResponse, ServeOutputOptions } from './jobs/job-output.js'
export type { JobEnd } from './jobs/job-results.js'
export type { JobStep } from './jobs/job-step.js'
export type { JobWaitOptions } from './jobs/job-wait-options.js'
export type { ChildJob, SuspendOptions, SuspendWithChildren } from './jobs/suspend-options.js'
export type { CloseOptions } from './options/close-options.js'
export type { OutgoingMessage, PublishOptions, SubscribeFrom, SubscribeOptions } from './options/options.js'
export type { Duration, TemporalDuration, TemporalTime, Time, WithDurations } from './options/temporal.js'
export { Delayed, type DelayedMessage } from './publishing/delayed.js'
export type { PublishAllOptions, PublishAllResult, PublishSource } from './publishing/publish-all.js'
export type { RequestOptions } from './publishing/requester.js'
export type {
  Schedule,
  ScheduledMessageOptions,
  ScheduleOptions,
  SchedulePage,
  SchedulePageOptions,
  Schedules,
} from './publishing/schedules.js'
export { type JobKind, type JobKinds, jobKind } from './queues/job-kinds.js'
export type { KindHandlers, KindJob, KindQueue } from './queues/kind-queue.js'
export { Queue, type QueueScheduleOptions, type QueueWorkerInfo } from './queues/queue.js'
export type { QueueEvent, QueueEvents, QueueEventsOptions } from './queues/queue-events.js'
export { QueueJob } from './queues/queue-job.js'
export type { PrepareOptions, QueueJobOptions, QueueOptions, QueueWorkerOptions } from './queues/queue-options.js'
export type { QueueSet } from './queues/queue-set.js'
export type { QueueWorker } from './queues/queue-worker.js'
export type { PreparedJob } from './steps/prepared-job.js'
export type { CalledJob, CallOptions, WaitOptions } from './steps/step-waits.js'
export { type TestedSteps, type TestStepsOptions, testSteps } from './steps/test-steps.js'
export { Message, type ReplyOptions } from './subscribing/message.js'
export { Subscription } from './subscribing/subscription.js'
export type { HandlerFile } from './threads/handler-file.js'
export { Transaction, type TransactionAck } from './transactions/transaction.js'
export type { Arrived, Checkpoint } from './typed/arrived.js'
export type { OnInvalid } from './typed/message-checker.js'
export type { SchemaInput, SchemaIssue, SchemaOutput, SchemaResult, StandardSchema } from './typed/standard-schema.js'
export { InvalidMessageError, InvalidValueError, TypedGroupMessage, TypedMessage } from './typed/typed-message.js'
export {
  type TypedGroupOptions,
  TypedGroupSubscription,
  type TypedSubscribeOptions,
  TypedSubscription,
  TypedTopic,
  type TypedTopicOptions,
  type TypedWorkerOptions,
} from './typed/typed-topic.js'
export type { BatchOptions } from './workers/batches/worker-batch.js'
export { Worker, type WorkerOptions, type WorkHandler } from './workers/worker.js'
export type { WorkerEvents } from './workers/worker-events.js'
