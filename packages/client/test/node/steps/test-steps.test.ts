import { expect, test } from 'vitest'
import type { QueueJob } from '../../../src/node/queues/queue-job.js'
import { testSteps } from '../../../src/node/steps/test-steps.js'

async function refund(job: QueueJob<{ order: number }>) {
  const price = await job.step('load', () => new Set([job.value.order]))
  const checks = await job.call(
    'checks',
    [1, 2].map((value) => ({ queue: 'checks', value })),
  )
  await job.sleep('cool off', 86_400_000)
  if (job.value.order === 0) await job.fail(new Error('no order'))
  return [price, checks]
}

test('a handler runs to its end without a broker, and gets stored values', async () => {
  expect(await testSteps(refund, { order: 7 }, { child: ({ value }) => 2 * value })).toEqual({
    result: [[7], [2, 4]],
    steps: ['load', 'checks', 'cool off'],
  })
})

test('a step with a given result does not run', async () => {
  const { result } = await testSteps(refund, { order: 7 }, { stored: { load: 1 }, child: () => {} })
  expect(result).toEqual([1, [undefined, undefined]])
})

test('a failed child, a failed job and a missing child function reject', async () => {
  const child = () => Promise.reject(new Error('declined'))
  await expect(testSteps(refund, { order: 7 }, { child })).rejects.toThrow(/"checks" has failed.*declined/)
  await expect(testSteps(refund, { order: 0 }, { child: () => 1 })).rejects.toThrow('no order')
  await expect(testSteps(refund, { order: 7 })).rejects.toThrow('child is undefined')
})
