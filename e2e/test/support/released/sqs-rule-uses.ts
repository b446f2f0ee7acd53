import type { SQS } from '@aws-sdk/client-sqs'
import { connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { sqsClient } from '../clients/sqs.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'
import { queueOf } from './sqs-uses.js'

/** The move tasks, by the status that the next leader reports. A failed one was running when the broker was killed. */
const TASKS = ['COMPLETED', 'CANCELLED', 'FAILED'] as const
/** At one message a second, a task outlasts the broker. */
const MOVED = Array.from({ length: 60 }, (_, value) => ({ value }))
const TYPED = {
  'gomq-kind': { DataType: 'String', StringValue: 'bill' },
  'content-type': { DataType: 'String', StringValue: 'application/json' },
}

const arnOf = (name: string) => `arn:aws:sqs:us-east-1:000000000000:${name}`
/** The attributes of a queue whose dead-letter queue has this name. */
export const redriveTo = (name: string, maxReceiveCount = 1): Record<string, string> => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: arnOf(name), maxReceiveCount }),
})

/**
 * Creates what SQS stores since release 0.8.0: move tasks, rules that also hold for jobs from Node.js, and typed
 * messages. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSqsRules(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const [mq, sqs] = [await connect(broker.url), sqsClient(broker)]
  const create = (QueueName: string, Attributes = {}) => sqs.createQueue({ QueueName, Attributes })
  const left = await leaveHalves(broker, mq, beforeKill, async (half) => {
    await create(`${half}-brief`, { MessageRetentionPeriod: '3600' })
    await mq.queue(`${half}-brief`).add('expired')
    await create(`${half}-closed`, { RedriveAllowPolicy: JSON.stringify({ redrivePermission: 'denyAll' }) })
    await create(`${half}-typed`)
    await (await queueOf(sqs, `${half}-typed`)).send('{"cents":250}', { MessageAttributes: TYPED })

    await create(`${half}-dead`)
    await create(`${half}-source`, redriveTo(`${half}-dead`, 5))
    const source = mq.queue(`${half}-source`, { maxAttempts: 2, retry: { delaysMs: [1] } })
    await using worker = source.work((job) => job.nack())
    await worker.ready
    await expect((await source.add('copied')).result()).rejects.toMatchObject({ code: 'JOB_DEAD' })

    for (const status of TASKS) {
      const name = `${half}-${status}`
      await create(name)
      await create(`${name}-to`, redriveTo(name))
      await mq.queue(name).addAll(MOVED)
      const { TaskHandle } = await startMove(sqs, name, status === 'COMPLETED' ? undefined : 1)
      await expect.poll(async () => (await taskOf(sqs, name)).ApproximateNumberOfMessagesMoved).toBeGreaterThan(0)
      if (status === 'CANCELLED') await sqs.cancelMessageMoveTask({ TaskHandle })
      if (status !== 'FAILED') await expect.poll(() => taskOf(sqs, name)).toMatchObject({ Status: status })
    }
  })
  // The running tasks changed their queues until the end.
  const queues = Object.entries(left.queues).filter(([name]) => !name.includes('FAILED'))
  return { ...left, queues: Object.fromEntries(queues) }
}

/** Checks that a broker says the same about the queues of {@link leaveSqsRules}, and obeys their rules. */
export async function expectSqsRules(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url)
  const sqs = sqsClient(broker)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES) {
    const refused = sqs.createQueue({ QueueName: 'refused', Attributes: redriveTo(`${half}-closed`) })
    await expect(refused).rejects.toThrow(/allow/i)
    expect(await (await queueOf(sqs, `${half}-typed`)).take()).toMatchObject({ MessageAttributes: TYPED })

    // Release 0.8.0 replaced this count by the `maxAttempts` of the worker.
    await sqs.createQueue({ QueueName: `${half}-source`, Attributes: redriveTo(`${half}-dead`, 5) })
    await sqs.startMessageMoveTask({ SourceArn: arnOf(`${half}-dead`) })
    await expect.poll(() => taskOf(sqs, `${half}-dead`)).toMatchObject({ Status: 'COMPLETED' })
    const attempts: unknown[] = []
    await using _ = mq.queue(`${half}-source`).work((job) => {
      attempts.push(job.value)
      return job.nack()
    })
    expect(await (await queueOf(sqs, `${half}-dead`)).take()).toMatchObject({ Body: 'copied' })
    expect(attempts).toEqual(['copied', 'copied'])

    for (const Status of TASKS) {
      const name = `${half}-${Status}`
      const arrived = async () => (await mq.queue(`${name}-to`).counts()).queued
      expect(await taskOf(sqs, name)).toMatchObject({
        Status,
        ApproximateNumberOfMessagesToMove: MOVED.length,
        ApproximateNumberOfMessagesMoved: await arrived(),
      })
      await startMove(sqs, name)
      await expect.poll(() => taskOf(sqs, name)).toMatchObject({ Status: 'COMPLETED' })
      expect(await arrived()).toBe(MOVED.length)
    }
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + HOUR_MS })
  for (const half of HALVES) {
    const brief = mq.queue(`${half}-brief`)
    const values: unknown[] = []
    brief.work(({ value }) => void values.push(value))
    await (await brief.add('fresh')).result()
    expect(values).toEqual(['fresh'])
  }
}

function startMove(sqs: SQS, source: string, MaxNumberOfMessagesPerSecond?: number) {
  const route = { SourceArn: arnOf(source), DestinationArn: arnOf(`${source}-to`) }
  return sqs.startMessageMoveTask({ ...route, MaxNumberOfMessagesPerSecond })
}

async function taskOf(sqs: SQS, source: string) {
  return (await sqs.listMessageMoveTasks({ SourceArn: arnOf(source) })).Results![0]!
}
