export type { Database } from './database/libraries.js'
export { type OutboxProviderOptions, provideOutbox } from './nest-provider.js'
export {
  createOutbox,
  Outbox,
  type OutboxJob,
  type OutboxJobAddress,
  type OutboxMessage,
  type OutboxOptions,
  type OutboxQueue,
  type OutboxStatus,
} from './outbox.js'
export type { Relay, RelayOptions } from './relay/relay.js'
export type { RefusedMessage } from './relay/set-aside.js'
export type { OutboxJobStatus, TrackedJob } from './tracked-job.js'
