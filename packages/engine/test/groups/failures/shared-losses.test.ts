import type { GroupSettingsPart } from '@gomq/protocol'
import { groupOfQueue, jobTopicOf } from '@gomq/protocol/internal'
import { describe, expect, test } from 'vitest'
import { numberOf } from '../../support/job-bench.js'
import { QueueBench, queueJob } from '../../support/queue-bench.js'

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
