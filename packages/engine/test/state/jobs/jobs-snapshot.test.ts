import { expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { QueueBench, queueJob } from '../../support/queue-bench.js'

test('a snapshot leaves the jobs that arrive meanwhile to the replay', () => {
  const [bench, restored] = [new QueueBench(), new CommittedState()]
  let added = 0
  const add = () => bench.add(...Array.from({ length: 10 }, () => queueJob(++added)))
  add()
  for (const entry of bench.state.entries(bench.highWatermark, 2)) {
    restored.restore(entry)
    if (restored.jobs.count > 0 && added < 100) add()
  }
  expect(restored.jobs.count).toBe(10)
  bench.snapshot()
  while (added < 1_000) add()
  bench.crash()
  expect(bench.state.jobs.count).toBe(1_000)
})
