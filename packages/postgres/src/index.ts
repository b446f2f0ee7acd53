export type { Database } from './libraries.js'
export { type OutboxProviderOptions, provideOutbox } from './nest-provider.js'
export {
  createOutbox,
  Outbox,
  type OutboxJob,
  type OutboxMessage,
  type OutboxOptions,
  type OutboxQueue,
  type OutboxStatus,
} from './outbox.js'
export type { RefusedMessage, Relay, RelayOptions } from './relay.js'
