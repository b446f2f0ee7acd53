import { type GomqClient, type QueueJob, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { sqsClient } from '../clients/sqs.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'
import { redriveTo } from './sqs-rule-uses.js'

const CHECKPOINT = { page: 2, since: new Date(1000), cursor: 'ü'.repeat(500) }
const never = () => new Promise(() => {})

/** For each queue: how its handler ends after saving the checkpoint, and the state of the job then. */
const ENDS: Readonly<Record<string, readonly [end: (job: QueueJob) => unknown, state: string]>> = {
  running: [never, 'inWork'],
  failed: [(job) => job.nack(), 'retrying'],
  postponed: [(job) => job.postpone(HOUR_MS), 'delayed'],
  updated: [(job) => job.update({ value: 'updated' }).then(() => job.nack()), 'retrying'],
  dead: [(job) => job.fail('no such page'), 'dead'],
  retried: [(job) => job.fail('not yet'), 'dead'],
  cleared: [(job) => job.fail('start again'), 'dead'],
}

/**
 * Creates what queues store since release 0.9.0: checkpoints, the slots of workers, and a `maxReceiveCount` that only
 * happens to equal `maxAttempts`. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveCheckpoints(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const [mq, sqs] = [await connect(broker.url), sqsClient(broker)]
  await sqs.createQueue({ QueueName: 'dead' })
  return leaveHalves(broker, mq, beforeKill, async (half) => {
    await leaveJobs(mq, half)

    const limited = mq.queue(`${half}/limited`, { inWorkMax: 2, ackTimeoutMs: HOUR_MS })
    await limited.addAll(Array.from({ length: 20 }, (_, value) => ({ value })))
    limited.work(never, { concurrency: 1 })
    await expect.poll(() => limited.counts()).toMatchObject({ inWork: 1 })

    await sqs.createQueue({ QueueName: `${half}-equal`, Attributes: redriveTo('dead', 3) })
    await using worker = mq.queue(`${half}-equal`, { maxAttempts: 3 }).work(() => {})
    await worker.ready
  })
}

async function leaveJobs(mq: GomqClient, half: string): Promise<void> {
  for (const [name, [end, state]] of Object.entries(ENDS)) {
    const queue = mq.queue(`${half}/${name}`, { retry: { delaysMs: [HOUR_MS] }, ackTimeoutMs: HOUR_MS })
    const added = await queue.add('added', { unique: 'one' })
    const worker = queue.work(async (job) => {
      await job.saveCheckpoint('replaced')
      await job.saveCheckpoint(CHECKPOINT)
      return end(job)
    })
    await expect.poll(() => added.get(), { message: name }).toMatchObject({ state, checkpoint: CHECKPOINT })
    if (name !== 'running') await worker.close()
  }
  await mq.queue(`${half}/retried`).find('one').retry()
  await mq.queue(`${half}/cleared`).find('one').retry({ clearCheckpoint: true })
}

/** Checks that a broker says the same about the queues of {@link leaveCheckpoints}, and resumes their jobs. */
export async function expectCheckpoints(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES) {
    const otherCount = { QueueName: `${half}-equal`, Attributes: redriveTo('dead', 4) }
    await expect(sqsClient(broker).createQueue(otherCount)).rejects.toMatchObject({ name: 'QueueNameExists' })

    // The absent worker may hold several jobs, but counts only with its one slot.
    const limited = mq.queue(`${half}/limited`)
    await using _ = limited.work(({ value }) => value)
    expect(await (await limited.add('later')).result()).toBe('later')

    // The next start waits this long for the absent worker.
    await mq.queue(`${half}/running`).set({ ackTimeoutMs: 2000 })
    await mq.queue(`${half}/dead`).find('one').retry()
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  for (const half of HALVES)
    for (const name of Object.keys(ENDS)) {
      const queue = mq.queue(`${half}/${name}`)
      queue.work(({ value, checkpoint = 'none' }) => ({ value, checkpoint }))
      expect(await queue.find('one').result(), queue.name).toEqual({
        value: name === 'updated' ? 'updated' : 'added',
        checkpoint: name === 'cleared' ? 'none' : CHECKPOINT,
      })
    }
}
