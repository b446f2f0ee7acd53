import { expect, test } from 'vitest'
import { BatchSteps } from '../../../../src/node/workers/batches/batch-steps.js'

test.for([
  { how: 'in turn', jobs: [0, 0, 1, 1], timesMs: [110, 130, 140, 150], longestMs: 20 },
  { how: 'side by side', jobs: [0, 1, 0, 1], timesMs: [110, 115, 130, 145], longestMs: 30 },
])('finds the longest step of jobs that run $how', ({ jobs, timesMs, longestMs }) => {
  const [steps, batch] = [new BatchSteps(100), [{}, {}]]
  for (const [at, job] of jobs.entries()) steps.handleSaved(batch[job]!, timesMs[at]!)
  expect(steps.longestMs).toBe(longestMs)
})
