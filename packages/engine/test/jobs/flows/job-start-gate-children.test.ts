import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JobBench, numberOf } from '../../support/job-bench.js'

test.each([false, true])('a redriven parent waits for its redriven child; with a restart: %s', (restarts) => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1 }, { number: 2, after: [1] })
  const dead = [1, 2].map(() => {
    const handed = bench.takeHanded(1)
    bench.settle(1, handed, 'dead')
    bench.pass(300)
    return handed[0]!.offset as Offset
  })
  bench.command(({ groups }, nowMs) => groups.redrive('g', dead, nowMs))
  if (restarts) {
    bench.crash()
    bench.work(1)
  }
  bench.pass(1)
  const child = bench.takeHanded(1)
  expect(child.map(numberOf)).toEqual([1])
  expect(bench.engine.listing.statusIn('g', 'jobs/a', dead[1]!)).toEqual({ state: 'returned', waitsForJob: 'child' })
  bench.sendDone(1, child[0]!, 'a page')
  expect(bench.takeHanded(1)).toEqual([])
  bench.commitAll()
  expect(bench.takeHanded(1).map(numberOf)).toEqual([2])
})
