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
  expect(bench.engine.commands.verify(bench.nowMs)).toEqual([])
})

test('a message that a worker of an earlier leader has started is not cancelled as unstarted', () => {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.work(1, { settings: { filters: ['jobs/#'], ackTimeoutMs: 1_800_000 } })
  bench.add({ number: 1 })
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held, 'stored')
  bench.pass(100)
  bench.crash()
  const counts: unknown[] = []
  bench.command(({ groups }) => groups.cancelUnstarted('g', [held[0]!.offset], (count) => void counts.push(count)))
  bench.pass(20_000)
  expect([counts, bench.status(1)]).toEqual([[0], 'inWork'])
})
