import { expect, test } from 'vitest'
import { ScheduleRuns } from '../../../src/state/delays/schedule-runs.js'
import { StateRows } from '../../../src/state/state-rows.js'

const change = (stage: 'dead' | 'queued' | 'done', atMs: number) => [
  { rowId: 4, stage, atMs, offset: 4, attempt: 1, detail: -1 },
]

const STEPS: readonly ((runs: ScheduleRuns) => void)[] = [
  (runs) => runs.add('s', { at: 2, dueMs: 50, offset: 1, outcome: 'published', endedMs: null }),
  (runs) => runs.remove('s', 3),
  (runs) => runs.add('s', { at: 5, dueMs: 100, offset: 4, outcome: 'open', endedMs: null }),
  (runs) => runs.handleJobsChanged(change('dead', 110)),
  (runs) => runs.add('s', { at: 7, dueMs: 200, offset: null, outcome: 'skipped', endedMs: null, skipReason: 'missed' }),
  (runs) => runs.handleJobsChanged(change('queued', 210)),
  (runs) => runs.handleJobsChanged(change('done', 220)),
]

test('a snapshot of any moment gives the same rows, also if the log is applied from an earlier place', () => {
  for (let written = 0; written <= STEPS.length; written++)
    for (let started = 0; started <= written; started++) {
      const [first, second] = [new ScheduleRuns(), new ScheduleRuns()]
      for (const step of STEPS.slice(0, written)) step(first)
      for (const [at, part] of first.snapshot.entries()) {
        const rows = StateRows.of([...part.entries(0)])
        for (let left = rows.count; left > 0; left--) second.snapshot[at]!.restore(rows)
      }
      for (const step of STEPS.slice(started)) step(second)
      expect(second.snapshot.flatMap((part) => [...part.entries(0)])).toEqual([
        ['s', 5, 100, 4, 1, 220],
        ['s', 7, 200, null, 5, null],
        ['s', 7, 1],
      ])
    }
})
