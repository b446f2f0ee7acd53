import { GomqError, type GroupSettingsPart, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

function queueWith(settings: GroupSettingsPart, ...jobs: number[]) {
  const bench = new QueueBench()
  bench.add(...jobs.map((number) => queueJob(number)))
  bench.work(8, { settings: { ackTimeoutMs: 1_000, ...settings }, messages: 0 }, QUEUE)
  const begin = (id: number) => {
    bench.work(id, { settings: {}, messages: jobs.length }, QUEUE)
    const handed = bench.takeHanded(id)
    bench.sendBegin(id, handed, 'stored')
    bench.commitAll()
    return handed
  }
  const wait = () => {
    for (let step = 0; step < 10; step++) {
      bench.pass(500)
      bench.commitAll()
    }
  }
  return { bench, begin, wait }
}

test('a worker that returns late takes its interruption back', () => {
  const { bench, begin, wait } = queueWith({ maxAttempts: 1, maxInterruptions: 1 }, 1)
  const claims = begin(1)
  bench.lose(1)
  wait()
  expect(bench.get(1).job.state).toBe('retrying')
  bench.work(2, { settings: {}, member: 1, claims }, QUEUE)
  expect(bench.get(1).job).toMatchObject({ state: 'inWork', attempt: 1 })
  bench.lose(2)
  wait()
  expect(bench.get(1).job.state).toBe('retrying')
})

test('a worker that does not return to the next leader has interrupted its job', () => {
  const { bench, begin, wait } = queueWith({ maxAttempts: 5, maxInterruptions: 1 }, 1)
  for (const state of ['retrying', 'dead']) {
    begin(1)
    bench.crash()
    wait()
    expect(bench.get(1).job).toMatchObject({ state, error: 'the worker was lost, and did not come back in time' })
  }
})

test('a dispatch says how many attempts were interrupted', () => {
  const { bench, begin, wait } = queueWith({ maxInterruptions: 1 }, 1)
  begin(1)
  bench.lose(1)
  wait()
  bench.work(2, { settings: {} }, QUEUE)
  expect(bench.take(2).at(-1)).toMatchObject({ type: PacketType.DISPATCH, attempt: 2, interruptions: 1 })
})

test('the failure of a last attempt is answered when the job is dead', () => {
  const { bench, begin } = queueWith({ maxAttempts: 1 }, 1)
  const handed = begin(1)
  bench.take(1)
  bench.sendSettle(1, handed, 'retry')
  bench.commit(bench.log.length)
  expect(bench.takeSettled(1)).toEqual([])
  bench.commitAll()
  expect(bench.takeSettled(1)).toHaveLength(1)
})

test('a death that waits for space on the disk is told when it is stored', () => {
  const { bench, begin, wait } = queueWith({ maxAttempts: 1 }, 1)
  const handed = begin(1)
  const isNotified = () => bench.take(1).some(({ type }) => type === PacketType.DEATHS)
  bench.packet(1, { type: PacketType.DEATHREQ, subscriptionId: 1, isListening: true })
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'no room'))
  bench.sendSettle(1, handed, 'retry')
  wait()
  const { offset } = handed[0]!
  expect(bench.get(1).job.state).toBe('retrying')
  expect([bench.takeSettled(1).at(-1)!.dying, isNotified()]).toEqual([[offset, offset + 1], false])
  bench.engine.handleDiskSpace(undefined)
  wait()
  expect([bench.get(1).job.state, isNotified()]).toEqual(['dead', true])
})
