import type { Random, RetryDelays } from '@gomq/protocol'

/** Milliseconds until a message is dispatched again after its `failures`th failure. `failures` is at least 1. */
export function retryDelayMs(retry: RetryDelays, failures: number, random: Random): number {
  if ('delaysMs' in retry) return retry.delaysMs[Math.min(failures, retry.delaysMs.length) - 1]!
  const delayMs = Math.min(retry.maxMs, retry.firstMs * 2 ** (failures - 1))
  // Spreads the retries of messages that have failed together, for example because a service was down.
  return Math.round(delayMs * (0.5 + random.next() / 2))
}
