import { groupOfQueue, jobTopicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { idOf, numberOf, textOf } from '../../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { ROOT, team, teamBench } from '../../support/team-bench.js'

const OTHER = { group: groupOfQueue('other'), topic: jobTopicOf(groupOfQueue('other'), {}) }
const numbers = (from: number, length: number) => Array.from({ length }, (_, i) => from + i)

test.each([
  ['cancel', false],
  ['cancel', true],
  ['remove', false],
  ['remove', true],
] as const)('the next leader completes a %s, and starts no job of the flow; with a snapshot: %s', (action, snaps) => {
  const bench = new QueueBench({ groupMessagesPerTurn: 2 })
  bench.add(
    ...numbers(1, 30).map((number) => queueJob(number)),
    queueJob(31, { after: numbers(1, 30), ...OTHER }),
    ...numbers(32, 9).map((number) => queueJob(number, { after: [number - 1] })),
    queueJob(41),
  )
  const address = { group: '', id: idOf(40), name: null }
  const reply = () => expect.unreachable('the answer waits for all jobs')
  bench.engine.command(bench.nowMs, ({ jobs, jobCommands }) =>
    action === 'cancel'
      ? jobs.cancel(OPERATOR, address, reply, { refuse: reply })
      : jobCommands.remove(OPERATOR, address, reply, true),
  )
  while (bench.state.jobs.openCount > 38) {
    bench.commit(bench.log.length)
    bench.wake()
  }
  expect(bench.state.jobs.ending.byRowId.size).toBeGreaterThan(10)
  if (snaps) bench.takeSnapshot()
  bench.crash({ commits: false })
  bench.commit(bench.log.length)
  bench.work(1, { settings: {} }, QUEUE)
  bench.pass(5_000)
  expect(bench.takeHanded(1).map(numberOf)).toEqual([41])
  const { count, openCount, ending } = bench.state.jobs
  expect([count, openCount, ending.byRowId.size]).toEqual([action === 'cancel' ? 41 : 1, 1, 0])
})

test('a worker that comes while a flow is being cancelled gets none of its jobs', () => {
  const bench = new QueueBench({ groupMessagesPerTurn: 2 })
  bench.add(
    ...numbers(1, 30).map((number) => queueJob(number)),
    queueJob(31, { after: numbers(1, 30).reverse() }),
    queueJob(32),
  )
  bench.sendAsk(31, 'cancel', { withChildren: true })
  bench.commit(bench.log.length)
  bench.connect(1, 'worker', { features: bench.features })
  bench.sendJoin(1, QUEUE, { settings: {}, member: 1, consumer: 'worker' })
  for (let turn = 0; turn < 10; turn++) {
    bench.commit(bench.log.length)
    while (bench.reads.length > 0) bench.answerRead()
    bench.wake()
  }
  bench.commitAll()
  expect(bench.takeHanded(1).map(numberOf)).toEqual([32])
})

test('a parent keeps its onChildFailure over an update and a snapshot', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1), queueJob(2, { after: [1], onChildFailure: 'wait' }))
  bench.update(2, { priority: 3 })
  bench.cancel(1)
  bench.takeSnapshot()
  bench.crash()
  expect(bench.status(2)).toBe('blocked')
})

test('a flow with a job that the user may not change is refused as a whole, unless another parent needs that job', () => {
  const bench = teamBench({ shop: { ...team('shop'), subscribe: ['#'] } })
  const cancel = () => textOf(bench.answerTo(bench.sendAsk(3, 'cancel', { withChildren: true }, 1), 1))
  bench.answerTo(bench.sendAdd([{ number: 1, group: 'payroll', topic: 'hr/a' }], ROOT), ROOT)
  bench.answerTo(
    bench.sendAdd(
      [
        { number: 2, topic: 'shop/a' },
        { number: 3, topic: 'shop/a', after: [2, 1] },
      ],
      1,
    ),
    1,
  )
  expect([cancel(), bench.state.jobs.openCount]).toEqual(['NOT_AUTHORIZED', 3])
  bench.answerTo(bench.sendAdd([{ number: 4, group: 'payroll', topic: 'hr/a', after: [1] }], ROOT), ROOT)
  expect([cancel(), bench.state.jobs.openCount]).toEqual(['', 2])
})

test('a flow with too many children is refused as a whole', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1), ...numbers(2, 6).map((number) => queueJob(number, { after: Array(10_000).fill(number - 1) })))
  const cancel = (number: number) => textOf(bench.answerTo(bench.sendAsk(number, 'cancel', { withChildren: true })))
  expect([cancel(7), bench.state.jobs.openCount]).toEqual(['LIMIT_EXCEEDED', 7])
  expect([bench.cancel(7), cancel(6), bench.state.jobs.openCount]).toEqual([true, '', 0])
})

test.each([0, 1, 2, 3])('two flows that end %i commits apart take their common children with them', (commits) => {
  const bench = new QueueBench({ groupMessagesPerTurn: 2 })
  bench.add(
    ...numbers(1, 12).map((number) => queueJob(number)),
    queueJob(13, { after: [1] }),
    queueJob(14, { after: numbers(2, 12) }),
    queueJob(15, { after: [1, 2] }),
  )
  bench.sendAsk(14, 'cancel', { withChildren: true })
  for (let i = 0; i < commits; i++) bench.commit(bench.log.length)
  bench.answerTo(bench.sendAsk(15, 'cancel', { withChildren: true }))
  expect(bench.state.jobs.openCount).toBe(0)
})
