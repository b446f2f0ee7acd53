import type { GomqClient, Queue } from 'gomq'
import type { Decision } from './tools.js'

/** A message of a user. Each user has one conversation. */
export interface Question {
  readonly user: string
  readonly text: string
}

/** A piece of a turn's output, which the page shows. */
export type Chunk =
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'approval'; readonly text: string; readonly id: string }
  | { readonly type: 'result'; readonly text: string }

/** The queues of the assistant with the types of their jobs and results. */
export interface Queues {
  /** Each job answers one question. */
  readonly turns: Queue<Question, void>
  /** Each job is delayed until the user completes it. Its handler is the timeout. */
  readonly approvals: Queue<{ readonly user: string }, Decision>
}

export function queuesOf(mq: GomqClient): Queues {
  // A user is waiting, so fail soon, and do not wait long for a worker that has crashed.
  const settings = { maxAttempts: 5, ackTimeoutMs: 10_000 }
  return {
    turns: mq.queue('assistant/turns', {
      ...settings,
      // Both count tokens: 90% of the provider's limit, and a daily budget for each user.
      rate: { count: 180_000, perMs: 60_000, burst: 90_000, costPerJob: 100 },
      tenants: { rate: { count: 1_000_000, perMs: 86_400_000, burst: 1_000_000, costPerJob: 100 } },
    }),
    approvals: mq.queue('assistant/approvals', settings),
  }
}
