import { expect, test } from 'vitest'
import { Jobs } from '../../../src/state/jobs/jobs.js'
import { packedRows } from '../../../src/state/state-rows.js'
import { idOf } from '../../support/job-bench.js'

const attributes = { group: 'g', topic: 'a', user: null, keepMs: 0, ttlMs: 0 }
const ADDED = { kind: 'jobsAdded', attributes, stage: 'queued', atMs: 0, names: null, wait: undefined } as const

function jobsAt(count: number, distance: number): Jobs {
  const jobs = new Jobs(() => {})
  for (let i = 0; i < count; i++) jobs.apply({ ...ADDED, offset: i * distance, ids: [idOf(i)] })
  return jobs
}

test('jobs that lie far apart in the log count more memory, until they are gone', () => {
  const [near, far] = [jobsAt(1_000, 3), jobsAt(1_000, 2_000)]
  expect(far.scatteredBytes).toBeGreaterThan(200_000)
  far.apply({ kind: 'jobsForgotten', rowIds: Array.from(far.values(), ({ rowId }) => rowId) })
  expect([near.scatteredBytes, far.scatteredBytes]).toEqual([0, 0])
})

test('a snapshot can pause while it searches many jobs for their finishers, runs and cancellers', () => {
  const parts = jobsAt(20_000, 1).snapshot.filter(({ kind }) => [154, 155, 159].includes(kind))
  expect(parts.map(({ kind, entries }) => [...packedRows(kind, entries(0), 64)].length)).toEqual([1, 1, 1])
})
