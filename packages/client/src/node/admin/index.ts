export type {
  AddedJob,
  ArchiveStatus,
  BrokerInfo,
  CancelResult,
  ClientInfo,
  ClusterInfo,
  ConsumerInfo,
  DeadLetterInfo,
  DelayedInfo,
  DiskShare,
  DiskUsage,
  ErasureQuery,
  ErasureResult,
  FoundMessage,
  GroupInfo,
  JobChoice,
  JobCounts,
  JobInfo,
  JobOwner,
  JobQuery,
  MessageHistory,
  MessageInGroup,
  MessageInProgress,
  MessageJson,
  MessageQuery,
  NearMatch,
  NewJob,
  NewQueueJob,
  PolicyInfo,
  PolicyPreview,
  PolicySettings,
  PurgeResult,
  QueueInfo,
  RedriveResult,
  RoleInfo,
  ScheduleDetails,
  ScheduleRunInfo,
  ScrubStatus,
  SeekResult,
  SessionInfo,
  SubscriptionInfo,
  TokenInfo,
  TopicExplanation,
  TopicInfo,
  TopicLevel,
  TopicNumbers,
  TopicReader,
  Trouble,
  Troubles,
  UserInfo,
  WaitingMessageInfo,
} from '@gomq/api/internal'
export { type Admin, type AdminOptions, admin } from './admin.js'
export type { DryRunOptions } from './admin-calls.js'
export type { CallOptions } from './admin-transport.js'
export type { ClientIdOptions, ClientsAdmin, SessionsAdmin, SubscriptionsAdmin } from './resources/clients.js'
export type { ClusterAdmin } from './resources/cluster.js'
export type {
  GroupsAdmin,
  MessageSelectionOptions,
  Position,
  SetGroupOptions,
  TenantsOptions,
} from './resources/groups.js'
export type { JobsAdmin } from './resources/jobs.js'
export type { MessagesAdmin, ReadOptions } from './resources/messages.js'
export type { DelayedAdmin, SchedulesAdmin } from './resources/schedules.js'
export type { DiskOptions, PoliciesAdmin, TopicsAdmin } from './resources/topics.js'
export type { RolesAdmin, TokensAdmin, UsersAdmin } from './resources/users.js'
