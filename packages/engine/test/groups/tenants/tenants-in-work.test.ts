import { expect, test } from 'vitest'
import { texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

const [HANGING, HEALTHY] = [1, 2]

/** One worker gets ten messages of `b`, and begins some. @returns what another worker gets a moment later */
function nextBeside(started: number, how: 'hangs' | 'is killed'): string {
  const bench = new JobBench()
  bench.work(HANGING, { settings: { filters: ['jobs/#'], tenants: { by: { topicLevel: 2 } } }, messages: 10 })
  bench.publishFrom('jobs/b', Array(20).fill('b'))
  bench.sendBegin(HANGING, bench.takeHanded(HANGING).slice(0, started))
  bench.publishFrom('jobs/a', Array(20).fill('a'))
  if (how === 'is killed') bench.engine.handleClosed(HANGING, bench.nowMs)
  bench.pass(600)
  bench.work(HEALTHY, { settings: {}, messages: 1 })
  for (let i = 0; i < 5; i++) {
    bench.credit(HEALTHY, 1)
    bench.commitAll()
  }
  return texts(bench.takeHanded(HEALTHY)).sort().join('')
}

test.each(['hangs', 'is killed'] as const)('what a worker has fetched ahead costs no share if it %s', (how) => {
  expect(nextBeside(2, how)).toBe('aaaabb')
})

test('messages that have started count however long they run', () => {
  expect(nextBeside(10, 'hangs')).toBe('aaaaaa')
})
