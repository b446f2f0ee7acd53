import { GomqError, topicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JOB_CHECK_MS } from '../../src/limits.js'
import { idOf, numberOf } from '../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

/** A worker has fetched these jobs, and has no more credit. */
function fetched(...numbers: number[]) {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: numbers.length }, QUEUE)
  bench.add(...numbers.map((number) => queueJob(number)))
  return { bench, held: bench.takeHanded(1) }
}

test('a job that is released before it has a lease is queued again', () => {
  const { bench, held } = fetched(1)
  bench.sendBegin(1, held)
  bench.settle(1, held, 'returned')
  expect(bench.get(1).job).toMatchObject({ state: 'queued', attempt: 0 })
})

test('a job that a waiting removal has chosen and then skips runs only afterwards', () => {
  const { bench, held } = fetched(1, 2)
  bench.work(2, { settings: {} }, QUEUE)
  const answers = bench.changeAll('remove', 'queued')
  bench.settle(1, [held[0]!], 'retry', { delayMs: 0 })
  bench.pass(JOB_CHECK_MS)
  expect(bench.takeHanded(2)).toEqual([])
  bench.settle(1, [held[1]!], 'returned')
  bench.pass(JOB_CHECK_MS)
  expect([answers, bench.takeHanded(2).map(numberOf)]).toMatchObject([[{ count: 1 }], [1]])
})

test('a job that becomes due while its removal is being stored is not published', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { delay: 200 }))
  bench.pass(100)
  bench.engine.command(bench.nowMs, ({ jobCommands }) =>
    jobCommands.remove(OPERATOR, { group: QUEUE, id: idOf(1), name: null }, () => {}),
  )
  bench.nowMs += 200
  bench.engine.handleTick(bench.nowMs)
  bench.commitAll()
  expect(bench.dataBatches()).toHaveLength(1)
})

test('a retrying job whose message has left the log is cancelled', () => {
  const { bench, held } = fetched(1)
  bench.settle(1, held, 'retry', { delayMs: 1_000 })
  bench.log.splice(bench.log.indexOf(bench.dataBatches().find((batch) => topicOf(batch).startsWith(QUEUE))!), 1)
  bench.credit(1, 1)
  for (let i = 0; i < 3; i++) bench.pass(1_000)
  expect(bench.status(1)).toMatch(/^cancelled/)
})

test('a failed attempt is pinned once although its record is applied twice, and not on a full disk', () => {
  const { bench, held } = fetched(1, 2)
  bench.settle(1, [held[0]!], 'retry', { delayMs: 1_000 })
  bench.state.jobs.apply(bench.controlRecords().find((record) => record.kind === 'jobsFailed')!)
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'the disk is nearly full'))
  bench.settle(1, [held[1]!], 'retry', { delayMs: 1_000 })
  expect(held.map(({ offset }) => bench.state.jobs.failuresOf(offset).length)).toEqual([1, 0])
})
