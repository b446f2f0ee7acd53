import { setTimeout as sleep } from 'node:timers/promises'
import type { Queue, QueueJobOptions } from '@gomq/client'
import type { Stage } from './stage.js'

/** The jobs of a backlog, whose values count from 0. */
export function backlog(length: number, options: QueueJobOptions = {}): { value: number }[] {
  return Array.from({ length }, (_, value) => ({ value, ...options }))
}

/** Waits until all jobs of a queue have finished, and counts them. */
export async function endings(queue: Pick<Queue, 'whenEmpty' | 'counts'>): Promise<{ done: number; dead: number }> {
  await queue.whenEmpty()
  const { done, dead } = await queue.counts()
  return { done, dead }
}

/**
 * Starts a worker that answers at once, and returns a call of it. A program awaits that call in place of a timer, so
 * that it slows down with a busy machine as its jobs do.
 */
export function remoteCall(queue: Stage['queue']): () => Promise<unknown> {
  const calls = queue('calls')
  calls.work(() => {}, { concurrency: 50 })
  return async () => (await calls.add(null)).result()
}

/**
 * Waits until a count has not changed during many calls of the broker. Use it before an upper bound.
 * @param call  usually a {@link remoteCall}
 */
export async function untilStill(count: () => number, call: () => Promise<unknown>, calls = 20): Promise<void> {
  for (let [before, same] = [count(), 0]; same < calls;) {
    await Promise.all([call(), sleep(50)])
    same = count() === before ? same + 1 : 0
    before = count()
  }
}
