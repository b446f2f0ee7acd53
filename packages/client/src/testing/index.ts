export type { HeldMessage, Membership } from '../session/groups/membership.js'
export { Producer, type ProducerPort } from '../session/publishing/producer.js'
export type { PublishAck } from '../session/publishing/publish-batch.js'
export type { PublishRequest } from '../session/publishing/publish-request.js'
export type { TransactedMessage } from '../session/publishing/transacted-message.js'
export { ClientSession, type SessionOptions } from '../session/session.js'
export type { SessionOutbox } from '../session/session-outbox.js'
export {
  type SubscriptionListener,
  type SubscriptionRequest,
  SubscriptionState,
} from '../session/subscribing/subscription-state.js'
export type { Waiter } from '../session/waiter.js'
