import type { GomqClient, Queue } from 'gomq'
import type { Invoice } from './topics.js'

/** The queues of the shop with the types of their jobs and results. */
export interface Queues {
  readonly parcels: Queue<{ order: string }, { label: string }>
  /** Each job waits until its invoice should have been paid. */
  readonly reminders: Queue<Invoice>
  readonly reports: Queue<'sales'>
}

export function queuesOf(mq: GomqClient): Queues {
  return {
    parcels: mq.queue('shop/parcels', { keep: { done: { count: 1000 } } }),
    reminders: mq.queue('shop/reminders'),
    reports: mq.queue('shop/reports'),
  }
}
