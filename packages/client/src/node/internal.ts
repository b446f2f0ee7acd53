// For the other packages of GoMQ. Unstable: any release may change it.
export { type AdminAddress, parseAdminAddress } from './admin/admin-address.js'
export type { AddressAdvice } from './admin/admin-failures.js'
export { AdminTransport, type AdminTransportOptions, type CallOptions } from './admin/admin-transport.js'
export { HookedPublish } from './hooks.js'
export { newJobId, withJobId } from './jobs/job-ids.js'
export { jobRequest } from './jobs/job-options.js'
export { PublishEncoder } from './publishing/publish-encoder.js'
export { queueJobRequest, queueTarget } from './queues/queue-options.js'
