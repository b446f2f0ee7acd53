import type { QueueWait } from '@gomq/protocol'

/** Number of a queue's jobs whose kind none of its workers has. */
export function unhandledJobs(waits: readonly QueueWait[]): number {
  return waits.reduce(
    (sum, { kind, others, count }) => (kind !== undefined || others === 'kinds' ? sum + count : sum),
    0,
  )
}
