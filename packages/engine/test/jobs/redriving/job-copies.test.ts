import { encodeStep, GomqError, groupOfQueue, queueOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { idOf } from '../../support/job-bench.js'
import { OutputBench, stepOf } from '../../support/output-bench.js'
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

/** A running job with these steps, in a queue with a redrive policy. */
function runWith(steps: readonly Uint8Array[]) {
  const bench = new OutputBench()
  const policy = { deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:target', maxReceiveCount: 1 }
  bench.work(2, { settings: {}, messages: 0 }, TARGET)
  const labels = { 'sqs:RedrivePolicy': JSON.stringify(policy) }
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels }, undefined, nowMs))
  const run = bench.start()
  for (const [i, step] of steps.entries()) expect(bench.outcomeOf(run, bench.sendSteps(run, i, [step]))).toBe('stored')
  return { bench, run }
}

function deathAfter(steps: readonly Uint8Array[]) {
  const { bench, run } = runWith(steps)
  bench.settle(run.member, [run.handed], 'dead')
  bench.leave(run.member)
  bench.pass(1_000)
  const route = (originalId: string) => () => ({ queue: queueOf(QUEUE)!, headers: {}, originalId })
  const request = { principal: OPERATOR, group: TARGET, countMax: 1, labelsAfter: () => ({}) }
  const moveBack = (id = '') =>
    bench.ask<number>(({ jobMoves }, reply) => jobMoves.move({ ...request, route: route(id) }, reply))
  return { bench, moveBack }
}

test('steps follow their job into the dead-letter queue, and into the new job of a redrive', () => {
  const { bench, moveBack } = deathAfter([stepOf('a'), stepOf('b')])
  bench.change('remove', 1)
  bench.clean()
  bench.crash()
  bench.pass(60_000)
  expect(moveBack()).toEqual([1])
  const { offset } = bench.start().handed
  expect(bench.readSteps(bench.state.jobs.idOf(offset))).toEqual(['a', 'b'])
})

test('a job that is retried while its steps are read gets no copy', () => {
  const { bench } = runWith([stepOf('a')])
  // A new leader has no step in memory.
  bench.crash()
  bench.pass(60_000)
  const run = bench.start()
  const isDead = () => bench.state.jobs.get(bench.state.jobs.rowIdOf(idOf(1))!)?.stage === 'dead'
  bench.sendSettle(run.member, [run.handed], 'dead')
  for (let turn = 0; turn < 20 && !isDead(); turn++) {
    while (bench.reads.length > 0) bench.answerRead()
    bench.wake()
    bench.commit(bench.log.length)
  }
  expect([isDead(), bench.reads.length]).toEqual([true, 1])
  const read = bench.reads.pop()!
  expect(bench.change('retry', 1)).toMatchObject([{ count: 1 }])
  bench.reads.push(read)
  bench.pass(1_000)
  expect(bench.state.jobs.count).toBe(1)
})

test('only the original can go on behind a call, so a redrive makes no new job of it', () => {
  const { moveBack } = deathAfter([encodeStep({ name: 'pay', kind: 'call', startedMs: 1, children: [idOf(2)] })])
  const [refusal] = moveBack()
  expect(GomqError.from(refusal).message).toContain('would lack the children of its calls')
  expect(moveBack(idOf(1))).toEqual([1])
})

test('a job whose steps are too large for a copy stays in its own queue', () => {
  const results = [{ value: new Uint8Array(90_000), code: null, error: null }]
  const steps = Array.from({ length: 100 }, (_, i) => encodeStep({ name: `${i}`, kind: 'step', startedMs: 1, results }))
  const { bench, moveBack } = deathAfter(steps)
  expect([bench.status(1), moveBack()]).toEqual([expect.stringContaining('dead'), [0]])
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
