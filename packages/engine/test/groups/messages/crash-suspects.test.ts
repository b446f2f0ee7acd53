import type { GroupSettingsPart } from '@gomq/protocol'
import { tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { ALONE, CrashSuspects } from '../../../src/groups/messages/crash-suspects.js'
import { SHARED_INTERRUPTIONS_MAX } from '../../../src/limits.js'
import type { Handed } from '../../support/group-bench.js'
import { numberOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const ONE_INTERRUPTION = { maxAttempts: 1, maxInterruptions: 1 }

/** A queue whose worker starts all that it gets, and is replaced after each crash. */
function queueWith(
  settings: GroupSettingsPart,
  count: number,
  { consumer = 'worker' as 'worker' | 'loop', messages = 100 } = {},
) {
  const bench = new QueueBench()
  const jobs = Array.from({ length: count }, (_, i) => i + 1)
  const join = { settings: { ackTimeoutMs: 1_000, ...settings }, consumer, messages }
  let id = 100
  bench.add(...jobs.map((number) => queueJob(number)))
  bench.work(id, join, QUEUE)
  return {
    bench,
    addWorker: () => bench.sendJoin(id, QUEUE, { ...join, member: id + 100, subscriptionId: 2 }),
    begin() {
      bench.commitAll()
      const handed = bench.takeHanded(id)
      for (const each of handed) bench.sendBegin(id, [each], 'stored')
      bench.commitAll()
      return handed
    },
    finish: (handed: Handed[]) => bench.settle(id, handed),
    crash(withBroker = false) {
      if (withBroker) bench.crash()
      else bench.lose(id)
      for (let step = 0; step < 10; step++) bench.pass(500)
      bench.work(++id, join, QUEUE)
    },
    unfinished: () => jobs.map((job) => `${job} ${bench.get(job).job.state}`).filter((text) => !text.endsWith('done')),
  }
}

describe.each([false, true])('only a poison job dies (the broker crashes too: %s)', (withBroker) => {
  test.each([
    ['worker', ONE_INTERRUPTION, [8, 8, 4, 2, 1]],
    ['loop', ONE_INTERRUPTION, [8, 8, 4, 2, 1]],
    ['worker', { ...ONE_INTERRUPTION, tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }, [8, 8, 4, 2, 1]],
    ['worker', { maxAttempts: 6 }, [8, 8, 4, 2, 1, 1]],
    ['worker', { maxAttempts: 3 }, [8, 8, 1]],
    ['worker', { maxAttempts: 2 }, [8, 1]],
  ] as const)('a %s with %j crashes with %j jobs', (consumer, settings, expected) => {
    const queue = queueWith(settings, 8, { consumer })
    const sizes: number[] = []
    for (let handed = queue.begin(); handed.length > 0; handed = queue.begin())
      if (handed.map(numberOf).includes(1)) {
        sizes.push(handed.length)
        queue.crash(withBroker)
      } else queue.finish(handed)
    expect([sizes, queue.unfinished()]).toEqual([expected, ['1 dead']])
  })
})

test('a client is told to run a suspect alone only when the halving has singled it out', () => {
  const queue = queueWith(ONE_INTERRUPTION, 4)
  for (const hint of [undefined, 'unknown', 'unknown', 'started']) {
    expect(queue.begin()[0]!.afterCrash).toBe(hint)
    queue.crash()
  }
})

test('a shared loss makes jobs dead with maxInterruptions 0', () => {
  const queue = queueWith({ maxInterruptions: 0 }, 2)
  queue.begin()
  queue.crash()
  expect(queue.unfinished()).toEqual(['1 dead', '2 dead'])
})

test('two workers of one client share a loss', () => {
  const queue = queueWith(ONE_INTERRUPTION, 2, { messages: 1 })
  for (let crash = 0; crash < 2; crash++) {
    queue.addWorker()
    expect(queue.begin()).toHaveLength(2)
    queue.crash()
  }
  expect(queue.unfinished()).toEqual(['1 retrying', '2 retrying'])
})

test.each([2, 4])('the half of %i suspects that waits names the isolation, also under a new leader', (count) => {
  const { bench, begin, crash } = queueWith(ONE_INTERRUPTION, count)
  for (let time = 0; time < 2; time++) {
    begin()
    crash()
  }
  crash(true)
  begin()
  bench.silentMs = 0
  expect(bench.engine.listing.waits.ofQueue(QUEUE, bench.nowMs)).toMatchObject([
    { reason: 'busy', isIsolating: true, count: count / 2 },
    { reason: 'running' },
  ])
})

test.each([
  [SHARED_INTERRUPTIONS_MAX - 1, Number.POSITIVE_INFINITY],
  [SHARED_INTERRUPTIONS_MAX, ALONE],
])('if the halving makes no progress in %i interruptions, a suspect has the limit %d', (count, limit) => {
  const attempts = { attemptOf: () => count + 1, interruptionsOf: () => count }
  const suspects = new CrashSuspects(attempts as never, { limitsOf: () => ONE_INTERRUPTION } as never)
  suspects.add([7, 8], 'started')
  expect(suspects.limitOf(7)).toBe(limit)
})
