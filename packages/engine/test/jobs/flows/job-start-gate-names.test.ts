import { expect, test } from 'vitest'
import { JobBench, numberOf } from '../../support/job-bench.js'

/** Jobs 1 and 2 have the same name and are dead. */
function withDead(settings = {}): JobBench {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.work(1, { settings: { filters: ['jobs/#'], ...settings } })
  for (const number of [1, 2]) {
    bench.add({ number, name: 'n', keys: [`k${number}`] })
    bench.settle(1, bench.takeHanded(1), 'dead')
    bench.pass(100)
  }
  return bench
}

function redrive(bench: JobBench): void {
  bench.command(({ groups }, nowMs) => groups.redrive('g', [...bench.state.groups.get('g')!.dead.keys()], nowMs))
  bench.pass(100)
}

test.each([{}, { orderBy: 'key' }, { tenants: { by: 'key' } }])(
  'redriven jobs of a name run in turn: %j',
  (settings) => {
    const bench = withDead(settings)
    bench.add({ number: 3, name: 'n', keys: ['k3'] })
    redrive(bench)
    const order: number[] = []
    for (let handed = bench.takeHanded(1); handed.length > 0; handed = bench.takeHanded(1)) {
      expect(handed).toHaveLength(1)
      order.push(numberOf(handed[0]!))
      bench.settle(1, handed)
    }
    expect([order[0], order.toSorted()]).toEqual([3, [1, 2, 3]])
  },
)

test('a running job keeps its name over a restart', () => {
  const bench = withDead()
  redrive(bench)
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held)
  bench.pass(100)
  bench.crash()
  bench.work(2, { settings: {} })
  bench.pass(10_000)
  expect(bench.takeHanded(2)).toEqual([])
  bench.work(1, { settings: {}, done: held, messages: 0 })
  bench.settle(1, held)
  expect(bench.takeHanded(2).map(numberOf)).toEqual([2])
})

test('a cancelled job keeps its name until its handler ends', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, name: 'n' })
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held)
  bench.cancel(1)
  bench.add({ number: 2, name: 'n' })
  expect([bench.takeHanded(1), bench.status(2)]).toEqual([[], 'queued'])
  bench.settle(1, held)
  expect(bench.takeHanded(1).map(numberOf)).toEqual([2])
})

test('a cancelled job keeps its name over a restart, although its keepMs has passed', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, name: 'n', keepMs: 1_000 })
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held)
  bench.cancel(1)
  bench.pass(5_000)
  bench.add({ number: 2, name: 'n' })
  bench.crash()
  bench.work(1, { settings: {}, claims: held })
  expect(bench.takeHanded(1)).toEqual([])
  bench.settle(1, held)
  bench.pass(2_000)
  expect([bench.takeHanded(1).map(numberOf), bench.status(1)]).toEqual([[2], 'NO_SUCH_JOB'])
})

test('a job for which no member was fit does not wait for its own name', () => {
  const bench = new JobBench()
  bench.work(1, { settings: { filters: ['jobs/a'] }, messages: 0 })
  bench.work(2, { settings: { filters: ['jobs/b'] } })
  bench.add({ number: 1, name: 'n' })
  bench.credit(1, 1)
  bench.commitAll()
  expect(bench.takeHanded(1).map(numberOf)).toEqual([1])
})
