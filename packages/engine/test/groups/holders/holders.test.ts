import { expect, test } from 'vitest'
import { JobBench } from '../../support/job-bench.js'

test.each(['connected', 'away', 'absent'] as const)('the holder of a job is found while its worker is %s', (where) => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1 })
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.commitAll()
  if (where === 'away') bench.engine.handleClosed(1, bench.nowMs)
  if (where === 'absent') bench.crash()
  bench.pass(100)
  expect(bench.status(1)).toBe('inWork')
  expect(bench.engine.commands.verify!(bench.nowMs)).toEqual([])
})
