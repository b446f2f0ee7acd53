import type { SubscriptionWaits } from '../../operations/clients/subscription-waits.js'
import type { Metric } from './exposition.js'

/** Most subscriptions with a series of their own. Each device may have a subscription, and all may fall behind. */
const LISTED_MAX = 20

interface SubscriptionMetric extends Omit<Metric, 'samples'> {
  /** The names of its labels, with commas between them. */
  readonly label?: string
  samplesOf(waits: SubscriptionWaits): Metric['samples']
}

/** The metrics of the durable subscriptions that clients have open. */
export const SUBSCRIPTION_METRICS: readonly SubscriptionMetric[] = [
  {
    name: 'gomq_subscription_unacked_messages',
    help: 'Delivered messages that the durable subscriptions of connected clients have not acknowledged.',
    samplesOf: ({ unacked }) => [{ value: unacked }],
  },
  {
    name: 'gomq_subscription_wait_seconds_max',
    help: 'Longest time that a message has waited for a durable subscription to get and acknowledge it, while its client was connected.',
    samplesOf: ({ waitSecMax }) => [{ value: waitSecMax }],
  },
  {
    name: 'gomq_subscriptions_behind',
    help: 'Durable subscriptions of connected clients for which a message has waited over five minutes.',
    samplesOf: ({ behind }) => [{ value: behind.length }],
  },
  {
    name: 'gomq_subscription_behind_seconds',
    help: `Longest wait of a message in a subscription that is behind. Only for the ${LISTED_MAX} with the oldest connections.`,
    label: 'user,client,subscription',
    samplesOf: ({ behind }) =>
      behind.slice(0, LISTED_MAX).map(({ user, clientId, name, waitSec }) => ({
        labels: { user: user ?? '', client: clientId, subscription: name },
        value: waitSec,
      })),
  },
]
