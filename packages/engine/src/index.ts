export { type Authorizer, allowAll, type Identity } from './access/authorizer.js'
export {
  checkManagesGroup,
  checkReadsGroup,
  checkSetsGroup,
  checkWorksIn,
  isTeamOf,
  maySeeConsumers,
  maySeeGroup,
  maySeeMessage,
  maySeeReader,
  maySeeStored,
  noSuchGroup,
  visibleChange,
  visibleGroup,
} from './access/group-access.js'
export { type Permission, Principal } from './access/principal.js'
export { refusalToAsk } from './access/reply-access.js'
export { mayChangeSchedule, maySeeSchedule, noSuchSchedule, scheduleGuard } from './access/schedule-access.js'
export { ROLE_REMOVED } from './access/signed-permissions.js'
export { lockedOut, UserAuthorizer } from './access/user-authorizer.js'
export { withheldAnswer } from './access/withheld-answer.js'
export type { Reply } from './calls/reply.js'
export { countOf } from './collections/flat-ranges.js'
export { ScatteredOffsets } from './collections/scattered-offsets.js'
export type { Commands } from './commands.js'
export { endOfWaitIn } from './delays/end-of-wait.js'
export type { LiveTopic } from './delivery/live-topic.js'
export type { OpenSubscription } from './delivery/open-subscription.js'
export { Engine } from './engine.js'
export type { EngineOptions } from './engine-options.js'
export type { BatchesAtRisk } from './groups/batches-at-risk.js'
export type { ReceiptErrors, Settlement } from './groups/http-workers/http-worker-commands.js'
export type { Taken } from './groups/http-workers/long-polls.js'
export { parseReceipt } from './groups/http-workers/receipt.js'
export type { GroupView } from './groups/operating/group-view.js'
export type { MessageStatus } from './groups/operating/message-status.js'
export type { AddedBatch } from './job-table/job-port.js'
export type { JobLine } from './job-table/job-results.js'
export { resultsIn } from './job-table/job-results.js'
export type { BulkChange } from './jobs/operating/job-commands.js'
export { type JobConsequence, JobEffect } from './jobs/operating/job-effect.js'
export type { ChangedJobs, JobFilter } from './jobs/operating/job-filter.js'
export type { JobPage } from './jobs/operating/job-queries.js'
export type { JobDetails } from './jobs/operating/job-reports.js'
export type { JobsView } from './jobs/operating/jobs-view.js'
export { LIVE_RECORD_BYTES_MAX, TABLE_RESERVE_SHARE } from './limits.js'
export type { AbsentReader } from './listing/absent-reader.js'
export type { ClientView, DeadMessageView, Listing, PolicyView, SubscriptionView } from './listing/listing.js'
export type { Removal } from './listing/removal.js'
export type { Tally } from './listing/removal-tally.js'
export { type ConnectionDetails, isFor, type SubscriptionProgress } from './listing/routing.js'
export type { DiskCredit } from './log/disk-reserve.js'
export { reserveDepthOf, TableReserve } from './memory/table-reserve.js'
export type { DiedMessages, EngineRead, LostConsumer, Outbox } from './outbox.js'
export { DEAD_LETTER_HEADERS } from './records/dead-letter.js'
export type { ReaderChange } from './retention/reader-cursors.js'
export type { WantedFloor } from './retention/retention.js'
export type { AnsweredSchedule } from './schedules/schedule-warning.js'
export { SCHEDULE_HEADERS } from './schedules/scheduled-message.js'
export { CommittedState } from './state/committed-state.js'
export type { Schedule } from './state/delays/schedules.js'
export type { EngineStatName } from './state/engine-stats.js'
export type { GroupHistory } from './state/groups/group-history.js'
export { ownKeepMsOf, topicInForce } from './state/groups/job-defaults.js'
export { mergedLimitsOf } from './state/groups/merged-limits.js'
export { ignoredOf } from './state/groups/setting-authors.js'
export {
  coveredSettings,
  declaredSettings,
  isPinned,
  pinnedSettingsOf,
  unpinnedValue,
} from './state/groups/setting-pins.js'
export { storedWaitOf } from './state/groups/stored-wait.js'
export { isPostponement } from './state/groups/waits.js'
export { suspensionOf } from './state/jobs/jobs.js'
export { hashOfMessageKey } from './state/jobs/message-keys.js'
export { CHART_SPANS, CHART_SUMS, type ChartSpan, QueueCharts, type QueueSample } from './state/jobs/queue-charts.js'
export { type StepLocations, stepLocationsIn } from './state/jobs/step-locations.js'
export { KEY_PRODUCER_EPOCH } from './state/producers/producers.js'
export { erasesIn } from './state/retention/erasure-records.js'
export type { StoredErasure } from './state/retention/erasure-tasks.js'
export { lateErasureBatches } from './state/retention/late-erasure.js'
export { errorsInBatch, errorsInEntry, type RecordedErrors } from './state/retention/recorded-errors.js'
export { redactedBatch } from './state/retention/redaction.js'
export { type Keeper, REMOVED, type TopicKeeping } from './state/retention/retention-reasons.js'
export {
  type PinnedOffsets,
  pagedPinsOf,
  type RetentionRules,
  retentionRulesOf,
} from './state/retention/retention-rules.js'
export { jobsInSnapshot, type SnapshotJob } from './state/retention/snapshot-jobs.js'
export { redactedEntry } from './state/retention/snapshot-redaction.js'
export { partsOfSessionKey, sessionKeyOf } from './state/sessions/session-key.js'
export { countSkipped } from './state/skipped-offsets.js'
export {
  defaultCountMax,
  LIMIT_KEYS,
  TABLES,
  type TableLimits,
  type TableName,
  tableLimitsOf,
} from './state/tables.js'
export { UsageByUser } from './state/usage-by-user.js'
export { accountOf, signedUserOf } from './state/users/signed-user.js'
export {
  ANONYMOUS,
  CONSOLE_TOKEN_PREFIX,
  type FileVersion,
  isOidcSecret,
  MONITOR_ROLE,
  OIDC_SECRET_PREFIX,
  type Role,
  type Token,
  type User,
} from './state/users/user.js'
export type { Users } from './state/users/users.js'
export type { CronTimes, NextRun, ReadCron } from './time/run-times.js'
export { PACKET_PERMISSIONS } from './users/packet-permissions.js'
export type { UserChange } from './users/user-commands.js'
export { checkRole, checkUser, fitName, nameTaken, signedNameOf } from './users/user-rules.js'
