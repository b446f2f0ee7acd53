import type { SQS } from '@aws-sdk/client-sqs'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { SQS_ARGS, sqsClient } from '../../../support/clients/sqs.js'
import { addUser, authorizationOf, ROOT } from '../../../support/clients/users.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import { unpacked } from '../../../support/released/release.js'
import { clientSoonAfter } from '../../../support/released/sqs-uses.js'
import { releasesWith } from '../../../support/released/stored-files.js'

// In `sqs-limits`, SQS has created `mail` and `alone` with a `maxReceiveCount` of 3. Then a worker has declared
// `maxAttempts: 5` for `mail`. In `sqs-copies`, the jobs `stays` and `retried` of `mail` have copies in `dead`.

const policy = (maxReceiveCount: number) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:dead', maxReceiveCount }),
})

async function open(version: string, archive: string) {
  const { folder, left } = unpacked<{ writtenAtMs: number; retried: string }>(version, archive)
  const broker = await HostedBroker.start(folder, { ...left, args: SQS_ARGS })
  return { broker, left, [Symbol.asyncDispose]: () => broker[Symbol.asyncDispose]() }
}

/** An SQS application. */
function applicationOf(sqs: SQS) {
  return {
    sqs,
    create: (QueueName: string, Attributes = {}) => sqs.createQueue({ QueueName, Attributes }),
    policyOf: async (QueueUrl: string) =>
      (await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['RedrivePolicy'] })).Attributes,
  }
}

/** Runs one job of `mail` in a worker that declares this limit. @returns the job's `maxAttempts` */
async function work(broker: HostedBroker, maxAttempts: number): Promise<unknown> {
  await using mq = await connect(broker.url)
  const queue = mq.queue('mail', { maxAttempts })
  await queue.work((job) => job.maxAttempts).ready
  return await (await queue.add('x')).result()
}

test.each(releasesWith('sqs-limits'))(
  'an SQS application starts beside a worker after an upgrade from %s',
  async (version) => {
    await using opened = await open(version, 'sqs-limits')
    const { broker } = opened
    const { sqs, create, policyOf } = applicationOf(sqsClient(broker))
    await work(broker, 6)
    await create('mail', policy(3))
    expect(await work(broker, 5)).toBe(3)
    expect(await policyOf('mail')).toEqual(policy(3))
    for (const name of ['mail', 'alone'])
      await expect(create(name, policy(5))).rejects.toMatchObject({ name: 'QueueNameExists' })

    const QueueUrl = 'alone'
    for (const count of [4, 12]) {
      await sqs.setQueueAttributes({ QueueUrl, Attributes: policy(count) })
      await sqs.sendMessage({ QueueUrl, MessageBody: String(count) })
      for (const from of [...Array(count).fill(QueueUrl), 'dead']) {
        const asked = { QueueUrl: from, WaitTimeSeconds: 20, VisibilityTimeout: from === 'dead' ? 3600 : 0 }
        expect((await sqs.receiveMessage(asked)).Messages).toMatchObject([{ Body: String(count) }])
      }
    }
  },
)

test('an application that may only send starts although 0.8.0 has overwritten its count, and changes nothing', async () => {
  await using opened = await open('0.8.0', 'sqs-limits')
  const { broker, left } = opened
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  await addUser(broker.httpUrl, { name: 'sender', password: ROOT.password, publish: ['#'] }, ROOT)
  const answer = await fetch(`${broker.httpUrl}/v1/tokens`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: authorizationOf(ROOT) },
    body: JSON.stringify({ user: 'sender', name: 'sdk', sqs: true }),
  })
  const key = (await answer.json()) as { accessKeyId: string; token: string }
  const sender = applicationOf(clientSoonAfter(broker, { ...left, key }))
  await sender.create('mail', policy(3))
  expect(await sender.policyOf('mail')).toEqual(policy(5))
})

test.each(releasesWith('sqs-copies'))(
  'a retry cancels the dead-letter copy that %s has made, and no other',
  async (version) => {
    await using opened = await open(version, 'sqs-copies')
    const { broker, left } = opened
    await using mq = await connect(broker.url)
    await mq.queue('mail').job(left.retried).retry()
    await expect.poll(() => mq.queue('dead').counts()).toMatchObject({ queued: 1, cancelled: 1 })
    const asked = { QueueUrl: 'dead', MaxNumberOfMessages: 10, WaitTimeSeconds: 20 }
    expect(await sqsClient(broker).receiveMessage(asked)).toMatchObject({ Messages: [{ Body: 'stays' }] })
  },
)
