// The broker without sockets, files and clock: for the simulator. Users are promised none of it.
export { Broker } from './broker.js'
export { type BrokerLog, silentLog } from './broker-log.js'
export type { BrokerOptions, ClusterMembership, ReplicationParts } from './broker-options.js'
export type { BrokerState } from './broker-state.js'
export type { Wire, WireHandler } from './clients/wire.js'
export type { Scheduler, Timer } from './scheduler.js'
