import { type GomqClient, type QueueJobOptions, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

/** What a suspended job shares with a later one. */
const SHARED: Readonly<Record<string, QueueJobOptions>> = {
  key: { key: 'ann' },
  name: { unique: 'ann', uniqueWhile: 'waiting' },
}

/** The option `exclusive` of each suspension of a job, and whether the later job must wait for it. */
const CHOICES: Readonly<Record<string, readonly [choices: readonly (boolean | undefined)[], isKept: boolean]>> = {
  kept: [[true], true],
  'kept again': [[true, undefined], true],
  shared: [[false], false],
  'given up': [[true, false], false],
}

const queuesOf = (half: string) =>
  Object.entries(SHARED).flatMap(([what, options]) =>
    Object.entries(CHOICES).map(([how, [choices, isKept]]) => ({
      name: `${half}/${what} ${how}`,
      options,
      choices,
      isKept,
    })),
  )

/**
 * Creates suspensions that keep a key or a name, which came with feature level 11. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveExclusiveJobs(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const mq = await connect(broker.url)
  return leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const { name, options, choices } of queuesOf(half)) {
      const queue = mq.queue(name)
      const first = await queue.add('first', options)
      const worker = queue.work((job) => {
        const step = Number(job.checkpoint ?? 0)
        const exclusive = choices[step]
        const children = [{ queue: `${half}/approvals`, value: 'asked', unique: name, delayMs: HOUR_MS }]
        return job.suspend({ children, checkpoint: step + 1, ...(exclusive !== undefined && { exclusive }) })
      })
      for (let checkpoint = 1; checkpoint <= choices.length; checkpoint++) {
        if (checkpoint > 1) await approve(mq, half, name)
        await expect.poll(() => first.get(), { message: name }).toMatchObject({ state: 'blocked', checkpoint })
      }
      await worker.close()
      await queue.add('later', options)
    }
  })
}

/** Checks that a broker says the same about the jobs of {@link leaveExclusiveJobs}, and runs them in their order. */
export async function expectExclusiveJobs(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES)
    for (const { name, isKept } of queuesOf(half)) {
      const [queue, ran] = [mq.queue(name), [] as unknown[]]
      queue.work(({ value }) => void ran.push(value))
      await (await queue.add('other')).result()
      await approve(mq, half, name)
      await expect.poll(() => ran).toHaveLength(3)
      expect(ran, name).toEqual(isKept ? ['other', 'first', 'later'] : ['later', 'other', 'first'])
    }
}

function approve(mq: GomqClient, half: string, name: string): Promise<unknown> {
  return mq.queue(`${half}/approvals`).find(name).complete()
}
