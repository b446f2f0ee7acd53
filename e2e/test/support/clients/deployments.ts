import type { GomqClient, QueueJob } from '@gomq/client'
import { expect } from 'vitest'
import { gate } from './job-world.js'

/**
 * Replaces the worker of ten long jobs five times, each time in the middle of a step. Expects that each close ends with
 * that step, and that no step repeats.
 * @param beforeClose  gets the number of the deployment, from 0
 */
export async function deployFiveTimes(mq: GomqClient, beforeClose?: (round: number) => unknown): Promise<void> {
  const queue = mq.queue<number>('payouts')
  const jobs = await queue.addAll(Array.from({ length: 10 }, (_, value) => ({ value })))
  const [rows, errors] = [jobs.map((): number[] => []), [] as Error[]]
  const start = () => {
    const { opened, open } = gate()
    const pay = async (job: QueueJob<number, number>) => {
      for (let row = job.checkpoint ?? 0; row < 12; row++) {
        rows[job.value]!.push(row)
        if (row % 2 === 1) await opened
        await job.saveCheckpoint(row + 1)
      }
      return job.attempt
    }
    const worker = queue.work(pay, { concurrency: 10 })
    worker.on('failed', ({ error }) => errors.push(error))
    return { worker, endStep: open }
  }
  const rowsBelow = (length: number) => jobs.map(() => Array.from({ length }, (_, row) => row))
  let current = start()
  for (let round = 0; round < 5; round++) {
    await expect.poll(() => rows).toEqual(rowsBelow(2 * round + 2))
    const old = current
    current = start()
    await current.worker.ready
    await beforeClose?.(round)
    await Promise.all([old.worker.close(), old.endStep()])
  }
  current.endStep()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(jobs.map(() => 1))
  expect([rows, errors]).toEqual([rowsBelow(12), []])
  await current.worker.close()
}
