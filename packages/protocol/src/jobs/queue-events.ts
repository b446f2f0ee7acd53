import { queueOf } from '../topics/queue-names.js'

/** Prefix of the topics with the events of queues: those of `shop/emails` are in `$events/shop/emails`. */
export const EVENTS_PREFIX = '$events/'

/** The value of a message below {@link EVENTS_PREFIX}. The key of the message is the job's id. */
export interface EventValue {
  readonly type: 'completed' | 'failed' | 'dead' | 'cancelled' | 'progress'
  readonly id: string
  readonly kind: string | null
  readonly tenant: string | null
  readonly attempt: number
  /** ISO 8601. */
  readonly at: string
  /** Only for the type `progress`. */
  readonly progress?: unknown
}

/** The topic with the events of a queue. @param group  that of the queue */
export function eventsTopicOf(group: string): string {
  return EVENTS_PREFIX + queueOf(group)
}

/** The queue of a topic of events, or for a filter of events the filter of queues; otherwise undefined. */
export function queueOfEvents(filter: string): string | undefined {
  return filter.startsWith(EVENTS_PREFIX) ? filter.slice(EVENTS_PREFIX.length) : undefined
}
