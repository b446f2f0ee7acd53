import { groupOfQueue, queueOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { idOf } from '../../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const TARGET = groupOfQueue('target')

test.each([false, true])('the retry of a job discards its dead copy (under a new leader: %s)', (isNew) => {
  const bench = new QueueBench()
  const policy = { deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:target', maxReceiveCount: 1 }
  bench.work(2, { settings: {} }, TARGET)
  bench.work(1, { settings: {} }, QUEUE)
  const labels = { 'sqs:RedrivePolicy': JSON.stringify(policy) }
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels }, undefined, nowMs))
  bench.add(queueJob(1))
  for (const id of [1, 2]) {
    bench.settle(id, bench.takeHanded(id), 'dead')
    bench.pass(1_000)
    bench.leave(id)
  }
  expect(bench.state.groups.get(TARGET)!.dead.size).toBe(1)
  if (isNew) bench.crash()
  expect(bench.change('retry', 1)).toMatchObject([{ count: 1 }])
  bench.crash()
  const retried = bench.ask(({ jobCommands }, reply) =>
    jobCommands.changeAll(OPERATOR, TARGET, { ...ALL_JOBS, states: ['dead'], action: 'retry' }, reply),
  )
  expect(retried).toMatchObject([{ count: 0 }])
})

test('a checkpoint follows its job into the dead-letter queue, and into the new job of a redrive', () => {
  const bench = new QueueBench()
  const policy = { deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:target', maxReceiveCount: 1 }
  bench.work(2, { settings: {}, messages: 0 }, TARGET)
  bench.work(1, { settings: {} }, QUEUE)
  const labels = { 'sqs:RedrivePolicy': JSON.stringify(policy) }
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels }, undefined, nowMs))
  bench.add(queueJob(1))
  const handed = bench.takeHanded(1)
  const address = { group: QUEUE, id: idOf(1), name: null }
  const holder = { member: 1, dispatchId: handed[0]!.dispatchId, worker: '' }
  const update = { value: null, delay: null, priority: null, checkpoint: new TextEncoder().encode('row 7') }
  bench.ask(({ jobUpdating }, reply) => jobUpdating.save(OPERATOR, address, update, holder, reply))
  bench.settle(1, handed, 'dead')
  bench.pass(1_000)
  const route = () => ({ queue: queueOf(QUEUE)!, headers: {}, originalId: '' })
  const request = { principal: OPERATOR, group: TARGET, countMax: 1, route, labelsAfter: () => ({}) }
  bench.ask<number>(({ jobMoves }, reply) => jobMoves.move(request, reply))
  bench.pass(1_000)
  expect(bench.takeHanded(1)).toMatchObject([{ checkpoint: 'row 7' }])
})

test('the retry of a job cancels no other job of its queue, even if their ids are serial numbers', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(0))
  bench.settle(1, bench.takeHanded(1), 'dead')
  bench.pass(1_000)
  bench.leave(1)
  bench.add(...Array.from({ length: 50 }, (_, i) => queueJob(i + 1)))
  expect(bench.change('retry', 0)).toMatchObject([{ count: 1 }])
  bench.work(2, { settings: {} }, QUEUE)
  bench.pass(1_000)
  expect(bench.takeHanded(2)).toHaveLength(51)
})
