import type { GroupSettingsPart } from '@gomq/protocol'
import { groupOfQueue, jobTopicOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Handed } from '../../../support/group-bench.js'
import { numberOf } from '../../../support/job-bench.js'
import { QueueBench, queueJob } from '../../../support/queue-bench.js'

const ONE = { maxAttempts: 1, maxInterruptions: 1 }

/**
 * One process works on two queues. Job 1 crashes it, and no other job ends. Runs until a job is dead.
 * @returns the number of dead jobs in each queue, and the number of crashes
 */
function untilDeath(
  queues: [name: string, settings: GroupSettingsPart, count: number][],
  withBroker: boolean,
  restartMs = 0,
) {
  const bench = new QueueBench()
  bench.silentMs = 0
  const groups = queues.flatMap(([name, , count]) => Array<string>(count).fill(groupOfQueue(name)))
  bench.add(...groups.map((group, i) => queueJob(i + 1, { group, topic: jobTopicOf(group, {}) })))
  for (let crashes = 1; crashes < 30; crashes++) {
    const id = 100 + crashes
    bench.connect(id, `c${id}`, { features: bench.features })
    for (const [i, [name, own]] of queues.entries()) {
      const settings = { ackTimeoutMs: 1_000 * (i + 1), ...own }
      bench.sendJoin(id, groupOfQueue(name), {
        settings,
        consumer: 'worker',
        member: 10 * id + i,
        subscriptionId: i + 1,
      })
      bench.commitAll()
    }
    for (let [step, hasPoison] = [0, false]; !hasPoison; step++) {
      expect(step).toBeLessThan(200)
      const handed = bench.takeHanded(id)
      for (const each of handed) bench.sendBegin(id, [each], 'stored')
      hasPoison = handed.map(numberOf).includes(1)
      bench.pass(hasPoison ? 1 : 5_000)
    }
    if (withBroker) bench.crash()
    else bench.lose(id)
    for (let step = 0; step < 8; step++) bench.pass(500)
    bench.pass(restartMs)
    const dead = queues.map(([name]) => bench.state.groups.get(groupOfQueue(name))!.dead.size)
    if (dead.some(Boolean)) return { dead, crashes }
  }
  throw new Error('no job has died')
}

describe.each([false, true])('only the poison job of a process dies (the broker crashes too: %s)', (withBroker) => {
  const dead = [1, 0]

  test.each([
    [ONE, 8, 'z', { maxInterruptions: 3 }, 1, 5],
    [ONE, 8, 'z', { maxAttempts: 3 }, 1, 5],
    [ONE, 1, 'a', ONE, 1, 3],
    [ONE, 1, 'z', ONE, 1, 4],
    [{ maxInterruptions: 3 }, 1, 'z', ONE, 4, 6],
    [{ maxAttempts: 4 }, 1, 'z', ONE, 1, 4],
  ])('with %j among %i jobs, beside queue %s with %j and %i jobs', (own, count, name, other, otherCount, crashes) => {
    expect(
      untilDeath(
        [
          ['m', own, count],
          [name, other, otherCount],
        ],
        withBroker,
      ),
    ).toEqual({ dead, crashes })
  })

  test('if the process takes 100 s to restart', () => {
    expect(
      untilDeath(
        [
          ['m', ONE, 1],
          ['z', ONE, 1],
        ],
        withBroker,
        100_000,
      ).dead,
    ).toEqual(dead)
  })
})

/**
 * One process runs a long job in each of the queues `a` and `z`, and 20 short ones in `p`, whose first job crashes it.
 * @param crashesMax  after so many crashes that job succeeds
 * @returns the number of dead jobs in `p`, `a` and `z`, how often each job has started, and when the last one has ended
 */
function withLongJobs(poison: GroupSettingsPart, long: GroupSettingsPart, longMs: number, crashesMax = 99) {
  const bench = new QueueBench()
  bench.silentMs = 0
  const groups = [...'p'.repeat(20), 'a', 'z'].map(groupOfQueue)
  bench.add(...groups.map((group, i) => queueJob(i + 1, { group, topic: jobTopicOf(group, {}) })))
  const done = new Set<number>()
  const [startMs, starts] = [bench.nowMs, groups.map(() => 0)]
  for (let id = 100; ; id++) {
    bench.connect(id, `c${id}`, { features: bench.features })
    for (const [i, name] of [...'azp'].entries()) {
      const join = { consumer: 'worker', member: 10 * id + i, subscriptionId: i + 1 } as const
      bench.sendJoin(id, groupOfQueue(name), { ...join, settings: name === 'p' ? poison : long })
      bench.commitAll()
    }
    const endsMs = new Map<Handed, number>()
    while (id - 100 === crashesMax || ![...endsMs.keys()].map(numberOf).includes(1)) {
      const ms = bench.nowMs - startMs
      const dead = [...'paz'].map((name) => bench.state.groups.get(groupOfQueue(name))!.dead.size)
      if (dead.reduce((sum, count) => sum + count, done.size) === groups.length) return { dead, starts, ms }
      expect(ms, `starts: ${starts}; dead: ${dead}`).toBeLessThan(3 * longMs + 600_000)
      for (const [each, endMs] of endsMs) {
        if (endMs > bench.nowMs) continue
        bench.settle(id, [each], 'done')
        endsMs.delete(each)
        done.add(numberOf(each))
      }
      bench.pass(2_000)
      for (const each of bench.takeHanded(id)) {
        bench.sendBegin(id, [each], 'stored')
        starts[numberOf(each) - 1]!++
        endsMs.set(each, bench.nowMs + (numberOf(each) > 20 ? longMs : 0))
      }
    }
    bench.commitAll()
    bench.lose(id)
    for (let step = 0; step < 8; step++) bench.pass(1_000)
  }
}

test.each([
  [{}, {}, 40_000, 10],
  [{}, {}, 900_000, 10],
  [{}, { maxAttempts: 3 }, 40_000, 3],
  [{ maxAttempts: 3 }, { maxAttempts: 3 }, 40_000, 3],
  [{ maxInterruptions: 1 }, { maxAttempts: 3 }, 40_000, 3],
  [{ maxInterruptions: 1 }, { maxInterruptions: 1 }, 40_000, 3],
])(
  'a poison job with %j soon dies alone, beside queues with %j and jobs of %i ms',
  (poison, long, longMs, startsMax) => {
    const { dead, starts, ms } = withLongJobs(poison, long, longMs)
    expect(dead).toEqual([1, 0, 0])
    expect(starts[0]).toBeLessThanOrEqual(10)
    expect(Math.max(...starts.slice(20))).toBeLessThanOrEqual(startsMax)
    expect(ms).toBeLessThan(2 * longMs + 300_000)
  },
)

test('one crash lets no queue wait for another, even before a last attempt', () => {
  expect(withLongJobs({ maxAttempts: 2 }, { maxAttempts: 2 }, 100_000, 1).ms).toBeLessThan(120_000)
})

test('a last attempt holds up other queues for a limited time, because it may await their jobs', () => {
  expect(withLongJobs({}, { maxAttempts: 3 }, 1_500_000, 2).ms).toBeLessThan(2_200_000)
})
