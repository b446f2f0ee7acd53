import { expect, test } from 'vitest'
import { restoredFrom } from '../../support/engine-bench.js'
import { QueueBench, queueJob } from '../../support/queue-bench.js'

test('a snapshot keeps the process of each run, also if workers share their client id', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1), queueJob(2), queueJob(3))
  const rowIds = [...bench.state.jobs.values()].map(({ rowId }) => rowId)
  const processes = ['1@a', '2@a', undefined]
  const runs = rowIds.map((rowId, i) => ({
    startedMs: 5,
    attempt: 1,
    worker: 'http',
    process: processes[i],
    rowIds: [rowId],
  }))
  bench.state.jobs.apply({ kind: 'jobRuns', runs, progress: [] })
  const { jobs } = restoredFrom(bench.engine.snapshotEntries())
  expect(rowIds.map((rowId) => jobs.runs.of(rowId)!.process)).toEqual(processes)
})
