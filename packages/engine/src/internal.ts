// For the other packages of GoMQ. Unstable: any release may change it.
export * from './access/group-access.js'
export * from './access/principal.js'
export * from './access/reply-access.js'
export * from './access/schedule-access.js'
export * from './access/withheld-answer.js'
export * from './delays/end-of-wait.js'
export type { DoomedBatches } from './requests/doomed-batches.js'
export { type Keeper, REMOVED, type Reader, type TopicKeeping } from './state/retention/keepers.js'
