import { expect, test } from 'vitest'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

function withoutWorker(): QueueBench {
  const bench = new QueueBench({ groupReturnMs: 2_000 })
  bench.add(queueJob(1))
  return bench
}

function restart(bench: QueueBench): void {
  bench.engine.shutdown(bench.nowMs)
  bench.commitAll()
  bench.crash()
}

test('after an orderly stop, the first worker of a queue gets its jobs at once', () => {
  const bench = withoutWorker()
  restart(bench)
  bench.work(1, { settings: {} }, QUEUE)
  expect(bench.takeHanded(1)).toHaveLength(1)
})

test('a leader that stops while unknown members may return leaves them unknown', () => {
  const bench = withoutWorker()
  bench.crash()
  restart(bench)
  expect(bench.state.rosters.of(QUEUE)).toBeUndefined()
})

test('a roster that has not committed at the stop keeps its worker', () => {
  const bench = withoutWorker()
  bench.connect(1, 'c1', { features: bench.features })
  bench.sendJoin(1, QUEUE, { settings: {}, member: 1, consumer: 'worker' })
  restart(bench)
  expect(bench.controlRecords().findLast(({ kind }) => kind === 'roster')).not.toMatchObject({ members: [], left: [] })
})
