export * from './access/authorizer.js'
export type { Commands } from './commands.js'
export * from './engine.js'
export * from './engine-options.js'
export type { GroupCounts } from './groups/coordinator/group-counts.js'
export { DEAD_LETTER_HEADERS } from './groups/failures/dead-letter.js'
export type { GroupChange, GroupCommands } from './groups/operating/group-commands.js'
export type * from './groups/operating/group-view.js'
export type { MessageStanding } from './groups/operating/message-standing.js'
export type { MessageInWork, MessageWaiting } from './groups/operating/message-views.js'
export type * from './listing/listing.js'
export * from './outbox.js'
export type { WantedFloor } from './retention/retention.js'
export type { CronTimes, NextRun, ReadCron } from './schedules/run-times.js'
export { SCHEDULE_HEADERS } from './schedules/scheduled-message.js'
export { CommittedState, type CommittedStateOptions } from './state/committed-state.js'
export type { Schedule } from './state/delays/schedules.js'
export type { GroupHistory } from './state/groups/group-history.js'
export { KEY_PRODUCER_EPOCH } from './state/producers/producers.js'
export {
  type PinnedOffsets,
  pinnedOffsetsOf,
  type RetentionRule,
  type RetentionRules,
  retentionRulesOf,
} from './state/retention/retention-rules.js'
export { partsOfSessionKey, sessionKeyOf } from './state/sessions/session-key.js'
export type { SkippedOffsets } from './state/skipped-offsets.js'
export { ANONYMOUS, MONITOR_ROLE, type Permissions, type Role, type Token, type User } from './state/users/user.js'
export type { Users } from './state/users/users.js'
export { UserAuthorizer } from './users/user-authorizer.js'
export type { UserChange } from './users/user-commands.js'
