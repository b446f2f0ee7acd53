export type * from './clock.js'
export type {
  ClusterRecovery,
  RecoveryWord,
} from './cluster-recovery.js'
export * from './cluster-replication.js'
export type {
  BrokerAddresses,
  ClusterView,
  CopyMark,
  InSyncKey,
  LeaderKey,
  RegisteredBroker,
  Replica,
} from './cluster-view.js'
export type * from './coordinator.js'
export * from './message-codec.js'
export type * from './messages.js'
export type * from './replica-log.js'
export type * from './replication.js'
export type * from './transport.js'
