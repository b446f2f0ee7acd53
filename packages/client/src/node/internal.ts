// For the other packages of GoMQ. Unstable: any release may change it.
export { type AdminAddress, parseAdminAddress } from './admin/admin-address.js'
export type { AddressAdvice } from './admin/admin-failures.js'
export { AdminTransport, type AdminTransportOptions, type CallOptions } from './admin/admin-transport.js'
export { splitAddresses } from './connecting/given-addresses.js'
export { lastSuspensionOf } from './groups/last-suspension.js'
export { HookedPublish } from './hooks.js'
export { openOutputOf } from './jobs/job.js'
export { newJobId, withJobId } from './jobs/job-ids.js'
export { childrenWithIds, jobRequest, NAME_RULE } from './jobs/job-options.js'
export { outputItems, serveOutput } from './jobs/job-output.js'
export type { OutputReader } from './jobs/output-reader.js'
export {
  group as groupKey,
  isClosed as isClosedKey,
  recordOrigin as recordOriginKey,
  target as targetKey,
} from './member-keys.js'
export { checkIfOptions, refuseUnknown } from './options/extra-options.js'
export { optionRules, warnOnce } from './options/option-rules.js'
export { millisecondsOf, type WithoutTemporal, withoutTemporal } from './options/temporal.js'
export { warnedNames } from './options/warned-names.js'
export { PublishEncoder } from './publishing/publish-encoder.js'
export { checkJob, newJobsIn, type QueueTarget, queueJobRequest, queueTarget } from './queues/queue-options.js'
export { skipWildcardWarnings } from './subscribing/wildcard-warning.js'
export { type BrokerView, type Fence, type FencedAck, fenceOf, type LogPosition } from './transactions/fence.js'
export { logViewOf } from './transactions/log-view.js'
export { type BatchEnds, endsOfBatch } from './workers/batches/batch-ends.js'
export { runsOnce } from './workers/last-attempt.js'
export { leaveDeathsToOthers } from './workers/worker.js'
